/** What senders do to an inbox, and whom the judge expects to get each stanza. @module */
import type { Act } from './act.ts';
import type { Client, Fact } from './facts.ts';
import { check, countsFor, limitOf } from './judge.ts';
import type { Message } from './reference/protocol.ts';
import type { World } from './world.ts';

function messageOf({ known, inbox }: World, act: Act): Message {
  const [{ from = 'romeo', to, kind = 'chat', isArchived = false, room, who = 0 }, id] = [act, known.facts.length];
  if (room === undefined) {
    const isShared = act.isShared === true && kind === 'chat' && to !== undefined && inbox.phase === 'loaded';
    return { id, from, to, kind, isArchived: isArchived && kind === 'chat', key: isShared ? id : undefined };
  }
  const occupants = known.live.filter((_, index) => (who >> index) & 1).map((client) => client.id);
  return { id, from: 'garden', kind: 'chat', isArchived: isArchived && room !== 'event', room, occupants };
}

/** How many messages surely count against the limit of a new one. */
function countWaiting({ known: { facts, live } }: World, message: Message): number {
  const isHeld = (fact: Fact): boolean =>
    live.some((client) => fact.owed.includes(client) || client.read.includes(fact) || client.again.includes(fact));
  const isSure = (fact: Fact): boolean => fact.isWaiting && fact.isAcknowledged && !fact.isGone && !fact.ever.length;
  return facts.filter((fact) => isSure(fact) && !isHeld(fact) && countsFor(message, fact)).length;
}

function sendMessage(world: World, act: Act): void {
  const [{ known, limit }, message] = [world, messageOf(world, act)];
  const [{ kind, to, room, occupants, key }, owner] = [message, known.named(message.to)];
  const admitted = known.eligible.filter((client) => client.admits(message));
  const isDropped = kind === 'headline' && to !== undefined && owner === undefined;
  const isDenied = owner ? !owner.admits(message) : known.eligible.length > 0 && admitted.length === 0;
  const isCopied = ({ id, hasCarbons }: Client): boolean =>
    room === 'event' ? occupants?.includes(id) === true : hasCarbons && kind !== 'headline';
  const copied = known.live.filter((client) => isCopied(client) && client.admits(message));
  const takers = owner ? [owner] : room === 'event' ? admitted : known.bestFor(message);
  const [chosen, hasTaker] = [isDropped || isDenied ? [] : [...takers, ...copied], takers.length > 0];
  const isFull = known.clients.length > 0 && countWaiting(world, message) >= limitOf(message, hasTaker, limit);
  const fact = world.addFact(message, chosen, owner);
  Object.assign(fact, { copied, hasTaker, isDenied, witnesses: isDropped || owner ? [] : admitted });
  const waiting = chosen.filter(({ isWaiting }) => isWaiting);
  for (const client of waiting) client.isWaiting = false;
  world.send({ type: 'message.accepted', message });
  for (const client of waiting) client.isWaiting = fact.isBounced;
  fact.isShared = key !== undefined && !fact.isBounced;
  const isRefused = !isDropped && (isDenied || (isFull && kind === 'chat'));
  check(fact.isBounced || !isRefused, 'limit: a message beyond it, or a denied one, is accepted');
}

/** The last message of a sender comes once more, for another resourcepart, as a room's private message does. */
function sendAgain(world: World, { from = 'romeo', name = '' }: Act): void {
  const { known } = world;
  const [fact, client] = [known.facts.findLast((each) => each.from === from), known.named(name)];
  if (fact?.isShared !== true || fact.mayBeLost || fact.names.includes(name)) return;
  fact.names.push(name);
  const has = (each: Client): boolean =>
    each.read.includes(fact) || fact.owed.includes(each) || [...fact.receivers, ...fact.spares].includes(name);
  if (client?.admits(fact) === true && !has(client)) {
    known.count('further stanzas');
    for (const clients of [fact.chosen, fact.owed, fact.owners]) clients.push(client);
    client.isWaiting = false;
  }
  const isArchived = fact.message.isArchived && !fact.isArchiveFailed;
  world.send({ type: 'message.accepted', message: { ...fact.message, to: name, isArchived } });
}

export const senderActs = {
  message: sendMessage,
  stanza: sendAgain,
  unshare(world: World): void {
    for (const fact of world.known.facts.filter(({ isShared }) => isShared)) {
      fact.isShared = false;
      world.send({ type: 'shared.expired', key: fact.id });
    }
  },
  signal(world: World, { from = 'romeo', who = 0 }: Act): void {
    const reachable = world.known.clients.filter(({ link }) => link !== 'ended');
    const client = reachable[who % reachable.length];
    if (client === undefined) return;
    const message = { id: world.known.facts.length, from, to: client.name, kind: 'signal', isArchived: false } as const;
    world.addFact(message, [client], client);
    world.tell(client, { type: 'signal.accepted', message });
  },
  erase(world: World, { who = 0 }: Act): void {
    const { facts } = world.known;
    const fact = facts[who % facts.length];
    if (fact?.kind !== 'chat' || world.inbox.phase === 'loading') return;
    fact.mayBeLost = true;
    world.send({ type: 'erasure.begun', id: fact.id });
  },
};
