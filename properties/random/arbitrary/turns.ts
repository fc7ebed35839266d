/** What the acts of a history come to, since whoever is not connected connects instead. Not here: clients that come
 *  back to a session, and accounts that are removed (`labelsOf` in history.ts). @module */
import { jidOf } from './history.ts';
import type { Act, Deed, History } from './history.ts';

export interface Turn {
  readonly act: Act;
  readonly jid: string;
  /** What is really done. */
  readonly deed: Deed | { readonly do: 'connect' };
  /** The place of the actor's session among those of the run; -1 for a turn of the store. */
  readonly session: number;
  /** The same for each full JID that is connected afterwards. */
  readonly connected: ReadonlyMap<string, number>;
  /** The id of the last message so far. */
  readonly id: number;
}

export function turnsOf(history: History): readonly Turn[] {
  const connected = new Map<string, number>();
  let [sessions, id] = [0, 0];
  return history.map((act) => {
    const jid = jidOf(act.by);
    const isOfStore = act.deed.do === 'hold' || act.deed.do === 'answer';
    const deed = isOfStore || connected.has(jid) ? act.deed : ({ do: 'connect' } as const);
    if (deed.do === 'connect') connected.set(jid, sessions++);
    const session = isOfStore ? -1 : (connected.get(jid) ?? -1);
    if (deed.do === 'close' || deed.do === 'cut') connected.delete(jid);
    if (deed.do === 'message') id += 1;
    if (deed.do === 'burst') id += deed.count;
    return { act, jid, deed, session, connected: new Map(connected), id };
  });
}

/** The history, after which whoever is still connected closes its stream. */
export function withClosing(history: History): History {
  const turns = turnsOf(history);
  const open = turns.filter(
    ({ jid, deed, session }) => deed.do === 'connect' && turns.at(-1)?.connected.get(jid) === session,
  );
  return [...history, ...open.map(({ act: { by } }): Act => ({ by, deed: { do: 'close' } }))];
}
