/** Requests of muc#admin: lists of roles and affiliations, and changes of them. A request with several items is carried out
 *  as a whole or not at all. Spec: XEP-0045 §8, §9, §10.3-§10.8, §17.4. Not here: who may do what (affiliations.ts). @module */
import { Element } from 'ltx';
import type { Affiliation, BareJid, Role } from '../../../../../machines/vocabulary.ts';
import { detached } from '../../../xml/detached.ts';
import { parseJid } from '../../../stanzas/jid.ts';
import { NS } from '../../../xml/namespaces.ts';
import { beyond, StanzaError } from '../../../stanzas/error.ts';
import { ownChildren } from '../../../stanzas/stanza.ts';
import { auditOverride, authorityOf, may, standingOf } from '../state/access.ts';
import { isAdministrator, mayChangeAffiliation, mayChangeRole } from '../state/affiliations.ts';
import { answerList, confirm, refuse } from '../state/answer.ts';
import { textIn } from '../../../stanzas/forms.ts';
import { affiliate } from './invitations.ts';
import { noteChange } from '../state/lifecycle.ts';
import { needsOwner, withAffiliation } from '../state/members.ts';
import { isTaken, nickOf } from '../state/nick.ts';
import { affiliationOf, roleOf, sessionsOf, shownOf } from '../state/room.ts';
import type { Affiliated, Occupant, Received, Room, Sent } from '../state/room.ts';
import { subscriberRoleOf } from '../state/subscriber-role.ts';
import { changeRole, holderOf, type NickHolder } from './roles.ts';

const affiliations: readonly string[] = ['owner', 'admin', 'member', 'none', 'outcast'] satisfies readonly Affiliation[];
const roles: readonly string[] = ['moderator', 'participant', 'visitor', 'none'] satisfies readonly Role[];
const isAffiliation = (text: string | undefined): text is Affiliation => text !== undefined && affiliations.includes(text);
const isRole = (text: string | undefined): text is Role => text !== undefined && roles.includes(text);

/** A request of muc#admin. */
export function receiveAdmin(room: Room, received: Received, query: Element): readonly Sent[] {
  const isOwner = authorityOf(room, received) === 'owner';
  if (!isOwner && !may(room, received.from.bare, 'content')) return refuse(received, 'forbidden');
  const items = ownChildren(query, 'item');
  if (items.length === 0) return refuse(received, 'bad-request');
  if (items.length > room.surroundings.limits.items) return refuse(received, beyond(room.surroundings.limits.items, 'items of one request'));
  if (received.stanza.attrs.type === 'get') return list(room, received, query, items);
  const changes: Change[] = [];
  for (const item of items) {
    const change = changeOf(room, received, item);
    if (change instanceof StanzaError) return refuse(received, change);
    changes.push(change);
  }
  const fault = faultOf(room, changes);
  if (fault !== undefined) return refuse(received, fault);
  const users = changes.flatMap((change) => ('user' in change ? [[change.user, change.to.affiliation] as const] : []));
  if (users.length > 0) auditOverride(room, received, 'change-affiliations', Object.fromEntries(users));
  const actor = actorOf(room, received)?.nick ?? room.subscribers.get(received.from.bare)?.subscription.nick;
  const sent = changes.flatMap((change) => apply(room, received, change, actor));
  if (changes.some((change) => 'user' in change)) noteChange(room);
  return [...confirm(received), ...sent];
}

/** A change that was asked for, and that its asker may make. */
type Change =
  | { readonly holder: NickHolder; readonly role: Role; readonly reason: string | undefined }
  | { readonly user: BareJid; readonly to: Affiliated };

/** The occupant who asks: of several, the one with the most to say. */
function actorOf(room: Room, { from }: Received): Occupant | undefined {
  const own = sessionsOf(room, from.bare);
  return own.find((occupant) => roleOf(occupant) === 'moderator') ?? own[0];
}

function changeOf(room: Room, received: Received, item: Element): Change | StanzaError {
  const { affiliation, role, nick, jid } = item.attrs;
  const reason = textIn(item, 'reason');
  if (affiliation !== undefined && role !== undefined) return new StanzaError('bad-request', 'Either a role or an affiliation is changed.'); // §17.4
  if (isRole(role)) return roleChange(room, received, holderOf(room, nick), role, reason);
  if (!isAffiliation(affiliation)) return new StanzaError('bad-request');
  // Checked before the nick is looked up, or the error would tell anybody whether that nick is in the room.
  if (!isAdministrator(authorityOf(room, received))) return new StanzaError('forbidden');
  const user = jid === undefined ? holderOf(room, nick)?.user : parseJid(jid)?.bare;
  if (user === undefined) return new StanzaError(jid === undefined ? 'item-not-found' : 'jid-malformed');
  return affiliationChange(room, received, user, affiliation, jid === undefined ? undefined : nick, reason);
}

function roleChange(
  room: Room, received: Received, holder: NickHolder | undefined, role: Role, reason: string | undefined,
): Change | StanzaError {
  const actor = standingOf(room, received.from.bare);
  const moderates = actor.role === 'moderator' || isAdministrator(actor.affiliation);
  if (holder === undefined) return new StanzaError(moderates ? 'item-not-found' : 'forbidden');
  const permission = mayChangeRole(actor, { affiliation: affiliationOf(room, holder.user), role: holder.role }, role);
  if (permission !== 'permitted') return new StanzaError(permission);
  if (role === 'none' && holder.user === received.from.bare) return new StanzaError('conflict'); // §8.2
  return { holder, role, reason };
}

function affiliationChange(
  room: Room, received: Received, user: BareJid, affiliation: Affiliation, nick?: string, reason?: string,
): Change | StanzaError {
  const { from } = received;
  const before = room.affiliations.get(user);
  const own = authorityOf(room, received);
  const isHimself = user === from.bare || from.bare.endsWith(`@${user}`);
  if (affiliation === 'outcast' && isHimself && isAdministrator(own)) return new StanzaError('conflict'); // §9.1
  const permission = mayChangeAffiliation(own, before?.affiliation ?? 'none', affiliation);
  if (permission !== 'permitted') return new StanzaError(permission);
  const isRight = affiliation !== 'none' && affiliation !== 'outcast';
  const refusal = isRight ? room.surroundings.grantRefusal?.([user]) : undefined;
  if (refusal !== undefined) return refusal;
  const kept = reason === undefined ? { affiliation } : { affiliation, reason: detached(reason.slice(0, room.surroundings.limits.fieldCharacters)) };
  if (nick === undefined) return { user, to: before?.nick === undefined ? kept : { ...kept, nick: before.nick } };
  if (nick === '') return { user, to: kept }; // §9.5
  const registered = nickOf(nick, room.surroundings.limits);
  if (registered instanceof StanzaError) return new StanzaError('not-acceptable', registered.text);
  return isTaken(room, registered, user) ? new StanzaError('conflict') : { user, to: { ...kept, nick: registered.nick } };
}

/** What is wrong with the changes together: an owner must remain (XEP-0045 §10.4), and there are limits. */
function faultOf(room: Room, changes: readonly Change[]): StanzaError | undefined {
  const changed = new Map(changes.flatMap((each) => ('user' in each ? [[each.user, each.to.affiliation]] : [])));
  if (needsOwner(room) && !keepsOwner(room, changed)) return new StanzaError('conflict');
  let { size } = room.affiliations;
  for (const [user, to] of changed) size += Number(to !== 'none') - Number(room.affiliations.has(user));
  const { affiliations: most } = room.surroundings.limits;
  return size > Math.max(most, room.affiliations.size) ? beyond(most, 'affiliations of one room') : undefined;
}

function keepsOwner({ affiliations }: Room, changed: ReadonlyMap<BareJid, Affiliation>): boolean {
  for (const [user, { affiliation }] of affiliations) if (affiliation === 'owner' && !changed.has(user)) return true;
  return [...changed.values()].includes('owner');
}

function apply(room: Room, received: Received, change: Change, actor: string | undefined): readonly Sent[] {
  const reason = 'user' in change ? change.to.reason : change.reason;
  const word = { ...(actor === undefined ? {} : { actor }), ...(reason === undefined ? {} : { reason }) };
  if (!('user' in change)) return changeRole(room, change.holder, change.role, word);
  return affiliate(room, change.user, change.to, received, word);
}

/** A list of those with a role or an affiliation. */
function list(room: Room, received: Received, request: Element, items: readonly Element[]): readonly Sent[] {
  const [item] = items;
  const { affiliation, role } = item?.attrs ?? {};
  if (items.length > 1 || (affiliation === undefined) === (role === undefined)) return refuse(received, 'bad-request');
  const query = new Element('query', { xmlns: NS.mucAdmin });
  if (isAffiliation(affiliation) && affiliation !== 'none') {
    if (!may(room, received.from.bare, affiliation)) return refuse(received, 'forbidden');
    for (const [user, each] of withAffiliation(room, affiliation)) listUser(query, user, each);
    return answerList(received, request, query, 'jid');
  }
  if (!isRole(role) || role === 'none') return refuse(received, 'bad-request');
  const { role: own, affiliation: ownAffiliation } = standingOf(room, received.from.bare);
  if (role === 'moderator' ? !isAdministrator(ownAffiliation) : own !== 'moderator') return refuse(received, 'forbidden'); // §8.5, §9.8
  for (const occupant of room.occupants.values()) if (roleOf(occupant) === role) listOccupant(room, query, occupant);
  for (const [jid, { key, subscription: { nick } }] of room.subscribers) {
    if (!room.occupants.has(key) && subscriberRoleOf(room, jid) === role)
      query.c('item', { affiliation: affiliationOf(room, jid), role, nick, jid });
  }
  return answerList(received, request, query, 'nick');
}

function listUser(query: Element, user: BareJid, { affiliation, nick, reason }: Affiliated): void {
  const item = query.c('item', { affiliation, jid: user, ...(nick === undefined ? {} : { nick }) });
  if (reason !== undefined) item.c('reason').t(reason);
}

function listOccupant(room: Room, query: Element, occupant: Occupant): void {
  const jid = shownOf(occupant)?.jid.full;
  query.c('item', { affiliation: affiliationOf(room, occupant.user), role: roleOf(occupant), nick: occupant.nick, ...(jid === undefined ? {} : { jid }) });
}
