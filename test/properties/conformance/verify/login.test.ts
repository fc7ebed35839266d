/** `waystate verify` hears all that a server sends around the steps of a login, however it falls into reads. @module */
import { once } from 'node:events';
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { accountsByName } from '../../../../properties/conformance/verify/accounts.ts';
import { RemoteServer } from '../../../../properties/conformance/verify/remote-server.ts';
import { readVerifyTarget } from '../../../../properties/conformance/verify/target.ts';
import { itemOf } from '../../../../properties/random/world/parse.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';

/** What the server writes in one piece for each request, with `RESULT` for the result. */
interface Script {
  readonly bind: string;
  /** With it, the server demands a session (RFC 3921 §3). */
  readonly session?: string;
  readonly ping?: string;
}

/** Logs in, and returns the ids of what the client has heard and of the requests that it has answered. */
async function logInTo(script: Script): Promise<{ heard: string[]; answered: string[] }> {
  const [heard, answered]: [string[], string[]] = [[], []];
  const header = `<stream:stream xmlns="${NS.client}" xmlns:stream="${NS.streams}" version="1.0">`;
  const features = [
    `<mechanisms xmlns="${NS.sasl}"><mechanism>PLAIN</mechanism></mechanisms>`,
    script.session === undefined ? '' : `<session xmlns="${NS.session}"/>`,
  ];
  const listener = createServer((socket) => {
    socket.on('error', () => {});
    socket.on('data', (bytes) => {
      const text = String(bytes);
      if (text.includes('<stream:')) socket.write(`${header}<stream:features>${features.shift()}</stream:features>`);
      if (text.includes('<auth')) socket.write(`<success xmlns="${NS.sasl}"/>`);
      for (const [, id = '', child] of text.matchAll(/<iq id="([^"]+)"[^>]*?(?:\/>|><(\w+))/g)) {
        const bound = child === 'bind' ? `<bind xmlns="${NS.bind}"><jid>a@localhost/a-t</jid></bind>` : '';
        const answer = script[child as keyof Script] ?? 'RESULT';
        if (child === undefined) answered.push(id);
        else socket.write(answer.replace('RESULT', `<iq type="result" id="${id}">${bound}</iq>`));
      }
      if (text.includes('<bind') && script.bind.endsWith('</stream:stream>')) socket.end();
    });
  });
  await once(listener.listen(0, '127.0.0.1'), 'listening');
  const target = readVerifyTarget(`127.0.0.1:${(listener.address() as AddressInfo).port}`)!;
  const server = new RemoteServer({
    access: { target, domain: 'localhost', isDirect: false },
    cast: accountsByName(['a', 'b', 'c'].map((username) => ({ username, password: 'x' }))),
    ...{ tag: 't', paceMs: 0, endMs: 1, markMs: 60_000, observed: { returnsLost: undefined, losses: 0 } },
  });
  onTestFinished(() => {
    server.stop();
    listener.close();
  });
  await server.connect('juliet@localhost/a', (xml) => {
    const item = itemOf(xml);
    heard.push(item === 'closed' ? item : (item.attrs.id ?? ''));
  });
  return { heard, answered };
}

const message = (id: number): string => `<message from="b@localhost" id="t-${id}"><body>x</body></message>`;

test.each<[string, Script, string[]]>([
  ['directly behind the binding', { bind: `RESULT${message(1)}${message(2)}` }, ['1', '2']],
  ['before the result of the binding', { bind: `${message(1)}RESULT` }, ['1']],
  [
    'around the result of the session',
    { bind: `RESULT${message(1)}`, session: `${message(2)}RESULT${message(3)}` },
    ['1', '2', '3'],
  ],
  ['in a later read, before the first act', { bind: 'RESULT', ping: `${message(1)}RESULT` }, ['1']],
  ['with the closing tag', { bind: `RESULT${message(1)}</stream:stream>` }, ['1', 'closed']],
])('verify hears what comes %s', async (_, script, ids) => {
  expect((await logInTo(script)).heard).toEqual(ids);
});

test('verify answers a request that comes directly behind the binding (RFC 6120 §8.2.3)', async () => {
  const { answered } = await logInTo({ bind: `RESULT<iq type="get" id="alive"><ping xmlns="${NS.ping}"/></iq>` });
  expect(answered).toEqual(['alive']);
});
