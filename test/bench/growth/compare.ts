/** The same work on a small store and on a large one, beside the goals for their ratio. Both servers run at once and
 *  take turns, so other load on the machine meets both alike. @module */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { microsOf } from '../load/process.ts';
import { show, table } from '../report.ts';
import { filledStore, type Database } from './filled.ts';
import { latenciesOf, maintenances } from './maintenance.ts';
import { operationCases, operatorCases, settingsOfCases } from './operations.ts';
import { requestCases } from './requests.ts';
import { mostCalls, Subject, type Case } from './subject.ts';

export interface Comparison {
  readonly database: Database;
  /** The accounts of the large store. */
  readonly accounts: number;
  /** Which rows are measured, by their names. */
  readonly only: RegExp;
  /** For how long each latency is measured. */
  readonly ms: number;
  /** How many rounds count, five at most. One more comes first, and warms the server up. */
  readonly rounds: number;
  readonly folder: string;
  readonly keep: string;
  readonly say: (line: string) => void;
}

const smallAccounts = 1_000;
const goals = { work: 2, start: 1.5, latency: 2 };
const mostRounds = 6;
const callsOfRound = mostCalls / mostRounds;
/** A round of slow calls ends early. */
const longestRoundMs = 500;

const quantile = (values: readonly number[], share: number): number =>
  values.toSorted((a, b) => a - b)[Math.floor(values.length * share)] ?? NaN;

export function rowOf(name: string, goal: number, [base = [], grown = []]: readonly (readonly number[])[]): string[] {
  const [before, after] = [quantile(base, 0.5), quantile(grown, 0.5)];
  const ratio = after / before;
  return [name, show(before), show(after), ratio.toFixed(2), `≤ ${goal}`, ratio <= goal ? 'yes' : 'NO'];
}

/** @param awaitsRest for calls whose work in the background takes long
 *  @returns the processor time of one call in milliseconds, that of the database included */
export async function roundOf(subject: Subject, prepare: Case, round: number, awaitsRest = false): Promise<number> {
  const numbers = Array.from({ length: callsOfRound }, (_, n) => n * mostRounds + round);
  const calls = await Promise.all(numbers.map(async (n) => prepare(subject, n)));
  const processes = subject.processes();
  // What a call leaves to the background, such as its audit record, belongs to it.
  const settled = (): Promise<number> => sleep(20).then(() => microsOf(processes));
  const [before, end] = [await settled(), performance.now() + longestRoundMs];
  let count = 0;
  for (const call of calls)
    if (count === 0 || awaitsRest || performance.now() < end) await call().then(() => (count += 1));
  if (awaitsRest) await subject.rest();
  const micros = (await settled()) - before;
  await subject.logOut();
  return micros / 1000 / count;
}

/** Measures in turns, and begins each round with the other server.
 *  @returns the values of each server */
export async function inTurns<T>(
  both: readonly Subject[],
  rounds: number,
  measure: (subject: Subject, round: number) => Promise<T>,
) {
  const values = new Map(both.map((subject) => [subject, [] as T[]]));
  for (let round = 0; round < Math.min(rounds + 1, mostRounds); round += 1)
    for (const subject of round % 2 === 0 ? both : both.toReversed())
      values.get(subject)?.push(await measure(subject, round));
  return [...values.values()].map((each) => each.slice(1));
}

async function startRows(both: readonly Subject[], rounds: number): Promise<string[][]> {
  const starts = await inTurns(both, rounds, (subject) => subject.start().finally(() => subject.stop()));
  const measures = { readyMs: 'start, ms', cpuMs: 'start, ms of processor time', memoryMiB: 'idle memory, MiB' };
  return Object.entries(measures).map(([key, name]) =>
    rowOf(
      name,
      goals.start,
      starts.map((each) => each.map((start) => start[key as keyof typeof measures])),
    ),
  );
}

/** Measures one database. A row that fails sets the exit status.
 *  @returns the tables */
export async function compareStores(comparison: Comparison): Promise<string> {
  const { database, accounts, only, ms, rounds, folder, keep, say } = comparison;
  const both: Subject[] = [];
  async function rowsOf<T>(all: Iterable<readonly [string, T]>, measure: (name: string, each: T) => Promise<string[]>) {
    const rows: string[][] = [];
    for (const [name, each] of [...all].filter(([title]) => only.test(title))) {
      const row = await measure(name, each).catch(async (error: unknown) => {
        process.exitCode = 1;
        say(`${name}: ${(error as Error).message}`);
        await Promise.all(both.map((subject) => subject.logOut()));
        return [name, '', '', '', '', 'FAILED'];
      });
      say(`${database}: ${row.join('  ')}`);
      rows.push(row);
    }
    return rows;
  }
  try {
    for (const [name, size] of Object.entries({ small: smallAccounts, large: accounts })) {
      say(`${database}: a store of ${show(size)} accounts`);
      both.push(new Subject(await filledStore(database, size, { data: join(folder, database, name, 'data'), keep })));
    }
    const starts = only.test('start') ? await startRows(both, rounds) : [];
    for (const row of starts) say(`${database}: ${row.join('  ')}`);
    for (const subject of both) await subject.start();
    const work = await rowsOf([...requestCases, ...operatorCases, ...operationCases], async (name, prepare) => {
      const settings = settingsOfCases[name];
      for (const subject of settings === undefined ? [] : both)
        await subject.stop().then(() => subject.start(settings));
      return rowOf(name, goals.work, await inTurns(both, rounds, (subject, round) => roundOf(subject, prepare, round)));
    });
    const [small, large] = both as [Subject, Subject];
    await small.stop();
    const latencies = await rowsOf(Object.entries(maintenances), async (name, maintenance) => {
      const measured = await latenciesOf(large, maintenance, ms);
      return [...rowOf(name, goals.latency, measured), ...measured.map((each) => show(quantile(each, 0.99)))];
    });
    const [sizes, verdict] = [[smallAccounts, accounts].map(show), ['ratio', 'goal', 'met']];
    return [
      table([database, ...sizes, ...verdict], starts),
      table(['processor time of a call, ms', ...sizes, ...verdict], work),
      table(['median latency of chat, ms', 'without', 'beside', ...verdict, 'p99 without', 'p99 beside'], latencies),
    ].join('\n\n');
  } finally {
    for (const subject of both) await subject.stop().then(() => subject.store.cluster?.dispose());
  }
}
