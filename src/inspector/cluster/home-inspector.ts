/** One home as the pages of all nodes see it. A querying node may die unnoticed, so each query keeps the recording on
 *  only for a while. @module */
import { PRE_AUTH } from '../../core/store/shards.ts';
import type { HomeConfig } from '../../core/store/shards.ts';
import type { MessageRow } from '../views/message.ts';
import { Holds } from '../record/holds.ts';
import type { Recorder } from '../record/recorder.ts';
import type { Subject } from '../record/subject.ts';
import { recipientFactsOf } from '../views/recipients.ts';
import type { RecipientFacts, RecipientsQuery } from '../views/recipients.ts';
import { storiesIn, storyRowOf } from '../views/story.ts';
import { listOf, messagesOf, openedOf } from '../views/view.ts';
import type { Row } from '../views/view.ts';
import type { View, ViewQuery } from './views.ts';

export class HomeInspector {
  readonly recorder: Recorder;
  readonly home: HomeConfig;
  /** The home's location, in words. */
  readonly #place: string;
  /** The suffix that distinguishes this home's keys from those of other homes. */
  readonly #mark: string;
  readonly #holds = new Holds();

  constructor(recorder: Recorder, home: HomeConfig, node: string) {
    this.recorder = recorder;
    this.home = home;
    this.#place = home.shard === PRE_AUTH ? `door of ${node}` : `shard ${home.shard} on ${node}`;
    this.#mark = home.shard === PRE_AUTH ? ` ${node}` : ` ${home.shard}.${home.epoch}`;
  }

  view({ query, about }: ViewQuery): View {
    const { recorder } = this;
    const open = this.#ownKey(query.open ?? '');
    this.#holds.hold('looking', () => recorder.look(Date.now()));
    if (open !== undefined) this.#holds.hold(`open ${open}`, () => recorder.open(open));
    recorder.count();
    if (query.joinsCopies === true) recorder.readStore();
    const { rows, messages, message, ...list } = listOf(recorder, { ...query, open });
    const opened = open === undefined ? undefined : openedOf(recorder, open, query.since);
    return {
      list: {
        ...list,
        rows: rows.map((row) => this.#row(row)),
        messages: messages.map((each) => this.#message(each)),
        ...(message && { message: this.#message(message) }),
      },
      opened: opened && { ...opened, row: this.#row(opened.row), messages: [] },
      concerned: (opened?.messages ?? (about === undefined ? [] : messagesOf(recorder, about))).map((each) =>
        this.#message(each),
      ),
    };
  }

  /** This home's rows of some messages of rooms. */
  stories(keys: readonly string[], words: readonly string[]): MessageRow[] {
    const { shownMessages, roll } = this.recorder;
    const wanted = new Set<string | undefined>(keys);
    const found = storiesIn(shownMessages.filter(({ story }) => wanted.has(story?.key)));
    return [...found.values()].map((each) => this.#message(storyRowOf(each, roll, words)));
  }

  recipients(query: RecipientsQuery): RecipientFacts {
    const facts = recipientFactsOf(this.recorder, query);
    return { ...facts, copies: facts.copies.map((repeats) => repeats.map((each) => this.#message(each))) };
  }

  /** @param key as a page knows it */
  subject(key: string): Subject | undefined {
    return this.recorder.roll.get(this.#ownKey(key) ?? '');
  }

  /** The recorder's key for a page's key; undefined where the key is another home's. */
  #ownKey(key: string): string | undefined {
    const { shard, shards } = this.home;
    const number = Number(/^message (\d{1,12})$/.exec(key)?.[1]);
    if (number % shards === shard) return `message ${Math.floor(number / shards)}`;
    return key.endsWith(this.#mark) ? key.slice(0, -this.#mark.length) : undefined;
  }

  #row(row: Row): Row {
    return { ...row, key: row.key + this.#mark, place: this.#place };
  }

  #message(message: MessageRow): MessageRow {
    const stops = message.stops.map((stop) => ({ ...stop, key: stop.key + this.#mark }));
    return { ...message, stops, n: message.n * this.home.shards + this.home.shard, place: this.#place };
  }
}
