/** Where a store may differ from the model: in its numbers, in orders that mean nothing, and in what it may add or
 *  leave out. @module */
import { union } from '../../../machines/inbox/ranges.ts';
import { eventsOf } from '../../../src/core/store/event-operations.ts';
import type { StoreOperation, StoreReply, StoreRequest } from '../../../src/core/store/store.ts';
import { Numbers, type Side } from './numbers.ts';

/** Gives the store's reply and the model's in forms that are equal if the store is right. */
type Reader<O extends StoreOperation> = (
  reply: StoreReply<O>,
  expected: StoreReply<O>,
  request: StoreRequest<O>,
) => readonly [reply: unknown, expected: unknown];

/** In a request for an archive, this number stands for a message of any archive. */
const OF_ANY = 6;

/** The translations within one history. */
export class Translation {
  readonly #numbers = new Numbers();
  /** The versions that `conversation.find` has given last, by account and address. */
  readonly #versions = new Map<string, readonly [model: string, store: string]>();
  /** The rows of events that were read last. Stores may group events differently, so they go all together. */
  #eventRows: readonly [model: number[], store: number[]] = [[], []];
  /** The time of archives. It doesn't go back, since stores may differ then. */
  #now = 0;

  /** A random request with the numbers of one side. A small number in it stands for the nth that a reply has shown. */
  #ask(request: StoreRequest, side: Side): StoreRequest {
    const archived = (owner: string, n: number) =>
      this.#numbers.nth(side, 'archive', n === OF_ANY ? undefined : owner, n);
    const sequence = (account: string, n: number) => this.#numbers.nth(side, 'sequence', account, n);
    switch (request.op) {
      case 'archive.replace':
        return { ...request, id: archived(request.owner, request.id) };
      case 'archive.read': {
        const { owner, after, before, ids } = request;
        return {
          ...request,
          ...(after !== undefined && { after: archived(owner, after) }),
          ...(before !== undefined && { before: archived(owner, before) }),
          ...(ids && { ids: ids.map((id) => archived(owner, id)) }),
        };
      }
      case 'offline.append':
        return request.archived === undefined
          ? request
          : { ...request, archived: archived(request.account, request.archived) };
      case 'offline.read':
        return request.after === undefined ? request : { ...request, after: sequence(request.account, request.after) };
      case 'offline.replace':
        return { ...request, sequence: sequence(request.account, request.sequence) };
      case 'offline.remove': {
        const of = (n: number): number => sequence(request.account, n);
        return {
          ...request,
          ranges: union(request.ranges.map(({ after, upTo }) => ({ after: of(after), upTo: of(upTo) }))),
        };
      }
      case 'conversation.save': {
        const { account, rows, list } = request;
        const versionOf = (address: string): string => this.#versions.get(`${account} ${address}`)?.[side] ?? '';
        return {
          ...request,
          rows: rows.map((row) => ({ ...row, version: versionOf(row.address) })),
          ...(list && { list: { ...list, upTo: this.#numbers.nth(side, 'archive', account, list.upTo) } }),
        };
      }
      case 'batch.replace':
        return request.events.length === 0 ? request : { ...request, events: this.#eventRows[side] };
      default:
        return request;
    }
  }

  /** The requests for both sides. */
  ask(request: StoreRequest): readonly [model: StoreRequest, store: StoreRequest] {
    const timed =
      request.op === 'archive.append'
        ? {
            ...request,
            entries: request.entries.map((each) => ({ ...each, at: (this.#now = Math.max(each.at, this.#now)) })),
          }
        : request;
    const both = [this.#ask(timed, 0), this.#ask(timed, 1)] as const;
    if (request.op === 'batch.replace') this.#forgetEventRows();
    return both;
  }

  /** Whether the store's reply means the same as the model's. */
  isSame<O extends StoreOperation>(request: StoreRequest<O>, reply: StoreReply<O>, expected: StoreReply<O>): boolean {
    const reader = this.#readers[request.op as O];
    try {
      const [given, wanted] = reader?.(reply, expected, request) ?? [reply, expected];
      return textOf(given) === textOf(wanted);
    } catch {
      // Only a reply of another shape makes a reader fail.
      return false;
    }
  }

  /** A store may give the number of a removed row again, so none is removed twice. */
  #forgetEventRows(): void {
    this.#eventRows = [[], []];
  }

  readonly #version: Reader<'roster.write' | 'roster.remove'> = (reply, expected, { account }) => [
    this.#numbers.fit('version', account, expected, reply),
    expected,
  ];

  readonly #readers: { readonly [O in StoreOperation]?: Reader<O> } = {
    'account.list': (reply, expected, { contact }) =>
      unordered(contact ? reply.filter((each) => expected.includes(each)) : reply, expected),
    'credentials.survey': unordered,
    'room.list': unordered,
    'note.list': unordered,
    'note.shards': unordered,
    'missed.read': (reply, expected) => [
      { ...reply, rows: sorted(reply.rows) },
      { ...expected, rows: sorted(expected.rows) },
    ],
    'node.list': (reply, expected, { person }) => [
      person ? reply.filter(({ node }) => expected.some((each) => each.node === node)) : reply,
      expected,
    ],
    'item.last': (reply, expected) =>
      unordered(
        reply,
        reply.some(({ standing }) => standing) ? expected : expected.map((each) => ({ ...each, standing: undefined })),
      ),
    'roster.write': this.#version,
    'roster.remove': this.#version,
    'roster.read': (reply, expected, { account }) => {
      // Before the first change any version will do: a client that has an older one gets the whole roster.
      const isChanged = this.#numbers.has('version', account, expected.version);
      const version = isChanged
        ? this.#numbers.fit('version', account, expected.version, reply.version)
        : expected.version;
      return [{ ...reply, version }, expected];
    },
    'offline.read': (reply, expected, { account }) => {
      const messages = reply.messages.map((message, at) => ({
        ...message,
        sequence: this.#numbers.fit('sequence', account, expected.messages[at]?.sequence, message.sequence),
        archived: this.#numbers.fit('archive', account, expected.messages[at]?.archived, message.archived),
      }));
      return [{ ...reply, messages }, expected];
    },
    'inbox.read': (reply, expected, { account }) => {
      const messages = reply.messages.map((message, at) => ({
        ...message,
        archived: this.#numbers.fit('archive', account, expected.messages[at]?.archived, message.archived),
      }));
      return [{ ...reply, messages }, expected];
    },
    'offline.find': (reply, expected) => {
      const [given, wanted] = [reply, expected].map((all) =>
        all.toSorted((a, b) => a.account.localeCompare(b.account)),
      );
      const fitted = given?.map(({ account, sequence }, at) => ({
        account,
        sequence: this.#numbers.fit('sequence', account, wanted?.[at]?.sequence, sequence),
      }));
      return [fitted, wanted];
    },
    'archive.append': (reply, expected, { entries }) => [
      reply.map((outcome, at) => {
        const [wanted, owner = ''] = [expected[at], entries[at]?.owner];
        if (typeof outcome !== 'object' || typeof wanted !== 'object') return outcome;
        return { ...outcome, id: this.#numbers.fit('archive', owner, wanted.id, outcome.id) };
      }),
      expected,
    ],
    // A store may count other rows that it has cleared.
    'archive.expire': (reply, expected, { limit }) => [reply >= expected && reply <= limit, true],
    'archive.read': (reply, expected, { owner }) => {
      const messages = reply?.messages.map((message, at) => ({
        ...message,
        id: this.#numbers.fit('archive', owner, expected?.messages[at]?.id, message.id),
      }));
      return [reply && { ...reply, messages }, expected];
    },
    'conversation.find': (reply, expected, { account }) => [
      reply.map(({ first, last, version, ...rest }, at) => {
        const [wanted, owner] = [expected[at], rest.record ? rest.address : account];
        this.#versions.set(`${account} ${rest.address}`, [wanted?.version ?? '', version]);
        const fit = (end: 'first' | 'last', id: number | null) =>
          this.#numbers.fit('archive', owner, wanted?.[end], id);
        return { ...rest, first: fit('first', first), last: fit('last', last), version: wanted?.version };
      }),
      expected,
    ],
    'conversation.page': (reply, expected, { account }) => {
      if (reply === null || expected === null) return [reply, expected];
      // A store may call more conversations due than it must.
      const rows = expected.rows.filter(({ address }) => !reply.due.includes(address));
      const due = reply.due.filter((address) => expected.due.includes(address));
      const upTo = this.#numbers.fit('archive', account, expected.upTo, reply.upTo);
      return [
        { ...reply, due, upTo },
        { ...expected, rows, total: rows.length },
      ];
    },
    'batch.replace': (reply, expected) => (this.#forgetEventRows(), [reply, expected]),
    'event.read': (reply, expected) => {
      this.#eventRows = [expected.rows.map(({ number }) => number), reply.rows.map(({ number }) => number)];
      const read = ({ rows, more }: typeof reply) =>
        [more, sorted(eventsOf(rows).map(({ owner, json, archived }) => [owner, json, archived > 0]))] as const;
      return [read(reply), read(expected)];
    },
  };
}

const sorted = (all: readonly unknown[]): readonly string[] => all.map(textOf).sort();

const unordered = (reply: readonly unknown[], expected: readonly unknown[]) =>
  [sorted(reply), sorted(expected)] as const;

/** The lists in replies whose order means nothing. */
const unorderedKeys = ['had', 'records', 'affiliations', 'due'];

/** A value as JSON, with sorted keys. */
export function textOf(value: unknown): string {
  const text = JSON.stringify(value, (key, field: unknown) => {
    if (Array.isArray(field)) return unorderedKeys.includes(key) ? field.toSorted(byText) : field;
    if (Number.isNaN(field)) return 'NaN';
    if (field === null || typeof field !== 'object') return field;
    return Object.fromEntries(Object.entries(field).sort(([one], [other]) => (one < other ? -1 : 1)));
  }) as string | undefined;
  return text ?? 'nothing';
}

const byText = (one: unknown, other: unknown): number => (textOf(one) < textOf(other) ? -1 : 1);
