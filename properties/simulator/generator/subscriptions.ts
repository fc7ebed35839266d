/** Subscriptions to a room in drawn histories. Their messages are spread among all other acts, so that they meet
 *  whatever a history is about. @module */
import type { Act, ActOf } from './acts.ts';
import type { Draft } from './authority.ts';
import { DESK, NURSE, PHONE, ROMEO } from './openings.ts';

const follow = (by: number, how: ActOf<'follow'>['how']): Act => ({ do: 'follow', by, how, then: 'rest' });

const changes: readonly (readonly Act[])[] = [
  [follow(PHONE, 'be a member'), follow(PHONE, 'enter')],
  [follow(DESK, 'subscribe'), follow(DESK, 'take a nick'), follow(DESK, 'list')],
  [follow(NURSE, 'unsubscribe'), follow(NURSE, 'take a nick')],
  [follow(DESK, 'enter'), follow(NURSE, 'be banned')],
  [follow(PHONE, 'be muted'), follow(DESK, 'subscribe'), follow(PHONE, 'enter')],
  [follow(PHONE, 'be kicked')],
];

/** Three histories of 31 have subscribers. The seed decides, so that nothing more is drawn. */
export function withSubscribers({ settings, acts }: Draft): Draft {
  const { seed } = settings;
  if (seed % 31 < 28) return { settings, acts };
  const mixed = acts.flatMap((act, index): Act[] => {
    // An act without a pause is in a race with the next.
    if (acts[index - 1]?.then === 'none' || act.cue !== undefined) return [act];
    const isFailure = ['restart', 'disk', 'cut', 'close'].includes(act.do);
    const post: Act = { do: 'post', by: index % 4 === 0 ? PHONE : ROMEO, then: isFailure ? 'moment' : 'rest' };
    return isFailure || index % 3 === 0 ? [post, act] : [act];
  });
  const first = [PHONE, ROMEO, NURSE].map((by) => follow(by, 'subscribe'));
  return {
    settings: { ...settings, hasMarket: true },
    acts: [...first, ...(changes[seed % (changes.length + 1)] ?? []), ...mixed],
  };
}
