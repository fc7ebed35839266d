/** Two accounts, each with its own subscription machine, and the two links between them: each is a queue
 *  in order, and may lose what it carries. One move is one atomic step: a user sends a stanza or removes
 *  the other from its roster, a server takes what has arrived, or that is lost. What the machines order
 *  becomes traffic. Spec: RFC 6121 §3, §A, §2.5.2. Not here: whether the two agree (agreement.ts). @module */
import { stepSubscription } from '../../../machines/account/subscription.ts';
import type { SubscriptionEvent } from '../../../machines/account/subscription.ts';
import { stepperOf } from '../check.ts';
import type { Substitutes } from '../check.ts';
import type { Move } from '../explore.ts';
import { MachineTable } from '../machine-table.ts';
import { NAMES, SIDES, TwoSided, otherOf } from '../two-sided.ts';
import type { Side } from '../two-sided.ts';
import { Remedies, claimsOf, inbound, isAgreed, isGrounded, outbound, shownOf } from './agreement.ts';
import type { SubscriptionTable } from './agreement.ts';
import { STANZAS } from './appendix-a.ts';
import type { SubscriptionStanza } from './appendix-a.ts';

/** How much may happen. */
export interface PairScope {
  /** Stanzas that each user may send. */
  readonly sends: number;
  /** Stanzas that may be lost, of both links together. */
  readonly losses: number;
  /** Contacts that may be removed, by both users together. */
  readonly removals: number;
}

/** In words, by name. */
export const pairStatements = {
  'T7 agreement': 'When nothing is on its way, both rosters say the same of a subscription (to and from, pending out and pending in), unless something about it was lost, or a request crossed the cancellation before it.',
  'T7 grounded': 'When nothing is on its way and nothing was lost, whatever a user has or waits for by its own roster is in the contact\'s roster too, also when requests and cancellations have crossed.',
  'T7 loop': 'No answer brings about another answer.',
  'T7 unsubscribe': 'Whatever was lost, once the subscriber has sent "unsubscribe" both rosters agree that there is no subscription.',
  'T7 subscribe, approved': 'Whatever was lost, once the subscriber has asked again and the publisher has approved if it was asked, both rosters agree that there is a subscription.',
  'T7 subscribe, refused': 'Whatever was lost, once the subscriber has asked again and the publisher has refused if it was asked, both rosters agree.',
  'T7 unsubscribed': 'Whatever was lost, once a publisher has cancelled a subscription or refused a request that it knows of, both rosters agree that there is none.',
  'T7 probe': 'Whatever was lost, a probe ends a subscription that the publisher knows nothing of, unless a request for it waits there.',
  'T5 approval': 'A subscription is granted, or presence given, only to whom the user has approved, beforehand or on request, and has not refused since.',
  'T6 told': 'A contact has been told that the user is available exactly while it is subscribed.',
} as const;

/** The bytes of a state before its two queues; those of a pair are u's and v's. */
const MACHINE = 0;
const SENT = 2;
const APPROVES = 4;
const TOLD = 6;
/** Of the subscription whose subscriber it is. */
const CROSSED = 8;
const LOST = 10;
const LOSSES = 12;
const REMOVALS = 13;
const QUEUES = 14;
/** Added to the number of a stanza that a server has sent by itself. */
const ANSWER = 4;

const numberOf = (stanza: SubscriptionStanza): number => STANZAS.indexOf(stanza) + 1;
const stanzaOf = (item: number): SubscriptionStanza => STANZAS[(item - 1) % ANSWER] ?? 'subscribe';
const isRequest = (stanza: SubscriptionStanza): boolean => stanza === 'subscribe' || stanza === 'unsubscribe';

const labelsOf = (name: string, other: string) => ({
  sends: STANZAS.map((stanza) => ({ stanza, label: `${name} sends ${stanza}` })),
  removes: `${name} removes ${other}`,
  isTaken: STANZAS.map((stanza) => `${other} takes ${name}'s ${stanza}`),
  isLost: STANZAS.map((stanza) => `${name}'s ${stanza} is lost`),
  prefix: `${name}: `,
});
/** The words of each side, made once: there are millions of moves. */
const LABELS = [labelsOf(NAMES[0], NAMES[1]), labelsOf(NAMES[1], NAMES[0])] as const;

/** What a statement is about, so that none holds for want of it. */
export type Witness = 'answer' | 'pre-approval used' | 'stanza lost' | 'contact removed' | 'both subscribed' | 'apart after a crossing' | 'apart after a loss';

/** The two of them. */
export class Pair extends TwoSided<Witness> {
  readonly #scope: PairScope;
  readonly #table: SubscriptionTable;
  readonly #remedies: Remedies;

  constructor(scope: PairScope, substitutes?: Substitutes) {
    super(QUEUES, 2 * (scope.sends + 2 * scope.removals));
    this.#scope = scope;
    this.#table = new MachineTable(stepperOf(substitutes, 'subscription', stepSubscription));
    this.#remedies = new Remedies(this.#table);
  }

  moves(state: Uint8Array, visit: (move: Move) => void): void {
    for (const side of SIDES) {
      const { sends, removes, isTaken, isLost } = LABELS[side];
      if ((state[SENT + side] ?? 0) < this.#scope.sends) {
        for (const { stanza, label } of sends) this.attempt(state, visit, label, () => this.#send(side, stanza));
      }
      if ((state[REMOVALS] ?? 0) < this.#scope.removals && state[MACHINE + side] !== 0) this.attempt(state, visit, removes, () => this.#remove(side));
      const at = this.queueOf(side);
      if (state[at] === 0) continue;
      const first = STANZAS.indexOf(stanzaOf(state[at + 1] ?? 0));
      this.attempt(state, visit, isTaken[first] ?? '', () => this.#take(side));
      if ((state[LOSSES] ?? 0) < this.#scope.losses) this.attempt(state, visit, isLost[first] ?? '', () => this.#lose(side));
    }
  }

  #send(side: Side, stanza: SubscriptionStanza): void {
    this.state[SENT + side] = (this.state[SENT + side] ?? 0) + 1;
    if (stanza === 'subscribed') this.state[APPROVES + side] = 1;
    if (stanza === 'unsubscribed') this.state[APPROVES + side] = 0;
    this.#step(side, outbound[stanza], numberOf(stanza), false);
  }

  /** Ends what there is, and what is asked for, as the core does it (§2.5.2; of what is asked for it says nothing). */
  #remove(side: Side): void {
    const { to, from, pendingOut, pendingIn } = claimsOf(this.#table, this.state[MACHINE + side] ?? 0);
    this.state[REMOVALS] = (this.state[REMOVALS] ?? 0) + 1;
    this.state[APPROVES + side] = 0;
    this.state[TOLD + side] = 0;
    // A contact that is removed takes no step: its machine is made anew.
    this.state[MACHINE + side] = 0;
    const ended: SubscriptionStanza[] = [];
    if (to || pendingOut) ended.push('unsubscribe');
    if (from || pendingIn) ended.push('unsubscribed');
    for (const stanza of ended) {
      this.show(LABELS[side].prefix + stanza);
      this.#put(side, numberOf(stanza));
    }
    this.count('contact removed');
  }

  #take(side: Side): void {
    const item = this.shift(side);
    this.#step(otherOf(side), inbound[stanzaOf(item)], item, item > ANSWER);
  }

  #lose(side: Side): void {
    const subscriber = isRequest(stanzaOf(this.shift(side))) ? side : otherOf(side);
    this.state[LOST + subscriber] = 1;
    this.state[LOSSES] = (this.state[LOSSES] ?? 0) + 1;
    this.count('stanza lost');
  }

  /** @param isAnswer whether the event is an answer itself */
  #step(side: Side, event: SubscriptionEvent, item: number, isAnswer: boolean): void {
    const before = this.state[MACHINE + side] ?? 0;
    const { next, effects } = this.#table.step(before, event);
    this.transitions?.push(this.#table.transition('subscription', NAMES[side], before, event));
    this.state[MACHINE + side] = next;
    for (const { type } of effects) {
      this.show(LABELS[side].prefix + shownOf(this.#table, next, type));
      if (type === 'routeStanza') this.#put(side, item);
      if (type === 'replySubscribed') this.#answer(side, 'subscribed', isAnswer);
      if (type === 'replyUnsubscribed') this.#answer(side, 'unsubscribed', isAnswer);
      if (type === 'sendAvailable') this.state[TOLD + side] = 1;
      if (type === 'sendUnavailable') {
        if (this.state[TOLD + side] === 0) this.fail('T6 told');
        this.state[TOLD + side] = 0;
      }
    }
    this.#judgeStep(side, before, next);
  }

  /** What must hold of one side after each of its steps. */
  #judgeStep(side: Side, before: number, next: number): void {
    const { from } = claimsOf(this.#table, next);
    const isApproved = this.#table.state(next).context.approved;
    if (this.state[APPROVES + side] === 0 && (from || isApproved || this.state[TOLD + side] === 1)) this.fail('T5 approval');
    if (from !== (this.state[TOLD + side] === 1)) this.fail('T6 told');
    if (isApproved && from && !claimsOf(this.#table, before).from) this.count('pre-approval used');
  }

  #answer(side: Side, stanza: SubscriptionStanza, isToAnswer: boolean): void {
    if (isToAnswer) this.fail('T7 loop');
    this.#put(side, numberOf(stanza) + ANSWER);
    this.count('answer');
  }

  /** What must hold of the subscription of one side to the other, when nothing is on its way. */
  protected judge(side: Side): void {
    if (this.state[this.queueOf(0)] !== 0 || this.state[this.queueOf(1)] !== 0) return;
    const [subscriber, publisher] = [this.state[MACHINE + side] ?? 0, this.state[MACHINE + otherOf(side)] ?? 0];
    const [mine, theirs] = [claimsOf(this.#table, subscriber), claimsOf(this.#table, publisher)];
    const isLost = this.state[LOST + side] === 1;
    for (const statement of this.#remedies.failing(subscriber, publisher)) this.fail(statement);
    if (isAgreed(mine, theirs)) {
      this.state[LOST + side] = 0;
      this.state[CROSSED + side] = 0;
      if (mine.to && mine.from) this.count('both subscribed');
      return;
    }
    this.count(isLost ? 'apart after a loss' : 'apart after a crossing');
    if (!isLost && this.state[CROSSED + side] === 0) this.fail('T7 agreement');
    if (!isLost && !isGrounded(mine, theirs)) this.fail('T7 grounded');
  }

  #isOnItsWay(side: Side, stanza: SubscriptionStanza): boolean {
    return this.isQueued(side, (item) => stanzaOf(item) === stanza);
  }

  /** Puts a stanza on a side's link, and notes when a request and the cancellation before it cross. */
  #put(side: Side, item: number): void {
    const stanza = stanzaOf(item);
    if (stanza === 'subscribe' && this.#isOnItsWay(otherOf(side), 'unsubscribed')) this.state[CROSSED + side] = 1;
    if (stanza === 'unsubscribed' && this.#isOnItsWay(otherOf(side), 'subscribe')) this.state[CROSSED + otherOf(side)] = 1;
    this.push(side, item, 'T7 loop');
  }
}
