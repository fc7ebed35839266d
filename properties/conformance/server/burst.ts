/** A burst of messages for an absent user. Random histories store only a few, and so never meet the limit of a mailbox
 *  or its second page. Not here: how a burst is sent (play.ts). @module */
import type { Act, History } from '../../random/arbitrary/history.ts';

/** More than two pages of a store that is read by the hundred. */
export const BURST = 210;

export const burstOf = (by: Act['by'], to: string, count = BURST): Act => ({
  by,
  deed: { do: 'burst', to, count },
});

export const hasBurst = (history: History): boolean => history.some((act) => act.deed.do === 'burst');

/** The same history with an act for each message of a burst. */
export const withoutBursts = (history: History): History =>
  history.flatMap((act): Act[] => {
    const deed = act.deed;
    if (deed.do !== 'burst') return [act];
    return Array.from({ length: deed.count }, () => ({ ...act, deed: { do: 'message', to: deed.to, type: 'chat' } }));
  });

/** The histories in which one burst has fewer messages: half as many at first, and one less at last. */
export function* withShorterBursts(history: History): Generator<History> {
  for (const [index, act] of history.entries()) {
    const deed = act.deed;
    if (deed.do !== 'burst') continue;
    for (let fewer = deed.count >> 1; fewer > 0; fewer >>= 1)
      yield history.with(index, burstOf(act.by, deed.to, deed.count - fewer));
  }
}
