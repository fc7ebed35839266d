/** The queues of an inbox: their order beside a sorted list, and their work, counted as reads of positions.
 *  @module */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { stepInbox } from '../../machines/messages/inbox.ts';
import type { InboxEvent } from '../../machines/messages/inbox.ts';
import { BacklogOf } from '../../machines/messages/backlog.ts';
import type { HeldMessageOf, HeldStanzaOf } from '../../machines/messages/backlog.ts';
import { EntryOf } from '../../machines/messages/entry.ts';
import type { CopyOf, Recipient } from '../../machines/messages/entry.ts';
import { InboxOf } from '../../machines/messages/account-inbox.ts';
import { runs } from '../support/effort.ts';

type Held = HeldMessageOf | HeldStanzaOf;
type Backlog = BacklogOf<HeldMessageOf, HeldStanzaOf>;

class Entry extends EntryOf {
  readonly size = 1;
  readonly isArchived = true;

  constructor(position: number, senders: readonly string[]) {
    const traits = { isStorable: true, isForTheMoment: false, routingType: 'chat' } as const;
    super(position, { resourcepart: undefined, senders, traits });
  }
}

const account = { resources: new Map<string, unknown>() };
function sessionOf(resourcepart: string): Recipient {
  const session = { resourcepart, account, isDraining: true, isAvailable: true } as unknown as Recipient;
  account.resources.set(resourcepart, session);
  return session;
}
const [phone, desk] = [sessionOf('phone'), sessionOf('desk')];

const position = fc.integer({ min: 1, max: 8 });
const anyHeld = fc.oneof(
  fc.record({ type: fc.constant('stanza'), position, session: fc.constantFrom(phone, desk), parcel: fc.boolean() }),
  fc.record({
    type: fc.constantFrom('repeated', 'queued', 'archiving'),
    position,
    senders: fc.constantFrom(['romeo'], ['room/nurse', 'room'], ['room/tybalt', 'room']),
  }),
) as fc.Arbitrary<unknown> as fc.Arbitrary<Held>;
const anyTurn = fc.record({ stays: fc.boolean(), adds: fc.option(anyHeld), takes: fc.boolean(), skips: fc.boolean() });

function passOverAll(backlog: Backlog, ...[visit, skipsRepeated]: Parameters<Backlog['pass']>): void {
  for (const held of backlog.all())
    if (backlog.isFirst(held) && held.type !== 'archiving' && !(held.type === 'repeated' && skipsRepeated()))
      visit(held);
}

test('backlog: a pass visits what a walk through the sorted backlog visits, whatever the visits change', async () => {
  let visits = 0;
  const many = { minLength: 10, maxLength: 30 };
  const property = fc.property(fc.array(anyHeld, many), fc.array(anyTurn, many), (waiting, turns) => {
    const all = [...waiting, ...turns.map(({ adds }) => adds)];
    const play = (pass: typeof passOverAll): number[] => {
      const [backlog, visited]: [Backlog, number[]] = [new BacklogOf(), []];
      // A position belongs to one message, of which a session has one copy.
      const places = new Set<string>();
      const add = (held: Held): void => {
        const place = `${held.position} ${held.type === 'stanza' && held.session.resourcepart}`;
        if (!places.has(place)) backlog.add(held);
        places.add(place);
      };
      const visit = (held: Held): void => {
        const turn = turns[visited.push(all.indexOf(held))];
        if (turn?.stays !== true) backlog.remove(held);
        if (turn?.adds) add(turn.adds);
        if (turn?.takes === true) backlog.take(phone, Boolean);
      };
      waiting.forEach(add);
      for (let round = 0; round < 4; round += 1) pass(backlog, visit, () => turns[visited.length]?.skips === true);
      visits += visited.length;
      return visited;
    };
    expect(play((backlog, ...rest) => backlog.pass(...rest))).toEqual(play(passOverAll));
  });
  await fc.assert(property, { numRuns: runs(1_000) });
  expect(visits).toBeGreaterThan(500);
});

/** An inbox whose messages are all in the socket of a session that has ended. */
function leftInSocket(entries: readonly Entry[]) {
  const inbox = new InboxOf<Entry, HeldMessageOf, HeldStanzaOf>();
  const advance = (entry: Entry, type: InboxEvent['type'], copy: CopyOf | undefined = entry.copies[0]): void =>
    inbox.apply(entry, { type }, stepInbox(entry.state, { type }), copy);
  for (const [sequence, entry] of entries.entries())
    advance(inbox.add(entry), 'copy.sent', { session: phone, mark: undefined, receipt: undefined, sequence });
  inbox.noteEnded(phone);
  return { inbox, advance };
}

test('inbox: a message is awaited by later ones of its sender, while only an ended session has it', () => {
  const entry = new Entry(2, ['romeo']);
  const { inbox, advance } = leftInSocket([entry]);
  const mayStore = [inbox.mayStore(['romeo'], 1), inbox.mayStore(['romeo'], 3), inbox.mayStore(['nurse'], 3)];
  expect(mayStore).toEqual([true, false, true]);
  const copy = { session: { ...desk, isDraining: false }, mark: undefined, receipt: undefined };
  advance(entry, 'copy.sent', copy);
  expect(inbox.awaitsEnded(['romeo'])).toBe(false);
  advance(entry, 'copy.lost', copy);
  expect(inbox.awaitsEnded(['romeo'])).toBe(true);
  expect([inbox.stopAwaiting(), inbox.awaitsEnded(['romeo']), inbox.stopAwaiting()]).toEqual([true, false, false]);
});

test.each([1, 20, Infinity])('inbox: storing what a session has left of %d senders takes linear work', (senders) => {
  const readsFor = (length: number): number => {
    let reads = 0;
    const counted = <T extends { position: number }>(item: T, { position } = item): T =>
      Object.defineProperty(item, 'position', { get: () => ((reads += 1), position) });
    const entries = Array.from({ length }, (_, index) => counted(new Entry(index + 1, [`sender${index % senders}`])));
    const { inbox, advance } = leftInSocket(entries);
    for (const entry of entries) {
      advance(entry, 'copy.lost');
      inbox.hold(counted({ type: 'repeated', position: entry.position, length: 1, senders: entry.senders, entry }));
    }
    const store = (held: Held): void => {
      inbox.release(held);
      for (const type of ['turn.begun', 'store.asked', 'store.confirmed'] as const)
        if (held.type === 'repeated') advance(held.entry as Entry, type);
    };
    for (let left = length - 10; left >= 0; left -= 10) inbox.waiting.pass(store, () => inbox.size === left);
    expect([inbox.size, inbox.hasOrphans]).toEqual([0, false]);
    return reads;
  };
  // Binary searches add a logarithm; a square would make it 100.
  expect(readsFor(2_000) / readsFor(200)).toBeLessThan(15);
});
