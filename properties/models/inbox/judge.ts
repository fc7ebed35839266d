/** Judges each effect of an inbox when it happens: repetition, order for each sender, the choice by presence, and the
 *  limits. Spec: DESIGN D3, D10, D19, D28. Not here: what must have happened by some time (owed.ts). @module */
import type { Client, Fact } from './facts.ts';
import type { Knowledge } from './knowledge.ts';
import { NAMES } from './reference/protocol.ts';
import type { Ledger, Message } from './reference/protocol.ts';
import { gapsIn, minus } from './reference/sets.ts';
import type { Removal } from './store.ts';

/** Ends a walk at the first rule that is broken, and names that. */
export class Failure extends Error {}

export function check(holds: boolean, rule: string): void {
  if (!holds) throw new Failure(rule);
}

/** Whether an earlier message counts against the limit of a new one. */
export const countsFor = ({ room }: Message, other: Fact): boolean => room === 'event' || !other.message.room;

export const limitOf = ({ room }: Message, hasTaker: boolean, limit: number): number =>
  room === 'invitation' ? Infinity : hasTaker ? 2 * limit : room === 'event' ? Math.ceil(limit / 2) : limit;

export class Judge {
  readonly #known: Knowledge;
  readonly #limit: number;

  constructor(known: Knowledge, limit: number) {
    this.#known = known;
    this.#limit = limit;
  }

  write(client: Client, fact: Fact, isArchived: boolean, isSkipped: boolean): void {
    const { count } = this.#known;
    count(isSkipped ? 'read in the archive' : 'writes');
    check(isSkipped === client.fetched.includes(fact), 'only what was read in the archive is left out, and all of it');
    check(!fact.isBounced && !fact.isErased, 'a bounced or erased message is written');
    check(!fact.message.isArchived || fact.isAnswered, 'a message is written before the archive has answered');
    const isChosen = fact.chosen.includes(client) || client.again.includes(fact);
    this.#judgeRepetition(client, fact, isChosen);
    this.#judgeChoice(client, fact, isChosen);
    this.#judgeOrder(client, fact, isChosen);
    client.read.push(fact);
    client.unseen.push(fact);
    const isNamed = fact.owners.includes(client) || (client.hasOptedOut && !fact.copied.includes(client));
    const mayBeAside = fact.kind === 'chat' && !isNamed;
    const [isSpare, isFinal] = [mayBeAside && client.hasOptedOut, !mayBeAside || client.isAvailable];
    client.unreceived.push({ fact, isArchived, isSpare, isFinal });
  }

  #judgeRepetition({ name, read, again }: Client, fact: Fact, isChosen: boolean): void {
    const [{ count, hasFailed }, isAgain] = [this.#known, again.includes(fact)];
    check(!read.includes(fact), 'repetition: a session reads a message twice');
    check(!fact.receivers.includes(name) || isAgain, 'repetition: a resourcepart gets what it has received');
    check(!fact.spares.includes(name) || isAgain, 'repetition: a client gets a message of which it has a carbon');
    check(!fact.isDone || isChosen, 'repetition: a delivered message goes to a further session');
    // The truth, whatever the judge has noted of receipts: only a failure may repeat a message.
    if (fact.seenBy.includes(name) && fact.given.includes(name) && !isAgain) {
      check(hasFailed, 'repetition: all lines are alive, and a resourcepart reads a message twice');
      count(fact.isReopened ? 'repeated: reopened' : 'repeated: a crash or a forgotten name');
    } else if (fact.wasShared && !isChosen) count('repeated: shared');
  }

  #judgeChoice(client: Client, fact: Fact, isChosen: boolean): void {
    const [known, { name, isAvailable, hasCarbons }, { id, kind, owner, message }] = [this.#known, client, fact];
    const isOwn = message.to === name || fact.owners.includes(client);
    check(kind === 'signal' ? isChosen : client.isLive, 'D5: a stanza goes to the wrong session');
    check(kind === 'signal' || client.admits(fact), 'list: a session gets what it denies');
    check(isOwn || !client.hasOptedOut || fact.copied.includes(client), 'D3: an opt-out is ignored');
    if (isChosen) return;
    check(owner?.link === 'stalled' || fact.changes !== known.changes, 'D3: a session is chosen without a change');
    const ignoresRank = isOwn || hasCarbons || message.room === 'event';
    check(ignoresRank || known.wasBest(client, fact), 'D3: a session that was never the best gets a message');
    const isReserved = owner?.isLive === true && !owner.isAway && fact.owed.includes(owner) && fact.ever.length === 0;
    check(!isReserved || hasCarbons, 'D3: a message is taken from a connected addressee');
    const isAside = fact.receivers.length > 0;
    const goesOn = (): boolean =>
      [...client.read, ...client.again].some((earlier) => earlier.id < id)
      || known.facts.some((earlier) => earlier.id < id && earlier.given.includes(name));
    check(!isAside || isAvailable || isOwn || goesOn(), 'D19: a new name gets a set-aside message');
    const isStored = kind === 'chat' && (id < known.storedAt || isAside);
    const isUnshown = client.isFetching && isAvailable && isAside && !client.shown.includes(fact);
    check(!isStored || isUnshown || !known.awaitsFetch(client, fact), 'XEP-0013: a stored message comes unasked');
  }

  #judgeOrder(client: Client, fact: Fact, isChosen: boolean): void {
    const [{ count, facts }, { passed }] = [this.#known, client];
    if (passed.has(fact)) {
      const reason = passed.get(fact) ?? (fact.isReopened && !isChosen ? 'reopened' : undefined);
      check(reason !== undefined, 'order: a stanza is late without an excuse');
      count(`late: ${reason}`);
    }
    for (const earlier of facts.slice(0, fact.id)) {
      if (earlier.from !== fact.from || client.read.includes(earlier)) continue;
      if (!passed.has(earlier) || passed.get(earlier)) passed.set(earlier, this.#excuseFor(client, earlier, fact));
    }
  }

  /** Why a client may read a later stanza of a sender now, and the earlier one afterwards (DESIGN D28). */
  #excuseFor(client: Client, earlier: Fact, later: Fact): string | undefined {
    const known = this.#known;
    const mayBeUnread = earlier.mayBeUnread || (earlier.isWritten && known.mayBeStored(earlier));
    if (known.hasReadFailed && mayBeUnread) return 'failed read';
    if (earlier.kind !== 'signal' && !client.admits(earlier)) return 'list';
    if (earlier.owed.includes(client)) return undefined;
    const sinceWait = [...client.read.slice(client.readBeforeWait), later];
    if (client.isWaiting && sinceWait.every(({ kind }) => kind === 'signal')) return 'a signal in the wait';
    if (client.hasOptedOut) return 'opt-out';
    if (known.awaitsFetch(client, earlier)) return 'fetching';
    if (earlier.receivers.length > 0 && !client.isAvailable && !this.#isBehindLast(client, earlier))
      return 'passed over';
    const hasOtherAudience =
      earlier.message.to !== later.message.to
      || later.owners.length > 1
      || later.message.room === 'event'
      || ['headline', 'signal'].includes(later.kind)
      || (earlier.kind === 'headline' && client.hasCarbons);
    return hasOtherAudience && !(known.wasBest(client, earlier) && earlier.isForUser) ? 'other audience' : undefined;
  }

  /** Whether the session has been given a message for the user, and its name none behind this one. */
  #isBehindLast(client: Client, { id }: Fact): boolean {
    const mayBeSpare = ({ copied }: Fact): boolean => client.hasOptedOutEver && copied.includes(client);
    const given = [...client.read, ...client.again].filter(
      (fact) => fact.kind === 'chat' && !fact.owners.includes(client) && !mayBeSpare(fact),
    );
    const isPassed = (fact: Fact): boolean =>
      fact.id > id && (given.includes(fact) || fact.given.includes(client.name));
    return given.length > 0 && !this.#known.facts.some(isPassed);
  }

  bounce(fact: Fact, reason: 'list' | 'limit' | 'store'): void {
    const [{ count, facts }, { message }] = [this.#known, fact];
    count(`bounced: ${reason}`);
    const waiting = facts.filter((each) => each !== fact && each.isWaiting && countsFor(message, each));
    const isWanted =
      (fact.isAcknowledged && !fact.isReopened) || fact.ever.length > 0 || fact.owed.some(({ isLive }) => isLive);
    check(reason !== 'store' || !isWanted, 'a needless bounce');
    check(reason !== 'list' || fact.isDenied, 'list: a message that a session admits is bounced');
    const isFull = waiting.length >= limitOf(message, fact.hasTaker, this.#limit);
    check(reason !== 'limit' || isFull, 'limit: a bounce below it');
    [fact.isBounced, fact.mayBeLost, fact.chosen, fact.owed, fact.witnesses] = [reason !== 'store', true, [], [], []];
  }

  giveUp(fact: Fact, reason: Removal | 'ranges'): void {
    const { count, facts } = this.#known;
    count(`given up: ${reason}`);
    // The store decides by the ledger that it was sent, and a reopening may have come since.
    const isReceived = (each: Fact): boolean =>
      [...each[reason === 'ranges' ? 'ever' : 'given'], ...each.spares].length > 0;
    check(isReceived(fact), 'limit: a message that nobody has received is given up');
    check(reason !== 'age' || !fact.hasWaited, 'a message that has waited for an absent user expires');
    const later = facts.slice(fact.id).filter((each) => each.kind === 'chat' && !each.isBounced);
    const isAlike = ({ message }: Fact): boolean => reason === 'ranges' || !message.room === !fact.message.room;
    const isOld = later.filter(isReceived).filter(isAlike).length > this.#limit;
    check(isOld || reason === 'age' || reason === 'room', 'limit: one of the newest is given up');
    const looks = later.map((each) => (each.isDone || each.isGone ? each.id : each.receivers.toSorted().join()));
    check(reason !== 'ranges' || new Set(looks).size > 1, 'limit: an unbroken run of set-aside messages is cut');
    fact.isGivenUp = fact[reason === 'ranges' ? 'isCut' : 'hasNoRow'] = true;
  }

  forget(name: string): void {
    const known = this.#known;
    known.count('names forgotten');
    known.hasFailed = true;
    check(!known.clients.some((client) => client.name === name), 'limit: the name of a session is forgotten');
    for (const fact of known.facts) {
      if (!fact.isDone || known.isInDoubt(fact)) fact.receivers = fact.receivers.map((it) => (it === name ? '?' : it));
      fact.spares = minus(fact.spares, [name]);
    }
  }

  save({ aside, had }: Ledger): void {
    const gaps = had.reduce((sum, [, positions]) => sum + gapsIn(positions), gapsIn(aside));
    check(aside.length <= this.#limit || gaps <= this.#limit, 'limit: the ledger has too many ranges');
    check(had.length <= Math.max(NAMES, this.#known.clients.length), 'limit: the ledger has too many names');
  }
}
