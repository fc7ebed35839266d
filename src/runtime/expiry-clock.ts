/** The time by which stored data expires. It follows the machine's clock, but takes a jump ahead only after a day of
 *  running, since no deletion can be undone when the clock is set right. A long stop looks like such a jump, and only
 *  delays the expiry. Not here: what expires (core/kernel/expiry-time.ts, files/handler.ts). @module */
import { Element, parse } from 'ltx';
import { clockNode, ServerList } from '../core/store/server-list.ts';
import type { Store } from '../core/store/store.ts';
import { serialize } from '../core/xml/writer.ts';
import type { Log } from './log.ts';

/** The interval between two checks of the clock. */
const checkMs = 600_000;
/** By how much the clock may be ahead without a doubt. */
const toleranceMs = 3_600_000;
/** For how long the server has to run with a clock that has jumped. */
const doubtMs = 86_400_000;

/** What a check leaves for the next one, also across a restart. Times are milliseconds since the epoch. */
interface Reading {
  readonly trusted: number;
  /** The time that the clock has claimed since its jump, and for how many milliseconds of running. */
  readonly doubt?: { readonly claimed: number; readonly forMs: number };
}

/** @param elapsedMs how long the server has run since the last reading */
function nextReading(last: Reading, now: number, elapsedMs: number): Reading {
  const trusted = last.trusted + elapsedMs;
  if (now <= trusted + toleranceMs) return { trusted: now };
  if (last.doubt === undefined) return { trusted, doubt: { claimed: now, forMs: 0 } };
  // A second jump must not profit from the day that the first one has waited.
  const [claimed, forMs] = [Math.min(now, last.doubt.claimed + elapsedMs), last.doubt.forMs + elapsedMs];
  return forMs < doubtMs ? { trusted, doubt: { claimed, forMs } } : nextReading({ trusted: claimed }, now, 0);
}

/** What the clock needs of a server. */
export interface ExpiryClockOptions {
  readonly store: Store;
  readonly domain: string;
  readonly log: Log;
  /** Milliseconds since the epoch; `Date.now` unless given. */
  readonly clock?: () => number;
}

export class ExpiryClock {
  readonly #list: ServerList;
  readonly #log: Log;
  readonly #clock: () => number;
  #reading: Reading;
  /** The age of the process at that reading, in seconds, which no setting of the clock changes. */
  #readAt = process.uptime();
  #timer: NodeJS.Timeout | undefined;

  private constructor({ store, domain, log, clock = Date.now }: ExpiryClockOptions) {
    this.#list = new ServerList(store, domain, clockNode, 1);
    this.#log = log;
    this.#clock = clock;
    this.#reading = { trusted: clock() };
  }

  /** Goes on from the reading that the store has. Without one, the clock is believed; if the store fails, doubted. */
  static async open(options: ExpiryClockOptions): Promise<ExpiryClock> {
    const clock = new ExpiryClock(options);
    const [item] = await clock.#list.read().catch(() => [{ at: 0, xml: '<clock/>' }]);
    if (item !== undefined) {
      const { claimed, ms } = parse(item.xml).attrs;
      const doubt = claimed !== undefined && { doubt: { claimed: Number(claimed), forMs: Number(ms) } };
      clock.#reading = { trusted: item.at, ...doubt };
    }
    clock.#check();
    return clock;
  }

  /** The latest time that is believed until the next check, in milliseconds since the epoch. */
  get limit(): number {
    return this.#reading.trusted + checkMs + toleranceMs;
  }

  /** The time by which data expires now, in milliseconds since the epoch. */
  now(): number {
    return Math.min(this.#clock(), this.limit);
  }

  /** Checks the clock until `stop`.
   *  @param tell gets the limit now, and after each check */
  start(tell: (limit: number) => void): void {
    tell(this.limit);
    this.#timer = setTimeout(() => {
      this.#check();
      this.start(tell);
    }, checkMs).unref();
  }

  stop(): void {
    clearTimeout(this.#timer);
  }

  /** A reading that the store refuses only makes the next start more careful. */
  #check(): void {
    const before = this.#readAt;
    this.#readAt = process.uptime();
    const elapsedMs = Math.round(1_000 * (this.#readAt - before));
    const wasDoubted = this.#reading.doubt !== undefined;
    const { trusted, doubt } = (this.#reading = nextReading(this.#reading, this.#clock(), elapsedMs));
    if (doubt !== undefined && !wasDoubted) {
      const aheadHours = Math.round((doubt.claimed - trusted) / 3_600_000);
      this.#log.info({ aheadHours }, 'the clock has jumped, or the server was stopped; expiry catches up in a day');
    }
    const xml = serialize(new Element('clock', doubt && { claimed: `${doubt.claimed}`, ms: `${doubt.forMs}` }));
    void this.#list
      .write({ id: 'reading', at: Math.floor(trusted), xml })
      .catch((err: unknown) => this.#log.debug({ err }, 'the reading of the clock could not be stored'));
  }
}
