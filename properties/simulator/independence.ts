/** T1.b, which speaks of two runs: a history, and the same with other broadcast presence. @module */
import type { Act } from './generator/acts.ts';
import type { History } from './generator/history.ts';
import type { MessageOutcome, Outcomes } from './outcomes.ts';
import type { Skip } from './skips.ts';
import type { Statement } from './theorem.ts';
import { describe } from './theorems/messages.ts';

export const independence: Statement = {
  number: 'T1.b',
  name: 'other presence, the same messages',
  statement:
    'With its broadcast presence removed or changed, and all else the same, each account reads the same messages in '
    + 'the end, even if its last device sends no presence. Where its sessions are steady, it reads the same at once.',
  unless:
    'the priority is negative, and stays as it is; a block, a removal, a limit or a failure hits the message before '
    + 'it is read; it is not of a kind that waits, and races with a session',
  excuses: [],
  spec: ['RFC 6121 §1.3', 'DESIGN D3'],
};

/** The same history with the presence of its devices removed or, for every other seed, turned into its opposite. Joins,
 *  subscriptions and faults stay. So does all presence of a device that ever opts out, since it can opt in again.
 *  The last devices hold their presence back. */
export function withOtherPresence({ settings, acts }: History): History {
  const isRemoved = settings.seed % 2 === 0;
  const optsOut = (device: number): boolean =>
    (settings.profiles[device]?.presence ?? 0) < 0
    || acts.some((act) => act.do === 'presence' && act.by === device && act.priority < 0);
  const profiles = settings.profiles.map((profile, device) =>
    optsOut(device) ? profile : { ...profile, presence: isRemoved || profile.presence !== null ? null : (device as 0) },
  );
  const other = (act: Act): Act => {
    if ((act.do !== 'presence' && act.do !== 'unavailable') || optsOut(act.by)) return act;
    const { by, then } = act;
    if (isRemoved) return { do: 'login', by, then };
    return act.do === 'presence' ? { do: 'unavailable', by, then } : { do: 'presence', by, priority: 5, then };
  };
  return { settings: { ...settings, profiles, isLastPresenceLate: true }, acts: acts.map(other) };
}

/** Whether a campaign plays a history twice. One in three is enough for T1.b, and a new history finds more than the
 *  twin of the last. */
export const isCompared = ({ settings }: History): boolean => settings.seed % 3 === 0;

/** One item for each outcome of the first run that can be compared: the fault, or undefined. */
export function compare(one: Outcomes, other: Outcomes, onSkip: (skip: Skip) => void): (string | undefined)[] {
  const wordsOf = ({ isRead, when }: MessageOutcome): string => `${isRead ? 'read' : 'not read'} ${when}`;
  return [...one].flatMap(([key, outcome]) => {
    const twin = other.get(key);
    const skip = outcome.skip ?? twin?.skip;
    if (skip !== undefined || twin?.premise !== outcome.premise) {
      onSkip(skip ?? 'race');
      return [];
    }
    return twin.isRead === outcome.isRead
      ? [undefined]
      : `${describe(outcome.message)} is ${wordsOf(outcome)}; with other presence it is ${wordsOf(twin)}`;
  });
}
