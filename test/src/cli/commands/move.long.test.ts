/** `account move`, as an operator runs it who has given the server another domain. @module */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { loadConfig } from '../../../../src/config/config.ts';
import { moveAccounts } from '../../../../src/cli/commands/move.ts';
import type { Outcome } from '../../../../src/cli/terminal/outcome.ts';
import { sqliteStore } from '../../../../src/stores/sqlite/sqlite.ts';
import { credentials } from '../../stores/fixtures.ts';
import { waystate } from '../command-line.ts';

let data: string;
beforeEach(async () => {
  data = mkdtempSync(join(tmpdir(), 'waystate-move-'));
  const store = await sqliteStore({ directory: data });
  const [juliet, friar] = ['juliet@old.example', 'friar@elsewhere.example'] as BareJid[];
  if (juliet === undefined || friar === undefined) return;
  await store.perform({ op: 'account.create', account: juliet, credentials: credentials() });
  await store.perform({
    op: 'roster.write',
    account: juliet,
    record: { jid: friar, groups: [], subscription: 'both', approved: false, listed: true },
  });
  await store.close();
});
afterEach(() => rmSync(data, { recursive: true }));

const move = (
  from: string,
  to: string,
  { isTrial = false, domain = 'new.example', directory = data } = {},
): Promise<Outcome> =>
  moveAccounts(loadConfig({ options: { data: directory, domain }, flags: new Map() }), [from, to], isTrial);

test('a dry run says how much there is, and the move does it', async () => {
  const much = '1 account, 0 rooms, 0 roster entries and 0 stored messages from old.example to new.example.';
  const strangers = 'Other servers know only the old addresses: ask 1 contact there for a new subscription.';
  expect(await move('old.example', 'new.example', { isTrial: true })).toEqual({
    exitCode: 0,
    output: `This would move ${much} ${strangers} Nothing was changed.`,
  });
  expect(await waystate(['account', 'move', 'Old.Example', 'new.example', '--data', data])).toEqual({
    code: 0,
    stdout: `Moved ${much} ${strangers}\n`,
    stderr:
      'waystate: Note: the accounts can log in only on a server for new.example; the configured domain is localhost.\n',
  });
  expect(await waystate(['account', 'list', '--domain', 'new.example', '--data', data])).toMatchObject({
    stdout: 'juliet@new.example\n',
  });
});

test.each<[string, () => Promise<Outcome>, number, string]>([
  ['one domain twice', () => move('old.example', 'OLD.example'), 2, 'are not two different domains'],
  ['what is no domain', () => move('old.example', 'new example'), 2, 'are not two different domains'],
  [
    'a domain without accounts',
    () => move('third.example', 'new.example'),
    1,
    'There is no account at third.example in ',
  ],
  [
    'a directory without a store',
    () => move('old.example', 'new.example', { directory: join(data, 'nowhere') }),
    1,
    'There is no store in ',
  ],
])('%s is refused', async (_title, run, exitCode, complaint) => {
  expect(await run()).toEqual({ exitCode, complaint: expect.stringContaining(complaint) as string });
});
