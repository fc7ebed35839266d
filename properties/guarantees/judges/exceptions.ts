/** When the first guarantee owes a message to nobody yet. Presence is no reason, apart from a negative priority.
 *  Spec: DESIGN D23, RFC 6121 §8.5. @module */
import type { Allowance } from '../../support/allowances.ts';
import { contents } from '../contents.ts';
import type { Message, Rest, Session } from '../play.ts';
import { deferringOf } from './reading.ts';

/** Whether a session's client can read. */
export const isReachable = ({ state }: Session): boolean => state !== 'detached' && state !== 'lost';

/** Whether a message is for a client that had one session throughout the message's round. */
export const namesLiveClient = ({ steady, to }: Message): boolean => steady.includes(to);

/** Whether a message waits for a user who is away. */
export const isStored = ({ type, to, user, content }: Message): boolean =>
  contents[content].isStored && (type === 'chat' || (['normal', 'none'].includes(type) && to === user));

/** Whether a chat state may have been for a client that holds such messages back. */
function mayBeDeferred(message: Message, rest: Rest): boolean {
  const { to, willing, inactive } = message;
  const deferring = deferringOf(message, rest);
  if (deferring.length === 0 || namesLiveClient(message)) return deferring.includes(to);
  // Beside a client that has lost its connection, another gets it.
  return inactive.length > 0 || willing.every((client) => deferring.includes(client));
}

const sessionsOf = ({ user }: Message, { sessions }: Rest): Session[] => sessions.filter((each) => each.user === user);
const isEligible = ({ state, hasOptedOut }: Session): boolean => state === 'connected' && !hasOptedOut;

/** A client that could take a message; undefined if there is none. */
export function takerOf(message: Message, rest: Rest): string | undefined {
  if (namesLiveClient(message)) return message.to;
  const sessions = sessionsOf(message, rest);
  const eligible = sessions.filter(isEligible);
  if (isStored(message)) return eligible[0]?.client;
  // A message that is not stored is owed to the sessions that were there when it came, also after their end.
  const hasDetached = sessions.some(({ state }) => state === 'detached');
  const stayer = eligible.find(({ nick }) => message.willingNicks.includes(nick));
  return stayer?.client ?? (hasDetached ? undefined : message.willing[0]);
}

/** Why a message need not have arrived; undefined if it must have. */
export function exceptionFor(message: Message, rest: Rest): Allowance | undefined {
  const { to, user, type, content, isAddresseeLost } = message;
  const sessions = sessionsOf(message, rest);
  if (mayBeDeferred(message, rest)) return 'deferred';
  const isAddresseeDetached = sessions.some(({ client, state }) => client === to && state === 'detached');
  if (isAddresseeDetached || (isAddresseeLost && contents[content].isChatState)) return 'named-session';
  if (namesLiveClient(message)) return undefined;
  if (type !== 'chat' && (to !== user || type === 'groupchat' || type === 'error')) return 'no-recipient';
  if (takerOf(message, rest) !== undefined) return undefined;
  return sessions.some(isEligible) ? 'later-login' : absenceOf(sessions);
}

/** Why none of a user's sessions can take a message. */
export function absenceOf(sessions: readonly Session[]): Allowance {
  if (sessions.some(({ state }) => state === 'connected')) return 'negative-priority';
  return sessions.some(({ state }) => state === 'detached') ? 'connection-lost' : 'no-recipient';
}

/** Why timing may decide whether a message arrives; undefined if it may not. */
export function raceOf(message: Message, rest: Rest): Allowance | undefined {
  if (message.hasRaced && !isStored(message)) return 'raced';
  return mayBeDeferred(message, rest) ? 'deferred' : undefined;
}
