/** Random requests to a store: few accounts, contacts and keys, so that they meet. @module */
import fc from 'fast-check';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { AnyRequest } from '../../../src/core/store/operations.ts';
import type { StoreRequest } from '../../../src/core/store/store.ts';
import { credentials, listing, record, roomRecord } from './records.ts';

const jid = (text: string): BareJid => text as BareJid;
const account = fc.constantFrom(jid('a@d.example'), jid('b@d.example'), jid('ü@e.example'));
const room = fc.constantFrom(jid('r@d.example'), jid('ü@rooms.e.example'));
const text = fc.oneof(fc.constantFrom('', '<x/>'), fc.string({ unit: 'grapheme', maxLength: 9 }));
const seed = fc.constantFrom('p', 'q').map(credentials);
const contact = fc.constantFrom(jid('a@d.example'), jid('c@f.example'));
const rosterRecord = fc.record({
  jid: contact, groups: fc.array(text, { maxLength: 2 }), subscription: fc.constantFrom('none', 'both', 'toPendingIn'),
  approved: fc.boolean(), listed: fc.boolean(), name: text, request: text,
}, { requiredKeys: ['jid', 'groups', 'subscription', 'approved', 'listed'] }).map(({ jid: of, ...rest }) => record(of, rest));
const small = fc.nat({ max: 6 });
const aside = fc.record({ had: fc.subarray(['balcony', 'chamber', 'ü'], { minLength: 1 }), at: small, since: small, limit: small });
/** The names that the server's own documents have (StoreOperations), and one of an extension. */
const documents = [{ space: 'vcard-temp', key: '' }, { space: 'jabber:iq:private', key: 'storage:bookmarks storage' }, { space: 'urn:example:motto', key: '' }] as const;
const op = <O extends AnyRequest['op']>(value: O) => fc.constant(value);

const request: fc.Arbitrary<StoreRequest> = fc.oneof(
  { weight: 4, arbitrary: fc.record({ op: op('account.create'), account, credentials: seed }) },
  { weight: 1, arbitrary: fc.record({ op: op('account.remove'), account }) },
  { weight: 1, arbitrary: fc.record({ op: op('account.list'), domain: fc.constantFrom('d.example', 'e.example', 'example') }) },
  { weight: 2, arbitrary: fc.record({ op: op('account.read'), account }) },
  { weight: 1, arbitrary: fc.record({ op: op('credentials.read'), account }) },
  { weight: 1, arbitrary: fc.record({ op: op('credentials.write'), account, credentials: seed }) },
  { weight: 2, arbitrary: fc.record({ op: op('roster.read'), account }) },
  { weight: 3, arbitrary: fc.record({ op: op('roster.write'), account, record: rosterRecord }) },
  { weight: 1, arbitrary: fc.record({ op: op('roster.remove'), account, jid: contact }) },
  { weight: 5, arbitrary: fc.record({ op: op('offline.append'), account, at: small, xml: text, limit: small, screened: fc.boolean() }) },
  { weight: 2, arbitrary: fc.record({ op: op('offline.append'), account, at: small, xml: text, limit: small, screened: fc.boolean(), aside }) },
  { weight: 2, arbitrary: fc.record({ op: op('offline.read'), account, maxBytes: small }) },
  { weight: 5, arbitrary: fc.record({ op: op('offline.read'), account, maxBytes: small, after: small }) },
  { weight: 1, arbitrary: fc.record({ op: op('offline.remove'), account, upTo: small }) },
  { weight: 4, arbitrary: fc.record({ op: op('offline.remove'), account, upTo: small, aside }) },
  { weight: 1, arbitrary: fc.tuple(account, fc.constantFrom(...documents)).map(([of, name]) => ({ op: 'document.read', account: of, ...name }) as const) },
  { weight: 2, arbitrary: fc.tuple(account, fc.constantFrom(...documents), text).map(([of, name, xml]) => ({ op: 'document.write', account: of, ...name, xml }) as const) },
  { weight: 1, arbitrary: fc.record({ op: op('privacy.read'), account }) },
  { weight: 2, arbitrary: fc.record({ op: op('privacy.write'), account, xml: fc.option(text) }) },
  { weight: 1, arbitrary: fc.record({ op: op('room.list'), domain: fc.constantFrom('d.example', 'rooms.e.example') }) },
  { weight: 1, arbitrary: fc.record({ op: op('room.read'), room }) },
  { weight: 2, arbitrary: fc.tuple(room, text).map(([of, subject]) => ({ op: 'room.write', record: roomRecord(of, subject), listing: listing(of, subject) }) as const) },
  { weight: 1, arbitrary: fc.record({ op: op('room.remove'), room }) },
);

const owner = fc.oneof({ weight: 5, arbitrary: fc.constant(jid('a@d.example')) }, { weight: 1, arbitrary: account }, { weight: 1, arbitrary: room });
const peer = fc.constantFrom('c@f.example', 'c@f.example/x', 'c@f.example/y', 'a@d.example');
const offline = fc.record(
  { limit: small, screened: fc.boolean(), aside, required: fc.boolean() },
  { requiredKeys: ['limit'] },
);
const entry = fc.record({ owner, peer, at: small, xml: text, sender: contact, offline }, { requiredKeys: ['owner', 'peer', 'at', 'xml'] });
const page = fc.record({ op: op('archive.read'), owner, isLast: fc.boolean(), limit: small, maxLength: fc.nat({ max: 20 }) });
const condition = fc.oneof(
  fc.constant({}), fc.record({ with: peer }), fc.record({ start: small }), fc.record({ end: small }), fc.record({ after: small }), fc.record({ before: small }),
  fc.record({ ids: fc.array(small, { maxLength: 3 }) }), fc.record({ countTo: small }),
);

/** What is asked of a store that keeps archives; archive-numbers.ts says what message a number means. */
const archivingRequest: fc.Arbitrary<AnyRequest> = fc.oneof(
  { weight: 5, arbitrary: request },
  { weight: 3, arbitrary: fc.record({ op: op('archive.append'), entries: fc.array(entry, { minLength: 1, maxLength: 3 }) }) },
  { weight: 3, arbitrary: fc.tuple(page, condition, condition).map((parts) => Object.assign({}, ...parts) as typeof parts[0]) },
  { weight: 1, arbitrary: fc.record({ op: op('archive.replace'), owner, id: small, xml: text }) },
  { weight: 1, arbitrary: fc.record({ op: op('archive.expire'), before: small, limit: small }) },
  { weight: 1, arbitrary: fc.record({ op: op('offline.append'), account, at: small, xml: fc.constant(''), limit: small, screened: fc.boolean(), archived: small }) },
);

const groupsOf = <R>(of: fc.Arbitrary<R>): fc.Arbitrary<readonly (readonly R[])[]> => fc.array(fc.array(of, { maxLength: 12, size: 'max' }), { maxLength: 5, size: 'max' });

/** Requests in groups; those of a group are made without awaiting one another. */
const requestGroups: fc.Arbitrary<readonly (readonly StoreRequest[])[]> = groupsOf(request);

/** Most archives have something in them when the rest begins: little can be asked of an empty one. */
const beginning: fc.Arbitrary<readonly AnyRequest[]> = fc.tuple(fc.array(entry, { minLength: 3, maxLength: 6 }), room).chain(([entries, of]) => fc.subarray<AnyRequest>([
  { op: 'account.create', account: jid('a@d.example'), credentials: credentials('p') },
  { op: 'room.write', record: roomRecord(of), listing: listing(of) },
  ...entries.map((each) => ({ op: 'archive.append', entries: [each] }) as const),
], { minLength: 1 }));

/** The same, archives included. */
const archivingGroups: fc.Arbitrary<readonly (readonly AnyRequest[])[]> = fc.tuple(beginning, groupsOf(archivingRequest)).map(([first, rest]) => [first, ...rest]);

const service = jid('pubsub.d.example');
/** Most requests are for one node: little happens to one that is asked for rarely. */
const nodeOwner = fc.oneof({ weight: 6, arbitrary: fc.constant(service) }, { weight: 2, arbitrary: account });
const node = fc.oneof({ weight: 5, arbitrary: fc.constant('motto') }, { weight: 1, arbitrary: fc.constant('urn:example:ü') });
const itemId = fc.constantFrom('1', '2', '3', 'ü@e.example');
const named = { owner: nodeOwner, node };
/** Most nodes have room for some items. */
const most = fc.oneof({ weight: 4, arbitrary: fc.integer({ min: 2, max: 4 }) }, { weight: 1, arbitrary: small });
const nodeRecord = fc.record({
  options: fc.dictionary(fc.constantFrom('access_model', 'title'), fc.array(text, { maxLength: 2 })),
  affiliations: fc.array(fc.record({ jid: contact, affiliation: fc.constantFrom('publisher', 'outcast') }), { maxLength: 2 }),
  subscriptions: fc.array(fc.constantFrom('c@f.example', 'c@f.example/x'), { maxLength: 2 }),
}, { requiredKeys: ['options'] });
const item = fc.record({ id: itemId, publisher: contact, at: small, xml: text });
const itemPage = fc.record({ op: op('item.read'), ...named, isLast: fc.boolean(), limit: small, maxLength: fc.nat({ max: 20 }) });
const itemCondition = fc.oneof(fc.constant({}), fc.record({ after: itemId }), fc.record({ before: itemId }), fc.record({ ids: fc.array(itemId, { maxLength: 3 }) }));
const write = { op: op('item.write'), item, most };

/** What is asked of a store that keeps nodes. */
const nodeRequest: fc.Arbitrary<AnyRequest> = fc.oneof(
  { weight: 3, arbitrary: request },
  { weight: 1, arbitrary: fc.record({ op: op('account.remove'), account: fc.constant(jid('a@d.example')) }) },
  { weight: 2, arbitrary: fc.record({ op: op('node.list'), owner: nodeOwner }) },
  { weight: 3, arbitrary: fc.record({ op: op('node.write'), ...named, record: nodeRecord, most }) },
  { weight: 2, arbitrary: fc.record({ op: op('node.remove'), ...named }) },
  { weight: 6, arbitrary: fc.record({ ...write, ...named }) },
  { weight: 5, arbitrary: fc.tuple(itemPage, itemCondition, itemCondition).map((parts) => Object.assign({}, ...parts) as typeof parts[0]) },
  { weight: 2, arbitrary: fc.record({ op: op('item.last'), owners: fc.uniqueArray(nodeOwner, { maxLength: 3 }), nodes: fc.uniqueArray(node, { maxLength: 2 }), reader: contact }, { requiredKeys: ['op', 'owners', 'nodes'] }) },
  { weight: 2, arbitrary: fc.record({ op: op('item.remove'), ...named, ids: fc.array(itemId, { maxLength: 2 }) }, { requiredKeys: ['op', 'owner', 'node'] }) },
);

/** Most nodes have something in them when the rest begins. */
const firstNodes: fc.Arbitrary<readonly AnyRequest[]> = fc.tuple(nodeRecord, node, fc.array(fc.record(write), { minLength: 2, maxLength: 5 })).chain(([record, of, items]) => fc.subarray<AnyRequest>([
  { op: 'account.create', account: jid('a@d.example'), credentials: credentials('p') },
  ...[jid('a@d.example'), service].flatMap((owner): readonly AnyRequest[] => [{ op: 'node.write', owner, node: of, record, most: 4 }, ...items.map((each) => ({ ...each, owner, node: of }))]),
], { minLength: 1 }));

/** The same, nodes included. */
const nodeGroups: fc.Arbitrary<readonly (readonly AnyRequest[])[]> = fc.tuple(firstNodes, groupsOf(nodeRequest)).map(([first, rest]) => [first, ...rest]);

/** Requests in groups, for a store that keeps archives, nodes, both or neither: those of a group are made without awaiting one another. */
export function groupsFor({ archives, nodes }: { readonly archives: boolean; readonly nodes: boolean }): fc.Arbitrary<readonly (readonly AnyRequest[])[]> {
  if (archives && nodes) return fc.oneof(archivingGroups, nodeGroups);
  return archives ? archivingGroups : nodes ? nodeGroups : requestGroups;
}

type Groups = readonly (readonly AnyRequest[])[];

/** Ends each history with a removal by ranges, of messages that were read, and with what shows its result. */
export function withRanges(groups: fc.Arbitrary<Groups>): fc.Arbitrary<Groups> {
  const [of, sequences] = [{ account: jid('ranges@d.example') }, [1, 2, 3, 4]];
  const read = { op: 'offline.read', ...of, maxBytes: 100, after: 0 } as const;
  const removal = fc.record({ meant: fc.subarray(sequences, { minLength: 1 }), aside }, { requiredKeys: ['meant'] });
  const last = removal.map(({ meant, ...rest }): Groups => {
    const ranges = meant.map((upTo) => ({ after: upTo - 1, upTo }));
    return [
      [{ op: 'account.create', ...of, credentials: credentials('p') }],
      [...sequences.map((at) => ({ op: 'offline.append', ...of, at, xml: 'm', limit: 4 }) as const), read],
      [{ op: 'offline.remove', ...of, upTo: Math.max(...meant), ranges, ...rest }, read, { op: 'account.read', ...of }],
    ];
  });
  return fc.tuple(groups, fc.option(last)).map(([first, rest]) => [...first, ...(rest ?? [])]);
}
