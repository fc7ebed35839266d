/** What was begun for an account that has gone since changes nothing of a new one of its name. XEP-0077 §3.2.
 *  @module */
import { expect, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { Departures } from '../../../../src/core/store/departures.ts';
import type { StoreRequest } from '../../../../src/core/store/store.ts';

const [gone, there] = ['juliet@capulet.example', 'romeo@capulet.example'] as [BareJid, BareJid];
const requestsOf = (who: BareJid): readonly StoreRequest[] => [
  { op: 'document.write', account: who, space: 'vcard-temp', key: '', xml: '' },
  { op: 'archive.append', entries: [{ owner: who, peer: there, at: 1, xml: '' }] },
  { op: 'node.write', owner: who, node: 'motto', record: { options: {} }, most: 1 },
  { op: 'node.remove', owner: who, node: 'motto' },
  { op: 'item.write', owner: who, node: 'motto', item: { id: '1', publisher: who, at: 1, xml: '' }, most: 1 },
  { op: 'item.remove', owner: who, node: 'motto' },
];

test('departures: work that began before an account went changes nothing of it, and later work does (XEP-0077 §3.2)', () => {
  const departures = new Departures();
  departures.note(gone, 5);
  const outdated = (who: BareJid, since: number) =>
    requestsOf(who).filter((request) => departures.isOutdated(request, since)).length;
  expect([outdated(gone, 4), outdated(gone, 5), outdated(there, 4)]).toEqual([requestsOf(gone).length, 0, 0]);
  expect(departures.isOutdated({ op: 'node.list', owner: gone }, 4)).toBe(false);
});
