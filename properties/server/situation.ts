/** Where a message finds its recipient: what the rules of RFC 6121 §8.5 ask for. It is told by what clients have done,
 *  not by what a server says. Not here: what must become of the message then (profile.ts). @module */
import { jidOf } from '../arbitrary/history.ts';
import type { History } from '../arbitrary/history.ts';
import type { Run, Session } from '../world/run.ts';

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

/** A resource that is connected. */
interface Connected {
  readonly jid: string;
  readonly session: Session | undefined;
  priority: number | undefined;
  hasLeft: boolean;
}

/** What a history comes to, as far as its clients know. */
export interface Course {
  readonly messages: readonly Addressed[];
  /** The sessions whose last presence for everybody was unavailable, after they had been available. */
  readonly withdrawn: readonly Session[];
}

/** Follows a history that was played. */
export function courseOf(run: Run, history: History): Course {
  const waiting = [...run.sessions];
  const connected = new Map<string, Connected>();
  const messages: Addressed[] = [];
  const withdrawn: Session[] = [];
  const leave = (jid: string): void => {
    const { session, hasLeft } = connected.get(jid) ?? {};
    if (hasLeft === true && session !== undefined) withdrawn.push(session);
    connected.delete(jid);
  };
  for (const { by, deed } of history) {
    if (deed.do === 'hold' || deed.do === 'answer') continue;
    const jid = jidOf(by);
    const own = connected.get(jid);
    if (own === undefined) connected.set(jid, { jid, session: waiting.shift(), priority: undefined, hasLeft: false });
    else if (deed.do === 'close' || deed.do === 'cut') leave(jid);
    else if (deed.do === 'available') Object.assign(own, { priority: deed.priority, hasLeft: false });
    else if (deed.do === 'unavailable')
      Object.assign(own, { priority: undefined, hasLeft: own.hasLeft || own.priority !== undefined });
    else if (deed.do === 'message')
      messages.push({
        id: messages.length + 1,
        by: jid,
        to: deed.to,
        type: deed.type,
        isDirect: deed.to.includes('/'),
        isMatched: connected.has(deed.to),
        situation: situationOf([...connected.values()], deed.to),
      });
  }
  for (const jid of connected.keys()) leave(jid);
  return { messages, withdrawn };
}

function situationOf(connected: readonly Connected[], to: string): Situation {
  const own = connected.filter(({ jid }) => jid.split('/')[0] === to.split('/')[0]);
  if (own.some(({ priority }) => priority !== undefined && priority < 0)) return 'negative';
  if (own.some(({ priority }) => priority !== undefined)) return 'available';
  if (own.some(({ hasLeft }) => hasLeft)) return 'unavailable';
  return own.length > 0 ? 'silent' : 'absent';
}
