/** With workers and real sockets, a new client gets at once what an old one has not taken. Spec: RFC 6120 §10.1;
 *  decision 0045. @module */
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { connectWebSocket } from '../../../system/hostile/raw-client.ts';
import { RawClient } from '../../runtime/bosh/client.ts';
import { nameAt, Served, until } from './serving.ts';

let server: Served;
let http: string;
beforeAll(async () => {
  const limits = { bytesPerSecond: 100_000_000, lingerMs: 600_000 };
  server = new Served({ memory: true, bosh: { enabled: true }, limits });
  http = String((await server.addresses)['http']);
  await server.register('romeo');
});
afterAll(() => server.remove());

/** Each logs a user in as `web`, and then reads nothing more.
 *  @returns the client, if a kernel's buffer is in between */
const stall = {
  async tcp(name: string) {
    const client = await server.online(name, 'web');
    client.socket.pause();
    return client;
  },
  async websocket(name: string) {
    const client = await connectWebSocket(`ws://${http}/xmpp-websocket`);
    const open = "<open xmlns='urn:ietf:params:xml:ns:xmpp-framing' to='localhost' version='1.0'/>";
    await client.send(open).hears('PLAIN');
    await client
      .send(`<auth xmlns='${NS.sasl}' mechanism='PLAIN'>${btoa(`\0${name}\0secret`)}</auth>`)
      .hears('success');
    await client.send(open).hears(NS.bind);
    const bind = `<bind xmlns='${NS.bind}'><resource>web</resource></bind>`;
    await client.send(`<iq xmlns='${NS.client}' type='set' id='b'>${bind}</iq>`).hears('</jid>');
    await client.send(`<presence xmlns='${NS.client}'/>`).hears('<presence');
    client.webSocket.pause();
    return client;
  },
  async bosh(name: string) {
    await (await new RawClient(`http://${http}/http-bind`).logIn(name)).until('<presence', '<presence/>');
    return undefined;
  },
};

const text = 'x'.repeat(40_000);
const mostInKernel = Number(readFileSync('/proc/sys/net/ipv4/tcp_wmem', 'utf8').split('\t')[2]);

test.each(
  (['tcp', 'websocket', 'bosh'] as const).flatMap((transport) => [
    { transport, resource: 'web', to: 'bare', shard: 0 },
    { transport, resource: 'other', to: 'bare', shard: 1 },
    { transport, resource: 'other', to: 'full', shard: 0 },
  ]),
)('a client stalls over $transport, the next binds $resource: $to JID', async ({ transport, resource, to, shard }) => {
  const name = nameAt(shard, transport + to);
  await server.register(name);
  const old = await stall[transport](name);
  // A megabyte stays in the server.
  const count = Math.ceil((1_000_000 + (old === undefined ? 0 : mostInKernel)) / text.length);
  const romeo = await server.online('romeo');
  const address = `${name}@localhost${to === 'full' ? '/web' : ''}`;
  const write = (id: number) =>
    romeo.send(`<message to='${address}' type='chat' id='${id}'><body>${text}</body></message>`);
  for (let id = 1; id < count; id += 1) write(id);
  romeo.send("<iq id='done' type='get'><ping xmlns='urn:xmpp:ping'/></iq>");
  await until(romeo, 'done');
  const next = await server.connect();
  await next.logIn(name, 'secret', resource);
  next.send('<presence/>');
  // Messages need no presence, so some may come before its echo.
  const read = [...(await until(next, '<presence'))];
  write(count);
  read.push(...(await until(next, ` id="${count}"`)));
  const ids = read.filter((element) => element.name === 'message').map(({ attrs }) => Number(attrs.id));
  const [first = 0] = old === undefined ? [1] : ids;
  expect(first).toBeLessThan(count);
  expect(ids).toEqual(Array.from({ length: count - first + 1 }, (_, index) => first + index));
  // Only what the kernel has taken is missing: nothing more comes when the old connection ends.
  old?.destroy();
  if (old !== undefined && resource === 'other') {
    const rest = await until(next, 'unavailable');
    expect(rest.filter((element) => element.name === 'message')).toEqual([]);
  }
});
