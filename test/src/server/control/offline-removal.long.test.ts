/** An account is removed while nobody serves its domain, and others hear of it all the same: those of this server in
 *  the store, those of another one when a server starts. XEP-0077 §3.2, RFC 6121 §3. @module */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Element } from 'ltx';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { BareJid, SubscriptionState } from '../../../../machines/vocabulary.ts';
import { removeOffline, sendUnsent } from '../../../../src/server/control/offline-removal.ts';
import type { Store } from '../../../../src/core/store/store.ts';
import { sqliteStore } from '../../../../src/stores/sqlite/sqlite.ts';
import { credentials } from '../../stores/fixtures.ts';
import { quiet } from '../../../support/world/sockets.ts';

const [tybalt, juliet, nurse] = ['tybalt', 'juliet', 'nurse'].map((name) => `${name}@verona.test` as BareJid) as [
  BareJid,
  BareJid,
  BareJid,
];
const romeo = 'romeo@mantua.test' as BareJid;
const room = 'street@chat.verona.test' as BareJid;

let data: string;
let store: Store;
beforeEach(async () => {
  data = mkdtempSync(join(tmpdir(), 'waystate-absent-'));
  store = await sqliteStore({ directory: data });
  for (const account of [tybalt, juliet, nurse])
    await store.perform({ op: 'account.create', account, credentials: credentials() });
});
afterEach(async () => {
  await store.close();
  rmSync(data, { recursive: true });
});

const knows = (account: BareJid, jid: BareJid, subscription: SubscriptionState, approved = false): Promise<number> =>
  store.perform({
    op: 'roster.write',
    account,
    record: { jid, groups: ['Verona'], subscription, approved, listed: true },
  });
const rosterOf = async (account: BareJid): Promise<readonly unknown[]> =>
  (await store.perform({ op: 'roster.read', account })).records;

test('its contacts keep it without a subscription, its rooms have another owner, and other servers are told at the next start', async () => {
  await knows(tybalt, juliet, 'both');
  await knows(juliet, tybalt, 'both');
  await knows(nurse, tybalt, 'none', true);
  await knows(tybalt, romeo, 'both');
  const affiliations = [
    { jid: tybalt, affiliation: 'owner' },
    { jid: juliet, affiliation: 'member' },
  ] as const;
  await store.perform({
    op: 'room.write',
    record: { room, creator: tybalt, options: { 'muc#roomconfig_persistentroom': ['1'] }, affiliations },
    listing: { room, creator: tybalt, name: 'Street', isPublic: true },
  });

  expect(await removeOffline(tybalt, store, data, quiet)).toBe(true);
  const left = { jid: tybalt, groups: ['Verona'], subscription: 'none', approved: false, listed: true };
  expect([await rosterOf(juliet), await rosterOf(nurse)]).toEqual([[left], [left]]);
  expect((await store.perform({ op: 'room.read', room }))?.affiliations).toEqual([
    { jid: juliet, affiliation: 'owner' },
  ]);
  expect(await store.perform({ op: 'account.list', domain: 'verona.test' })).toEqual([juliet, nurse]);

  const sent: Element[] = [];
  await sendUnsent(data, 'verona.test', (stanza) => void sent.push(stanza));
  expect(sent.map(({ name, attrs }) => [name, attrs])).toEqual(
    ['unsubscribe', 'unsubscribed'].map((type) => ['presence', { from: tybalt, to: romeo, type }]),
  );
  expect(existsSync(join(data, 'unsent'))).toBe(false);
});

test('one that there is not is said not to be there, and leaves nothing to be sent', async () => {
  expect(await removeOffline('nobody@verona.test' as BareJid, store, data, quiet)).toBe(false);
  expect(existsSync(join(data, 'unsent'))).toBe(false);
  await sendUnsent(data, 'verona.test', () => expect.unreachable());
});

test('what was to be said for a domain that is served no more is said by nobody', async () => {
  await knows(tybalt, romeo, 'to');
  await removeOffline(tybalt, store, data, quiet);
  await sendUnsent(data, 'elsewhere.test', () => expect.unreachable());
});
