/** What a log asks of `stepAccount`, which has no archive, privacy lists or carbons. Not here: the contract
 *  (../inbox/state.ts), the store (requests.ts). @module */
import { Reader } from '../inbox/state.ts';
import type { Copy, Inbox, InboxTimer, Ports, ReaderTimer } from '../inbox/state.ts';
import { delayOf } from '../inbox/steps.ts';
import { whetherToFull } from '../whether.ts';
import { timerOf } from './records.ts';
import type { MessageEntry, SessionRecord } from './records.ts';
import type { LogRequests, RequestHost } from './requests.ts';

/** How many resourceparts the ledger remembers. */
const NAMES = 32;

export const logTimerOf = (timer: string): string => `${timer} log`;

interface LogHost extends RequestHost {
  readonly requests: LogRequests;
  writeCopy(copy: Copy): void;
  dropUnstorable(message: unknown): void;
  returnToSender(entry: MessageEntry): void;
}

/** Whether a message that is never stored goes back when its session ends (RFC 6121 §8.5.3.2.1). */
const isOwedError = ({ hadAddress, arrival: { isForTheMoment, routingType } }: MessageEntry): boolean =>
  hadAddress && !isForTheMoment && whetherToFull(routingType, undefined, []).reach === 'bounce';

export function portsOf(host: LogHost): Ports {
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
      hasOneLimit: true,
      setsAside: true,
    },
    canWrite: (session: SessionRecord) => session.canWrite && !session.isDisconnected,
    canCatchUp: () => true,
    filterOf: () => undefined,
    isCopiedTo: () => false,
    write: (copy) => host.writeCopy(copy),
    read: (_, positions) => requests.read(positions.ranges),
    save: (_, save) => requests.save(save),
    left(entry: MessageEntry) {
      if (entry.traits.isStorable || entry.isReceived) return;
      if (isOwedError(entry)) host.returnToSender(entry);
      else host.dropUnstorable(entry.message);
    },
    returnToSender: (entry: MessageEntry) => host.returnToSender(entry),
    secured() {},
    gaveUp() {},
    startTimer: runTimer('startTimer'),
    cancelTimer: runTimer('cancelTimer'),
  };
}
