/** The formulas of the log's proofs say what its rules do, in sample states. @module */
import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { mayTake } from '../../../machines/inbox/choice.ts';
import type { MessageEvent } from '../../../machines/inbox/message.ts';
import { RangeSet } from '../../../machines/inbox/range-set.ts';
import { settle } from '../../../machines/inbox/settle.ts';
import { Entry, Inbox, Reader } from '../../../machines/inbox/state.ts';
import type { Copy, Ports, Session, Traits } from '../../../machines/inbox/state.ts';
import { evaluate } from '../../../properties/prove/evaluate.ts';
import type { Constant } from '../../../properties/prove/evaluate.ts';
import { List } from '../../../properties/prove/log/collections.ts';
import type { Lookup } from '../../../properties/prove/log/collections.ts';
import { Term, Union } from '../../../properties/prove/log/execution.ts';
import { AnyLog } from '../../../properties/prove/log/state.ts';
import { draw } from '../../../properties/support/fast-check.ts';

const read = (file: string): string => readFileSync(new URL(`../../../${file}`, import.meta.url), 'utf8');

type ValueOf = <T = number>(value: unknown) => T;

/** Random values for a log's variables. Each is given as a function that works out a value of the execution. */
function samplesOf({ run }: AnyLog): readonly ValueOf[] {
  const fixed = {
    'earlier.position': [1, 1.5],
    'message.position': [2, 2.5, 3],
    'later.position': [4, 4.5],
    head: [5],
  };
  const arbitraryOf = ({ name, sort }: Term): fc.Arbitrary<Constant> => {
    if (name in fixed) return fc.constantFrom(...fixed[name as keyof typeof fixed]);
    if (sort === 'Real') return fc.nat(4);
    // Each of these flags ends the rules early.
    return /isDraining|OptedOut|hidden|state\.|copy\.\w+$/.test(name) ? fc.nat(5).map((n) => n === 3) : fc.boolean();
  };
  const variables = fc.record(Object.fromEntries([...run.variables].map(([name, term]) => [name, arbitraryOf(term)])));
  return draw(fc.noBias(variables), { numRuns: 80, seed: 6121 }).map((drawn) => {
    const values = { ...drawn };
    for (const [formula, { name }] of run.definitions) values[name] = evaluate(formula, values);
    const valueOf = (value: unknown): unknown => {
      if (value instanceof Union) return valueOf(value.alternatives.find(({ when }) => valueOf(when))?.value);
      if (value instanceof List)
        return value.items.flatMap((item) => (valueOf(item.isPresent) ? [valueOf(item.value)] : []));
      return value instanceof Term ? values[value.name] : Array.isArray(value) ? value.map(valueOf) : value;
    };
    return valueOf as ValueOf;
  });
}

const lookUp = ({ run }: AnyLog, map: unknown, keys: readonly unknown[]): unknown[] =>
  keys.map((key) => run.cases(map, (each) => (each as Lookup | undefined)?.get(key)));

/** Notes a log as it is before any rule runs.
 *  @returns the real log for a sample, and its entries */
function realLogOf(log: AnyLog) {
  const [positions, senders] = [log.entries.map((it) => it.position), log.entries.map((it) => it.sender)];
  const membersOf = (set: unknown) => lookUp(log, set, positions);
  const { needs, toOffer, ...before } = log.inbox;
  const [open, aside, passing, events] = [needs.open, needs.aside, needs['#passing'], needs.ofRooms.event].map(
    membersOf,
  );
  const offered = new List(log.run, toOffer.items);
  const readers = log.readers.map((reader) => ({
    ...reader,
    horizons: lookUp(log, reader.horizons, senders),
    sets: [reader.hidden, reader.shown].map(membersOf),
    admits: log.entries.map((entry) => log.admits(reader, entry)),
  }));
  return (valueOf: ValueOf) => {
    const among = (members: unknown) => valueOf<number[]>(positions).filter((_, at) => valueOf<boolean[]>(members)[at]);
    const setOf = (members: unknown) => new RangeSet(among(members).map((upTo) => ({ after: upTo - 1, upTo })));
    const fieldsOf = (fields: object) =>
      Object.fromEntries(Object.entries(fields).map(([key, it]) => [key, valueOf(it)]));
    const filters = new Map<Session, (entry: Entry) => boolean>();
    const own = { filterOf: (session: Session) => filters.get(session), limits: {} };
    const ports = new Proxy(own, { get: (_, key) => own[key as 'limits'] ?? (() => false) }) as unknown as Ports;
    const [ranges, head] = [(members: unknown) => setOf(members).ranges, valueOf(log.run.number('head'))];
    const ledger = {
      head,
      open: ranges(open),
      aside: ranges(aside),
      had: [],
      events: ranges(events),
      invitations: [],
    };
    const inbox = new Inbox(ports, ledger);
    for (const position of among(passing)) if (!Number.isInteger(position)) inbox.needs.restore(position);
    inbox.readers = readers.map(({ session, state, horizon, furthest, since, place, horizons, sets, admits }) => {
      const reader = new Reader(inbox, fieldsOf(session) as unknown as Session, false);
      filters.set(reader.session, ({ position }) => among(admits).includes(position));
      const known = senders.map((sender, at) => [valueOf(sender), valueOf(horizons[at])] as const);
      const [hidden, shown] = sets.map(setOf);
      const numbers = fieldsOf({ state, horizon, furthest, since, place });
      return Object.assign(reader, numbers, { hidden, shown, horizons: new Map(known) });
    });
    const readerOf = (reader: unknown) => inbox.readers[log.readers.indexOf(reader as never)] as Reader;
    const entries = log.entries.map(({ traits, sender, address, isArchived, position, copies, isInMemory }) => {
      const [kind, from] = [fieldsOf(traits) as unknown as Traits, [valueOf<string>(sender)]];
      const entry = Object.assign(new Entry(kind, from, valueOf(address), valueOf(isArchived)), fieldsOf({ position }));
      entry.copies = valueOf<Copy[]>(copies).map(
        (it) => ({ ...fieldsOf(it), entry, reader: readerOf(it.reader) }) as Copy,
      );
      if (valueOf<boolean>(isInMemory)) inbox.entries.set(entry.position, entry);
      return entry;
    });
    inbox.toOffer.push(...entries.filter((_, at) => valueOf<unknown[]>(offered).includes(log.entries[at])));
    const [eligible, chosen] = [before.eligible, before.chosen].map((list) => valueOf<unknown[]>(list).map(readerOf));
    Object.assign(
      inbox,
      { eligible, chosen },
      fieldsOf({ storedUpTo: before.storedUpTo, isChoiceDue: before.isChoiceDue }),
    );
    return { inbox, entries };
  };
}

/** Compares the results of a rule in the execution and on real logs, and requires that they vary. */
function compare(
  symbolic: (log: AnyLog) => unknown,
  real: (inbox: Inbox, entries: Entry[], log: AnyLog, valueOf: ValueOf) => unknown,
): void {
  const log = new AnyLog({ read });
  const [realLog, result] = [realLogOf(log), symbolic(log)];
  const results = new Set<string>();
  for (const valueOf of samplesOf(log).filter((each) => !each<boolean>(log.run.failure))) {
    const { inbox, entries } = realLog(valueOf);
    expect(valueOf(result)).toEqual(real(inbox, entries, log, valueOf));
    results.add(JSON.stringify(valueOf(result)));
  }
  expect(results.size).toBeGreaterThan(20);
}

test('mayTake', () => {
  compare(
    (log) =>
      log.readers.map((reader) =>
        log.entries.map((entry) =>
          [entry, undefined].map((it) => log.call('choice.ts', 'mayTake', reader, entry.position, it)),
        ),
      ),
    ({ readers }, entries) =>
      readers.map((reader) =>
        entries.map((entry) => [entry, undefined].map((it) => mayTake(reader, entry.position, it))),
      ),
  );
});

test('settle, although the proof leaves out some of the functions that it calls', () => {
  compare(
    (log) => {
      const { inbox, run, readers, entries } = log;
      log.settle();
      const isIn = (list: unknown, reader: unknown) => run.cases(list, (it) => (it as List).includes(reader));
      const senders = entries.map(({ sender }) => sender);
      const ofReaders = readers.map((it) => [
        isIn(inbox.eligible, it),
        isIn(inbox.chosen, it),
        it.horizon,
        it.furthest,
      ]);
      return [inbox.storedUpTo, ofReaders, readers.map(({ horizons }) => lookUp(log, horizons, senders))];
    },
    (inbox, entries) => {
      settle(inbox);
      const { storedUpTo, readers, eligible, chosen } = inbox;
      const ofReaders = readers.map((it) => [eligible.includes(it), chosen.includes(it), it.horizon, it.furthest]);
      return [storedUpTo, ofReaders, readers.map(({ horizons }) => entries.map((it) => horizons?.get(it.senders[0]!)))];
    },
  );
});

test('the methods of the ledger', () => {
  compare(
    (log) => {
      const [{ needs }, positions] = [log.inbox, log.entries.map(({ position }) => position)];
      const moved = lookUp(log, needs.advanceAll(log.readers[0]?.hidden, log.event), positions);
      const results = [needs.advance(positions[1], log.event), needs.append(log.entries[0]?.isArchived, true), moved];
      return [results, [needs.open, needs.aside].map((set) => lookUp(log, set, positions))];
    },
    ({ needs, readers }, entries, log, valueOf) => {
      const event = valueOf<MessageEvent>(log.event);
      const membersOf = (set: RangeSet) =>
        entries.map(({ position }) => Number.isInteger(position) && set.has(position));
      const moved = membersOf(needs.advanceAll(readers[0]!.hidden, event));
      const results = [needs.advance(entries[1]!.position, event), needs.append(entries[0]!.isArchived, true), moved];
      return [results, [needs.open, needs.aside].map(membersOf)];
    },
  );
});
