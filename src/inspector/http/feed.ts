/** What pages are told while they look: a few times a second what has changed of what each of
 *  them sees. A page that reads slowly is told less often and never holds more than one event; what it misses is
 *  counted by the numbers of the entries. The recorder looks while there is somebody to tell, and for a moment after the
 *  last one, so that a page may ask anew. Not here: what a page sees (view.ts), by which way it hears of it (line.ts). @module */
import type { Line } from './line.ts';
import type { Recorder } from '../record/recorder.ts';
import { recipientFactsOf, recipientsOf } from '../views/recipients.ts';
import type { Recipients, RecipientsQuery } from '../views/recipients.ts';
import { listOf, openedOf } from '../views/view.ts';
import type { Query } from '../views/view.ts';

/** How the feed behaves. */
export interface FeedOptions {
  readonly recorder: Recorder;
  readonly clock: () => number;
  readonly intervalMs?: number;
  /** How long the recorder goes on after the last page has left. */
  readonly lingerMs?: number;
  readonly pages?: number;
}

/** Something comes at least this often, so that a connection that is dead is noticed. */
const quietTicks = 60;

interface Page {
  readonly line: Line;
  readonly query: Query;
  readonly leave: () => void;
  since: number;
  version: number;
  quiet: number;
  /** Ticks at which the page had not read what was sent before. */
  skipped: number;
}

export class Feed {
  readonly #options: FeedOptions;
  readonly #pages = new Set<Page>();
  #timer: NodeJS.Timeout | undefined;
  #linger: NodeJS.Timeout | undefined;
  #lookers = 0;
  #stopLooking: (() => void) | undefined;

  constructor(options: FeedOptions) {
    this.#options = options;
  }

  /** Whether there is room for another page. */
  get hasRoom(): boolean {
    return this.#pages.size < (this.#options.pages ?? 16);
  }

  /** Tells a page until it leaves. */
  join(line: Line, query: Query): void {
    const { recorder, intervalMs = 250 } = this.#options;
    const look = this.look();
    const close = query.open === undefined ? () => {} : recorder.open(query.open);
    const leave = (): void => {
      close();
      look();
    };
    const page: Page = { line, query, leave, since: query.since, version: -1, quiet: 0, skipped: 0 };
    this.#pages.add(page);
    recorder.readStore();
    line.whenLeft(() => this.#part(page));
    this.#timer ??= setInterval(() => this.#tick(), intervalMs).unref();
    this.#tell(page);
  }

  /** Answers about the recipients of a room's message. */
  async recipients(query: RecipientsQuery): Promise<Recipients> {
    return recipientsOf([recipientFactsOf(this.#options.recorder, query)], query);
  }

  /** Has the recorder look, until the function that is given back is called. */
  look(): () => void {
    clearTimeout(this.#linger);
    this.#stopLooking ??= this.#options.recorder.look(this.#options.clock());
    this.#lookers += 1;
    return () => {
      this.#lookers -= 1;
      if (this.#lookers === 0) this.#linger = setTimeout(() => this.#rest(), this.#options.lingerMs ?? 10_000).unref();
    };
  }

  /** Ends every page. */
  stop(): void {
    for (const page of [...this.#pages]) {
      page.line.end();
      this.#part(page);
    }
    this.#rest();
  }

  #part(page: Page): void {
    if (!this.#pages.delete(page)) return;
    page.leave();
    if (this.#pages.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  #rest(): void {
    clearTimeout(this.#linger);
    this.#stopLooking?.();
    this.#stopLooking = undefined;
  }

  #tick(): void {
    this.#options.recorder.count();
    this.#options.recorder.readStore();
    for (const page of this.#pages) this.#tell(page);
  }

  #tell(page: Page): void {
    const { recorder, clock } = this.#options;
    const { line, query } = page;
    if (line.isBehind) {
      page.skipped += 1;
      return;
    }
    if (page.version === recorder.version) {
      page.quiet += 1;
      if (page.quiet % quietTicks === 0) line.breathe();
      return;
    }
    page.version = recorder.version;
    page.quiet = 0;
    const opened = query.open === undefined ? undefined : openedOf(recorder, query.open, page.since);
    page.since = opened?.last ?? page.since;
    const told = { at: clock(), list: listOf(recorder, query), ...(query.open !== undefined && { opened: opened ?? null }), skipped: page.skipped };
    line.tell(JSON.stringify(told)); // which has no line breaks of its own
  }
}
