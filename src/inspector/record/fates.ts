/** The last messages: what became of each and why, and those that still wait. Failures and stored messages have lists
 *  of their own, so that no flood of deliveries pushes them out. Spec: DESIGN D7. Not here: which deliveries are kept
 *  (recorder.ts), how it is put into words (views/why.ts). @module */
import type { Decision, Fate, FollowUp, FollowUpEvent, MessageName, Refusal } from '../../core/kernel/observer.ts';
import type { FateReason } from '../../core/kernel/reason.ts';
import type { Wait, WaitingMessage } from '../../core/kernel/wait.ts';
import { Recent } from '../../core/support/recent.ts';
import { clippedCopy, clippedName, isAnswerTo, isSameName, isSameWait, keyOf } from './message-entry.ts';
import type { FateEntry, MessageEntry, TimedEvent, TimedWait, WaitingEntry } from './message-entry.ts';
import { Ring } from './ring.ts';
import { Stories } from './stories.ts';

/** How much is kept. */
export interface FateLimits {
  /** Messages in each list: all, failures, stored ones, waiting ones. */
  readonly fates: number;
  /** Characters of the id of a message, which whoever writes it makes. */
  readonly id: number;
}

/** Drops that happen all day on a healthy server. They are kept with the stored messages, away from failures. */
const routine = new Set<FateReason['code'] | undefined>(['not-storable', 'session-ended', 'session-queue-full']);

/** Follow-ups that are kept of one message, and as many waits. */
const MOST_FOLLOW_UPS = 20;

const none: readonly TimedEvent[] = [];

export class Fates {
  /** All messages that were recorded while somebody looked. */
  readonly ring: Ring<FateEntry>;
  readonly failures: Ring<FateEntry>;
  readonly stored: Ring<FateEntry>;
  readonly stories: Stories;
  /** More messages wait than are listed. */
  hasMoreWaiting = false;
  readonly #limits: FateLimits;
  #last = 0;
  #latest: Decision | undefined;
  /** Of messages whose fate has not followed at once. */
  #decisions: Recent<Decision>;
  /** Of messages that have no fate yet. */
  readonly #followUps: Recent<readonly TimedEvent[]>;
  /** By key, in their order. */
  #waiting = new Map<string, WaitingEntry[]>();

  constructor(limits: FateLimits) {
    this.#limits = limits;
    this.ring = new Ring(limits.fates);
    this.failures = new Ring(limits.fates);
    this.stored = new Ring(limits.fates);
    this.stories = new Stories(limits.fates, limits.id);
    this.#decisions = new Recent(limits.fates);
    this.#followUps = new Recent(limits.fates);
  }

  /** The number of the newest entry. */
  get last(): number {
    return this.#last;
  }

  /** The number for an entry that is kept elsewhere. */
  nextNumber(): number {
    return (this.#last += 1);
  }

  /** All that is kept, the oldest first. */
  get entries(): readonly MessageEntry[] {
    const settled = new Set([...this.failures.items, ...this.stored.items, ...this.ring.items]);
    const all = [...[...settled].filter(({ isWithdrawn }) => !isWithdrawn), ...[...this.#waiting.values()].flat()];
    return all.sort((a, b) => a.at - b.at || a.n - b.n);
  }

  /** Nearly always the fate follows at once; a message that waits keeps its decision here. */
  decided(decision: Decision): void {
    const waiting = this.#latest;
    this.#latest = decision;
    if (waiting !== undefined) this.#decisions.set(keyOf(this.#nameOf(waiting)), waiting);
  }

  /** Takes the fate of a message. An error becomes part of the message that it answers.
   *  @param isRecorded whether it is kept even if it is an ordinary delivery */
  keep(fate: Fate, at: number, isRecorded = true): void {
    const isOrdinary = (fate.fate === 'delivered' || fate.fate === 'routed') && fate.type !== 'error';
    // This is all that a server without a page does for a chat message.
    if (isOrdinary && !isRecorded && (this.#followUps.size === 0 || !this.#followUps.has(keyOf(fate)))) return;
    const name = this.#nameOf(fate);
    const key = keyOf(name);
    const followUps = this.#followUps.take(key) ?? none;
    const kept = { ...fate, ...name, ...(!isOrdinary && fate.reason && { reason: clippedCopy(fate.reason) }) };
    const decided = this.#takeDecision(fate, key);
    const decision = decided && { ...decided, ...name };
    const { n, waited, story = this.stories.of(name) } = this.#waiting.get(key)?.shift() ?? {};
    if (fate.type === 'error' && this.#attachError(kept)) return;
    const entry = { n: n ?? (this.#last += 1), at, fate: kept, decision, followUps, waited, story };
    if (fate.type === 'groupchat' && fate.reason?.code === 'to-room') this.stories.accept(entry);
    if (isRecorded) this.ring.push(() => entry);
    if (isOrdinary && isRecorded) return;
    const isRoutine = isOrdinary || fate.fate === 'stored' || routine.has(fate.reason?.code);
    (isRoutine && fate.type !== 'error' ? this.stored : this.failures).push(() => entry);
  }

  /** Takes a refused IQ request. */
  refused({ type, namespace, condition, reason, ...name }: Refusal, at: number): void {
    const fate = { ...this.#nameOf({ ...name, type: 'normal' }), fate: 'bounced', condition } as const;
    const kept = clippedCopy({ fate: { ...fate, reason }, request: { type, namespace } });
    this.failures.push(() => ({ n: (this.#last += 1), at, ...kept, decision: undefined, followUps: none }));
  }

  /** Takes a stanza that was too large to be read.
   *  @param from the session that has sent it */
  tooLarge(from: string, at: number): void {
    const fate = { type: 'normal', id: undefined, from, to: '', fate: 'dropped' } as const;
    const entry = { at, fate, decision: undefined, followUps: none, isTooLarge: true } as const;
    this.failures.push(() => ({ n: (this.#last += 1), ...entry }));
  }

  /** Adds an event to its message, or keeps it until the message has its fate. */
  followUp({ event, ...of }: FollowUp, at: number): void {
    const name = this.#nameOf(of);
    const timed = { at, event: clippedCopy(event) };
    if (event.code === 'returned' && event.isFateWithdrawn) return this.#withdraw(name, timed);
    const text = JSON.stringify(timed.event);
    const isOpen = ({ fate, followUps, isWithdrawn }: FateEntry): boolean => {
      if (!isSameName(fate, name) || isWithdrawn) return false;
      if (name.id !== undefined) return true;
      // Without an id only the order tells: each stored message has an event once, and none after it has gone out.
      const isEnd = (had: FollowUpEvent): boolean => had.code === 'sent-from-store' || JSON.stringify(had) === text;
      return fate.fate === 'stored' && !followUps.some((each) => isEnd(each.event));
    };
    const isOfStore = event.code === 'sent-from-store' || event.code === 'blocked-in-store';
    const isOldest = isOfStore && name.id === undefined;
    const entry = isOldest ? this.stored.find(isOpen) : (this.stored.findLast(isOpen) ?? this.ring.findLast(isOpen));
    if (entry !== undefined) entry.followUps = [...entry.followUps, timed].slice(-MOST_FOLLOW_UPS);
    else if (event.code.startsWith('push')) this.#note(name, [timed]);
  }

  /** Replaces the list of waiting messages.
   *  @returns whether it has changed */
  refresh(messages: Iterable<WaitingMessage>, at: number): boolean {
    const before = this.#waiting;
    const now = new Map<string, WaitingEntry[]>();
    /** How many messages of a key wait for the same thing: each wait beyond the first is that of another message. */
    const seen = new Map<string, number>();
    let left = this.#limits.fates;
    this.hasMoreWaiting = false;
    for (const message of messages) {
      this.hasMoreWaiting = (left -= 1) < 0;
      if (this.hasMoreWaiting) break;
      const name = this.#nameOf(message);
      const key = keyOf(name);
      const { wait, since } = message;
      const place = `${key}\n${'session' in wait ? wait.session : ''}`;
      const index = seen.get(place) ?? 0;
      seen.set(place, index + 1);
      const entries = now.get(key) ?? [];
      const known = before.get(key)?.[index];
      const entry = (entries[index] ??= {
        n: known?.n ?? (this.#last += 1),
        at: since ?? known?.at ?? at,
        name,
        waits: [],
        decision: this.#latest && isSameName(this.#latest, message) ? this.#latest : this.#decisions.get(key),
        followUps: this.#followUps.get(key) ?? none,
        waited: known?.waited,
        story: known?.story ?? this.stories.of(name),
      });
      entry.waits.push(wait);
      if (!known?.waits.some((each) => isSameWait(each, wait))) entry.waited = withWait(entry, wait, at);
      now.set(key, entries);
    }
    this.#waiting = now;
    return summaryOf(before) !== summaryOf(now);
  }

  /** Forgets what would be out of date when somebody looks again. */
  rest(): void {
    this.#latest = undefined;
    this.#decisions = new Recent(this.#limits.fates);
    this.#waiting = new Map();
  }

  #attachError(error: Fate): boolean {
    const isAnswered = (entry: FateEntry): boolean => isAnswerTo(error, entry);
    const failure = this.failures.findLast(isAnswered);
    const entry = failure ?? this.ring.findLast(isAnswered) ?? this.stored.findLast(isAnswered);
    if (entry === undefined) return false;
    entry.error = error;
    if (failure === undefined) this.failures.push(() => entry);
    return true;
  }

  #withdraw(name: MessageName, returned: TimedEvent): void {
    const entry = this.ring.findLast(({ fate, isWithdrawn }) => {
      return isSameName(fate, name) && fate.fate === 'delivered' && !isWithdrawn;
    });
    if (entry !== undefined) entry.isWithdrawn = true;
    this.#note(name, [...(entry?.followUps ?? []), returned]);
  }

  #note(name: MessageName, events: readonly TimedEvent[]): void {
    const key = keyOf(name);
    this.#followUps.set(key, [...(this.#followUps.get(key) ?? []), ...events].slice(-MOST_FOLLOW_UPS));
  }

  /** The last decision about a message; it has served when its fate is known. */
  #takeDecision(fate: Fate, key: string): Decision | undefined {
    const latest = this.#latest;
    const earlier = this.#decisions.take(key);
    if (latest === undefined || !isSameName(latest, fate)) return earlier;
    this.#latest = undefined;
    return latest;
  }

  #nameOf(name: MessageName): MessageName {
    return clippedName(name, this.#limits.id);
  }
}

/** A message's first wait began when it was accepted. */
const withWait = ({ waited = [], at: since }: WaitingEntry, wait: Wait, at: number): readonly TimedWait[] =>
  [...waited, { at: waited.length === 0 ? since : at, wait }].slice(-MOST_FOLLOW_UPS);

const summaryOf = (waiting: ReadonlyMap<string, readonly WaitingEntry[]>): string =>
  JSON.stringify([...waiting.values()].flat().map(({ n, waits }) => [n, waits]));
