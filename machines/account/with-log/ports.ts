/** What a log asks of `stepAccount`, which has no archive, privacy lists or carbons. Not here: the contract
 *  (../../inbox/state.ts), the store (requests.ts). @module */
import { Reader } from '../../inbox/state.ts';
import type { Inbox, InboxTimer, Ports, ReaderTimer } from '../../inbox/state.ts';
import { delayOf } from '../../inbox/steps.ts';
import type { EffectCollector } from '../host.ts';
import type { SessionRecord } from '../records.ts';
import type { LogEntry } from './records.ts';
import type { LogRequests } from './requests.ts';

/** How many resourceparts the ledger remembers. */
const NAMES = 32;

export const logTimerOf = (timer: string): string => `${timer} log`;

export function portsOf(host: EffectCollector, requests: LogRequests, write: Ports['write']): Ports {
  const { pageSize, window } = host.account.settings;
  /** Only an archived message is in doubt after its login, so the margin decides nothing. */
  const runTimer =
    (type: 'startTimer' | 'cancelTimer') => (subject: Inbox | Reader, timer: InboxTimer | ReaderTimer) => {
      if (timer === 'margin') return;
      if (subject instanceof Reader) return host[type](subject.session as SessionRecord, timer as 'offlineWait');
      if (type === 'cancelTimer') return host.endTimer(logTimerOf(timer));
      host.beginTimer(logTimerOf(timer), delayOf(timer, undefined) as number);
    };
  return {
    // The store refuses a save if the user has too many messages.
    limits: { waiting: Infinity, names: NAMES, page: Math.min(pageSize, window), setsAside: true },
    canWrite: (session: SessionRecord) => session.canWrite && !session.isDisconnected,
    canCatchUp: () => true,
    filterOf: () => undefined,
    isCopiedTo: () => false,
    write,
    read: (_, positions) => requests.read(positions.ranges),
    save: (_, save) => requests.save(save),
    left({ message, traits, isReceived }: LogEntry) {
      if (!traits.isStorable && !isReceived) host.dropUnstorable(message);
    },
    returnToSender: ({ message, arrival }: LogEntry) => host.returnToSender({ message, traits: arrival }),
    secured() {},
    gaveUp() {},
    forgot() {},
    startTimer: runTimer('startTimer'),
    cancelTimer: runTimer('cancelTimer'),
  };
}
