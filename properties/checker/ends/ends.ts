/** Two ends of one stream, each with its own counts and with stanzas to write, and the line between them: a queue in
 *  order for each direction, which is cut at any moment. Stanzas have numbers that begin anew with the counts, so the
 *  stream has no end: what is bounded is how much waits to be acknowledged. Spec: XEP-0198 §4, §5, §6. Taken for
 *  granted: a line is cut for both ends at once. Whatever one of them writes before it notices is lost, and whatever it
 *  reads has come before. @module */
import { stepAcknowledged } from '../../../machines/resource/acknowledged.ts';
import type { AcknowledgedEvent } from '../../../machines/resource/acknowledged.ts';
import type { TimerEvent } from '../../../machines/engine/step.ts';
import { stepperOf } from '../check.ts';
import type { Substitutes } from '../check.ts';
import type { Move } from '../explore.ts';
import { MachineTable } from '../machine-table.ts';
import { NAMES, SIDES, TwoSided, otherOf } from '../two-sided.ts';
import type { Side } from '../two-sided.ts';
import { honest } from './habits.ts';
import type { Habits } from './habits.ts';
import { timerEvent } from '../states.ts';

/** How much may happen. */
export interface EndsScope {
  /** The counts end before it, and so do the numbers of stanzas; no more than {@link MOST}. */
  readonly modulus: number;
  /** Stanzas of each end that may wait to be acknowledged: fewer than the counts can tell apart. */
  readonly unacknowledged: readonly [u: number, v: number];
  /** Whether a request that waits behind a stanza at work may be answered at once, with what is done, and again in its
   *  turn. */
  readonly answersEarly: boolean;
}

/** In words, by name. */
export const endsStatements = {
  'T9.a acknowledged': 'What an end has forgotten as acknowledged, the other has handled (XEP-0198 §4).',
  'T9.a honest':
    'No count of an end that counts as it should is refused, on a stream or when it comes back (XEP-0198 §4, §5).',
  'T9.b prefix':
    'What an end has handled is a prefix of what the other has written, over however many streams: '
    + 'no gap, no double, nothing out of order (XEP-0198 §5).',
  'T9.d dealt out':
    'When the session is given up, what is dealt out and what was acknowledged '
    + 'are together all that was written, each stanza once (XEP-0198 §5).',
  'one question':
    'No end asks again before it has had an answer, so that what is on its way has a bound (XEP-0198 §4).',
  'no silence':
    'While there is a stream, nothing waits to be acknowledged without a question, '
    + 'an answer on its way, or a moment after which the question comes (XEP-0198 §4).',
} as const;

/** What a statement is about, so that none holds for want of it. */
export type Witness =
  'counts begin anew' | 'sent again' | 'thrown away' | 'handled without a stream' | 'answered early' | 'dealt out';

/** The largest modulus. */
export const MOST = 8;
/** So many unacknowledged stanzas, and the other end is asked at once. */
const WINDOW = 2;

/** The bytes of a state: the line (there, cut, or given up for ever), then each end, then each queue. */
const LINE = 0;
const CUT = 1;
const OVER = 2;
const ENDS = 1;
/** Of an end: its machine in two bytes, its timer, whether it has asked and had no answer since, the number of the
 *  stanza that it has written last, how many are not acknowledged, the number of what it has handled last, and what it
 *  has read and not handled. */
const [MACHINE, TIMER, ASKS, WRITTEN, LEFT, HANDLED, READ, END] = [0, 2, 3, 4, 5, 6, 7, 8];
const QUEUES = ENDS + 2 * END;
/** What is on its way: 1 and more is a stanza, by its number; then `<r/>`, one that was answered early, and `<a/>` by
 *  its count. */
const ASKED = MOST + 1;
const ASKED_STILL = MOST + 2;
const ANSWER = MOST + 3;

const counts = Array.from({ length: MOST }, (_, h) => h);

type Event = AcknowledgedEvent | TimerEvent;
/** One object for each event: a table remembers steps by it. */
export const events = {
  written: { type: 'stanza.written' },
  handled: { type: 'stanza.handled' },
  requested: { type: 'ack.requested' },
  lost: { type: 'stream.lost' },
  released: { type: 'queue.released' },
  moment: timerEvent('acknowledged', 'ackDelay'),
} as const satisfies Record<string, Event>;
export const received: readonly Event[] = counts.map((h) => ({ type: 'ack.received', h }));
export const resumed: readonly Event[] = counts.map((h) => ({ type: 'stream.resumed', h }));

const textOf = (item: number): string =>
  item >= ANSWER ? `<a h="${item - ANSWER}"/>` : item >= ASKED ? '<r/>' : `stanza ${item - 1}`;

/** The two of them. */
export class Ends extends TwoSided<Witness> {
  readonly scope: EndsScope;
  readonly table: MachineTable<typeof stepAcknowledged.machine>;
  /** The number of the state in which both machines begin to count. */
  readonly first: number;
  /** Of u; v is always as it should be. */
  readonly #habits: readonly [Habits, Habits];

  /** @param wrong what u does otherwise than it should */
  constructor(scope: EndsScope, substitutes?: Substitutes, wrong: Partial<Habits> = {}) {
    // With each stanza a request and an answer, and a few answers more that were given early.
    super(QUEUES, 3 * Math.max(...scope.unacknowledged) + 3);
    this.scope = scope;
    this.table = new MachineTable(stepperOf(substitutes, 'acknowledged', stepAcknowledged));
    this.#habits = [{ ...honest, ...wrong }, honest];
    this.first = this.table.step(0, { type: 'counting.begun', modulus: scope.modulus, window: WINDOW }).next;
    for (const side of SIDES) this.initial[ENDS + side * END + MACHINE] = this.first;
  }

  moves(state: Uint8Array, visit: (move: Move) => void): void {
    if (state[LINE] === OVER) return;
    const attempt = (label: string, act: () => void): void => this.attempt(state, visit, label, act);
    for (const side of SIDES) {
      const name = NAMES[side];
      const at = ENDS + side * END;
      const read = state[at + READ] ?? 0;
      if (read > 0) attempt(`${name} has handled ${textOf(read)}`, () => this.#handle(side));
      if (state[at + TIMER] === 1) attempt(`${name} has waited for a moment`, () => this.#timeOut(side));
      if (state[LINE] === CUT) continue;
      if ((state[at + LEFT] ?? 0) < this.scope.unacknowledged[side])
        attempt(`${name} writes stanza ${this.#following(state[at + WRITTEN] ?? 0)}`, () => this.#write(side));
      const first = state[this.queueOf(otherOf(side)) + 1] ?? 0;
      if (first === 0) continue;
      // An answer waits for nothing; a stanza and a request wait for the stanza before them.
      if (first >= ANSWER || read === 0) attempt(`${name} reads ${textOf(first)}`, () => this.#read(side));
      else if (first === ASKED && this.scope.answersEarly)
        attempt(`${name} answers before it is done`, () => this.#answerEarly(side));
    }
    if (state[LINE] === CUT) attempt('the stream is resumed', () => this.#resume());
    else attempt('the line is cut', () => this.#cut());
    attempt('the session is given up', () => this.#giveUp());
  }

  /** What must hold of an end while there is a stream. */
  protected judge(side: Side): void {
    if (this.state[LINE] !== 0) return;
    const isAsked = this.isQueued(side, (item) => item === ASKED || item === ASKED_STILL);
    const isAnswered = this.isQueued(otherOf(side), (item) => item >= ANSWER);
    if (this.#get(side, LEFT) > 0 && this.#get(side, TIMER) === 0 && !isAsked && !isAnswered) this.fail('no silence');
  }

  #write(side: Side): void {
    const number = this.#following(this.#get(side, WRITTEN));
    if (number === 0) this.count('counts begin anew');
    this.#set(side, WRITTEN, number);
    this.#set(side, LEFT, this.#get(side, LEFT) + 1);
    this.#put(side, number + 1);
    this.#step(side, events.written);
    if (this.#habits[side].asksAlways) this.#ask(side);
  }

  #read(side: Side): void {
    const item = this.shift(otherOf(side));
    if (item < ASKED) this.#set(side, READ, item);
    else if (item >= ANSWER) {
      this.#set(side, ASKS, 0);
      this.#step(side, received[item - ANSWER] ?? events.lost);
    } else {
      if (this.#habits[side].countsRequests) this.#step(side, events.handled);
      this.#step(side, events.requested);
    }
  }

  #answerEarly(side: Side): void {
    this.state[this.queueOf(otherOf(side)) + 1] = ASKED_STILL;
    this.#put(side, ANSWER + this.#counts(side).handled);
    this.count('answered early');
  }

  #handle(side: Side): void {
    const number = this.#get(side, READ) - 1;
    if (number !== this.#following(this.#get(side, HANDLED))) this.fail('T9.b prefix');
    this.show(`${NAMES[side]} has ${number}`);
    this.#set(side, HANDLED, number);
    this.#set(side, READ, 0);
    this.#step(side, events.handled);
    if (this.state[LINE] === CUT) this.count('handled without a stream');
  }

  #timeOut(side: Side): void {
    this.#set(side, TIMER, 0);
    this.#step(side, events.moment);
  }

  #cut(): void {
    this.state[LINE] = CUT;
    this.state.fill(0, QUEUES);
    for (const side of SIDES) {
      this.#set(side, ASKS, 0);
      this.#step(side, events.lost);
    }
  }

  /** Each end is told what the other has handled. What it has read and not handled will come again. */
  #resume(): void {
    this.state[LINE] = 0;
    for (const side of SIDES) {
      if (this.#get(side, READ) === 0) continue;
      this.count('thrown away');
      this.#set(side, READ, 0);
      if (this.#habits[side].countsThrownAway) this.#step(side, events.handled);
    }
    const told = SIDES.map((side) => this.#habits[side].tells(this.#counts(side)));
    for (const side of SIDES) {
      const h = told[otherOf(side)] ?? 0;
      if (!this.#habits[side].admits(this.#counts(side), h)) this.fail('T9.a honest');
      this.#step(side, resumed[h] ?? events.lost);
    }
  }

  /** All that is left has its fate, and one state stands for all that are over. */
  #giveUp(): void {
    for (const side of SIDES) {
      this.#step(side, events.released);
      if (this.#get(side, LEFT) > 0) this.fail('T9.d dealt out');
    }
    this.state.fill(0);
    this.state[LINE] = OVER;
  }

  #step(side: Side, event: Event): void {
    const before = this.#get(side, MACHINE) + 256 * this.#get(side, MACHINE + 1);
    const { next, effects } = this.table.step(before, event);
    this.transitions?.push(this.table.transition('acknowledged', NAMES[side], before, event));
    this.#set(side, MACHINE, next & 255);
    this.#set(side, MACHINE + 1, next >> 8);
    let had: readonly number[] = [];
    for (const effect of effects) {
      switch (effect.type) {
        case 'requestAck':
          this.#ask(side);
          break;
        case 'sendAck':
          this.#put(side, ANSWER + effect.params.h);
          break;
        case 'forget':
          had = this.#forget(side, effect.params.count);
          break;
        case 'refuseCount':
          this.fail('T9.a honest');
          break;
        case 'resend':
          for (const number of this.#habits[side].repeats(this.#left(side), had)) this.#put(side, number + 1);
          this.count('sent again');
          break;
        case 'dealOut':
          this.#dealOut(side);
          break;
        case 'startTimer':
          this.#set(side, TIMER, this.#habits[side].hasTimer ? 1 : 0);
          break;
        case 'cancelTimer':
          this.#set(side, TIMER, 0);
          break;
      }
    }
  }

  #ask(side: Side): void {
    if (this.#get(side, ASKS) === 1) this.fail('one question');
    this.#set(side, ASKS, 1);
    this.#put(side, ASKED);
  }

  /** @returns what is forgotten */
  #forget(side: Side, count: number): readonly number[] {
    const left = this.#left(side);
    const isHandled =
      this.#distance(this.#get(otherOf(side), HANDLED), this.#get(side, WRITTEN)) <= left.length - count;
    if (!isHandled) this.fail('T9.a acknowledged');
    this.#set(side, LEFT, Math.max(0, left.length - count));
    if (count > 0) this.show(`${NAMES[side]} forgets ${count}`);
    return left.slice(0, count);
  }

  #dealOut(side: Side): void {
    const left = this.#left(side);
    const dealt = this.#habits[side].dealsOut(left);
    if (dealt.join() !== left.join()) this.fail('T9.d dealt out');
    this.show(`${NAMES[side]} deals out ${dealt.join(' ')}`);
    this.#set(side, LEFT, 0);
    if (left.length > 0) this.count('dealt out');
  }

  /** The numbers of what is not acknowledged, the oldest first. */
  #left(side: Side): readonly number[] {
    const [written, left] = [this.#get(side, WRITTEN), this.#get(side, LEFT)];
    return Array.from({ length: left }, (_, index) => this.#distance(left - 1 - index, written));
  }

  /** How many stanzas come after one, up to another. */
  #distance(from: number, to: number): number {
    return (to + this.scope.modulus - from) % this.scope.modulus;
  }

  #following(number: number): number {
    return (number + 1) % this.scope.modulus;
  }

  #counts(side: Side): ReturnType<typeof this.table.state>['context'] {
    return this.table.state(this.#get(side, MACHINE) + 256 * this.#get(side, MACHINE + 1)).context;
  }

  #get(side: Side, field: number): number {
    return this.state[ENDS + side * END + field] ?? 0;
  }

  #set(side: Side, field: number, value: number): void {
    this.state[ENDS + side * END + field] = value;
  }

  #put(side: Side, item: number): void {
    this.show(`${NAMES[side]}: ${textOf(item)}`);
    this.push(side, item, 'one question');
  }
}
