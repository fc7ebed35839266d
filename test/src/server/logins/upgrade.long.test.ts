/** A server with imported accounts: its offer, its status, and the tasks that add keys (XEP-0480). @module */
import { pbkdf2Sync, randomUUID } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { listLackingKeys } from '../../../../src/cli/commands/account.ts';
import { replay } from '../../../../src/cli/commands/replay.ts';
import { showStatus } from '../../../../src/cli/commands/status.ts';
import { withAccounts } from '../../../../src/server/control/account-access.ts';
import { credentialsFrom } from '../../../../src/core/store/keys.ts';
import { Visitor } from '../../../stored/visitor.ts';
import { KeptLog } from '../../runtime/running.ts';
import { decode, encode, scramClient } from '../../runtime/sasl/client.ts';
import { ejabberdKeys, prosodyKeys } from '../../runtime/sasl/imported.ts';
import { configWith, serve, stranger, tryPlain, verdict } from './served.ts';

const sasl2 = 'xmlns="urn:xmpp:sasl:2"';
const upgrade = '<upgrade xmlns="urn:xmpp:sasl:upgrade:0">UPGR-SCRAM-SHA-256</upgrade>';
const next = `<next ${sasl2} task="UPGR-SCRAM-SHA-256"/>`;
const hashOf = (data: string) =>
  `<task-data ${sasl2}><hash xmlns="urn:xmpp:scram-upgrade:0">\n${data}\n</hash></task-data>`;

async function imported(settings?: object) {
  const config = configWith(settings);
  const accounts = { alice: prosodyKeys('rabbit-hole-1'), bob: ejabberdKeys('two words'), locked: {} };
  await withAccounts(config, new KeptLog(), async ({ add }) => {
    for (const [name, keys] of Object.entries(accounts))
      await add(`${name}@localhost` as BareJid, credentialsFrom(keys));
  });
  return serve(config);
}

/** Alice logs in with SASL2, up to the server's answer to her proof. */
async function logIn(address: string, inline: string, password = 'rabbit-hole-1') {
  const { connection } = await stranger(address);
  const scram = scramClient({ hash: 'sha1', username: 'alice', password });
  const challenge = await connection.ask(
    `<authenticate ${sasl2} mechanism="SCRAM-SHA-1">${inline}`
      + `<initial-response>${encode(scram.first)}</initial-response></authenticate>`,
  );
  const answer = await connection.ask(
    `<response ${sasl2}>${encode(scram.final(decode(challenge.getText())))}</response>`,
  );
  return { connection, answer, isServerProven: scram.accepts(decode(answer.getChildText('additional-data') ?? '')) };
}

test('a client adds the missing keys after its login; when all have them, SCRAM-SHA-256 is offered', async () => {
  const { config, address, stop } = await imported();
  const before = await stranger(address);
  expect(before.mechanisms).toEqual(['SCRAM-SHA-1-PLUS', 'SCRAM-SHA-1', 'PLAIN']);
  expect(String(before.features.getChild('authentication'))).toContain(upgrade);
  expect((await showStatus(config, false)).output).toContain(
    "2 accounts have no keys for SCRAM-SHA-256, so it is not offered.\n1 account has no password, and can't log in.",
  );

  const { connection, answer, isServerProven } = await logIn(
    address,
    `${upgrade}<user-agent id="${randomUUID()}"/><bind xmlns="urn:xmpp:bind:0"/>`
      + '<request-token xmlns="urn:xmpp:fast:0" mechanism="HT-SHA-256-NONE"/>',
  );
  expect([answer.name, isServerProven]).toEqual(['continue', true]);
  expect(answer.getChild('tasks')!.getChildText('task')).toBe('UPGR-SCRAM-SHA-256');
  const salt = (await connection.ask(next)).getChild('salt', 'urn:xmpp:scram-upgrade:0')!;
  const bytes = Buffer.from(salt.getText(), 'base64');
  const salted = pbkdf2Sync('rabbit-hole-1', bytes, Number(salt.attrs.iterations), 32, 'sha256');
  const success = await connection.ask(hashOf(encode(salted)));
  expect(success.getChildElements().map(({ name }) => name)).toEqual(['authorization-identifier', 'bound', 'token']);
  expect((await logIn(address, upgrade)).answer.name).toBe('success');
  expect((await listLackingKeys({ config } as never)).output).toBe(
    'bob@localhost\tSCRAM-SHA-1\nlocked@localhost\tno password',
  );

  expect(await tryPlain(address, 'bob', 'two words')).toBe('success');
  expect(JSON.parse((await showStatus(config, true)).output!)).toMatchObject({ keys: { missing: {}, locked: 1 } });
  await stop();
  const restarted = await serve(config);
  expect(String((await stranger(restarted.address)).features)).not.toContain('UPGR');
  await (await Visitor.logIn(restarted.address, 'alice', 'rabbit-hole-1', { hash: 'sha256' })).leave();
});

test('a trace of an upgrade has no keys, and replays', async () => {
  const { data: directory } = configWith();
  const { address, stop } = await imported({ record: { directory, bodies: true } });
  const { connection } = await logIn(address, upgrade);
  const secrets = [(await connection.ask(next)).getChildText('salt')!, encode('x'.repeat(32))];
  expect((await connection.ask(hashOf(secrets[1]!))).name).toBe('success');
  await stop();
  const trace = join(directory, readdirSync(directory)[0]!);
  for (const secret of secrets) expect(readFileSync(trace, 'utf8')).not.toContain(secret);
  expect(await replay(trace, { json: false, print: () => {}, colours: false })).toMatchObject({ exitCode: 0 });
});

test('there is no task without the password or without asking, and a wrong answer changes nothing', async () => {
  const { config, address } = await imported();
  expect(verdict((await logIn(address, upgrade, 'wrong')).answer)).toBe('not-authorized');
  expect((await logIn(address, '')).answer.name).toBe('success');
  for (const [steps, condition] of [
    [[`<next ${sasl2} task="UPGR-SCRAM-SHA-1"/>`], 'malformed-request'],
    [[hashOf(encode('x'.repeat(32)))], 'malformed-request'],
    [[next, hashOf(encode('short'))], 'malformed-request'],
    [[next, `<response ${sasl2}>${encode('x'.repeat(32))}</response>`], 'malformed-request'],
    [[next, `<abort ${sasl2}/>`], 'aborted'],
  ] as const) {
    const { connection } = await logIn(address, upgrade);
    const answers = [];
    for (const step of steps) answers.push(verdict(await connection.ask(step)));
    expect(answers.at(-1)).toBe(condition);
  }
  expect((await listLackingKeys({ config } as never)).output).toContain('alice@localhost\tSCRAM-SHA-1\n');
});
