/** Random requests for each operation of a store: few accounts, rooms and keys, so that they meet. translation.ts says
 *  what the numbers of messages in them mean. @module */
import * as fc from 'fast-check';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { ArchiveEntry } from '../../../src/core/store/archive-operations.ts';
import { missedDocument } from '../../../src/core/store/conversation-operations.ts';
import type { ItemRecord } from '../../../src/core/store/node-operations.ts';
import { mostInRecord } from '../../../src/core/store/room-operations.ts';
import type { StoreOperation, StoreOperations } from '../../../src/core/store/store.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { logParameters } from './log-requests.ts';
import { credentials, listing, record, roomRecord } from './records.ts';

const jid = (text: string): BareJid => text as BareJid;
const oneOf = fc.constantFrom;

/** Mostly the first value: little happens to what is asked for rarely. */
const mostly = <T>(usual: T, ...others: readonly T[]): fc.Arbitrary<T> =>
  fc.oneof({ weight: 4, arbitrary: fc.constant(usual) }, { weight: 1, arbitrary: oneOf(...others) });

/** A record with all of some fields, and any of others. */
const fields = <A extends object, B extends object>(
  required: { [K in keyof A]: fc.Arbitrary<A[K]> },
  optional: { [K in keyof B]: fc.Arbitrary<B[K]> },
): fc.Arbitrary<A & Partial<B>> => {
  const rare = Object.entries<fc.Arbitrary<unknown>>(optional).map(([key, value]) =>
    fc.oneof({ weight: 2, arbitrary: fc.constant({}) }, { weight: 1, arbitrary: fc.record({ [key]: value }) }),
  );
  return fc.tuple(fc.record(required), ...rare).map((parts) => Object.assign({}, ...parts) as A & Partial<B>);
};

export const [usualAccount, usualRoom, largeRoom] = [jid('a@d.example'), jid('r@d.example'), jid('large@d.example')];
const [otherAccount, otherRoom, stranger] = [jid('b@d.example'), jid('ü@rooms.e.example'), jid('c@f.example')];

const account = mostly(usualAccount, otherAccount, jid('ü@e.example'));
const room = mostly(usualRoom, largeRoom, otherRoom);
const anyRoom = oneOf(usualRoom, largeRoom, otherRoom);
const domain = mostly('d.example', 'e.example', 'rooms.e.example', 'example');
const contact = oneOf(usualAccount, stranger);
const text = fc.oneof(oneOf('', '<x/>', '<y/>'), fc.string({ unit: 'grapheme', maxLength: 9 }));
const part = oneOf('', '<x');
const small = fc.nat({ max: 6 });
const limit = fc.integer({ min: 1, max: 6 });
const keys = oneOf('p', 'q').map(credentials);
const key = oneOf('k', 'l');
const page = { isLast: fc.boolean(), limit: small, maxLength: fc.nat({ max: 20 }) };

const rosterRecord = fields(
  {
    jid: contact,
    groups: fc.array(text, { maxLength: 2 }),
    subscription: oneOf('none', 'both', 'toPendingIn'),
    approved: fc.boolean(),
    listed: fc.boolean(),
  },
  { name: text, request: text },
).map(({ jid: of, ...rest }) => record(of, rest));

/** The names that the server's own documents have, and one of an extension. */
const document = mostly<{ readonly space: string; readonly key: string }>(
  { space: 'vcard-temp', key: '' },
  { space: 'jabber:iq:private', key: 'storage:bookmarks storage' },
  { space: 'urn:example:motto', key: '' },
  missedDocument,
);

const waiting = { account, at: small, limit: small, screened: fc.boolean() };
const shared = { room, name: key, xml: oneOf('<x to=""><y to=""/></x>', '<z to=""><y to=""/></z>') };
const ranges = fc.array(
  fc.tuple(fc.nat({ max: 3 }), limit).map(([after, length]) => ({ after, upTo: after + length })),
  { minLength: 1, maxLength: 2 },
);

const crowd = Array.from({ length: mostInRecord + 4 }, (_, n) => jid(`${n}@d.example`));

/** The large room always has more affiliations than a record keeps. */
const storedRoom = (of: fc.Arbitrary<BareJid>) =>
  fc.tuple(of, text, fc.boolean(), mostly(false, true)).map(([address, subject, hasMember, isDestroyed]) => {
    const base = roomRecord(address, subject);
    const members = address === largeRoom ? [usualAccount, ...crowd] : hasMember ? [usualAccount] : [];
    const affiliations = [
      ...base.affiliations,
      ...members.map((each) => ({ jid: each, affiliation: 'member' as const })),
    ];
    const destroyed = isDestroyed && address !== largeRoom && { destroyed: { at: address.length } };
    return { record: { ...base, affiliations }, listing: { ...listing(address, subject), ...destroyed } };
  });

const owner = fc.oneof(account, account, room);
const peer = oneOf(stranger, `${stranger}/x`, `${stranger}/y`, otherAccount);
const offline = fields({ limit: small }, { screened: fc.boolean(), required: fc.boolean() });
const entry = fc.oneof(
  { weight: 2, arbitrary: fields({ owner: account, peer, at: small, xml: text }, { sender: contact, offline }) },
  {
    weight: 1,
    arbitrary: fields({ owner: room, at: small, xml: text }, { sender: contact }).map((each) => ({
      ...each,
      peer: `${each.owner}/nick`,
    })),
  },
);

/** No event expires: stores may group events in rows differently, and the time is that of the row. */
const eventTime = fc.constant(100);
const json = oneOf('{"data":1}', '{"data":"ü"}');

/** Entries that bring an event along. */
export const entryWithEvent: fc.Arbitrary<ArchiveEntry> = fc.record({
  owner: account,
  peer,
  at: eventTime,
  xml: text,
  eventJson: json,
});

/** Each list of conversations is saved with a row for all of these, as a server's is for all that are due. */
export const addresses = [usualRoom, largeRoom, otherRoom, stranger, otherAccount];
const rows = fc.tuple(
  ...addresses.map((address, rank) =>
    fields({ summary: text, state: mostly<'current' | 'stale'>('current', 'stale') }, { position: text }).map(
      (row) => ({
        ...row,
        // A store need not watch a room in which she has no affiliation, and may call a new position a change.
        state: row.position !== undefined || address === usualRoom || address === otherRoom ? 'stale' : row.state,
        address,
        version: '',
        rank: `${rank}`,
        since: null,
      }),
    ),
  ),
);
const terms = mostly('terms', 'others');
const missed = fc.record({
  account,
  rows: fc.uniqueArray(fc.tuple(key, fc.option(json)), { selector: ([each]) => each, minLength: 1 }),
});

export const usualNode = 'motto';
const named = {
  owner: mostly(usualAccount, otherAccount, jid('pubsub.d.example')),
  node: mostly(usualNode, 'urn:example:ü'),
};
const itemId = oneOf('1', '2', '3', 'ü@e.example');
const most = fc.oneof({ weight: 4, arbitrary: fc.integer({ min: 2, max: 4 }) }, { weight: 1, arbitrary: small });
const nodeRecord = fields(
  { options: fc.dictionary(oneOf('access_model', 'title'), fc.array(text, { maxLength: 2 })) },
  {
    affiliations: fc.array(fc.record({ jid: contact, affiliation: oneOf('publisher', 'outcast') }), { maxLength: 2 }),
    subscriptions: fc.array(oneOf(stranger, `${stranger}/x`), { maxLength: 2 }),
  },
);
const item = { publisher: contact, at: small, xml: text };

/** Her read positions (XEP-0490), which a store also keeps with the conversations. */
export const positions = { owner: usualAccount, node: NS.displayed, most: 9 };
export const position: fc.Arbitrary<ItemRecord> = fc.record({ ...item, id: oneOf(usualRoom, stranger) });

const batch = fc.tuple(key, json).map(([id, body]) => ({ id, body, at: 100 + id.charCodeAt(0), events: 1, bytes: 9 }));
const note = { shard: oneOf(0, 1), owner, key };

/** The parameters of each operation. One that is missing here is an error of the compiler. */
export const parameters: { readonly [O in StoreOperation]: fc.Arbitrary<StoreOperations[O]['request']> } = {
  'account.list': fields({ domain }, { contact }),
  'account.page': fc.record({ domain, search: mostly('', 'b'), after: mostly('', usualAccount), limit }),
  'account.create': fc.record({ account, credentials: keys }),
  'account.remove': fields({ account }, { onlyFromNodes: fc.constant(true) }),
  'account.read': fc.record({ account }),
  'credentials.read': fc.record({ account }),
  'credentials.write': fields({ account, credentials: keys }, { previous: keys }),
  'credentials.survey': fc.record({ domain }),
  'roster.read': fc.record({ account }),
  'roster.write': fc.record({ account, record: rosterRecord }),
  'roster.remove': fc.record({ account, jid: contact }),
  'document.read': fc.tuple(account, document).map(([of, name]) => ({ account: of, ...name })),
  'document.write': fc.tuple(account, document, text).map(([of, name, xml]) => ({ account: of, ...name, xml })),
  'privacy.read': fc.record({ account }),
  'privacy.write': fc.record({ account, xml: fc.oneof(fc.constant(null), text) }),
  'idempotency.claim': fc.record({
    account,
    key,
    digest: mostly('d', 'e'),
    id: itemId,
    at: small,
    since: fc.constant(0),
  }),
  'idempotency.complete': fc.record({ account, key, archived: small }),

  'offline.append': fc.oneof(
    fields({ ...waiting, xml: text }, { room }),
    fields({ ...waiting, xml: text }, { isExempt: fc.constant(true), countsExempt: fc.constant(true) }),
    fc.record({ ...waiting, xml: fc.constant(''), archived: small }),
  ),
  'offline.read': fields({ account, maxBytes: oneOf(1_000, 0, 5) }, { after: small }),
  'offline.remove': fc.record({ account, ranges }),
  'offline.find': fc.oneof(fc.record({ account, part }), fields({ room, part }, { account })),
  'offline.replace': fc.record({ account, sequence: small, xml: text }),
  'offline.share': fields(
    { ...shared, accounts: fc.subarray([usualAccount, otherAccount], { minLength: 1 }), at: small, limit },
    { screened: fc.boolean() },
  ),
  'text.find': fc.record({ room, part }),
  'text.replace': fc.record(shared),
  ...logParameters(account, text, shared),

  'room.list': fc.record({ domain }),
  'room.read': fc.record({ room: anyRoom }),
  'room.find': fc.record({ room: anyRoom }),
  'room.count': fields(
    { domain, creators: fc.subarray([listing(usualRoom).creator, '@capulet.example', stranger]) },
    { isDestroyed: fc.boolean() },
  ),
  'room.page': fields({ domain, after: mostly('', largeRoom), limit }, { onlyPublic: fc.boolean() }),
  'room.tombstones': fields({ domain, limit }, { creator: oneOf(listing(usualRoom).creator, stranger) }),
  'room.knowing': fc.record({ domain, user: contact, after: mostly('', largeRoom), limit }),
  'room.write': storedRoom(anyRoom),
  'room.update': fc.tuple(text, fc.subarray(crowd.slice(0, 2)), fc.boolean()).map(([subject, removed, joins]) => ({
    record: {
      ...roomRecord(largeRoom, subject),
      affiliations: joins ? [{ jid: usualAccount, affiliation: 'admin' as const }] : [],
    },
    listing: listing(largeRoom, subject),
    removed,
  })),
  'room.remove': fc.record({ room: anyRoom }),

  'archive.append': fc.record({ entries: fc.array(entry, { minLength: 1, maxLength: 3 }) }),
  'archive.read': fc
    .tuple(
      fc.record({ owner, ...page }),
      ...Array.from({ length: 2 }, () =>
        fc.oneof(
          fc.constant({}),
          ...['start', 'end', 'after', 'before', 'countTo'].map((name) => fc.record({ [name]: small })),
          fc.record({ with: peer }),
          fc.record({ ids: fc.array(small, { maxLength: 3 }) }),
        ),
      ),
    )
    .map((parts) => Object.assign({}, ...parts) as (typeof parts)[0]),
  'archive.replace': fc.record({ owner, id: small, xml: text }),
  'archive.expire': fc.record({ before: small, limit: fc.constant(999) }),

  'conversation.page': fc.record({
    account,
    terms,
    also: fc.subarray([otherRoom]),
    after: fc.constant(''),
    limit: fc.constant(addresses.length),
  }),
  'conversation.find': fc.record({ account, addresses: fc.constant(addresses) }),
  'conversation.position': fc.record({ account, address: oneOf(usualRoom, stranger) }),
  'conversation.save': fc.record({ account: fc.constant(usualAccount), rows, list: fc.record({ terms, upTo: small }) }),
  'missed.read': fc.record({ account, limit: fc.constant(9) }),
  'missed.write': missed,
  'missed.writeAll': fc.record({ writes: fc.uniqueArray(missed, { selector: (each) => each.account, minLength: 1 }) }),

  'node.list': fields({ owner: named.owner }, { person: contact }),
  'node.write': fc.record({ ...named, record: nodeRecord, most }),
  'node.remove': fc.record(named),
  'item.write': fc.record({ ...named, item: fc.record({ ...item, id: itemId }), most }),
  'item.read': fields(
    { ...named, ...page },
    { after: itemId, before: itemId, ids: fc.array(itemId, { maxLength: 3 }) },
  ),
  'item.last': fields(
    { owners: fc.uniqueArray(named.owner, { maxLength: 3 }), nodes: fc.uniqueArray(named.node, { maxLength: 2 }) },
    { reader: contact },
  ),
  'item.remove': fields(named, { ids: fc.array(itemId, { maxLength: 2 }) }),

  'event.append': fc.record({ owner, at: eventTime, json }),
  'event.read': fc.record({ maxLength: fc.constant(100_000) }),
  'batch.replace': fc.record({
    events: oneOf([], [1]),
    batches: fc.uniqueArray(key),
    by: fc.uniqueArray(batch, { selector: ({ id }) => id }),
  }),
  'batch.list': fc.constant({}),
  'batch.read': fc.record({ id: key }),

  'note.write': fc.record({ ...note, text: json }),
  'note.remove': fc.record(note),
  'note.list': fc.record({ shard: note.shard }),
  'note.shards': fc.constant({}),
};
