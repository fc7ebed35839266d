/** An account whose state was restored in another process, which has none of its streams, timers and requests. In doubt
 *  a message is repeated. Spec: XEP-0198 §5, DESIGN D7, D11. @module */
import { reopen } from '../inbox/receipts.ts';
import { advanceSession } from './advance.ts';
import type { EffectCollector } from './host.ts';

/** @param resumable the sessions that are to wait for their clients, if they have enabled resumption */
export function restart(host: EffectCollector, resumable: readonly string[]): void {
  const { account } = host;
  const sessions = [...account.resources.values()];
  for (const [timer, delayMs] of account.timers) host.effects.push({ type: 'startTimer', timer, delayMs });
  const ending = sessions.filter(
    (each) => !resumable.includes(each.id) || each.session.hasTag('connected') || each.hasEnded,
  );
  host.setEnding(ending, true);
  // A host keeps a state before it carries out the effects, so the last writes may not have left the process.
  for (const { reader, lastPage } of account.sessions.values()) {
    if (reader === undefined || lastPage.length === 0) continue;
    for (const position of lastPage) reader.recent.add(position);
    reopen(reader);
  }
  host.requests.repeat();
  for (const session of sessions) {
    advanceSession(host, session, { type: 'stream.lost' });
    if (session.isEnding) advanceSession(host, session, { type: 'stream.ended' });
  }
  host.setEnding(ending, false);
  host.note({ type: 'log.unblocked' });
}
