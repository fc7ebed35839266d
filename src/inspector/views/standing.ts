/** Why a room sends a user its messages or doesn't, step by step. Each step puts one fact of the room into words.
 *  Spec: XEP-0045 §5.2, §7.4. Not here: what becomes of a copy (why.ts). @module */
import type { Audience, Membership } from '../../core/kernel/broadcast.ts';
import type { Reason } from './reason.ts';

/** How one user stands to a room. */
export interface UserStanding extends Membership, Pick<Audience, 'isMembersOnly' | 'isArchiving'> {
  /** Her affiliation is that of her whole domain (XEP-0045 §9.2). */
  readonly isOfDomain: boolean;
  /** Her sessions in the room. */
  readonly sessions: readonly { readonly address: string; readonly nick: string }[];
  /** The nodes of her subscription, if she has one, and the node of the message. */
  readonly nodes: readonly string[] | undefined;
  readonly node: string;
  readonly isForwarded: boolean;
}

/** Why the room sends her nothing. */
export type Exclusion = 'banned' | 'not-a-member' | 'other-nodes' | NonNullable<Membership['exit']> | 'not-subscribed';

/** @param user a bare JID */
export function standingIn(audience: Audience, user: string, node = 'messages'): UserStanding {
  const { affiliations, isMembersOnly, isArchiving } = audience;
  const ofDomain = affiliations.has(user) ? undefined : affiliations.get(user.slice(user.indexOf('@') + 1));
  const { affiliation = 'none', exit } = affiliations.get(user) ?? ofDomain ?? {};
  const sessions = [...audience.sessions].filter(([address]) => address.split('/', 1)[0] === user);
  return {
    ...{ affiliation, exit, isMembersOnly, isArchiving, node },
    isOfDomain: ofDomain !== undefined,
    sessions: sessions.map(([address, nick]) => ({ address, nick })),
    nodes: audience.subscribers.get(user),
    isForwarded: audience.forwarded.includes(user),
  };
}

/** @returns undefined if the room sends her its messages */
export function exclusionOf(standing: UserStanding): Exclusion | undefined {
  const { sessions, nodes, node, affiliation, isMembersOnly, isForwarded, exit } = standing;
  if (sessions.length > 0 || nodes?.includes(node) === true || isForwarded) return undefined;
  if (affiliation === 'outcast') return 'banned';
  if (isMembersOnly && affiliation === 'none') return 'not-a-member';
  return nodes === undefined ? (exit ?? 'not-subscribed') : 'other-nodes';
}

/** Each follows a colon. */
export const exclusionWords: Readonly<Record<Exclusion, string>> = {
  banned: 'banned from the room',
  'not-a-member': 'not a member of this members-only room',
  'other-nodes': 'not in the room, and subscribed only to other nodes',
  left: 'left the room, and not subscribed',
  kicked: 'kicked from the room, and not subscribed',
  'never-entered': 'a member who has never entered, and not subscribed',
  'not-subscribed': 'not in the room, and not subscribed',
};

export function standingSteps(standing: UserStanding): readonly Reason[] {
  const exclusion = exclusionOf(standing);
  const isShutOut = exclusion === 'banned' || exclusion === 'not-a-member';
  const hasArchive = exclusion !== undefined && !isShutOut && standing.isArchiving;
  return [
    accessStep(standing),
    occupantStep(standing),
    subscriberStep(standing),
    ...(standing.isForwarded ? [reason('registered', true, forwarded, '')] : []),
    ...(hasArchive ? [{ step: 'archive', text: archived, spec: '' }] : []),
  ];
}

const forwarded = "Has asked for the room's messages while away. Those with a text or a call go to the user's server.";
const archived = 'The room has an archive, from which a client can fetch what it has missed.';

const reason = (step: string, holds: boolean, text: string, spec: string): Reason => ({
  step,
  verdict: holds ? 'yes' : 'no',
  text,
  spec,
});

function accessStep({ affiliation, isOfDomain, isMembersOnly }: UserStanding): Reason {
  const how = isOfDomain ? ', as all users of that domain' : '';
  if (affiliation === 'outcast') return reason('access', false, `Banned${how}.`, 'XEP-0045 §7.2.7');
  if (affiliation !== 'none')
    return reason('access', true, `Has the affiliation ${affiliation}${how}.`, 'XEP-0045 §5.2');
  return isMembersOnly
    ? reason('access', false, 'Not a member, and the room is for members only.', 'XEP-0045 §7.2.6')
    : reason('access', true, 'Not a member, but the room requires no membership.', 'XEP-0045 §5.2');
}

const exits = {
  left: ' The user has left it on purpose.',
  kicked: ' The user was kicked, and has not entered since.',
  'never-entered': ' The user has never entered it.',
};

function occupantStep({ sessions, exit }: UserStanding): Reason {
  const all = sessions.map(({ address, nick }) => `${address} as ${nick}`).join(', ');
  const text = all === '' ? `No session in the room.${exit === undefined ? '' : exits[exit]}` : `In the room: ${all}.`;
  return reason('occupant', all !== '', text, 'XEP-0045 §7.4');
}

function subscriberStep({ nodes, node }: UserStanding): Reason {
  if (nodes === undefined) return reason('subscriber', false, 'No subscription to the room.', '');
  if (nodes.includes(node)) return reason('subscriber', true, `Subscribed to the node "${node}".`, '');
  const others = nodes.length === 0 ? 'no node' : `only: ${nodes.join(', ')}`;
  return reason('subscriber', false, `The subscription lacks the node "${node}". It has ${others}.`, '');
}
