/** When this core checks what its users believe about one other domain, and how fast. A round begins when the domain
 *  answers a ping, and each batch of checks waits for the answer to a ping behind the one before. Spec: XEP-0199 §4.3,
 *  XEP-0410 §3.2, THEOREMS T17. Not here: the checks (rooms.ts, contacts.ts, guests.ts), who needs them
 *  (reconciler.ts). @module */
import { Element } from 'ltx';
import type { Kernel } from '../../../kernel/kernel.ts';
import { request } from '../../../routing/questions.ts';
import { conditionOf } from '../../../stanzas/error.ts';
import type { Jid } from '../../../stanzas/jid.ts';
import { NS } from '../../../xml/namespaces.ts';
import { pauseAfter, SHORT_OUTAGE_MS } from './backoff.ts';

const BATCH_PAUSE_MS = 500;
/** How long after the last ping a server may still answer a probe. */
export const GRACE_MS = 5_000;
/** A server whose connections break all the time is checked no more often. */
const LEAST_INTERVAL_MS = 10_000;

/** `rooms`: the visits to the domain's rooms. `beliefs`: also its contacts, and its guests in rooms here. `all`: after
 *  a failure, the domain is also shown this server's users again. */
export type Scope = 'rooms' | 'beliefs' | 'all';

/** One question to the other domain. */
export interface Check {
  /** Asks it, unless it has become pointless. */
  ask(): void;
  /** Draws the conclusion from what the domain has said, or has not, before it answered a ping.
   *  @returns the further questions that this leaves open */
  conclude?(): readonly Check[];
  /** No answer is expected any more, to this question or to those that have followed from it. */
  end?(): void;
  /** Draws the conclusion from a domain that stays away. */
  giveUp?(): void;
}

/** Who has beliefs about the domain. */
export interface Believers {
  checksOf(scope: Scope): readonly Check[];
  /** Stops watching for those who have nothing left to do with the domain; that may end the check. */
  prune(): void;
}

export class DomainCheck {
  /** `trusted` until the next routine check; `doubted` until the next attempt; `reaching` until the first ping of a
   *  round is answered; `checking` until its end. */
  #phase: 'trusted' | 'doubted' | 'reaching' | 'checking' = 'trusted';
  readonly #kernel: Kernel;
  readonly #domain: Jid;
  readonly #believers: Believers;
  #scope: Scope = 'all';
  /** Changes with the phase, so that a late answer means nothing. */
  #turn = 0;
  /** While it is `doubted`: a connection has come up since the last failure. */
  #isConnected = false;
  /** The first questions of the last round that has not come to its end. */
  #round: readonly Check[] = [];
  #routineRounds = 0;
  /** The pauses since the domain last answered. */
  #waitedMs = 0;
  #checkedAt = -Infinity;

  constructor(kernel: Kernel, domain: Jid, believers: Believers) {
    this.#kernel = kernel;
    this.#domain = domain;
    this.#believers = believers;
    this.#trust();
  }

  /** Stanzas may have been lost. The first ping of a round finds out by itself whether the domain is there. */
  noteLost(): void {
    this.#isConnected = false;
    if (this.#phase === 'trusted' || this.#phase === 'checking') this.#doubt(pauseAfter(0));
    else if (this.#phase === 'reaching') this.#scope = 'all';
  }

  /** An outage is over. */
  noteBack(): void {
    if (this.#phase === 'reaching') this.#scope = 'all';
    else this.#doubt(pauseAfter(0));
  }

  /** Stanzas can go to the domain. That is as good as an answer, and some components give none. */
  noteConnected(): void {
    this.#isConnected = this.#phase === 'doubted';
    if (this.#phase !== 'reaching') return;
    this.#enter('reaching');
    this.#kernel.startTimer(this.#timer, '', () => this.#begin(), 0);
  }

  end(): void {
    this.#enter('trusted');
    this.#replaceRound([]);
  }

  #replaceRound(checks: readonly Check[]): void {
    for (const check of this.#round) check.end?.();
    this.#round = checks;
  }

  #trust(): void {
    this.end();
    const routine = (): void => {
      this.#routineRounds += 1;
      this.#reach(this.#routineRounds % this.#kernel.sizes.roundsPerProbe === 0 ? 'beliefs' : 'rooms');
    };
    this.#kernel.startTimer(this.#timer, 'checkInterval', routine);
  }

  #doubt(pauseMs: number): void {
    this.#enter('doubted');
    const tooSoonMs = Math.min(this.#checkedAt + LEAST_INTERVAL_MS - this.#kernel.at, LEAST_INTERVAL_MS);
    this.#kernel.startTimer(this.#timer, '', () => this.#reach('all'), Math.max(pauseMs, tooSoonMs));
  }

  #reach(scope: Scope): void {
    const isConnected = this.#isConnected;
    this.#isConnected = false;
    if (!this.#kernel.shutdown.hasTag('serving')) return;
    if (this.#believers.checksOf(scope).length === 0) {
      this.#waitedMs = 0;
      this.#trust();
      return this.#believers.prune();
    }
    this.#enter('reaching');
    this.#scope = scope;
    if (isConnected) this.#begin();
    else this.#ping(() => this.#begin());
  }

  #begin(): void {
    this.#enter('checking');
    this.#checkedAt = this.#kernel.at;
    this.#replaceRound(this.#believers.checksOf(this.#scope));
    this.#ask(this.#round, 0, true);
  }

  /** @param areAnswered the domain has answered the pings so far. From silence follows nothing where it does not. */
  #ask(checks: readonly Check[], first: number, areAnswered: boolean): void {
    const turn = this.#turn;
    const next = first + this.#kernel.sizes.checkBatch;
    for (const check of checks.slice(first, next)) check.ask();
    if (turn !== this.#turn) return;
    this.#ping((isAnswered) => {
      const isSure = areAnswered && isAnswered;
      const conclude = (): void => {
        const further = isSure ? checks.flatMap((check) => check.conclude?.() ?? []) : [];
        if (turn !== this.#turn) return;
        if (further.length > 0) this.#ask(further, 0, true);
        else this.#trust();
      };
      // Silence decides nothing after the first questions, so the further ones need no grace.
      const graceMs = checks === this.#round ? GRACE_MS : BATCH_PAUSE_MS;
      if (next >= checks.length) this.#kernel.startTimer(this.#timer, '', conclude, graceMs);
      else this.#kernel.startTimer(this.#timer, '', () => this.#ask(checks, next, isSure), BATCH_PAUSE_MS);
    });
  }

  /** A server that ignores the ping is there all the same: the link to a dead one reports its failure. */
  #ping(reached: (isAnswered: boolean) => void): void {
    const turn = this.#turn;
    const payload = new Element('ping', { xmlns: NS.ping });
    request(this.#kernel, { to: this.#domain, type: 'get', payload }, (_, error, isAnswered) => {
      if (turn !== this.#turn) return;
      if (error !== undefined && isOfTheWay(error)) return this.#retry();
      this.#waitedMs = 0;
      reached(isAnswered === true);
    });
  }

  #retry(): void {
    const isAway = this.#waitedMs >= SHORT_OUTAGE_MS;
    const pauseMs = pauseAfter(this.#waitedMs);
    this.#waitedMs += pauseMs;
    this.#doubt(pauseMs);
    for (const check of isAway ? this.#believers.checksOf('all') : []) check.giveUp?.();
  }

  #enter(phase: 'trusted' | 'doubted' | 'reaching' | 'checking'): void {
    this.#phase = phase;
    this.#turn += 1;
    this.#kernel.cancelTimer(this.#timer);
  }

  get #timer(): string {
    return `check ${this.#domain.domain}`;
  }
}

/** Whether an error comes from the way to a domain, and so doesn't show that it is there (RFC 6120 §8.3.3). */
export const isOfTheWay = (error: Element): boolean =>
  /^(remote-server-|resource-constraint|internal-server-error)/.test(conditionOf(error));
