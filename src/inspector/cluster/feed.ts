/** The feed of a cluster's pages: all nodes are polled for each page while it is open. Not here: the same for one core
 *  (../http/feed.ts). @module */
import { setTimeout as sleep } from 'node:timers/promises';
import type { AskAll } from '../../cluster/node/admin-queries.ts';
import type { Line } from '../http/line.ts';
import { kinds } from '../record/subject.ts';
import type { Recipients, RecipientsQuery } from '../views/recipients.ts';
import type { Query, Row } from '../views/view.ts';
import type { Questions } from './questions.ts';
import { recipientsAcross, withWholeStories } from './stories.ts';
import { merged } from './views.ts';
import type { ViewQuery } from './views.ts';

const intervalMs = 400;
const mostPages = 16;
/** The deepest row that a page can show: each node sends all rows up to it. */
const mostRows = 1_000;

export class ClusterFeed {
  readonly #ask: AskAll<Questions>;
  readonly #lines = new Set<Line>();

  constructor(ask: AskAll<Questions>) {
    this.#ask = ask;
  }

  get hasRoom(): boolean {
    return this.#lines.size < mostPages;
  }

  /** Sends updates to a page until it is closed. */
  join(line: Line, query: Query): void {
    this.#lines.add(line);
    line.whenLeft(() => this.#lines.delete(line));
    this.#follow(line, query).catch(() => line.end());
  }

  recipients(query: RecipientsQuery): Promise<Recipients> {
    return recipientsAcross(this.#ask, query);
  }

  stop(): void {
    for (const line of this.#lines) line.end();
    this.#lines.clear();
  }

  async #follow(line: Line, query: Query): Promise<void> {
    let asked: ViewQuery = {
      query: { ...query, offset: 0, limit: Math.min(query.offset + query.limit, mostRows) },
      about: undefined,
    };
    const window = { ...query, limit: Math.max(0, asked.query.limit - query.offset) };
    let last = '';
    for (let skipped = 0; this.#lines.has(line); await sleep(intervalMs, undefined, { ref: false })) {
      if (line.isBehind) {
        skipped += 1;
        continue;
      }
      const { answers, silent } = await this.#ask('inspector.view', asked);
      const { list: found, opened, concerned } = merged([...answers.values()], window);
      const list = await withWholeStories(this.#ask, found, query.words, silent);
      if (!this.#lines.has(line)) return;
      if (opened !== undefined) asked = { query: { ...asked.query, since: opened.last }, about: aboutOf(opened.row) };
      // The error of the message that is open is among the messages of its sender.
      if (list.message) asked = { ...asked, about: { name: list.message.from, kind: 'session' } };
      // What is not found may be on a node that is silent.
      const isGone = query.open !== undefined && silent.length === 0;
      const told = {
        list,
        silent,
        skipped,
        ...(opened === undefined ? isGone && { opened: null } : { opened: { ...opened, messages: concerned } }),
      };
      const text = JSON.stringify(told);
      if (text === last) line.breathe();
      else line.tell(JSON.stringify({ at: Date.now(), ...told }));
      last = text;
    }
  }
}

const aboutOf = ({ key, name }: Row): ViewQuery['about'] => ({
  name,
  kind: kinds.find((kind) => key.startsWith(`${kind} `)) ?? 'session',
});
