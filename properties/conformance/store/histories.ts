/** Random histories of requests. Each keeps to the operations of one topic, so that its reads meet its writes.
 *  @module */
import * as fc from 'fast-check';
import type { StoreOperation, StoreRequest } from '../../../src/core/store/store.ts';
import { withPositions } from './log-requests.ts';
import { credentials, listing, roomRecord } from './records.ts';
import { addresses, entryWithEvent, largeRoom, parameters, position, positions } from './requests.ts';
import { usualAccount, usualNode, usualRoom } from './requests.ts';

/** Requests in groups; those of a group are made without awaiting one another. */
export type History = readonly (readonly StoreRequest[])[];

const operations = Object.keys(parameters) as StoreOperation[];

const requestOf = (op: StoreOperation): fc.Arbitrary<StoreRequest> =>
  parameters[op].map((fields) => ({ op, ...fields }) as StoreRequest);

interface Topic {
  /** Its own operations. Without this, all that no other topic has as its own. */
  readonly own?: RegExp;
  /** Rarer operations, which also reach its data. */
  readonly others: RegExp;
  /** What mostly comes first, since little can be asked of an empty store. */
  readonly first: readonly (StoreOperation | StoreRequest)[];
  /** What mostly ends a group, so that the effect of a write is seen. */
  readonly last: readonly (StoreOperation | StoreRequest)[];
  readonly extra?: fc.Arbitrary<StoreRequest>;
}

const thrice = (op: StoreOperation): readonly StoreOperation[] => [op, op, op];

const account = usualAccount;
const whole = { isLast: false, limit: 99, maxLength: 9_999 };
const readOffline = { op: 'offline.read', account, maxBytes: 9_999, after: 0 } as const;

/** No account is removed, since a store chooses where the positions of a new one begin. */
const log: Topic = {
  own: /^inbox\./,
  others: /^(offline\.|text\.|account\.(create|page)|room\.(write|remove)|archive\.(expire|replace))/,
  first: [...thrice('offline.append'), 'offline.share', 'archive.append', readOffline],
  last: [{ op: 'account.read', account }, { op: 'inbox.load', account }, readOffline],
  extra: requestOf('archive.append'),
};

const topics: readonly Topic[] = [
  {
    others: /^$/,
    first: ['roster.write', 'document.write', 'privacy.write'],
    last: ['credentials.read', 'roster.read', 'document.read', 'privacy.read'],
  },
  {
    own: /^(offline|text)\./,
    others: /^(account\.(create|read|remove)|privacy\.write|room\.(write|remove)|archive\.(append|expire|replace))$/,
    first: [...thrice('offline.append'), 'offline.share', readOffline],
    last: [{ op: 'account.read', account }, readOffline],
  },
  {
    own: /^archive\./,
    others: /^(account\.(create|remove)|privacy\.write|room\.(write|remove)|offline\.(append|read))$/,
    first: thrice('archive.append'),
    last: [{ op: 'archive.read', owner: account, ...whole }, readOffline],
    extra: fc.record({ op: fc.constant('archive.expire'), before: fc.nat(6), limit: fc.nat(2) }),
  },
  { own: /^(idempotency|missed)\./, others: /^(account\.(create|remove)|document\.write)$/, first: [], last: [] },
  { own: /^room\./, others: /^$/, first: thrice('room.write'), last: [{ op: 'room.find', room: largeRoom }] },
  {
    own: /^conversation\./,
    // A store may keep the rows of a removed room or drop them, so no room is removed.
    others: /^(archive\.append|room\.(write|update))$/,
    first: [{ op: 'node.write', ...positions, record: { options: {} } }, ...thrice('archive.append')],
    last: [{ op: 'conversation.find', account, addresses }],
    extra: position.map((item) => ({ op: 'item.write', ...positions, item })),
  },
  {
    own: /^(node|item)\./,
    others: /^(account\.(create|remove)|roster\.write|privacy\.write)$/,
    first: ['node.write', 'node.write', ...thrice('item.write')],
    last: [{ op: 'item.read', owner: account, node: usualNode, ...whole }],
    extra: requestOf('item.write'),
  },
  {
    own: /^(event|batch|note)\./,
    others: /^account\.(create|remove)$/,
    first: ['event.append', 'note.write'],
    last: [],
    extra: entryWithEvent.map((entry) => ({ op: 'archive.append', entries: [entry] })),
  },
];

const owners: readonly StoreRequest[] = [
  { op: 'account.create', account, credentials: credentials('p') },
  { op: 'room.write', record: roomRecord(usualRoom), listing: listing(usualRoom) },
];

/** A store may leave what goes with a room to the next expiry. */
const withClearing = (request: StoreRequest): readonly StoreRequest[] =>
  request.op === 'room.remove' ? [request, { op: 'archive.expire', before: 0, limit: 999 }] : [request];

function historiesOf({ own, others, first, last, extra }: Topic): fc.Arbitrary<History> {
  const isOwn = (op: string): boolean => own?.test(op) ?? ![...topics, log].some((topic) => topic.own?.test(op));
  const request = fc.oneof(
    ...operations.filter(isOwn).map((op) => ({ weight: 4, arbitrary: requestOf(op) })),
    ...operations.filter((op) => others.test(op)).map((op) => ({ weight: 1, arbitrary: requestOf(op) })),
    ...(extra ? [{ weight: 4, arbitrary: extra }] : []),
  );
  const mostOf = (all: Topic['first']): fc.Arbitrary<StoreRequest[]> => {
    const requests = all.map((each) => (typeof each === 'string' ? requestOf(each) : fc.constant(each)));
    const some = fc.tuple(...requests.map((each) => fc.option(each, { freq: 20 })));
    return some.map((drawn) => drawn.filter((each) => each !== null));
  };
  const group = fc
    .tuple(fc.array(request, { maxLength: 12, size: 'max' }), mostOf(last))
    .map((both) => both.flat().flatMap(withClearing));
  const rest = fc.array(group, { maxLength: 10, size: 'max' });
  return fc.tuple(mostOf([...owners, ...first]), rest).map(([head, tail]) => [head, ...tail]);
}

export const logHistories: fc.Arbitrary<History> = fc.noBias(historiesOf(log).map(withPositions));

export const histories: fc.Arbitrary<History> = fc.noBias(fc.oneof(...topics.map(historiesOf), logHistories));
