/** Invitations by way of the room, and how one is declined. Spec: XEP-0045 §7.8.2, §9.5. Not here: direct invitations
 *  (XEP-0249), which the room never sees. @module */
import { Element } from 'ltx';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { parseJid } from '../../../stanzas/jid.ts';
import type { Jid } from '../../../stanzas/jid.ts';
import { NS } from '../../../xml/namespaces.ts';
import { beyond, errorElement, StanzaError } from '../../../stanzas/error.ts';
import { childIn, ownChildren } from '../../../stanzas/stanza.ts';
import { isAbove, isAdministrator } from '../state/affiliations.ts';
import { refuse } from '../state/answer.ts';
import { textIn } from '../../../stanzas/forms.ts';
import { messageIdOf } from '../state/identifiers.ts';
import { noteChange } from '../state/lifecycle.ts';
import { changeAffiliation, isAppointed } from '../state/members.ts';
import type { Word } from '../state/presence.ts';
import { affiliationOf, sessionsOf } from '../state/room.ts';
import type { Affiliated, Received, Room, Sent } from '../state/room.ts';
import { asGranted, noteExit } from '../state/absence.ts';
import { speakerAt } from '../state/subscribers.ts';

/** An occupant or a subscriber invites others. Into a members-only room that takes who may edit the member list, unless
 *  the room lets every member; the invited become members then, and only then (XEP-0045 §9.5). */
export function invite(room: Room, received: Received, x: Element): readonly Sent[] {
  const { stanza, from, at } = received;
  const { configuration, surroundings: { limits } } = room;
  if (speakerAt(room, from) === undefined) return refuse(received, 'not-acceptable');
  if (configuration.isMembersOnly && !configuration.mayInvite && !isAdministrator(affiliationOf(room, from.bare))) return refuse(received, 'forbidden');
  const invites = ownChildren(x, 'invite').map((each) => ({ invitee: parseJid(each.attrs.to ?? ''), each }));
  if (invites.length > limits.items) return refuse(received, beyond(limits.items, 'invitations at once'));
  const invitees = invites.flatMap(({ invitee, each }) => (invitee === undefined ? [] : [{ invitee, each }]));
  if (invitees.length < invites.length) return refuse(received, 'jid-malformed');
  if (invitees.some(({ invitee }) => affiliationOf(room, invitee.bare) === 'outcast')) return refuse(received, 'not-allowed');
  const newcomers = configuration.isMembersOnly ? invitees.filter(({ invitee }) => affiliationOf(room, invitee.bare) === 'none') : [];
  // The membership of a domain would admit all of its users.
  if (newcomers.some(({ invitee }) => invitee.local === undefined)) return refuse(received, 'not-allowed');
  if (room.affiliations.size + newcomers.length > limits.affiliations) return refuse(received, beyond(limits.affiliations, 'affiliations of one room'));
  const refusal = room.surroundings.grantRefusal?.(newcomers.map(({ invitee }) => invitee.bare));
  if (refusal !== undefined) return refuse(received, refusal);
  const isSelfAppointed = !isAdministrator(affiliationOf(room, from.bare)) && !isAppointed(room, from.bare);
  const sent = newcomers.flatMap(({ invitee: { bare } }) =>
    changeAffiliation(room, bare, asGranted(room, bare, { affiliation: 'member', isSelfAppointed }, from.bare), {}));
  if (newcomers.length > 0) noteChange(room);
  const id = stanza.attrs.id ?? messageIdOf(at, room.identified += 1);
  return [...sent, ...invitees.map(({ invitee, each }) => invitation(room, invitee, received, { each, id }))];
}

/** The room invites somebody in an occupant's name.
 *  @param askedBy the stanza of the inviter, whose bare JID is shown, since it is known to whom it invites
 *  @param said the `<invite/>` that the inviter has sent, for its reason and what it continues, and the `id` that it came with */
function invitation(
  room: Room, invitee: Jid, askedBy: Received, said?: { readonly each: Element; readonly id: string },
): Sent {
  const { from } = askedBy;
  const { isPasswordProtected, password } = room.configuration;
  room.invitations.set(`${invitee.bare} ${from.bare}`, from);
  if (said !== undefined) room.underWay.set(returnKey(invitee, said.id), from);
  const message = new Element('message', { from: room.jid.bare, ...(said === undefined ? {} : { id: said.id }) });
  const x = message.c('x', { xmlns: NS.mucUser });
  const invited = x.c('invite', { from: from.bare });
  const reason = said === undefined ? undefined : textIn(said.each, 'reason');
  if (reason !== undefined) invited.c('reason').t(reason);
  for (const { attrs: { thread } } of said === undefined ? [] : ownChildren(said.each, 'continue')) invited.c('continue', thread === undefined ? {} : { thread }); // §7.9
  if (isPasswordProtected) x.c('password').t(password);
  return { stanza: message, to: [invitee], askedBy };
}

/** By what an error belongs to an invitation: who was invited, and the `id` of it. */
const returnKey = (invitee: Jid, id: string): string => `${invitee.bare} #${id}`;

/** An invitation that comes back, which the inviter is told of as if there were nobody of that name (XEP-0045 §7.8.2): a server
 *  says no more, be it that there is nobody or that the room is blocked. Undefined when it is the error of something else. */
export function returnInvitation(room: Room, { stanza, from, to }: Received): readonly Sent[] | undefined {
  const { id = '' } = stanza.attrs;
  const inviter = to.resource === undefined ? room.underWay.take(returnKey(from, id)) : undefined;
  if (inviter === undefined) return undefined;
  room.invitations.take(`${from.bare} ${inviter.bare}`);
  const message = new Element('message', { from: room.jid.bare, id, type: 'error' });
  message.cnode(errorElement(new StanzaError('item-not-found', `${from.bare} could not be invited.`)));
  return [{ stanza: message, to: [inviter] }];
}

/** Somebody declines, which the inviter is told of. Who was not invited can't tell anybody anything. */
export function decline(room: Room, received: Received, x: Element): readonly Sent[] {
  const { from } = received;
  const [declined] = ownChildren(x, 'decline');
  const to = parseJid(declined?.attrs.to ?? '');
  if (declined === undefined || to === undefined) return refuse(received, 'jid-malformed');
  // The server invites each member that it adds, and a room that has left memory since no longer has the invitation.
  const isAdded = to.bare === room.surroundings.serverDomain && isExpected(room, from.bare);
  const inviter = room.invitations.take(`${from.bare} ${to.bare}`) ?? (isAdded ? to : undefined);
  if (inviter === undefined) return refuse(received, 'item-not-found');
  noteExit(room, from.bare, 'left');
  const message = new Element('message', { from: room.jid.bare });
  const said = message.c('x', { xmlns: NS.mucUser }).c('decline', { from: from.bare });
  const reason = textIn(declined, 'reason');
  if (reason !== undefined) said.c('reason').t(reason);
  return [{ stanza: message, to: [inviter], askedBy: received }];
}

/** Whether a user is a member of a members-only room, and has neither left it nor been kicked. */
function isExpected({ affiliations, configuration }: Room, user: BareJid): boolean {
  const { affiliation = 'none', exit } = affiliations.get(user) ?? {};
  return configuration.isMembersOnly && isAbove(affiliation, 'none') && exit !== 'left' && exit !== 'kicked';
}

/** What a message asks of the room with `<x/>` of muc#user. */
export function isInvitation(stanza: Element, name: 'invite' | 'decline'): Element | undefined {
  const x = childIn(stanza, 'x', NS.mucUser);
  return x !== undefined && ownChildren(x, name).length > 0 ? x : undefined;
}

/** Changes an affiliation, and invites an absent user whom that admits to a members-only room (XEP-0045 §9.5).
 *  @param by the request of an admin or owner */
export function affiliate(room: Room, user: BareJid, to: Affiliated, by: Received, word: Word = {}): readonly Sent[] {
  const isAdmitted = !isAbove(affiliationOf(room, user), 'none') && isAbove(to.affiliation, 'none');
  const granted = asGranted(room, user, { ...to, isSelfAppointed: false }, by.from.bare);
  const sent = changeAffiliation(room, user, granted, word);
  const invitee = parseJid(user);
  const isInvited = isAdmitted && room.configuration.isMembersOnly && sessionsOf(room, user).length === 0;
  return isInvited && invitee?.local !== undefined ? [...sent, invitation(room, invitee, by)] : sent;
}
