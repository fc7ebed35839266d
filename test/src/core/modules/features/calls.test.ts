/** What clients are told of the server for calls. XEP-0215. Not here: whether that server lets them in
 *  (test/system/peers/coturn.long.test.ts). @module */
import { createHmac } from 'node:crypto';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { CallsConfig } from '../../../../../src/core/config/config.ts';
import { redacted } from '../../../../../src/core/watching/redaction.ts';
import { InProcess } from '../../../../support/world/in-process.ts';
import type { Client } from '../../../../support/world/world.ts';
import { ask } from '../pubsub/asking.ts';

const host = 'turn.example.org';
const secret = 'known to both';
const now = Date.UTC(2026, 10, 23);
let world: InProcess;
let juliet: Client;

async function start(calls: CallsConfig): Promise<void> {
  world = new InProcess({ config: { calls } });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  juliet = await world.connect('juliet', 'balcony');
}
beforeEach(() => start({ host, secret, tlsPort: 5349 }));
afterEach(() => world.dispose());

const services = (rest = ''): string => `<services xmlns="urn:xmpp:extdisco:2"${rest}/>`;
const credentials = (rest: string): string =>
  `<credentials xmlns="urn:xmpp:extdisco:2"><service ${rest}/></credentials>`;

/** Each service that is answered, or the condition of the error. */
async function asked(
  client: Client,
  payload: string,
): Promise<readonly Record<string, string | undefined>[] | string | undefined> {
  const { answer, errors } = await ask(client, 'get', payload, 'localhost');
  return (
    errors[0]
    ?? answer
      .getChildElements()[0]
      ?.getChildElements()
      .map(({ attrs }) => attrs)
  );
}
const kinds = (found: Awaited<ReturnType<typeof asked>>): unknown =>
  typeof found === 'string' ? found : found?.map(({ type, transport, port }) => `${type} ${transport} ${port}`);

test.each<readonly [string, CallsConfig, string[]]>([
  ['a secret', { host, secret }, ['stun udp 3478', 'turn udp 3478', 'turn tcp 3478']],
  [
    'a secret and TLS',
    { host, secret, port: 80, tlsPort: 443 },
    ['stun udp 80', 'turn udp 80', 'turn tcp 80', 'turns tcp 443'],
  ],
  ['no secret', { host, tlsPort: 443 }, ['stun udp 3478']],
])(
  'with %s the services are those that can be used, each with its port (XEP-0215 §3.1)',
  async (_what, config, found) => {
    await world.dispose();
    await start(config);
    expect(kinds(await asked(juliet, services()))).toEqual(found);
  },
);

test('what one logs in with is what coturn works out, good for a week, and fresh at each question', async () => {
  const first = (await asked(juliet, services(' type="turn"')))?.[0] as Record<string, string>;
  const end = now / 1000 + 604_800;
  expect(first).toMatchObject({
    host,
    username: expect.stringMatching(`^${end}:[0-9a-f]{16}$`),
    expires: new Date(end * 1000).toISOString(),
  });
  expect(first['password']).toBe(
    createHmac('sha1', secret)
      .update(first['username'] ?? '')
      .digest('base64'),
  );
  world.now += 60_000;
  const [later] = (await asked(juliet, services(' type="turn"'))) as readonly Record<string, string>[];
  expect(later?.['username']).toBe(first['username']?.replace(String(end), String(end + 60)));
  const romeo = await world.connect('romeo', 'orchard');
  expect(
    ((await asked(romeo, services(' type="turn"'))) as readonly Record<string, string>[])[0]?.['username'],
  ).not.toBe(later?.['username']);
});

test.each([
  ['services of one kind (XEP-0215 §3.2)', services(' type="turn"'), ['turn udp 3478', 'turn tcp 3478']],
  ['services of a kind that there is none of', services(' type="ftp"'), []],
  ['credentials (XEP-0215 §3.3)', credentials(`host="${host}" type="turns"`), ['turns undefined 5349']],
  [
    'credentials for a port, which name no transport',
    credentials(`host="${host}" type="turn" port="3478"`),
    ['turn undefined 3478'],
  ],
  ['credentials for what needs none', credentials(`host="${host}" type="stun"`), 'item-not-found'],
  ['credentials for somebody else', credentials('host="elsewhere.example" type="turn"'), 'item-not-found'],
  ['credentials for nobody', credentials('type="turn"'), 'bad-request'],
])('a client can ask for %s', async (_what, payload, found) => {
  expect(kinds(await asked(juliet, payload))).toEqual(found);
});

test('only those with an account here are told: relaying costs', async () => {
  await world.store.perform({ op: 'account.remove', account: 'romeo@localhost' as never });
  const guest = await world.connect('romeo', 'orchard');
  expect(await asked(guest, services())).toBe('forbidden');
});

test('a trace tells neither what one logs in with nor who (RFC 6120 §13.9.1)', async () => {
  const { answer } = await ask(juliet, 'get', services(), 'localhost');
  const text = String(redacted(answer, { keepBodies: true }));
  expect(text).toContain('username="redacted" password="redacted"');
  expect(text).not.toMatch(/:[0-9a-f]{16}/);
});
