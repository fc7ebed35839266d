/** What the theorems about messages share: which messages are judged when, and who has read them. @module */
import { bareOf } from '../../../src/judges/presence.ts';
import { messageIn } from '../../world/copies.ts';
import type { Message, Session } from '../client/session.ts';
import { contents } from '../client/stanzas.ts';
import { siteOf } from '../conditions.ts';
import type { Reading, World } from '../world.ts';

/** A message of a kind that waits for an absent user, or is answered with an error (RFC 6121 §8.5, XEP-0160). */
export const isDurable = ({ target, type, content }: Message): boolean =>
  target === 'account' && (type === 'chat' || type === 'normal') && contents[content].isStored;

export const describe = ({ id, type, content, from, to }: Message): string =>
  `message ${id} (${type}, ${content}) from ${from.jid} to ${to}`;

/** Each time that a client of the recipient has read a message, itself or a copy of it. */
export const readingsOf = ({ readings }: World, { id, to }: Message): Reading[] =>
  (readings.get(id) ?? []).filter(({ how, session }) => how !== 'sent' && session.account === bareOf(to));

/** The sessions that have read the message itself. */
export const readersOf = ({ readings }: World, { id }: Message): Session[] =>
  (readings.get(id) ?? []).flatMap(({ how, session }) => (how === 'live' ? session : []));

/** Whether nothing but the server's own rules has decided about a message that was sent since the last rest: the
 *  recipient's sessions have stayed as they were and have read everything, and nothing on its way has failed. */
export function isSteady(world: World, { to, from, sentAt, isAccepted, target }: Message): boolean {
  const { conditions } = world;
  const account = bareOf(to);
  if (!isAccepted || target !== 'account' || sentAt < conditions.restedAt || !world.accounts.includes(account))
    return false;
  if (!conditions.isSteady(account) || !conditions.isReliable(from.jid, to, conditions.restedAt)) return false;

  const isFiltered = (owner: string, other: string): boolean => conditions.mayBlock(owner, other, conditions.restedAt);
  if (isFiltered(account, from.account) || isFiltered(from.account, account)) return false;
  return world.connected.every((session) => session.account !== account || conditions.isKnown(session));
}

/** The ids of the messages that the socket of a client without stream management had accepted when it died. Nobody can
 *  know whether they arrived. */
export function lostInSockets(world: World): Set<string> {
  const ids = new Set<string>();
  for (const { account, stream } of world.logins.filter(({ stream: { state } }) => state === 'over')) {
    if (world.sessions.some(({ streams, counts }) => streams.includes(stream) && counts?.isEnabled)) continue;
    for (const element of stream.unread()) {
      // From here on the server counts (XEP-0198 §4).
      if (/<(enabled|resumed)\b/.test(element.toString())) break;
      const heard = messageIn(element, account);
      if (heard !== undefined && heard.how !== 'sent') ids.add(heard.message.attrs.id ?? '');
    }
  }
  return ids;
}

/** The assumptions of T15: the message is of a kind that is archived, the archive is on, and the store works. */
export const survivesRestarts = ({ conditions, config }: World, message: Message): boolean =>
  isDurable(message)
  && contents[message.content].isArchived
  && config.archive?.accounts === true
  && conditions.diskFailedUntil < message.sentAt;

/** Why a message may be lost whatever its clients do; undefined where it may not. */
export function lossOf(world: World, message: Message): string | undefined {
  const { conditions, config } = world;
  const { from, to, sentAt } = message;
  const account = bareOf(to);
  const isRemote = siteOf(to) !== siteOf(from.jid);
  if (conditions.mayBlock(account, from.account, sentAt)) return 'its sender is blocked';
  if (conditions.happened(['removal'], to, sentAt - REMOVAL_MS)) return 'its recipient is removed';
  const isLinkCut = isRemote && conditions.linksFailedUntil >= sentAt;
  if (isLinkCut && config.streamManagement === false) return 'a link without stream management dies';
  if (survivesRestarts(world, message)) return undefined;
  if (isRemote && [from.jid, to].some((jid) => conditions.happened(['crash', 'stop'], jid, sentAt)))
    return 'a link ends';
  const isInMemory = conditions.incidents.some(({ kind, of, at, online }) => {
    return kind === 'crash' && of === siteOf(to) && at >= sentAt && online.has(account);
  });
  return isInMemory ? 'the server crashes' : undefined;
}

/** How long a removal can be under way: behind the longest stall of a store. */
const REMOVAL_MS = 10_000;
