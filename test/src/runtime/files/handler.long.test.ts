/** Files over HTTP, on the server's own ports and on a program's own. Spec: XEP-0363 §7, §8, §9.1, RFC 9110. Not here:
 *  slots (test/src/core/modules/features/upload.test.ts), storages (storage.test.ts). @module */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { request as requestSecurely } from 'node:https';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { writeDisabled } from '../../../../src/core/accounts/disabled.ts';
import { SlotTokens } from '../../../../src/core/modules/features/upload/upload-token.ts';
import type { Slot } from '../../../../src/core/modules/features/upload/upload-token.ts';
import { usageDocument } from '../../../../src/core/modules/features/upload/upload-usage.ts';
import { parseBare } from '../../../../src/core/stanzas/jid.ts';
import type { Store } from '../../../../src/core/store/store.ts';
import { FileHandler } from '../../../../src/runtime/files/handler.ts';
import { memoryFiles } from '../../../../src/runtime/files/memory.ts';
import { leastBytes, Pace } from '../../../../src/runtime/files/pace.ts';
import type { FileStorage } from '../../../../src/runtime/files/storage.ts';
import { Metrics } from '../../../../src/runtime/driver/metrics.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { Peer } from '../peer.ts';
import { certificate, running } from '../running.ts';
import type { Running } from '../running.ts';
import { ScriptedCore } from '../scripted-core.ts';

const secret = 'known to nobody else';
const tokens = new SlotTokens(secret);
const juliet = parseBare('juliet@localhost')!;
const keys = { salt: '', iterations: 4096, storedKey: '', serverKey: '' };

let store: Store;
let storage: FileStorage;
let metrics: Metrics;
let server: Running;
let slots = 0;
beforeEach(async () => {
  store = memoryStore();
  storage = memoryFiles(1_000_000);
  metrics = new Metrics({ census: () => ({}) as never, observe: () => () => {} });
  await store.perform({
    op: 'account.create',
    account: juliet,
    credentials: { 'SCRAM-SHA-1': keys, 'SCRAM-SHA-256': keys },
  });
  server = await running(undefined, { store, metrics, files: { storage, secret, accountBytes: 1_000_000 } }, ['http']);
});

function slotOf(facts: Partial<Slot> = {}): Slot & { readonly path: string; readonly token: string } {
  const type = facts.type ?? 'image/png';
  const slot = {
    id: tokens.nameFor(type, Date.now(), String((slots += 1))),
    name: 'rose.png',
    size: 6,
    type,
    account: juliet,
    until: Date.now() + 60_000,
    ...facts,
  };
  return { ...slot, path: `/files/${slot.id}/${slot.name}`, token: tokens.tokenFor(slot) };
}
const at = (path: string): string => `http://127.0.0.1:${server.port('http')}${path}`;
const put = (
  { path, token }: { readonly path: string; readonly token: string },
  body: string | ReadableStream = 'a rose',
  headers: Readonly<Record<string, string>> = {},
): Promise<Response> =>
  fetch(at(path), {
    method: 'PUT',
    body,
    duplex: 'half',
    headers: { Authorization: `Bearer ${token}`, ...headers },
  } as RequestInit);
const usage = (): Promise<string | null> => store.perform({ op: 'document.read', account: juliet, ...usageDocument });
const piecemeal = (...texts: readonly string[]): ReadableStream =>
  ReadableStream.from(texts.map((text) => new TextEncoder().encode(text)));

/** Begins an upload, and waits until it counts: the rest does not come. */
async function putHalf(
  { path, token }: { readonly path: string; readonly token: string },
  port = server.port('http'),
): Promise<Peer> {
  const peer = await Peer.connect(port);
  peer.send(
    `PUT ${path} HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer ${token}\r\nContent-Length: 6\r\n\r\na n`,
  );
  await expect.poll(usage).toContain('bytes="6"');
  return peer;
}

/** What comes back over a connection of its own, until the server hangs up. */
async function said(text: string): Promise<string> {
  const peer = (await Peer.connect(server.port('http'))).send(text);
  await peer.ended;
  return peer.text;
}

describe('files over HTTP: an upload (§7)', () => {
  test('of a component needs no account', async () => {
    const slot = slotOf({ account: parseBare('gateway.localhost')! });
    expect((await put(slot)).status).toBe(201);
    expect(await (await fetch(at(slot.path))).text()).toBe('a rose');
  });

  test('is answered with 201 when the file can be read, and counts', async () => {
    const slot = slotOf();
    expect((await put(slot)).status).toBe(201);
    const response = await fetch(at(slot.path));
    expect([response.status, await response.text(), response.headers.get('content-type')]).toEqual([
      200,
      'a rose',
      'image/png',
    ]);
    expect(await usage()).toContain('bytes="6"');
    expect(metrics.text()).toContain('waystate_files_uploaded_total{outcome="kept"} 1\n');
    expect(metrics.text()).toContain('waystate_file_bytes_total{direction="received"} 6\n');
  });

  test.each<[string, number, (slot: ReturnType<typeof slotOf>) => Promise<Response>]>([
    ['without a token', 401, ({ path }) => fetch(at(path), { method: 'PUT', body: 'a rose' })],
    ['with a wrong token', 401, (slot) => put({ ...slot, token: `${slot.token.slice(0, -1)}x` })],
    ['with the token of another file', 401, (slot) => put({ ...slot, token: slotOf().token })],
    ['too late', 403, () => put(slotOf({ until: Date.now() - 1 }))],
    ['by an earlier account of the name', 403, () => put(slotOf({ generation: 'of the earlier one' }))],
    ['by a disabled account', 403, () => store.perform(writeDisabled(juliet, true)).then(() => put(slotOf()))],
    ['by an account that is no more', 403, () => put(slotOf({ account: parseBare('tybalt@localhost')! }))],
    ['of more than was announced', 413, (slot) => put(slot, 'a rose is a rose')],
    ['of less than was announced', 400, (slot) => put(slot, 'a')],
    ['of nothing', 400, (slot) => put(slot, '')],
    ['in chunks, of more than was announced', 413, (slot) => put(slot, piecemeal('a rose', ' is a rose'))],
    ['in chunks, of less than was announced', 400, (slot) => put(slot, piecemeal('a', 'r'))],
    ['of more than the user may have', 507, () => put(slotOf({ size: 1_000_001 }), 'a'.repeat(1_000_001))],
    ['by another method', 405, ({ path }) => fetch(at(path), { method: 'POST', body: 'a rose' })],
  ])('%s is refused with %i, in words that a page of another origin can show', async (_, status, attempt) => {
    const slot = slotOf();
    const response = await attempt(slot);
    expect([response.status, response.headers.get('access-control-allow-origin')]).toEqual([status, '*']);
    expect(await response.text()).toMatch(/^[A-Z].*\.\n$/);
    expect((await fetch(at(slot.path))).status).toBe(404);
    expect((await usage()) ?? 'bytes="0"').toContain('bytes="0"');
  });

  test('in chunks is as good as one whose length is known, and an empty file is one', async () => {
    expect((await put(slotOf(), piecemeal('a ', 'ro', 'se'))).status).toBe(201);
    expect((await put(slotOf({ size: 0 }), '')).status).toBe(201);
  });

  test('may have another content type than was announced, as of clients that encrypt; browsers are told the one of the slot', async () => {
    const slot = slotOf({ type: 'image/jpeg' });
    expect((await put(slot, 'a rose', { 'Content-Type': 'application/octet-stream' })).status).toBe(201);
    expect((await fetch(at(slot.path))).headers.get('content-type')).toBe('image/jpeg');
  });

  test("can't be made twice", async () => {
    const slot = slotOf();
    await put(slot);
    const again = await put(slot, 'a nose');
    expect([again.status, await (await fetch(at(slot.path))).text()]).toEqual([409, 'a rose']);
    expect(await usage()).toContain('bytes="6"');
  });

  test('can be made again when it broke off, also while the server still waits for the rest', async () => {
    const slot = slotOf();
    const peer = await putHalf(slot);
    expect((await put(slot)).status).toBe(201);
    await peer.ended;
    expect([await (await fetch(at(slot.path))).text(), (await usage())?.match(/bytes="\d+"/g)]).toEqual([
      'a rose',
      ['bytes="6"'],
    ]);
  });

  test("that is refused needn't be sent, where the client asks first (RFC 9110 §10.1.1)", async () => {
    const { path, token } = slotOf();
    const request = (authorization: string): string =>
      `PUT ${path} HTTP/1.1\r\nHost: localhost\r\nAuthorization: `
      + `${authorization}\r\nContent-Length: 6\r\nExpect: 100-continue\r\n\r\n`;
    expect(await said(request('Bearer none'))).toMatch(/^HTTP\/1\.1 401 /);
    const peer = await Peer.connect(server.port('http'));
    await peer.send(request(`Bearer ${token}`)).hears('HTTP/1.1 100 Continue\r\n\r\n');
    await peer.send('a rose').hears('HTTP/1.1 201 Created\r\n');
  });

  test('for which there is no room is refused before it comes, and hurts nothing (RFC 4918 §11.5)', async () => {
    vi.spyOn(storage, 'room').mockResolvedValue(5);
    const slot = slotOf();
    expect((await put(slot)).status).toBe(507);
    vi.mocked(storage.room!).mockResolvedValue(6);
    vi.spyOn(storage, 'write').mockRejectedValueOnce(
      Object.assign(new Error('no space left on device'), { code: 'ENOSPC' }),
    );
    expect((await put(slot)).status).toBe(507);
    expect(server.log.lines.map(({ level }) => level)).toEqual(['warn', 'warn']);
    expect((await put(slot)).status).toBe(201);
  });

  test('leaves no token and no address in the log', async () => {
    const slot = slotOf();
    await put(slot);
    await put(slot);
    vi.spyOn(storage, 'write').mockRejectedValueOnce(new Error('the disk is broken'));
    const other = slotOf();
    expect((await put(other)).status).toBe(500);
    const text = JSON.stringify(server.log.lines);
    expect(text).toContain('a file was uploaded');
    expect(text).toContain('a file could not be written');
    for (const { id, token } of [slot, other]) expect(text.includes(id) || text.includes(token)).toBe(false);
  });
});

describe('files over HTTP: a download', () => {
  let slot: ReturnType<typeof slotOf>;
  beforeEach(async () => {
    slot = slotOf();
    await put(slot);
  });

  test.each([
    ['the whole', undefined, 200, 'a rose', null],
    ['the first two bytes, which Safari asks for before it plays', 'bytes=0-1', 206, 'a ', 'bytes 0-1/6'],
    ['from some byte on', 'bytes=2-', 206, 'rose', 'bytes 2-5/6'],
    ['more than there is', 'bytes=4-100', 206, 'se', 'bytes 4-5/6'],
    ['the end', 'bytes=-3', 206, 'ose', 'bytes 3-5/6'],
    ['the end, of more than there is', 'bytes=-100', 206, 'a rose', 'bytes 0-5/6'],
    ['what is behind the end', 'bytes=6-', 416, 'The file has no such part.\n', 'bytes */6'],
    ['the last none', 'bytes=-0', 416, 'The file has no such part.\n', 'bytes */6'],
    ['several parts, which is answered with the whole (§14.2)', 'bytes=0-1,3-4', 200, 'a rose', null],
    ['what ends before it begins', 'bytes=3-1', 200, 'a rose', null],
    ['something in another unit', 'roses=0-1', 200, 'a rose', null],
  ])('gives %s (RFC 9110 §14)', async (_, range, status, text, contentRange) => {
    const response = await fetch(at(slot.path), { headers: range === undefined ? {} : { Range: range } });
    expect([response.status, await response.text(), response.headers.get('content-range')]).toEqual([
      status,
      text,
      contentRange,
    ]);
  });

  test('HEAD tells the length and the type, without a body (RFC 9110 §9.3.2)', async () => {
    const head = await said(`HEAD ${slot.path} HTTP/1.1\r\nHost: localhost\r\nRange: bytes=0-1\r\n\r\n`);
    expect(head).toMatch(/^HTTP\/1\.1 200 OK\r\n/);
    expect(head).toMatch(/\r\nContent-Length: 6\r\n(.*\r\n)*\r\n$/);
  });

  test('a browser asks once: the file never changes (RFC 9110 §13)', async () => {
    const { headers } = await fetch(at(slot.path));
    const tag = headers.get('etag') ?? '';
    expect(headers.get('cache-control')).toMatch(/^public, max-age=\d{7}, immutable$/);
    expect((await fetch(at(slot.path), { headers: { 'If-None-Match': tag } })).status).toBe(304);
    const part = (only: string): Promise<number> =>
      fetch(at(slot.path), { headers: { Range: 'bytes=0-1', 'If-Range': only } }).then(({ status }) => status);
    expect([await part(tag), await part('"another"')]).toEqual([206, 200]);
  });

  test.each([
    ['image/png', 'image/png', 'inline'],
    ['text/plain', 'text/plain; charset=utf-8', 'inline'],
    ['text/html', 'application/octet-stream', 'attachment'],
    ['image/svg+xml', 'application/octet-stream', 'attachment'],
  ])('%s is %s to a browser, %s, and runs nothing (XEP-0363 §9.1)', async (type, told, disposition) => {
    const file = slotOf({ type });
    await put(file);
    const { headers } = await fetch(at(file.path));
    expect([
      headers.get('content-type'),
      headers.get('content-disposition'),
      headers.get('x-content-type-options'),
    ]).toEqual([told, disposition, 'nosniff']);
    expect(headers.get('content-security-policy')).toMatch(/^default-src 'none';.* sandbox$/);
  });

  test.each([
    ['a file that is not there', () => slotOf().path, 404],
    ['a name that climbs', () => `/files/${slot.id}/../../secret`, 404],
    ['a name that climbs in disguise', () => `/files/${slot.id}/..%2f..%2fsecret`, 200],
    ['a file outside', () => '/files/../secret', 404],
    ['a file of the storage', () => `/files/${'0'.repeat(33)}../owners`, 404],
    ['the folder', () => '/files/', 404],
  ])('finds nothing but files by their names: %s', async (_, path, status) => {
    const answer = await said(`GET ${path()} HTTP/1.1\r\nHost: localhost\r\n\r\n`);
    expect(answer).toMatch(new RegExp(`^HTTP/1\\.1 ${status} `));
    expect(answer.endsWith('\r\n\r\na rose')).toBe(status === 200);
  });
});

test('files over HTTP: a browser may ask first, without a token (Fetch §3.2)', async () => {
  const response = await fetch(at(slotOf().path), {
    method: 'OPTIONS',
    headers: { Origin: 'https://chat.example', 'Access-Control-Request-Method': 'PUT' },
  });
  expect([
    response.status,
    response.headers.get('access-control-allow-origin'),
    response.headers.get('access-control-allow-credentials'),
  ]).toEqual([204, '*', null]);
  expect(response.headers.get('access-control-allow-methods')).toContain('PUT');
  expect(response.headers.get('access-control-allow-headers')).toContain('Authorization, Content-Type');
});

describe('files over HTTP: elsewhere', () => {
  test('over HTTPS', async () => {
    const secure = await running(
      undefined,
      { store, tls: await certificate(), files: { storage: memoryFiles(), secret } },
      ['https'],
    );
    const slot = slotOf({ size: 3_000_000 });
    const ask = (
      method: string,
      body?: Buffer,
    ): Promise<{ readonly status: number | undefined; readonly body: Buffer }> =>
      new Promise((resolve, reject) => {
        const request = requestSecurely(
          {
            host: '127.0.0.1',
            port: secure.port('https'),
            path: slot.path,
            method,
            rejectUnauthorized: false,
            headers: { Authorization: `Bearer ${slot.token}` },
          },
          (response) => {
            void response
              .toArray()
              .then(
                (pieces) => resolve({ status: response.statusCode, body: Buffer.concat(pieces as Buffer[]) }),
                reject,
              );
          },
        );
        request.on('error', reject).end(body);
      });
    const body = Buffer.alloc(3_000_000, 'a rose is ');
    expect((await ask('PUT', body)).status).toBe(201);
    expect((await ask('GET')).body.equals(body)).toBe(true);
  });

  test("on an HTTP server of the program's own, whose middleware changes how bodies are written", async () => {
    const http = createServer((request, response) => {
      const write = response.write.bind(response) as (piece: unknown) => boolean;
      response.write = (piece: unknown) => write(piece);
      if (!server.server.answer(request, response)) response.writeHead(404).end();
    }).listen(0, '127.0.0.1');
    await once(http, 'listening');
    const slot = slotOf({ size: 500_000 });
    const url = `http://127.0.0.1:${(http.address() as AddressInfo).port}${slot.path}`;
    const body = Buffer.alloc(500_000, 'a rose is ');
    expect((await fetch(url, { method: 'PUT', body, headers: { Authorization: `Bearer ${slot.token}` } })).status).toBe(
      201,
    );
    expect(Buffer.from(await (await fetch(url)).arrayBuffer()).equals(body)).toBe(true);
    http.close();
  });

  test('not off loopback without TLS, where a token could be read on the way', async () => {
    const slot = slotOf();
    await put(slot);
    // The system takes this host for 127.0.0.1, and the server does not: nobody else can connect.
    const open = await running(undefined, {
      store,
      files: { storage, secret },
      listeners: [{ kind: 'http', host: '127.1', port: 0 }],
    });
    const there = await fetch(`http://127.0.0.1:${open.port('http')}${slot.path}`);
    expect([there.status, (await fetch(at(slot.path))).status]).toEqual([404, 200]);
  });
});

describe('files over HTTP: the end', () => {
  const means = { log: { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} } };

  test('an account that is removed takes its files along, and what is on its way', async () => {
    const handler = new FileHandler({ storage, secret }, { ...means, store });
    const http = createServer((request, response) => void handler.answer(request, response, request.url ?? '')).listen(
      0,
      '127.0.0.1',
    );
    await once(http, 'listening');
    const peer = await putHalf(slotOf(), (http.address() as AddressInfo).port);
    const slot = slotOf();
    await put(slot);
    await handler.forget(juliet);
    await peer.ended;
    expect((await fetch(at(slot.path))).status).toBe(404);
    await handler.stop();
    http.close();
  });

  test('old files go by themselves, and a failure of that is no end', async () => {
    const day = 86_400_000;
    let now = Date.now();
    const handler = new FileHandler({ storage, secret, time: day }, { ...means, store, clock: () => now });
    const slot = slotOf();
    await put(slot);
    for (const [later, status] of [
      [day, 200],
      [2 * day, 404],
    ] as const) {
      now = Date.now() + later;
      await handler.tidy();
      expect((await fetch(at(slot.path))).status).toBe(status);
    }
    vi.spyOn(storage, 'tidy').mockRejectedValue(new Error('the disk is gone'));
    await handler.tidy();
    await handler.stop();
  });

  /** A process of its own on the same store, with room for one file and a clock that the test sets. */
  async function processAt(clock: () => number) {
    const handler = new FileHandler({ storage, secret, accountBytes: 10 }, { ...means, store, clock });
    const http = createServer((request, response) => void handler.answer(request, response, request.url ?? ''));
    await once(http.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(async () => void (await handler.stop(), http.close()));
    const { port } = http.address() as AddressInfo;
    const statusOf = async ({ path, token } = slotOf({ until: clock() })): Promise<number> => {
      const request = { method: 'PUT', body: 'a rose', headers: { Authorization: `Bearer ${token}` } };
      return (await fetch(`http://127.0.0.1:${port}${path}`, request)).status;
    };
    return { port, statusOf };
  }

  test('an upload whose process has died counts for ten minutes, and a whole file for good', async () => {
    // The first server never hears of this upload again.
    await putHalf(slotOf());
    let now = Date.now();
    const { statusOf } = await processAt(() => now);
    expect(await statusOf()).toBe(507);
    now += 600_001;
    expect(await statusOf()).toBe(201);
    now += 600_001;
    expect(await statusOf()).toBe(507);
  });

  test('such an upload can be made again at once with its slot', async () => {
    const slot = slotOf();
    await putHalf(slot);
    expect(await (await processAt(Date.now)).statusOf(slot)).toBe(201);
  });

  test("an account has 100 uploads under way at most, and its document has no file's id", async () => {
    const begun = Array.from({ length: 100 }, () => slotOf());
    for (const slot of begun) await putHalf(slot);
    await expect.poll(async () => (await usage())?.match(/<reserved/g)?.length).toBe(100);
    expect((await put(slotOf())).status).toBe(429);
    expect(await usage()).not.toContain(begun[0]?.id);
  });

  test('a slow upload counts for as long as it goes on', async () => {
    let now = Date.now();
    const { port, statusOf } = await processAt(() => now);
    const peer = await putHalf(slotOf(), port);
    for (const letter of 'os') {
      now += 400_000;
      peer.send(letter);
      await expect.poll(usage).toContain(`until="${now + 600_000}"`);
    }
    expect(await statusOf()).toBe(507);
    await peer.send('e').hears('HTTP/1.1 201');
  });

  test('a server that stops breaks off what is under way, which counts no more', async () => {
    const peer = await putHalf(slotOf());
    await server.server.stop();
    await peer.ended;
    expect(await usage()).toContain('bytes="0"');
  });

  test("a server that can't listen leaves nobody behind who watches its core", async () => {
    const leave = vi.fn();
    const core = Object.assign(new ScriptedCore(), { observe: () => leave });
    const taken = { kind: 'http', host: '127.0.0.1', port: server.port('http') } as const;
    await expect(
      running(undefined, { core, store, files: { storage, secret }, listeners: [taken] }),
    ).rejects.toMatchObject({ code: 'EADDRINUSE' });
    expect(leave).toHaveBeenCalledOnce();
  });
});

describe('files over HTTP: a transfer that hardly moves', () => {
  beforeEach(() => void vi.useFakeTimers());
  afterEach(() => void vi.useRealTimers());

  test('ends, and one that is only slow goes on', () => {
    const end = vi.fn();
    const pace = new Pace(60_000, end);
    for (let minute = 0; minute < 100; minute += 1) {
      pace.moved(leastBytes);
      vi.advanceTimersByTime(60_000);
    }
    expect(end).not.toHaveBeenCalled();
    pace.moved(leastBytes - 1);
    vi.advanceTimersByTime(60_000);
    expect(end).toHaveBeenCalledOnce();
    pace.stop();
  });
});
