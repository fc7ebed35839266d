/** Reads an `AccountState` of format 1, which had no log. Its sessions are kept only so that they can end, and its
 *  messages are accepted again. Not here: the step that does both (draft.ts), today's format (saved.ts). @module */
import { hasTag } from '../engine/states.ts';
import { routeMachine } from '../route.ts';
import type { MessageTraits } from '../vocabulary.ts';
import type { AccountSession, AccountState } from './api.ts';
import { MessageEntry, fromStore } from './records.ts';
import { unloadedLog } from './saved-log.ts';
import { VERSION } from './saved.ts';
import type { Saved } from './saved.ts';
import { settingsOf } from './settings.ts';

interface Format1 extends AccountState {
  readonly sessions: readonly (AccountSession & { readonly written: number; readonly received: number })[];
  readonly messages: readonly {
    readonly message: unknown;
    readonly position: number;
    readonly resource?: string;
    readonly senders: readonly string[];
    readonly traits: MessageTraits;
    readonly state: { readonly value: string };
  }[];
  /** A `store` names its message by its position, and an `aside` has one that has left `messages`. */
  readonly requests: readonly { readonly request: number; readonly position?: number; readonly message?: unknown }[];
  readonly counts: Saved['counts'];
}

const SETTLED = new Set(['received', 'stored', 'aside', 'returned']);
const TIMER_OF_MESSAGES = /^(offlineWait|offlineWaitLimit|storeRetry|writeRetry|loginWait|loginTimeout) /;

const isClosed = ({ state }: AccountSession): boolean => hasTag(routeMachine, state.route, 'closed');

/** @returns the state without its messages, and those that somebody needs, in the order in which they were to be
 *  stored */
export function upgrade(state: AccountState): readonly [Saved, readonly MessageEntry[]] {
  const { settings, sessions, timers, counts } = state as Format1;
  const readers = sessions
    .filter((each) => !isClosed(each))
    .map(({ session }) => ({ session, state: 'waiting', horizon: 0, since: 0, place: 0, isListening: false }))
    .map((reader) => ({ ...reader, recent: [], uncounted: [], lastPage: [], sent: [] }));
  const saved: Saved = {
    version: VERSION,
    settings: settingsOf(settings),
    sessions: sessions.map(({ session, resource, state: machines, written, received }, index) => {
      const delivery = isClosed(sessions[index] as AccountSession) ? 'closed' : 'live';
      return { session, resource, state: machines, delivery, written, received };
    }),
    timers: timers.filter(({ timer }) => !TIMER_OF_MESSAGES.test(timer)),
    counts: { lastRequest: counts.lastRequest, at: counts.at },
    requests: [],
    messages: [],
    log: { ...unloadedLog, readers },
  };
  return [saved, entriesOf(state as Format1)];
}

function entriesOf({ messages, requests }: Format1): readonly MessageEntry[] {
  const unsettled = messages.filter(({ state }) => !SETTLED.has(state.value)).sort((a, b) => a.position - b.position);
  const entries = new Map(
    unsettled.map((each) => [each.position, new MessageEntry(each.message, each.traits, each.senders, each.resource)]),
  );
  const asked = requests.flatMap(({ position = 0, message }) =>
    message === undefined
      ? (entries.get(position) ?? [])
      : new MessageEntry(message, fromStore.traits, fromStore.senders),
  );
  return [...new Set([...asked, ...entries.values()])];
}
