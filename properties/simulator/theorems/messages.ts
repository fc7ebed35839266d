/** What the theorems about messages share: which messages are judged when, and who has read them. @module */
import { bareOf } from '../../../src/judges/presence.ts';
import type { Context } from '../specification/context.ts';
import type { Message, Session } from '../client/session.ts';
import { contents } from '../client/stanzas.ts';
import { siteOf } from '../failures.ts';
import type { Reading, World } from '../world.ts';

/** A message of a kind that waits for an absent user, or is answered with an error (RFC 6121 §8.5, XEP-0160). */
export const isDurable = ({ target, type, content }: Message): boolean =>
  target === 'account' && (type === 'chat' || type === 'normal') && contents[content].isStored;

/** A message of a kind that is archived, on servers with an archive: a restart must not lose it (T15). */
export const isArchived = ({ config }: World, message: Message): boolean =>
  isDurable(message) && contents[message.content].isArchived && config.archive?.accounts === true;

/** The address and the type by which a message is routed: a receipt without a type goes the way of a chat message. */
export const asRouted = ({
  id,
  to,
  type,
  content,
}: Pick<Message, 'id' | 'to' | 'type' | 'content'>): Pick<Message, 'id' | 'to' | 'type'> => ({
  id,
  to,
  type: type === 'normal' && content === 'receipt' ? 'chat' : type,
});

export const describe = ({ id, type, content, from, to }: Message): string =>
  `message ${id} (${type}, ${content}) from ${from.name} to ${to}`;

export const isRemote = ({ from, to }: Message): boolean => siteOf(from.jid) !== siteOf(to);

export const partiesOf = ({ from, to }: Message): string[] => [from.jid, to];

/** Each time that a client of the recipient has read a message, itself or a copy of it. */
export const readingsOf = ({ readings }: World, { id, to }: Message): Reading[] =>
  (readings.get(id) ?? []).filter(({ how, session }) => how !== 'sent' && session.account === bareOf(to));

/** The sessions that have read the message itself. */
export const readersOf = ({ readings }: World, { id }: Message): Session[] =>
  (readings.get(id) ?? []).flatMap(({ how, session }) => (how === 'live' ? session : []));

/** Whether the sessions of an account have stayed as they were since the last rest, and have read everything. */
export const isSteady = ({ conditions }: World, { sessions }: Context, account: string): boolean =>
  sessions.isUnchanged(account) && conditions.isResponsive(account, conditions.restedAt);
