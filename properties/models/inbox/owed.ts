/** What an inbox must have done by some time: that is where a loss shows. Spec: DESIGN D3, D7, D10, D19. Not here: the
 *  verdict on each effect (judge.ts). @module */
import type { Client, Fact } from './facts.ts';
import { check } from './judge.ts';
import { best } from './knowledge.ts';
import type { Knowledge } from './knowledge.ts';
import { WINDOW } from './reference/protocol.ts';
import type { Request } from './reference/protocol.ts';

const hasRoom = ({ link, unreceived }: Client): boolean => link === 'open' && unreceived.length < WINDOW;

/** Whether a session was chosen for a stanza, and neither it nor its name has had that. */
function lacks(client: Client, fact: Fact): boolean {
  const { name, missed, read } = client;
  // The kernel's receipt for a deaf login doesn't count.
  const has = missed.includes(fact) ? fact.given.filter((it) => it === name).length > 1 : fact.ever.includes(name);
  const isOwed = fact.owed.includes(client) && (fact.kind === 'signal' || client.admits(fact));
  return isOwed && !read.includes(fact) && !fact.isGone && !has && !fact.spares.includes(name);
}

/** The store hangs, and the timers have run out. Only a sender's own message may hold up its presence or iq. */
export function judgeHanging({ facts, clients }: Knowledge, pending: readonly Request[]): void {
  for (const fact of facts) {
    const { owner, kind, from, id } = fact;
    if (kind !== 'signal' || owner === undefined || !clients.includes(owner)) continue;
    const isHeld = pending.some((it) => it.type === 'archive' && it.message.from === from && it.message.id < id);
    const isDue = owner.link === 'draining' || (hasRoom(owner) && !isHeld);
    check(!isDue || owner.read.includes(fact), 'a signal or a goodbye waits for the store');
  }
}

/** The store has answered, and no client has had to say anything. */
export function judgeAnswered({ facts, clients }: Knowledge): void {
  for (const client of clients.filter(hasRoom))
    check(!facts.some((fact) => lacks(client, fact)), 'a silent client does not get its messages at once');
}

/** The store, the timers and each reading client have caught up. Presence has no part in what is then owed. */
export function judgeRest(known: Knowledge): void {
  const { facts, eligible, live } = known;
  for (const fact of facts) {
    for (const client of fact.owed)
      check(client.link !== 'open' || !lacks(client, fact), 'D3: a chosen session misses a stanza');
    if (fact.wasDone || fact.isGone || fact.kind === 'signal') continue;
    // A full socket that is not yet stalled keeps its messages if presence chooses it.
    const isSlow = [...known.bestFor({ from: fact.from }), ...best(eligible)].some(({ link }) => link === 'full');
    if (isSlow || live.some((client) => known.awaitsFetch(client, fact))) continue;
    const readers = eligible.filter((client) => client.link === 'open' && client.admits(fact));
    if (fact.receivers.length > 0 && fact.isForUser) for (const client of readers) judgeSetAside(facts, client, fact);
    const isOwed =
      fact.kind === 'chat' ? readers.length > 0 && fact.isForUser : fact.witnesses.some((it) => readers.includes(it));
    check(!isOwed || fact.ever.length > 0, 'presence decides: a client reads, and the user lacks a message');
  }
}

function judgeSetAside(facts: readonly Fact[], client: Client, fact: Fact): void {
  const { name, priority, passed, read, again } = client;
  check(priority === null, 'D10: an available client leaves a message aside');
  const last = facts.findLast((each) => !each.wasDone && !each.isGone && each.receivers.includes(name));
  if (last === undefined || last.id >= fact.id) return;
  const given = [...read, ...again, ...facts.filter((each) => each.given.includes(name))];
  // Its place is the last message that it was given, which may have overtaken this one. Reopening moves no place back.
  const hasPassed =
    passed.get(fact) === 'failed read'
    || passed.get(fact) === 'fetching'
    || given.some(({ id, isReopened }) => id >= fact.id && isReopened)
    || (passed.get(fact) === 'passed over' && read.includes(last))
    || given.some(({ id, from, kind }) => id > fact.id && from !== fact.from && kind === 'chat');
  check(hasPassed, 'D19: a resourcepart does not go on behind its last message');
}

/** A client has listed its stored messages (XEP-0013). */
export function judgeListing({ facts, storedAt }: Knowledge, client: Client): void {
  for (const fact of facts.slice(0, storedAt)) {
    if (!fact.isWaiting || fact.isGone || !fact.isAcknowledged || fact.ever.length > 0) continue;
    const has = client.read.includes(fact) || fact.owed.includes(client) || fact.spares.includes(client.name);
    check(has || client.shown.includes(fact), 'XEP-0013: a list lacks a stored message');
  }
}

/** For each stanza, whether the user has had it; undefined where that may differ between two runs. */
export const receivedIn = ({ facts }: Knowledge): (boolean | undefined)[] =>
  facts.map(({ kind, isGone, loss, seenBy, ever }) =>
    kind !== 'chat' || isGone || (loss && seenBy.length === 0) ? undefined : ever.length > 0,
  );

/** A last client with presence has caught up. Some program has really had each message, or the loss has a name. */
export function judgeEnd({ facts, count }: Knowledge): void {
  for (const fact of facts.filter(({ kind }) => kind === 'chat')) {
    check(fact.isAcknowledged || fact.mayBeLost, 'a sender never gets an acknowledgement');
    if (fact.isGone) continue;
    check(fact.wasDone, 'loss: no client with presence gets a message');
    if (fact.seenBy.length > 0) continue;
    const loss = fact.message.isArchived && !fact.isArchiveFailed ? fact.loss : 'unarchived';
    check(loss !== undefined, 'loss: an archived message is lost to a dead line or a deaf login');
    count(`lost: ${loss}`);
  }
}
