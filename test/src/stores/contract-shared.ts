/** What the package's stores do with the events that the subscribers of a room share (DESIGN D25). @module */
import { expect, test } from 'vitest';
import type { Store } from '../../../src/core/store/store.ts';
import { create, jid, juliet, romeo, setAside, verona as room } from './fixtures.ts';

const all = Number.MAX_SAFE_INTEGER;
const listing = { room, creator: romeo, name: '', isPublic: false };
const record = { room, creator: romeo, options: {}, affiliations: [] };

/** The requests of these tests, on a store. */
export function sharingOn(perform: Store['perform']) {
  const xmlOf = (text: string, to = '') => `<m to="${to}"><i to="${to}">${text}</i></m>`;
  const share = (name: string, more = {}) =>
    perform({ op: 'offline.share', room, name, xml: xmlOf(name), accounts: [juliet, romeo], at: 5, limit: 9, ...more });
  const read = async (account = juliet) =>
    (await perform({ op: 'offline.read', account, maxBytes: 1e6, after: 0 })).messages;
  return {
    xmlOf,
    share,
    read,
    open: () => Promise.all([create(perform), create(perform, romeo), perform({ op: 'room.write', record, listing })]),
    stored: async (account = juliet) => (await read(account)).map(({ xml }) => xml.replace(/<[^>]*>/g, '')),
    texts: async () => (await perform({ op: 'text.find', room, part: '' })).map(({ name }) => name),
    remove: (account = juliet, { upTo = all } = {}) =>
      perform({ op: 'offline.remove', account, ranges: [{ after: 0, upTo }] }),
  };
}

export function sharedContract(perform: Store['perform']): void {
  const { xmlOf, share, read, open, stored, texts, remove } = sharingOn(perform);
  const count = (account = juliet) => perform({ op: 'account.read', account });
  const append = (xml: string, limit = 9) => perform({ op: 'offline.append', account: juliet, at: 1, xml, limit });
  const expire = (before: number, limit = 99) => perform({ op: 'archive.expire', before, limit });

  test('shared: each account reads the one text with her address, in order with her other messages', async () => {
    await open();
    const text = '$& \\1 to="" 😀';
    await Promise.all([append('a'), share('1', { xml: xmlOf(text) }), append('b'), share('2')]);
    expect((await read()).map(({ xml }) => xml)).toEqual(['a', xmlOf(text, juliet), 'b', xmlOf('2', juliet)]);
    expect((await read(romeo))[0]).toEqual({ sequence: 1, at: 5, xml: xmlOf(text, romeo) });
    const page = await perform({ op: 'offline.read', account: romeo, maxBytes: xmlOf(text, romeo).length });
    expect([page.messages.length, page.more]).toEqual([1, true]);
  });

  test('shared: each account has her own outcome, and a text that nobody takes is not kept', async () => {
    await open();
    const [nobody, nurse] = [jid('nobody@capulet.example'), jid('nurse@capulet.example')];
    await Promise.all([create(perform, nurse), perform({ op: 'privacy.write', account: nurse, xml: '<lists/>' })]);
    await append('a');
    const accounts = [nobody, juliet, romeo, nurse];
    expect(await share('1', { accounts, limit: 1 })).toEqual(['no-account', 'full', 'stored', 'guarded']);
    expect(await share('2', { accounts, limit: 1 })).toEqual(['no-account', 'full', 'full', 'guarded']);
    expect(await share('1', { accounts: [nurse], screened: true })).toEqual(['stored']);
    expect([await texts(), await stored(nurse)]).toEqual([['1'], ['1']]);
  });

  test('shared: events leave the limit to other messages, for as long as they wait', async () => {
    await open();
    await Promise.all(['1', '2', '3'].map((name) => share(name)));
    expect([await append('a', 1), await append('b', 1)]).toEqual(['stored', 'full']);
    expect(await count()).toEqual({ exists: true, offline: 4, exempt: 3 });
    await setAside(perform, juliet, { upTo: 1 });
    await setAside(perform, juliet, { upTo: 1 });
    expect(await count()).toEqual({ exists: true, offline: 3, exempt: 2 });
    await remove(juliet, { upTo: 2 });
    expect(await count()).toEqual({ exists: true, offline: 2, exempt: 1 });
  });

  test('shared: a text goes with its last message, however that goes', async () => {
    await open();
    await Promise.all([share('received'), share('removed'), share('displaced', { accounts: [juliet] })]);
    await remove(juliet, { upTo: 2 });
    expect(await texts()).toEqual(['received', 'removed', 'displaced']);
    await remove(romeo, { upTo: 1 });
    await perform({ op: 'account.remove', account: romeo });
    await setAside(perform, juliet);
    expect(await texts()).toEqual(['displaced']);
    await Promise.all([append('chat'), share('last')]);
    await setAside(perform, juliet, { limit: 1 });
    expect([await texts(), await stored()]).toEqual([['last'], ['chat', 'last']]);
  });

  test('shared: an erased text is that of all its messages, also of those that come later', async () => {
    await open();
    await Promise.all([share('secret', { accounts: [juliet] }), share('other')]);
    expect(await perform({ op: 'text.find', room, part: 'secr' })).toEqual([
      { name: 'secret', at: 5, xml: xmlOf('secret') },
    ]);
    const replace = (name: string) => perform({ op: 'text.replace', room, name, xml: xmlOf('-') });
    expect([await replace('secret'), await replace('unknown')]).toEqual([true, false]);
    await share('secret', { accounts: [romeo] });
    expect([await stored(), await stored(romeo)]).toEqual([
      ['-', 'other'],
      ['other', '-'],
    ]);
    for (const scope of [{ room }, { account: juliet }])
      expect(await perform({ op: 'offline.find', ...scope, part: '' })).toEqual([]);
    expect(await perform({ op: 'offline.replace', account: juliet, sequence: 1, xml: 'x' })).toBe(false);
  });

  test.for(['room', 'time'])('shared: what is set aside ends with its %s, and what waits stays', async (end) => {
    await open();
    await Promise.all([share('both'), share('seen', { accounts: [juliet] })]);
    await setAside(perform, juliet);
    await expire(5);
    expect(await stored()).toEqual(['both', 'seen']);
    if (end === 'room') await perform({ op: 'room.remove', room });
    else while ((await expire(6, 1)) === 1);
    expect([await stored(), await stored(romeo)]).toEqual([[], ['both']]);
    await expire(0);
    expect([await texts(), await count()]).toEqual([['both'], { exists: true, offline: 0 }]);
    await setAside(perform, romeo);
    expect([await texts(), await count(romeo)]).toEqual([[], { exists: true, offline: 0 }]);
  });

  test.for([true, false])('shared: an event of a room that has gone is not set aside (tombstone: %s)', async (has) => {
    await open();
    await perform({ op: 'room.remove', room });
    if (has) await perform({ op: 'room.write', record, listing: { ...listing, destroyed: { at: 1 } } });
    expect([await share('seen'), await share('late')]).toEqual(Array(2).fill(['stored', 'stored']));
    for (const account of [juliet, romeo]) await setAside(perform, account, { upTo: 1 });
    expect([await stored(), await texts()]).toEqual([['late'], ['late']]);
  });

  test('shared: an event of a former room of that address waits, and is not set aside', async () => {
    await open();
    await Promise.all([share('former', { hasEnded: true }), share('present')]);
    expect(await stored()).toEqual(['former', 'present']);
    for (const account of [juliet, romeo]) await setAside(perform, account);
    expect([await stored(), await texts()]).toEqual([['present'], ['present']]);
  });

  test('shared: one request writes what many accounts have missed', async () => {
    await open();
    const writes = [juliet, jid('nobody@capulet.example'), romeo].map((account) => ({
      account,
      rows: [['key', account] as const],
    }));
    expect(await perform({ op: 'missed.writeAll', writes })).toBe(true);
    expect((await perform({ op: 'missed.read', account: romeo, limit: 9 })).rows).toEqual([['key', romeo]]);
  });
}
