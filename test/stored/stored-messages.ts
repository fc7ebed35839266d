/** The stored messages of a release's tables, and the check that a store has them in its logs. @module */
import { expect } from 'vitest';
import { includes } from '../../machines/inbox/ranges.ts';
import type { BareJid } from '../../machines/vocabulary.ts';
import { addressed } from '../../src/core/store/shared-operations.ts';
import type { Store } from '../../src/core/store/store.ts';
import { behind } from '../../src/stores/ledger.ts';

type Row = Readonly<Record<string, unknown>>;

/** Reads the tables themselves, so that no code of today's stores has a say in what is expected. */
export async function storedIn(query: (sql: string) => Promise<readonly Row[]>) {
  // The first releases lack these tables.
  const find = async (table: string, condition: string): Promise<Row | undefined> =>
    (await query(`SELECT * FROM ${table} WHERE ${condition}`).catch(() => []))[0];
  const stored = [];
  for (const owner of await query('SELECT * FROM account WHERE id IN (SELECT account FROM offline) ORDER BY id')) {
    const [account, own] = [owner['jid'] as BareJid, `account = ${Number(owner['id'])}`];
    const messages = [];
    for (const row of await query(`SELECT * FROM offline WHERE ${own} ORDER BY sequence`)) {
      const [sequence, at] = [Number(row['sequence']), Number(row['at'])];
      const aside = await find('aside', `${own} AND sequence = ${sequence}`);
      const archived = row['archived'] ? await find('archive', `id = ${Number(row['archived'])}`) : undefined;
      const shared = row['shared'] ? await find('offline_text', `id = ${Number(row['shared'])}`) : undefined;
      const xml = shared ? addressed(shared['xml'] as string)(account) : (archived ?? row)['xml'];
      const had = aside && (JSON.parse(aside['had'] as string) as string[]).sort();
      messages.push({ sequence, at, xml, had, asideAt: aside && Number(aside['at']) });
    }
    stored.push({ account, head: Number(owner['offline_sequence']), messages });
  }
  expect(stored).not.toEqual([]);
  return stored;
}

export async function expectStored(store: Pick<Store, 'perform'>, stored: Awaited<ReturnType<typeof storedIn>>) {
  for (const { account, head, messages: expected } of stored) {
    const ledger = (await store.perform({ op: 'inbox.load', account }))!;
    const { messages } = await store.perform({ op: 'inbox.read', account, positions: behind(0), maxBytes: 1e9 });
    const found = messages.map(({ sequence, at, xml, asideAt }) => {
      const has = (positions: typeof ledger.open): boolean => includes(positions, sequence);
      expect(has(ledger.open)).toBe(!has(ledger.aside));
      const had = ledger.had.flatMap(([name, positions]) => (has(positions) ? name : []));
      return { sequence, at, xml, asideAt, had: has(ledger.aside) ? had.sort() : undefined };
    });
    expect([ledger.head, found]).toEqual([head, expected]);
    const { offline } = await store.perform({ op: 'account.read', account });
    expect(offline).toBe(expected.filter(({ had }) => had === undefined).length);
  }
}
