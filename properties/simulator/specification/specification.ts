/** The specification of sessions, visits to rooms, the custody of messages, and authority. It reads a log entry by
 *  entry. Safety: it allows each entry. Liveness: after healing nothing is owed. It imports nothing of the server. Read
 *  log.ts, sessions.ts and custody.ts for its state, and reach.ts, choice.ts, visits.ts, delivery.ts, order.ts and
 *  authority.ts for its rules. @module */
import { Authority } from './authority.ts';
import { judgeChoice } from './choice.ts';
import type { Context } from './context.ts';
import { Custodies } from './custody.ts';
import type { Tracked } from './custody.ts';
import { judgeOutcome, judgePromptness } from './delivery.ts';
import type { Entry, Premises } from './log.ts';
import { Order, judgeLaterLogins, judgeOnce } from './order.ts';
import { judgeReach, misdeliveryOf } from './reach.ts';
import { Sessions } from './sessions.ts';
import { Visits } from './visits.ts';

export class Specification {
  readonly context: Context;
  readonly #visits: Visits;
  readonly #authority: Authority;
  readonly #order = new Order();
  /** The messages that await a verdict. */
  readonly #unreached = new Set<Tracked>();
  readonly #waiting = new Set<Tracked>();

  constructor(premises: Premises, ledgers: Context['ledgers']) {
    const sessions = new Sessions(premises, ledgers.causes);
    this.context = { premises, ledgers, sessions, custodies: new Custodies(premises, sessions) };
    this.#visits = new Visits(this.context);
    this.#authority = new Authority(this.context);
  }

  take(entry: Entry): void {
    const { sessions, custodies } = this.context;
    sessions.take(entry);
    custodies.take(entry);
    if (entry.type === 'sent' && entry.message.target === 'account') {
      const tracked = custodies.get(entry.message.id);
      this.#unreached.add(tracked);
      if (entry.message.isDurable && !entry.message.isFromProgram) this.#waiting.add(tracked);
    }
    if (entry.type === 'rest') this.#rest(entry.phase === 'last login');
    this.#visits.take(entry);
    this.#authority.take(entry);
  }

  #rest(isLast: boolean): void {
    const context = this.context;
    for (const tracked of this.#unreached) if (judgeReach(context, tracked, isLast)) this.#unreached.delete(tracked);
    for (const tracked of this.#waiting) if (judgePromptness(context, tracked, isLast)) this.#waiting.delete(tracked);
    for (const tracked of isLast ? context.custodies.all.values() : []) {
      if (!tracked.message.isDurable) continue;
      judgeOutcome(context, tracked);
      judgeLaterLogins(context, tracked);
    }
    for (const copy of context.custodies.unjudged.splice(0)) {
      const tracked = context.custodies.get(copy.item.message.id);
      judgeOnce(context, tracked, copy);
      if (copy.item.isError) continue;
      this.#order.judge(context, tracked, copy);
      const fault = tracked.message.target === 'account' && misdeliveryOf(context, tracked, copy);
      if (fault !== false) context.ledgers.reach.check(fault);
    }
    for (const tracked of isLast ? context.custodies.all.values() : []) {
      if (!context.premises.accounts.includes(tracked.account)) continue;
      if (tracked.message.isFromProgram) context.ledgers.choice.allow('any-session');
      else judgeChoice(context, tracked);
    }
  }
}
