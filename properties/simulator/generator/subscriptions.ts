/** Subscriptions to a room in drawn histories. Their messages are spread among all other acts, so that they meet
 *  whatever a history is about. @module */
import type { Act, ActOf } from './acts.ts';
import type { Draft } from './authority.ts';
import { DESK, NURSE, PHONE, ROMEO } from './openings.ts';
import type { Profile } from './settings.ts';

const follow = (by: number, how: ActOf<'follow'>['how']): Act => ({ do: 'follow', by, how, then: 'rest' });

const changes: readonly (readonly Act[])[] = [
  [follow(PHONE, 'be a member'), follow(PHONE, 'enter')],
  [follow(DESK, 'subscribe'), follow(DESK, 'take a nick'), follow(DESK, 'list')],
  [follow(NURSE, 'unsubscribe'), follow(NURSE, 'take a nick')],
  [follow(DESK, 'enter'), follow(NURSE, 'be banned')],
  [follow(PHONE, 'be muted'), follow(DESK, 'subscribe'), follow(PHONE, 'enter')],
  [follow(PHONE, 'be kicked')],
];

const post: Act = { do: 'post', by: ROMEO, then: 'rest' };
const crash = { do: 'restart', server: 0, signal: 'SIGKILL' } as const;

/** A crash destroys an event that only the memory has. A failure at a random moment seldom does. */
function crashOf(seed: number): readonly Act[] {
  // The event waits in the inbox, for a detached session.
  if (seed % 31 === 29) return [{ do: 'cut', by: PHONE, how: 'reset', then: 'rest' }, post, { ...crash, then: 'rest' }];
  if (seed % 31 !== 30) return [];
  // It is on its way from the archive to the offline store. The room's history shows that the message was accepted.
  return [
    { do: 'close', by: PHONE, how: 'tag', then: 'rest' },
    { ...post, then: 'none' },
    // The core's next step takes the archive's answer.
    { ...crash, cue: 'store', step: 1, then: 'rest' },
    follow(ROMEO, 'enter for the history'),
  ];
}

/** Three histories of 31 have subscribers. The seed decides, so that nothing more is drawn. */
export function withSubscribers({ settings, acts }: Draft): Draft {
  const { seed } = settings;
  if (seed % 31 < 28) return { settings, acts };
  const mixed = acts.flatMap((act, index): Act[] => {
    // An act without a pause is in a race with the next.
    if (acts[index - 1]?.then === 'none' || act.cue !== undefined) return [act];
    const isFailure = ['restart', 'disk', 'cut', 'close'].includes(act.do);
    const speech: Act = { do: 'post', by: index % 4 === 0 ? PHONE : ROMEO, then: isFailure ? 'moment' : 'rest' };
    return isFailure || index % 3 === 0 ? [speech, act] : [act];
  });
  const first = [PHONE, ROMEO, NURSE].map((by) => follow(by, 'subscribe'));
  // A lost connection excuses any loss of a user who has a client without acknowledgements.
  const profiles = settings.profiles.map((profile, device): Profile => {
    const isOfCrash = crashOf(seed).length > 0 && (device === PHONE || device === DESK);
    return isOfCrash ? { ...profile, management: 'resumption' } : profile;
  });
  return {
    settings: { ...settings, profiles, hasMarket: true },
    acts: [...first, ...(changes[seed % (changes.length + 1)] ?? []), ...mixed],
  };
}

/** Two of those three have a crash as soon as all have subscribed. */
export function withEventsInCrash({ settings, acts }: Draft): Draft {
  if (settings.hasMarket !== true) return { settings, acts };
  const last = acts.findIndex((act) => act.do === 'follow' && act.by === NURSE);
  return { settings, acts: acts.toSpliced(last + 1, 0, ...crashOf(settings.seed)) };
}
