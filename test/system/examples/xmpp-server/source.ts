/** Loads docs/examples/xmpp-server.ts, with the timers and sockets of a test. @module */
import { readFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { DatabaseSync } from 'node:sqlite';
import { Element, parse } from 'ltx';
import * as machines from '../../../../machines/index.ts';
import { slowed } from '../../../../properties/guarantees/stanza-host/slowed.ts';
import { stanzaHostOn } from '../../../../src/account-host/stanzas/host.ts';
import { driverOf } from '../../../../src/account-host/stores/sqlite-driver.ts';
import type { MakeAccounts } from '../../../src/account-host/stanzas/faults.ts';

export const source = readFileSync(new URL('../../../../docs/examples/xmpp-server.ts', import.meta.url), 'utf8');

/** @throws Error if the example does not have the text */
export function variant(right: string, wrong: string, text = source): string {
  if (!text.includes(right)) throw new Error(`The example does not have: ${right}`);
  return text.replace(right, wrong);
}

/** What the example takes from its platform. */
export interface Platform<Timeout> {
  setTimeout(run: () => void, delayMs: number): Timeout;
  clearTimeout(timeout: Timeout): void;
  /** Has the store answer later; without it, it answers at once. */
  later?(run: () => void): void;
  /** In milliseconds since the epoch. */
  now(): number;
}

/** What the example uses of a WebSocket. */
export interface Socket {
  send(xml: string): void;
  close(): void;
  terminate?(): void;
  on(event: string, listener: (data?: unknown) => void): unknown;
}

/** A store on a connection would wait for the real event loop before each commit, and one in a Durable Object doesn't.
 *  Here `later` makes the store answer late. */
const asDurableObject = (connection: DatabaseSync): Parameters<typeof machines.sqliteAccountsStore>[0] => ({
  sql: {
    exec(sql, ...values) {
      const rows = sql.includes(';') ? (connection.exec(sql), []) : connection.prepare(sql).all(...values);
      return { toArray: () => rows };
    },
  },
  transactionSync: (change) => driverOf(connection).transaction(change),
});

/** @param makeAccounts gives the stanza host its accounts
 *  @returns a function that starts a new server, and returns how that accepts a socket */
export function compile(
  text: string,
  makeAccounts: MakeAccounts = machines.createAccounts,
): <Timeout>(platform: Platform<Timeout>, database?: DatabaseSync) => (socket: Socket) => void {
  const body = text.slice(0, text.indexOf('// Bun has SQLite')).replace(/^import .*|^export /gm, '');
  const imports = { ...machines, Element, parse, setTimeout };
  const load = new Function(
    ...Object.keys(imports),
    `${stripTypeScriptTypes(body)}; return { accept, start, sqliteStore };`,
  );
  return (platform, database = new DatabaseSync(':memory:')) => {
    const { accept, start, sqliteStore } = load(
      ...Object.values({
        ...imports,
        createStanzaHost: (options: machines.StanzaHostOptions<Element>) =>
          stanzaHostOn(makeAccounts, { ...options, clock: platform }),
        sqliteAccountsStore: (connection: DatabaseSync, options: machines.SqlAccountsStoreOptions) =>
          machines.sqliteAccountsStore(asDurableObject(connection), { ...options, clock: platform }),
        setTimeout: (run: (value: unknown) => void, delayMs: number, value: unknown) =>
          platform.setTimeout(() => run(value), delayMs),
      }),
    );
    start(platform.later ? slowed(sqliteStore(database), platform.later) : sqliteStore(database));
    return accept;
  };
}
