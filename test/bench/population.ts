/** Fills a data directory before a server has it: accounts, contacts and messages by the hundred thousand, which would
 *  take hours over the wire. All have one password, hashed once. @module */
import { parseBare } from '../../src/core/stanzas/jid.ts';
import type { BareJid } from '../../machines/vocabulary.ts';
import type { StoreReply, StoreRequest } from '../../src/core/store/store.ts';
import { deriveCredentials } from '../../src/runtime/sasl/credentials.ts';
import { sqliteStore } from '../../src/stores/sqlite/sqlite.ts';
import type { EmbeddedStore } from '../../src/stores/sqlite/sqlite.ts';
import { PASSWORD } from './load/job.ts';

/** What is asked of the store before its first answer is awaited. */
const AT_ONCE = 2_000;
/** The least: a log-in with PLAIN then costs little beside what is measured. */
const ITERATIONS = 4_096;

const bare = (localpart: string): BareJid => {
  const jid = parseBare(`${localpart}@localhost`);
  if (jid === undefined) throw new Error(`${localpart} is no name of an account`);
  return jid;
};

/** Those who live in a data directory.
 *  @example
 *  const population = await Population.in(directory);
 *  await population.settle(['romeo', 'juliet']);
 *  await population.befriend([['romeo', 'juliet']]);
 *  await population.leave(); */
export class Population {
  readonly #store: EmbeddedStore;

  private constructor(store: EmbeddedStore) {
    this.#store = store;
  }

  static async in(directory: string): Promise<Population> {
    return new Population(await sqliteStore({ directory, synchronous: 'normal' }));
  }

  /** Creates accounts. */
  async settle(localparts: readonly string[]): Promise<void> {
    const credentials = await deriveCredentials(PASSWORD, ITERATIONS);
    await this.#perform(localparts, (localpart) => [{ op: 'account.create', account: bare(localpart), credentials }]);
  }

  /** Makes subscriptions of both to both. */
  async befriend(pairs: readonly (readonly [string, string])[]): Promise<void> {
    const record = (jid: string): Extract<StoreRequest, { op: 'roster.write' }>['record'] => ({
      jid: bare(jid),
      groups: [],
      subscription: 'both',
      approved: false,
      listed: true,
    });
    await this.#perform(pairs, ([one, other]) => [
      { op: 'roster.write', account: bare(one), record: record(other) },
      { op: 'roster.write', account: bare(other), record: record(one) },
    ]);
  }

  /** Leaves a message for each of these; who is named twice gets two.
   *  @param xml the message, by its place in the list */
  async write(localparts: readonly string[], xml: (n: number) => string): Promise<void> {
    const at = Date.now();
    await this.#perform(localparts, (localpart, n) => [
      { op: 'offline.append', account: bare(localpart), at, xml: xml(n), limit: Infinity },
    ]);
  }

  /** Finishes; a server can have the directory then. */
  leave(): Promise<void> {
    return this.#store.close();
  }

  async #perform<T>(items: readonly T[], requests: (item: T, n: number) => readonly StoreRequest[]): Promise<void> {
    for (let from = 0; from < items.length; from += AT_ONCE) {
      const asked = items.slice(from, from + AT_ONCE).flatMap((item, i) => requests(item, from + i));
      await Promise.all(asked.map((request): Promise<StoreReply> => this.#store.perform(request)));
    }
  }
}
