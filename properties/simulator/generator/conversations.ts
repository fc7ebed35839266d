/** Read markers, bookmarks and lost notifications in drawn histories. They matter only while a device with push is
 *  away, which acts that are drawn one by one would seldom meet. @module */
import type { Act } from './acts.ts';
import type { Draft } from './authority.ts';
import { DESK, LOCAL_ROOM, NURSE, PHONE, ROMEO, available, chat } from './openings.ts';

const speak = (by: number): Act => ({ do: 'visit', by, room: LOCAL_ROOM, then: 10 });
const mark = (isGroup: boolean, isLast: boolean): Act => ({ do: 'mark', by: DESK, isGroup, isLast, then: 'rest' });
const bookmark = (how: 'follow' | 'mute' | 'remove'): Act => ({ do: 'bookmark', by: DESK, how, then: 'rest' });
const away: readonly Act[] = [
  { do: 'push', by: PHONE, is: true, then: 'rest' },
  { do: 'close', by: PHONE, how: 'tag', then: 'rest' },
];

/** What Juliet does at her desk about the group, while her phone is away. */
const inGroup: readonly (readonly Act[])[] = [
  [speak(ROMEO), mark(true, true), speak(ROMEO)],
  [speak(ROMEO), speak(ROMEO), mark(true, false), mark(true, true), speak(ROMEO)],
  [speak(ROMEO), bookmark('mute'), speak(ROMEO), bookmark('follow'), speak(NURSE)],
  [bookmark('follow'), speak(ROMEO), bookmark('remove'), speak(ROMEO)],
];

const inChat: readonly Act[] = [
  available(DESK),
  chat(ROMEO, PHONE),
  chat(ROMEO, PHONE),
  mark(false, false),
  mark(false, true),
];

/** A message for the phone, and a crash a few steps into it. */
const withCrash = (step: number): readonly Act[] => [
  { do: 'login', by: ROMEO, then: 10 },
  { do: 'restart', server: 0, signal: 'SIGKILL', step, then: 'none' },
  { ...chat(ROMEO, PHONE), then: 130 },
];

/** Most histories with a group, and one in eleven of the others, get such an episode. The seed decides, so that nothing
 *  more is drawn. */
export function withConversations({ settings, acts }: Draft): Draft {
  const { seed, hasGroup } = settings;
  const direct = acts.some((act) => act.do === 'restart') ? withCrash(2 + (seed % 5)) : inChat;
  const episode = hasGroup === true ? inGroup[seed % 5] : seed % 11 === 7 ? direct : undefined;
  if (episode === undefined) return { settings, acts };
  return { settings, acts: seed % 4 < 2 ? [...away, ...episode, ...acts] : [...acts, ...away, ...episode] };
}
