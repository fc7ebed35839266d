/** What crosses to the store's thread or process arrives unchanged. @module */
import { expect, test } from 'vitest';
import type { StoreRequest } from '../../../src/core/store/store.ts';
import { packOutcome, packRequest, unpackOutcome, unpackRequest } from '../../../src/stores/packed.ts';
import type { Outcome } from '../../../src/stores/packed.ts';
import { juliet, romeo, verona } from './fixtures.ts';

const hers = { owner: juliet, peer: romeo, at: 1, xml: '<message/>' };
const append = (more: object): StoreRequest => ({
  op: 'archive.append',
  entries: [hers, { ...hers, owner: romeo, peer: juliet, ...more }],
});

test.each<[string, StoreRequest, boolean]>([
  ['a message for both sides', append({}), true],
  ['a message with its event', append({ eventJson: '{}' }), true],
  ['a message with its position', append({ log: { position: 3 } }), true],
  ['the same with its event', append({ log: { position: 3 }, eventJson: '{}' }), true],
  ['a position on the first entry', { op: 'archive.append', entries: [{ ...hers, log: { position: 3 } }, hers] }, true],
  ['an invitation', append({ log: { position: 3, room: verona } }), false],
  ['an event on the first entry', { op: 'archive.append', entries: [{ ...hers, eventJson: '{}' }, hers] }, false],
  ['entries with different texts', append({ xml: '<other/>' }), false],
  ['entries with different times', append({ at: 2 }), false],
  ['a message that waits', append({ offline: { limit: Infinity } }), false],
  ['a message with its real sender', append({ sender: juliet }), false],
  ['no entry', { op: 'archive.append', entries: [] }, false],
  ['another operation', { op: 'account.read', account: juliet }, false],
])('packed request: %s', (_, request, isFlat) => {
  const packed = structuredClone(packRequest(request));
  expect([Array.isArray(packed), unpackRequest(packed)]).toEqual([isFlat, request]);
});

test.each<[string, StoreRequest, Outcome]>([
  ['numbers', append({}), { reply: [{ id: 1 }, { id: 2 }] }],
  ['one that does not wait', append({}), { reply: [{ id: 1 }, { id: 0, waits: false }] }],
  ['no owner', append({}), { reply: [{ id: 1 }, 'no-owner'] }],
  ['a failure', append({}), { error: 'full' }],
  ['a list of another operation', { op: 'account.list', domain: 'd' }, { reply: [] }],
])('packed outcome: %s', (_, request, outcome) => {
  expect(unpackOutcome(structuredClone(packOutcome(request, outcome)))).toEqual(outcome);
});
