/** T1.b, which speaks of two runs: a history, and the same with other broadcast presence. @module */
import { bareOf } from '../../src/judges/presence.ts';
import type { Message } from './client/session.ts';
import type { Act } from './generator/acts.ts';
import type { History } from './generator/history.ts';
import type { Judge } from './judge.ts';
import { firstOf } from './skips.ts';
import type { Skip } from './skips.ts';
import type { Statement } from './theorem.ts';
import { describe, readersOf, readingsOf, unsteadinessOf } from './theorems/messages.ts';
import type { World } from './world.ts';

export const independence: Statement = {
  number: 'T1.b',
  name: 'other presence, the same messages',
  statement:
    'With its broadcast presence removed or changed, and all else the same, each account reads the same messages: '
    + 'the same at once, and the same in the end.',
  unless:
    'the priority is negative, and stays as it is; the message races with a change or a failure, and T1.a judges it',
  excuses: [],
  spec: ['RFC 6121 §1.3', 'DESIGN D3'],
};

/** The same history with the presence of its devices removed or, for every other seed, turned into its opposite. Joins,
 *  subscriptions and faults stay. So does all presence of a device that ever opts out, since it can opt in again. */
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
  return { settings: { ...settings, profiles }, acts: acts.map(other) };
}

/** Whether a campaign plays a history twice. One in three is enough for T1.b, and a new history finds more than the
 *  twin of the last. */
export const isCompared = ({ settings }: History): boolean => settings.seed % 3 === 0;

/** What became of each steady message, by the act that sent it. */
export type Outcomes = Map<string, { readonly message: Message; readonly outcome: string }>;

/** Notes the outcomes of one run.
 *  @param onSkip told of each that can't be compared */
export function noteOutcomes(world: World, outcomes: Outcomes, onSkip?: (skip: Skip) => void): Judge {
  const sent: Message[] = [];
  const steady: Message[] = [];
  // Presence is traffic, and traffic decides when a dead line is noticed: so who is connected can differ, too.
  const keys = new Map<Message, string>();
  const keyOf = ({ id, to }: Message): string => {
    const connected = world.connected.filter(({ account }) => account === bareOf(to));
    // A device that has had to log in again has repeated its first presence, which may opt out.
    const clients = connected.map(({ jid, priority = 0 }) => `${jid} ${priority < 0}`);
    return `${id} ${to} ${clients.sort().join()}`;
  };
  const note = (when: string, message: Message, isRead: boolean): void => {
    keys.set(message, keys.get(message) ?? keyOf(message));
    outcomes.set(`${keys.get(message)} ${when}`, { message, outcome: `${isRead ? 'read' : 'not read'} ${when}` });
  };
  return {
    sent: (message) => void (world.accounts.includes(bareOf(message.to)) && sent.push(message)),
    rested(phase) {
      for (const message of sent.splice(0)) {
        const skip = unsteadinessOf(world, message) ?? firstOf({ inactive: message.content.endsWith('chat state') });
        if (skip !== undefined) onSkip?.(skip);
        else {
          steady.push(message);
          note('at once', message, readersOf(world, message).length > 0);
        }
      }
      if (phase !== 'last login') return;
      for (const message of steady) {
        const { to, from, sentAt } = message;
        const { blocks, conditions, failures } = world;
        const skip = firstOf({
          'not-reading': !conditions.isResponsive(bareOf(to), sentAt),
          block: blocks.mayBlock(bareOf(to), from.account, sentAt),
          removal: conditions.happened(['removal'], to, sentAt),
          failure: failures.find(['crash', 'clock'], [to], sentAt),
          limit: !conditions.isWithinLimits,
        });
        if (skip !== undefined) onSkip?.(skip);
        else note('in the end', message, readingsOf(world, message).length > 0);
      }
    },
  };
}

/** One item for each outcome that both runs have: the fault, or undefined. */
export function compare(one: Outcomes, other: Outcomes, onSkip: (skip: Skip) => void): (string | undefined)[] {
  return [...one].flatMap(([key, { message, outcome }]) => {
    const twin = other.get(key);
    if (twin === undefined) {
      onSkip('race');
      return [];
    }
    return twin.outcome === outcome
      ? [undefined]
      : `${describe(message)} is ${outcome}; with other presence it is ${twin.outcome}`;
  });
}
