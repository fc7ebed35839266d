/** An account whose state was restored in another process, which has none of its streams, timers and requests. In doubt
 *  a message is repeated. Spec: XEP-0198 §5, DESIGN D7, D11. @module */
import { advanceSession, noteAccount, noteSession } from './advance.ts';
import type { EffectCollector } from './host.ts';

/** @param resumable the sessions that are to wait for their clients, if they have enabled resumption
 *  @param repeatForLog repeats the requests of an account with a log */
export function restart(host: EffectCollector, resumable: readonly string[], repeatForLog?: () => void): void {
  const { account } = host;
  const [sessions, requests] = [[...account.resources.values()], [...account.requests]];
  for (const [timer, delayMs] of account.timers) host.effects.push({ type: 'startTimer', timer, delayMs });
  const ending = sessions.filter(
    (each) => !resumable.includes(each.id) || each.session.hasTag('connected') || each.hasEnded,
  );
  host.setEnding(ending, true);
  // The store may have taken more than the state knows of.
  if (repeatForLog === undefined) account.inbox.noteStored();
  else repeatForLog();
  for (const [request] of requests) host.storeAgain(request);
  // All copies are lost before any message is decided about, so that the store gets them in their order.
  for (const session of ending) noteSession(host, session, { type: 'session.crashed' });
  for (const session of sessions) {
    advanceSession(host, session, { type: 'stream.lost' });
    if (session.isEnding) advanceSession(host, session, { type: 'stream.ended' });
  }
  host.setEnding(ending, false);
  // The page that a removal is for may not have left the process, so it stays in the store.
  for (const [request, each] of requests) {
    if ('session' in each) account.requests.delete(request);
    if (each.type === 'load') advanceSession(host, each.session, { ...each, type: 'store.loaded', page: undefined });
    if (each.type === 'remove') advanceSession(host, each.session, { ...each, type: 'store.removed', isDone: false });
  }
  host.offerStored();
  noteAccount(host, account, { type: 'sessions.changed' });
}
