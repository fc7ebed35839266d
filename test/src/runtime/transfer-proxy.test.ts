/** The port of the proxy for file transfers: SOCKS5, the transfer, and the limits (XEP-0065 §6.3). @module */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { defaults } from '../../../src/config/config-schema.ts';
import { TransferProxy, type ProxyLimits } from '../../../src/runtime/transfer-proxy/proxy.ts';

const greeting = Buffer.of(5, 2, 2, 0);
const nameOf = (digit: string): string => digit.repeat(40);
const request = (name: string, command = 1): Buffer =>
  Buffer.of(5, command, 0, 3, name.length, ...Buffer.from(name), 0, 0);
const patience = { timeout: 10_000, interval: 5 };

async function start(limits: Partial<ProxyLimits> = {}) {
  const endings: unknown[] = [];
  const log = { debug() {}, warn() {}, error() {}, info: (facts: object) => void endings.push(facts) };
  const proxy = new TransferProxy({ ...defaults.transferProxy, ...limits }, log);
  const port = await proxy.listen(['127.0.0.1'], 0);
  onTestFinished(() => proxy.stop());

  async function open(...sent: Buffer[]) {
    const socket = connect({ host: '127.0.0.1', port, allowHalfOpen: true, noDelay: true });
    onTestFinished(() => void socket.destroy());
    let chunks: Buffer[] = [];
    socket.on('data', (chunk: Buffer) => chunks.push(chunk));
    const ended = new Promise<string>((resolve) => {
      socket.on('end', () => resolve('closed')).on('error', () => resolve('reset'));
    });
    await once(socket, 'connect');
    for (const bytes of sent) await new Promise((resolve) => socket.write(bytes, resolve));
    const take = (): Buffer => Buffer.concat(chunks.splice(0));
    const reads = async (length: number): Promise<Buffer> => {
      await vi.waitFor(() => expect((chunks = [Buffer.concat(chunks)])[0]).toHaveLength(length), patience);
      return take();
    };
    return { socket, ended, reads, take };
  }
  async function side(digit: string, early = '') {
    const opened = await open(Buffer.concat([greeting, request(nameOf(digit)), Buffer.from(early)]));
    await opened.reads(49);
    return opened;
  }
  async function transfer(digit: string, account = 'juliet') {
    const sides = [await side(digit), await side(digit)] as const;
    expect(proxy.activate(nameOf(digit), account)).toBeUndefined();
    return sides;
  }
  return { proxy, endings, open, side, transfer };
}

test('a request may come byte by byte, and its name is repeated', async () => {
  const { open } = await start();
  const { reads } = await open(...[...greeting, ...request(nameOf('a'))].map((byte) => Buffer.of(byte)));
  expect(await reads(49)).toEqual(Buffer.concat([Buffer.of(5, 0), request(nameOf('a'), 0)]));
});

test.each([
  ['another protocol', [Buffer.from('GET / HTTP/1.1\r\n\r\n')], [5, 255]],
  ['a password', [Buffer.of(5, 1, 2)], [5, 255]],
  ['UDP', [greeting, request(nameOf('a'), 3)], [5, 0, 5, 7]],
  ['an IP address', [greeting, Buffer.of(5, 1, 0, 1, 127, 0, 0, 1, 0, 0)], [5, 0, 5, 8]],
  ['a host name', [greeting, request('localhost')], [5, 0, 5, 8]],
  ['a name that is no hash', [greeting, request(nameOf('z'))], [5, 0, 5, 8]],
])('%s is refused', async (_, sent, reply) => {
  const { ended, take } = await (await start()).open(...sent);
  await ended;
  expect([...take().subarray(0, 4)]).toEqual(reply);
});

test('bytes flow in both directions once two sides are activated, and none from before', async () => {
  const { proxy, endings, open, side } = await start();
  expect(proxy.activate(nameOf('a'), 'juliet')?.condition).toBe('item-not-found');
  const target = await side('A', 'too early');
  expect(proxy.activate(nameOf('a'), 'juliet')?.condition).toBe('not-allowed');
  const requester = await side('a');
  const third = await open(greeting, request(nameOf('a')));
  await third.ended;
  expect(third.take()[3]).toBe(2);
  expect(proxy.activate(nameOf('a'), 'juliet')).toBeUndefined();
  const file = randomBytes(2_000_000);
  requester.socket.end(file);
  expect(await target.ended).toBe('closed');
  expect(target.take().equals(file)).toBe(true);
  target.socket.end('thanks');
  expect([await requester.ended, String(requester.take())]).toEqual(['closed', 'thanks']);
  await vi.waitFor(() => expect(endings).toEqual([{ account: 'juliet', bytes: 2_000_006, ending: 'complete' }]));
});

test('a side that has left frees its place', async () => {
  const { side, transfer } = await start({ maxConnections: 2 });
  const { socket, ended } = await side('a');
  socket.end();
  await ended;
  await transfer('a');
});

test.each(['maxConnections', 'maxConnectionsPerAddress'])('beyond %s a connection is closed', async (key) => {
  const { open, transfer } = await start({ [key]: 2 });
  const [one, other] = await transfer('a');
  await (
    await open()
  ).ended;
  one.socket.write('on');
  expect(String(await other.reads(2))).toBe('on');
});

test('an account has a limited number of transfers, and no other account is hindered', async () => {
  const { proxy, endings, side, transfer } = await start({ accountTransfers: 1 });
  const [one, other] = await transfer('a');
  await Promise.all([side('b'), side('b'), transfer('c', 'romeo')]);
  expect(proxy.activate(nameOf('b'), 'juliet')?.condition).toBe('resource-constraint');
  one.socket.resetAndDestroy();
  expect([await other.ended, endings]).toEqual(['reset', [{ account: 'juliet', bytes: 0, ending: 'broken' }]]);
  expect(proxy.activate(nameOf('b'), 'juliet')).toBeUndefined();
});

test('a transfer is reset beyond its size, and at a stop', async () => {
  const { proxy, endings, transfer } = await start({ maxBytes: 10 });
  const [[one, other], [bystander]] = [await transfer('a'), await transfer('b')];
  one.socket.write('0123456789');
  await other.reads(10);
  one.socket.write('!');
  expect([await other.ended, endings]).toMatchObject(['reset', [{ bytes: 10, ending: 'too large' }]]);
  await proxy.stop();
  expect(await bystander.ended).toBe('reset');
});

test('a connection that waits or is silent is closed, and so is one that sends much too early', async () => {
  const { endings, open, transfer } = await start({ timeoutMs: 300 });
  const flooding = await (await start()).side('c');
  flooding.socket.write(Buffer.alloc(70_000));
  const all = [...(await transfer('a')), await open(), await open(greeting, request(nameOf('b'))), flooding];
  await Promise.all(all.map(({ ended }) => ended));
  expect(endings).toMatchObject([{ ending: 'idle' }]);
});

test("an account's transfers share its speed, and waiting for that is no silence", async () => {
  const { endings, transfer } = await start({ bytesPerSecond: 1_024, timeoutMs: 5_000 });
  const fake = ['setTimeout', 'clearTimeout', 'performance'] as const;
  vi.useFakeTimers({ toFake: [...fake] });
  onTestFinished(() => void vi.useRealTimers());
  const [[first, firstTarget], [second, secondTarget]] = [await transfer('a'), await transfer('b')];
  const [free, freeTarget] = await transfer('c', 'romeo');
  first.socket.write(Buffer.alloc(1_024));
  await firstTarget.reads(1_024);
  second.socket.write(Buffer.alloc(8_192));
  free.socket.write('on');
  await freeTarget.reads(2);
  vi.advanceTimersByTime(7_500);
  await Promise.all([firstTarget.ended, freeTarget.ended]);
  expect([secondTarget.take().length, endings.length]).toEqual([0, 2]);
  vi.advanceTimersByTime(500);
  await secondTarget.reads(8_192);
});

test.runIf(process.platform === 'linux')('a slow reader is not idle, and is cut off when he stops', async () => {
  const { endings, transfer } = await start({ timeoutMs: 60_000 });
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const [sender, { socket }] = await transfer('a');
  socket.pause();
  sender.socket.write(Buffer.alloc(40_000_000));
  async function waitAMinute(): Promise<void> {
    vi.advanceTimersByTime(60_000);
    await vi.waitFor(() => expect(endings.length + vi.getTimerCount()).toBeGreaterThan(0), patience);
  }
  for (let minutes = 0; minutes < 3; minutes += 1) {
    for (let read = 0; read < 600_000; await new Promise(setImmediate))
      read += (socket.read() as Buffer | null)?.length ?? 0;
    await waitAMinute();
    expect(endings).toEqual([]);
  }
  await vi.waitFor(() => waitAMinute().then(() => expect(endings).toMatchObject([{ ending: 'idle' }])), patience);
});
