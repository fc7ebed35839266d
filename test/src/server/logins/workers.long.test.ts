/** Imported keys and invitations with real processes: two workers, and the command line. @module */
import { expect, onTestFinished, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { withAccounts } from '../../../../src/server/control/account-access.ts';
import { credentialsFrom } from '../../../../src/core/store/keys.ts';
import { waystate } from '../../cli/command-line.ts';
import { patience, Served } from '../../cluster/workers/serving.ts';
import { gists, submit } from '../pages/visiting.ts';
import { Visitor } from '../../../stored/visitor.ts';
import { KeptLog } from '../../runtime/running.ts';
import { prosodyKeys } from '../../runtime/sasl/imported.ts';
import { withPostgres } from '../../stores/postgres/suite.ts';
import { configWith, stranger, tryPlain } from './served.ts';

async function moveInAndInvite(settings: object) {
  const config = configWith(settings);
  const credentials = credentialsFrom(prosodyKeys('rabbit-hole-1'));
  await withAccounts(config, new KeptLog(), ({ add }) => add('alice@localhost' as BareJid, credentials));
  const server = new Served({ ...settings, data: config.data, openRegistration: false });
  onTestFinished(() => server.remove());
  const address = (await server.addresses)['c2sTls']!;
  const run = async (...args: string[]) => (await waystate([...args, '--config', server.config])).stdout;

  expect(await run('status')).toContain('1 account has no keys for SCRAM-SHA-256');
  const [link, , code] = (await run('invite', '--contact', 'alice')).split('\n');
  expect([link, code]).toEqual([expect.stringMatching(/^xmpp:alice@localhost\?roster;.*;ibr=y$/), ' '.repeat(41)]);
  // The workers take connections in turn.
  const rivals = [await stranger(address), await stranger(address)];
  for (const rival of rivals) {
    expect(rival.mechanisms).toEqual(['SCRAM-SHA-1-PLUS', 'SCRAM-SHA-1', 'PLAIN']);
    expect(await rival.preauth(link!)).toBe('result');
  }
  const answers = await Promise.all(rivals.map((rival, n) => rival.register(`rival${n}`)));
  expect(answers.toSorted()).toEqual(['item-not-found', 'result']);

  const alice = await Visitor.logIn(address, 'alice', 'rabbit-hole-1', { hash: 'sha1' });
  const contact = async () => (await alice.must('get', '<query xmlns="jabber:iq:roster"/>'))?.getChild('item')?.attrs;
  await expect
    .poll(contact, patience)
    .toMatchObject({ jid: `rival${answers.indexOf('result')}@localhost`, subscription: 'both' });
  await alice.leave();
  expect(await tryPlain(address, 'alice', 'rabbit-hole-1')).toBe('success');
  expect(await run('account', 'list', '--missing-keys')).toBe('');

  const [page = ''] = /http\S+/.exec((await waystate(['invite', '--config', server.config])).stderr) ?? [];
  const signUps = await Promise.all(['a', 'b', 'c', 'd'].map((name) => submit(page, name)));
  expect(signUps.filter((gist) => gist === gists.created)).toHaveLength(1);
  const { url } = JSON.parse(await run('admin', 'accounts', 'password-link', 'alice', '--json')) as { url: string };
  const phone = await Visitor.logIn(address, 'alice', 'rabbit-hole-1', { hash: 'sha1' });
  const changes = await Promise.all([submit(url, '', 'looking-glass'), submit(url, '', 'looking-glass')]);
  expect(changes.toSorted()).toEqual([gists.changed, gists.noLink]);
  expect(String(await phone.until(({ name }) => name.endsWith('error')))).toContain('<reset');
  expect(await tryPlain(address, 'alice', 'looking-glass')).toBe('success');
  expect(server.complaints).toEqual([]);
}

test('with SQLite, users keep their passwords and a link works once', { timeout: 120_000 }, () => moveInAndInvite({}));

withPostgres('with PostgreSQL', (cluster) => {
  test('users keep their passwords and a link works once', { timeout: 120_000 }, () =>
    moveInAndInvite({ store: cluster.url() }),
  );
});
