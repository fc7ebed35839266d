/** Fills a data directory before a server has it: accounts, contacts and messages by the hundred thousand, which would
 *  take hours over the wire. All have one password, hashed once. @module */
import { parseBare } from '../../src/core/stanzas/jid.ts';
import type { BareJid } from '../../machines/vocabulary.ts';
import type { StoreReply, StoreRequest } from '../../src/core/store/store.ts';
import { groupNodes } from '../../src/core/accounts/group-entries.ts';
import { deriveCredentials } from '../../src/runtime/sasl/credentials.ts';
import { firstAt } from '../../src/stores/archive.ts';
import { sqliteStore } from '../../src/stores/sqlite/sqlite.ts';
import type { EmbeddedStore } from '../../src/stores/sqlite/sqlite.ts';
import { PASSWORD } from './load/job.ts';

/** What is asked of the store before its first answer is awaited. */
const AT_ONCE = 2_000;
/** The least: a log-in with PLAIN then costs little beside what is measured. */
export const ITERATIONS = 4_096;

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

/** The rows of one script. PostgreSQL slows down when one transaction changes the count of rooms very often. */
const PER_SCRIPT = 1_000;
const ROOMS = 'rooms.localhost';
const NICK = 'http://jabber.org/protocol/nick';

/** A text in SQL, in which each `{{expression}}` is replaced by its value. */
const text = (template: string): string => `'${template.replaceAll(/\{\{(.*?)\}\}/g, "' || ($1) || '")}'`;
const json = (value: object): string => text(JSON.stringify(value));

/** The SQL that fills an empty store, for SQLite and PostgreSQL alike. Each account `userN` has four contacts, a vCard,
 *  a published nick, eight archived messages, and the room `roomN` with three members and two messages. Every second
 *  account has a display name, and every tenth a waiting message and a public room. The account `hoarder` has as many
 *  further messages as there are accounts.
 *  @param until the messages are from the ten days before this time, in milliseconds since the epoch */
export async function* grownStore(accounts: number, until: number): AsyncGenerator<string> {
  function* inserting(table: string, values: string, count = accounts): Generator<string> {
    const step = table.startsWith('room') ? PER_SCRIPT : 100 * PER_SCRIPT;
    for (let from = 0; from < count; from += step)
      yield `WITH RECURSIVE series (n) AS (
        SELECT CAST(${from} AS bigint) UNION ALL SELECT n + 1 FROM series WHERE n + 1 < ${Math.min(from + step, count)})
        INSERT INTO ${table} SELECT ${values} FROM series`;
  }
  const near = (offset: string | number, n = 'n'): string => `(${n} + ${accounts} + ${offset}) % ${accounts}`;
  const user = (offset: string | number = 0, n = 'n'): string => `user{{${near(offset, n)}}}@localhost`;
  const keys = JSON.stringify(await deriveCredentials(PASSWORD, ITERATIONS));
  // Rows get their ids in this order: N + 1 for userN, and behind those for roomN or the hoarder.
  yield* inserting('account (jid, roster_version, offline_sequence)', `${text(user())}, 1, 1`);
  yield "INSERT INTO account (jid, roster_version, offline_sequence) VALUES ('hoarder@localhost', 0, 0)";
  yield* inserting('credentials', `n + 1, '${keys}'`, accounts + 1);
  for (const jid of [-2, -1, 1, 2].map((offset) => user(offset))) {
    const record = { jid, groups: [], subscription: 'both', approved: false, listed: true };
    yield* inserting('roster', `n + 1, ${text(jid)}, ${json(record)}`);
  }
  yield* inserting('document', `n + 1, 'vcard-temp', '', ${text('<vCard xmlns="vcard-temp"><FN>{{n}}</FN></vCard>')}`);

  const [nodes, items] = ['node (owner, name, record, people)', 'item (node, id, publisher, at, xml)'];
  yield* inserting(nodes, `${text(user())}, '${NICK}', '{"options":{}}', 0`);
  yield* inserting(items, `n + 1, 'current', ${text(user())}, ${until}, '<nick xmlns="${NICK}">N</nick>'`);
  yield* inserting(nodes, `'localhost', '${groupNodes.entries}', '{"options":{"access_model":["whitelist"]}}', 0`, 1);
  const name = text(`<name xmlns="${groupNodes.entries}">Person {{n * 2}}</name>`);
  yield* inserting(items, `${accounts + 1}, ${text('user{{n * 2}} ')}, 'localhost', ${until}, ${name}`, accounts / 2);

  const room = `room{{n}}@${ROOMS}`;
  const affiliations = [0, 1, 2].map((n) => ({ jid: user(n), affiliation: n === 0 ? 'owner' : 'member' }));
  const options = {
    'muc#roomconfig_persistentroom': ['1'],
    'muc#roomconfig_membersonly': ['1'],
    'muc#roomconfig_publicroom': ['{{CASE n % 10 WHEN 0 THEN 1 ELSE 0 END}}'],
  };
  const isPublic = "{{CASE n % 10 WHEN 0 THEN 'true' ELSE 'false' END}}";
  const listing = text(`{"room":"${room}","creator":"localhost","name":"","isPublic":${isPublic}}`);
  yield* inserting('room', `${text(room)}, ${json({ room, creator: 'localhost', options, affiliations })}, ${listing}`);

  for (const table of ['owner (jid)', 'peer (jid)']) {
    yield* inserting(table, text(user()));
    yield* inserting(table, text(room));
    yield* inserting(table, "'hoarder@localhost'", 1);
  }
  const message = (type: string, from: string, to: string): string =>
    text(
      `<message xmlns="jabber:client" type="${type}" from="${from}" to="${to}" id="m{{n}}">`
        + `<body>${'word '.repeat(20)}</body></message>`,
    );
  const turns = 11;
  const [first, turnLength] = [firstAt(until - 10 * 86_400_000), Math.floor(firstAt(10 * 86_400_000) / turns)];
  // In each turn every owner gets one message, so the messages of one archive lie far apart, as they do in life.
  for (let turn = 0; turn < turns; turn += 1) {
    const id = `${first + turn * turnLength} + n * ${Math.floor(turnLength / accounts)}`;
    const side = turn % 2 === 0 ? 1 : -1;
    const [owner, peer, resource, sender, xml] =
      turn < 8
        ? ['n + 1', `${near(side)} + 1`, "'phone'", 'NULL', message('chat', `${user(side)}/phone`, user())]
        : turn < 10
          ? [
              `n + ${accounts + 1}`,
              `n + ${accounts + 1}`,
              "'me'",
              text(user()),
              message('groupchat', `${room}/me`, room),
            ]
          : [
              2 * accounts + 1,
              'n % 20 + 1',
              "'phone'",
              'NULL',
              message('chat', user(0, 'n % 20'), 'hoarder@localhost'),
            ];
    yield* inserting(
      'archive (id, owner, peer, resource, sender, xml)',
      [id, owner, peer, resource, sender, xml].join(),
    );
  }
  const waiting = message('chat', user(1, 'n * 10'), user(0, 'n * 10'));
  yield* inserting('offline (account, sequence, at, xml)', `n * 10 + 1, 1, ${until}, ${waiting}`, accounts / 10);
  yield 'UPDATE account SET offline_waiting = 1 WHERE id IN (SELECT account FROM offline)';
}
