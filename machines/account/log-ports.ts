/** What a log asks of `stepAccount`, which has no archive, privacy lists or carbons. Not here: the contract
 *  (../inbox/state.ts), the store (requests.ts). @module */
import { Reader } from '../inbox/state.ts';
import type { Inbox, InboxTimer, Ports, ReaderTimer } from '../inbox/state.ts';
import { delayOf } from '../inbox/steps.ts';
import type { EffectCollector } from './host.ts';
import { timerOf } from './records.ts';
import type { MessageEntry, SessionRecord } from './records.ts';

/** How many resourceparts the ledger remembers. */
const NAMES = 32;

export const logTimerOf = (timer: string): string => `${timer} log`;

export function portsOf(host: EffectCollector): Ports {
  const [{ requests }, { pageSize, window, offlineWait, offlineLimit }] = [host, host.account.settings];
  /** Only an archived message is in doubt after its login, so the margin decides nothing. */
  const runTimer =
    (type: 'startTimer' | 'cancelTimer') => (subject: Inbox | Reader, timer: InboxTimer | ReaderTimer) => {
      if (timer === 'margin') return;
      const name = subject instanceof Reader ? timerOf(subject.session as SessionRecord, timer) : logTimerOf(timer);
      if (type === 'cancelTimer') host.endTimer(name);
      else host.beginTimer(name, delayOf(timer, offlineWait) as number);
    };
  return {
    limits: {
      // The stored messages can't be counted until the ledger is loaded, which applies the limit too (requests.ts).
      get waiting() {
        return requests.offset === undefined ? Infinity : offlineLimit;
      },
      names: NAMES,
      page: Math.min(pageSize, window),
      setsAside: true,
    },
    canWrite: (session: SessionRecord) => session.canWrite && !session.isDisconnected,
    canCatchUp: () => true,
    filterOf: () => undefined,
    isCopiedTo: () => false,
    write: (copy) => host.writeCopy(copy),
    read: (_, positions) => requests.read(positions.ranges),
    save: (_, save) => requests.save(save),
    left({ message, traits, isReceived }: MessageEntry) {
      if (!traits.isStorable && !isReceived) host.dropUnstorable(message);
    },
    returnToSender: (entry: MessageEntry) => host.returnToSender(entry),
    secured() {},
    gaveUp() {},
    startTimer: runTimer('startTimer'),
    cancelTimer: runTimer('cancelTimer'),
  };
}
