/** What backend code does with a room and XEP-0045 has no request for: create it without joining, post to it without
 *  being an occupant, and read its settings and affiliations at once. Only the server itself can make these
 *  requests (kernel/authority.ts). For all else the server has an owner's authority (state/access.ts). @module */
import { Element } from 'ltx';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { beyond, StanzaError } from '../../../stanzas/error.ts';
import { formElement } from '../../../stanzas/forms.ts';
import { parseBare } from '../../../stanzas/jid.ts';
import { childIn, ownChildren, resultOf } from '../../../stanzas/stanza.ts';
import { NS } from '../../../xml/namespaces.ts';
import { answer, refuse } from '../state/answer.ts';
import { fieldsOf } from '../state/configuration-form.ts';
import { messageIdOf, occupantIdElement, occupantIdOf } from '../state/identifiers.ts';
import { noteChange } from '../state/lifecycle.ts';
import { changeAffiliation, record } from '../state/members.ts';
import { isTaken, nickOf, subscriberWith, type Nick } from '../state/nick.ts';
import { affiliationOf, occupantJid, roleOf, sessionsOf } from '../state/room.ts';
import type { Received, Room, Sent, Surroundings } from '../state/room.ts';
import { affiliate } from './invitations.ts';
import { broadcast } from './messages.ts';
import { receiveOwner } from './owner.ts';
import { roomNodes } from '../../../stanzas/room-event.ts';
import { exclusionOf } from '../state/access.ts';
import { servedNodes } from '../state/subscriber-notices.ts';
import { subscriberRoleOf } from '../state/subscriber-role.ts';
import { advanceSubscriber, cancelSubscription } from '../state/subscribers.ts';
import { closureOf } from '../subscriptions/requests.ts';

export const isFromServer = (surroundings: Surroundings, received: Received): boolean =>
  surroundings.privilegeOf?.(received) === 'server';

/** Whether a stanza is the server's request for a new room. */
export const isCreation = (surroundings: Surroundings, received: Received): boolean =>
  isFromServer(surroundings, received)
  && received.stanza.attrs.type === 'set'
  && ['create', 'ensure'].some((name) => childIn(received.stanza, name, NS.roomsBackend) !== undefined);

/** Only the room that the service has just made for a request is locked and empty. */
const isJustMade = (room: Room): boolean => room.isLocked && room.occupants.size === 0;

/** A request of the namespace for backend code. To others it is as unknown as any. */
export function receiveBackend(room: Room, received: Received, payload: Element): readonly Sent[] {
  if (!isFromServer(room.surroundings, received)) return refuse(received, 'service-unavailable');
  switch (payload.name) {
    case 'create':
      return isJustMade(room) ? receiveOwner(room, received, payload) : refuse(received, 'conflict');
    case 'ensure':
      return ensure(room, received, payload);
    case 'post':
      return post(room, received, payload);
    case 'describe':
      return answer(received, describe(room, payload));
    case 'occupants':
      return answer(received, occupantsOf(room));
    case 'subscribers':
      return answer(received, subscribersOf(room));
    case 'unsubscribe':
      return unsubscribe(room, received, payload);
    default:
      return refuse(received, 'bad-request');
  }
}

/** Configures a new room, makes members of the listed users who have no affiliation, and reserves their nicks. One
 *  write stores it all, so a crash leaves all or nothing. A repetition writes again, since the first write may be
 *  pending or have failed. */
function ensure(room: Room, received: Received, payload: Element): readonly Sent[] {
  const { serverDomain, limits } = room.surroundings;
  if (room.creator !== serverDomain) return refuse(received, new StanzaError('conflict', 'A user has created it.'));
  const users = ownChildren(payload, 'item').flatMap(({ attrs }) => parseBare(attrs.jid ?? '') ?? []);
  const refusal = room.surroundings.grantRefusal?.(users);
  if (refusal !== undefined) return refuse(received, refusal);
  const newcomers = users.filter((user) => affiliationOf(room, user) === 'none');
  if (newcomers.length > 0 && room.affiliations.size + newcomers.length > limits.affiliations)
    return refuse(received, beyond(limits.affiliations, 'affiliations of one room'));
  const nicks = nicksIn(room, payload);
  if (nicks instanceof StanzaError) return refuse(received, nicks);
  const isNew = isJustMade(room);
  const subscribes = 'subscribe' in payload.attrs;
  const closure = subscribes && !isNew ? closureOf(room) : undefined;
  if (closure !== undefined) return refuse(received, closure);
  const configured = isNew ? receiveOwner(room, received, payload) : [];
  if (room.isLocked) return configured;
  const invitations = newcomers.flatMap((user) =>
    // A subscriber need not enter, and waiting invitations would leave no place for her events.
    subscribes
      ? changeAffiliation(room, user, { affiliation: 'member' }, {})
      : affiliate(room, user, { affiliation: 'member' }, received),
  );
  reserve(room, nicks);
  const asked: readonly string[] = payload.attrs['nodes']?.split(' ') ?? roomNodes;
  const nodes = subscribes ? servedNodes.filter((node) => asked.includes(node)) : undefined;
  const notices = ownChildren(payload, 'item').flatMap((item) => subscribe(room, item, nicks, nodes));
  noteChange(room);
  const result = resultOf(received.stanza, isNew ? new Element('created', { xmlns: NS.roomsBackend }) : null);
  return [{ stanza: result, to: [received.from], isResult: true }, ...invitations, ...notices];
}

/** The nicks to reserve (XEP-0045 §7.10). A registered nick is free if the same request gives its holder another. */
function nicksIn(room: Room, payload: Element): ReadonlyMap<BareJid, Nick> | StanzaError {
  const nicks = new Map<BareJid, Nick>();
  for (const { attrs } of ownChildren(payload, 'item')) {
    const user = attrs.nick === undefined ? undefined : parseBare(attrs.jid ?? '');
    if (user === undefined || affiliationOf(room, user) === 'outcast') continue;
    const nick = nickOf(attrs.nick, room.surroundings.limits);
    if (nick instanceof StanzaError) return nick;
    nicks.set(user, nick);
  }
  for (const [user, { nick, key }] of nicks) {
    const [holder, occupant] = [
      room.registered.get(key) ?? subscriberWith(room, key) ?? user,
      room.occupants.get(key)?.user ?? user,
    ];
    const other = nicks.has(holder) ? occupant : holder;
    if (other !== user) return new StanzaError('conflict', `${other} has the nick '${nick}'.`);
  }
  return nicks;
}

function reserve(room: Room, nicks: ReadonlyMap<BareJid, Nick>): void {
  for (const [user, { nick }] of nicks) {
    const member = room.affiliations.get(user);
    if (member !== undefined && member.nick !== nick) record(room, user, { ...member, nick, isSelfAppointed: false });
  }
}

/** Subscribes a member if nodes are given. A subscription that she has stays, and follows her reserved nick. */
function subscribe(
  room: Room,
  { attrs }: Element,
  nicks: ReadonlyMap<BareJid, Nick>,
  wanted: readonly string[] | undefined,
): readonly Sent[] {
  const user = parseBare(attrs.jid ?? '');
  const known = user && room.subscribers.get(user)?.subscription;
  const nodes = known?.nodes ?? wanted;
  if (user === undefined || nodes === undefined || (known !== undefined && !nicks.has(user))) return [];
  const predecessors = Number(attrs['predecessors'] ?? 0);
  const nick = room.affiliations.get(user)?.nick ?? freeNickOf(room, user, predecessors);
  const subscription = { nodes, ...(predecessors > 0 && { predecessors }), ...known, nick };
  const admitted = !exclusionOf(room, user);
  return advanceSubscriber(room, user, { type: 'subscription.requested', admitted }, subscription) ?? [];
}

/** The answer says whether there was a subscription. A repetition writes again, as that of `ensure` does. */
function unsubscribe(room: Room, received: Received, { attrs }: Element): readonly Sent[] {
  const user = parseBare(attrs.jid ?? '');
  if (user === undefined) return refuse(received, 'jid-malformed');
  const ended = room.subscribers.has(user) ? new Element('ended', { xmlns: NS.roomsBackend }) : null;
  const notices = cancelSubscription(room, user);
  noteChange(room);
  return [{ stanza: resultOf(received.stanza, ended), to: [received.from], isResult: true }, ...notices];
}

/** The nick under which a post shows a user, with a number if somebody else has it. */
function freeNickOf(room: Room, user: BareJid, predecessors: number): string {
  const { limits } = room.surroundings;
  const pseudonym = pseudonymOf(room, user, occupantIdOf(room.key, user, predecessors));
  let name = room.configuration.whois === 'anyone' ? user.slice(0, user.indexOf('@')) : pseudonym;
  for (let number = 2; number <= limits.affiliations; number += 1) {
    const nick = nickOf(name, limits);
    if (!(nick instanceof StanzaError) && !isTaken(room, nick, user)) return nick.nick;
    name = `${pseudonym}-${number}`.slice(-limits.nickCharacters);
  }
  return name;
}

/** The answer goes out behind the message, and so only once the archive has answered. If the post names an author, it
 *  says whether the archive should have the message. */
function post(room: Room, received: Received, payload: Element): readonly Sent[] {
  const { from, at } = received;
  const [message] = ownChildren(payload, 'message');
  if (message === undefined) return refuse(received, 'bad-request');
  const author = parseBare(payload.attrs['author'] ?? '') ?? from.bare;
  // A post during its author's removal could count as the next account's. A retraction has erased its text by now.
  const refusal = childIn(message, 'retract', NS.retraction) ? undefined : room.surroundings.grantRefusal?.([author]);
  if (refusal !== undefined) return refuse(received, refusal);
  const occupantId = occupantIdOf(room.key, author, Number(payload.attrs['predecessors'] ?? 0));
  const isHidden = 'private-nick' in payload.attrs && room.configuration.whois !== 'anyone';
  const name = isHidden ? pseudonymOf(room, author, occupantId) : payload.attrs.nick;
  const nick = name === undefined ? undefined : nickOf(name, room.surroundings.limits);
  if (nick instanceof StanzaError) return refuse(received, nick);
  room.identified += 1;
  const said = new Element('message', {
    from: nick === undefined ? room.jid.bare : occupantJid(room, nick.nick),
    id: message.attrs.id ?? messageIdOf(at, room.identified),
    type: 'groupchat',
  });
  said.children = [...message.children, occupantIdElement(occupantId)];
  const sent = broadcast(room, said, author, at);
  if (sent.archive === undefined || author === from.bare) return [sent, ...answer(received, null)];
  const receipt = new Element('archiving', { xmlns: NS.roomsBackend });
  return [{ ...sent, receipt }, ...answer(received, receipt)];
}

/** The nick by which the room knows a user, or else one that tells no more than her occupant id. */
function pseudonymOf(room: Room, user: BareJid, occupantId: string): string {
  const known = sessionsOf(room, user).find(({ isShown }) => isShown)?.nick ?? room.affiliations.get(user)?.nick;
  return (
    known
    ?? room.subscribers.get(user)?.subscription.nick
    ?? `user-${occupantId.slice(0, 8)}`.slice(-room.surroundings.limits.nickCharacters)
  );
}

/** If the request has items, only their affiliations are listed. */
function describe(room: Room, payload: Element): Element {
  const {
    configuration,
    affiliations,
    creator,
    surroundings: { limits },
  } = room;
  const description = new Element('describe', { xmlns: NS.roomsBackend, creator });
  description.cnode(formElement('result', NS.mucRoomConfig, fieldsOf(configuration, limits, true)));
  const among = ownChildren(payload, 'item').map(({ attrs }) => attrs.jid as BareJid);
  for (const jid of among.length > 0 ? among : affiliations.keys()) {
    const { affiliation } = affiliations.get(jid) ?? {};
    if (affiliation !== undefined) description.c('item', { jid, affiliation });
  }
  return description;
}

function subscribersOf(room: Room): Element {
  const list = new Element('subscribers', { xmlns: NS.roomsBackend });
  for (const [jid, { subscription }] of room.subscribers)
    list.c('item', {
      jid,
      nick: subscription.nick,
      role: subscriberRoleOf(room, jid),
      nodes: subscription.nodes.join(' '),
    });
  return list;
}

function occupantsOf(room: Room): Element {
  const list = new Element('occupants', { xmlns: NS.roomsBackend });
  for (const occupant of room.occupants.values()) {
    const { nick, user: jid } = occupant;
    list.c('item', { nick, jid, role: roleOf(occupant), affiliation: affiliationOf(room, jid) });
  }
  return list;
}
