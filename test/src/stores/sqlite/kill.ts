/** Kills a process in the middle of its work on a store, and looks for what it was told. Not here: the process
 *  (victim.ts). @module */
import { spawn } from 'node:child_process';
import type { ChildProcessByStdio } from 'node:child_process';
import { once } from 'node:events';
import type { Readable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { expect } from 'vitest';
import type { ItemPage } from '../../../../src/core/store/node-operations.ts';
import type { Store } from '../../../../src/core/store/store.ts';

type Victim = ChildProcessByStdio<null, Readable, Readable>;

/** @param place a data directory, or the URL of a database */
export function start(task: 'write' | 'migrate' | 'index' | 'step', place: string, round = 0): Victim {
  const script = fileURLToPath(new URL('victim.ts', import.meta.url));
  return spawn(process.execPath, [script, task, place, `${round}`], { stdio: ['ignore', 'pipe', 'pipe'] });
}

/** Kills a process some milliseconds after it has told so many lines; returns all that it told. */
export async function killed(victim: Victim, lines: number, afterMs: number): Promise<string[]> {
  let told = '';
  victim.stdout.setEncoding('utf8').on('data', (text: string) => (told += text));
  let complaint = '';
  victim.stderr.setEncoding('utf8').on('data', (text: string) => (complaint += text));
  const gone = once(victim, 'close');
  while (told.split('\n').length <= lines && victim.stdout.readable)
    await Promise.race([once(victim.stdout, 'data'), gone]);
  await new Promise((resolve) => setTimeout(resolve, afterMs));
  victim.kill('SIGKILL');
  expect(await gone, complaint).toEqual([null, 'SIGKILL']);
  // What follows the last line feed was cut off by the kill.
  return told.split('\n').slice(0, -1);
}

/** The same pseudo-random numbers below 1 in every run (Park and Miller). */
function* random(seed: number): Generator<number, never> {
  for (let state = seed; ;) yield (state = (state * 48_271) % 2_147_483_647) / 2_147_483_647;
}

/** The places of one account as they must be: rounds in order, and of each round every third message
 *  from its first on, since three accounts take turns. */
function withoutGaps(places: readonly (readonly [number, number])[]): unknown {
  const rounds = [...new Set(places.map(([round]) => round))].sort((a, b) => a - b);
  return rounds.flatMap((round) => {
    const counts = places.filter((place) => place[0] === round).map(([, count]) => count);
    return counts.map((_, index) => [round, Math.min(...counts) + 3 * index]);
  });
}

/** A node has the newest items without a gap, and among them the last one that was acknowledged. */
function assertNewest(owner: string, page: ItemPage | null, published: readonly string[]): void {
  const texts = page?.items.map(({ xml }) => xml) ?? [];
  const places = texts.map((xml) => xml.split(' ').map(Number) as [number, number]);
  expect(places).toEqual(withoutGaps(places));
  const last = published.findLast((line) => line.startsWith(`item ${owner} `));
  if (last !== undefined) expect(texts.map((xml) => `item ${owner} ${xml}`)).toContain(last);
}

/** Kills a writer again and again.
 *  @returns how much there was to look for */
export async function assertKillsLoseNothing(
  place: string,
  open: () => Promise<Store>,
  assertIntact = (): void => {},
): Promise<Record<'acknowledged' | 'inArchives' | 'published', number>> {
  const numbers = random(20_260_101);
  const acknowledged: string[] = [];
  const published: string[] = [];
  let inArchives = 0;
  for (let round = 0; round < 10; round++) {
    const isEarly = round % 5 === 0;
    const lines = await killed(
      start('write', place, round),
      isEarly ? 0 : numbers.next().value * 100,
      numbers.next().value * (isEarly ? 300 : 10),
    );
    acknowledged.push(...lines.filter((line) => line !== 'open' && !line.startsWith('item ')));
    published.push(...lines.filter((line) => line.startsWith('item ')));
    const store = await open();
    const kept: string[] = [];
    for (const account of await store.perform({ op: 'account.list', domain: 'd.example' })) {
      const { messages } = await store.perform({ op: 'offline.read', account, maxBytes: Infinity });
      expect(await store.perform({ op: 'account.read', account })).toEqual({
        exists: true,
        offline: messages.length,
      });
      const places = messages.map(({ xml }) => xml.split(' ').map(Number) as [number, number]);
      expect(places).toEqual(withoutGaps(places));
      kept.push(...messages.map(({ xml }) => `${account} ${xml}`));
      const archive = await store.perform({
        op: 'archive.read',
        owner: account,
        isLast: false,
        limit: Infinity,
        maxLength: Infinity,
      });
      expect(archive?.messages.map(({ id, xml }) => [id, xml])).toEqual(
        messages.flatMap(({ archived, xml }) => (archived === undefined ? [] : [[archived, xml]])),
      );
      inArchives += archive?.messages.length ?? 0;
      assertNewest(
        account,
        await store.perform({
          op: 'item.read',
          owner: account,
          node: 'motto',
          isLast: false,
          limit: Infinity,
          maxLength: Infinity,
        }),
        published,
      );
    }
    await store.close();
    const keptLines = new Set(kept);
    expect(acknowledged.filter((line) => !keptLines.has(line))).toEqual([]);
    assertIntact();
  }
  return { acknowledged: acknowledged.length, inArchives, published: published.length };
}
