/** Where a message finds its recipient: what the rules of RFC 6121 §8.5 ask for. It is told by what clients have done,
 *  not by what a server says. Not here: what must become of the message then (profile.ts). @module */
import { bareOf } from '../../../src/judges/presence.ts';
import type { History } from '../../random/arbitrary/history.ts';
import { turnsOf } from '../../random/arbitrary/turns.ts';

/** How an account, or a resource, is there for a message.
 *  - `available`: it has sent available presence, and no resource of the account has a negative priority;
 *  - `silent`: connected, and none of the account's resources has sent presence;
 *  - `unavailable`: connected, and the last presence of one was unavailable, and none is available;
 *  - `absent`: not connected;
 *  - `negative`: a resource of the account has a negative priority, where the rules say "SHOULD" */
export type Situation = 'available' | 'silent' | 'unavailable' | 'absent' | 'negative';

/** A message, and how it found its recipient. */
export interface Addressed {
  /** Its place among all messages, from 1. */
  readonly id: number;
  readonly by: string;
  readonly to: string;
  readonly type: string;
  /** To a full JID. */
  readonly isDirect: boolean;
  /** That very resource is connected. */
  readonly isMatched: boolean;
  /** Of the account. */
  readonly situation: Situation;
}

/** An account is in the first of these that one of its connected resources is in. */
const precedence = ['negative', 'available', 'unavailable', 'silent'] as const;

/** The messages of a history. */
export function courseOf(history: History): readonly Addressed[] {
  const bySession: Situation[] = [];
  const messages: Addressed[] = [];
  for (const { jid, deed, session, connected, id } of turnsOf(history)) {
    if (deed.do === 'connect') bySession[session] = 'silent';
    if (deed.do === 'available') bySession[session] = deed.priority < 0 ? 'negative' : 'available';
    if (deed.do === 'unavailable' && bySession[session] !== 'silent') bySession[session] = 'unavailable';
    if (deed.do !== 'message' && deed.do !== 'burst') continue;
    const { to, type, count } = deed.do === 'burst' ? { ...deed, type: 'chat' } : { ...deed, count: 1 };
    const own = [...connected].filter(([other]) => bareOf(other) === bareOf(to)).map(([, place]) => bySession[place]);
    const situation: Situation = precedence.find((each) => own.includes(each)) ?? 'absent';
    const message = { by: jid, to, type, isDirect: to.includes('/'), isMatched: connected.has(to), situation };
    for (let left = count; left > 0; left -= 1) messages.push({ id: id + 1 - left, ...message });
  }
  return messages;
}
