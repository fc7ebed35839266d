/** What the proofs, the explorer and the two guarantees say of a machine whose source is changed. The proofs read the
 *  table that is derived from that text, and the others run it. Not here: how it is changed (generate.ts). @module */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import ts from 'typescript';
import { machineFile } from '../../../machines/catalogue.ts';
import type { CatalogueEntry } from '../../../machines/catalogue.ts';
import { readExpressions } from '../../../src/machine-formats/source/machine.ts';
import { tableOf } from '../../../src/machine-formats/table.ts';
import type { Table } from '../../../src/machine-formats/table.ts';
import { entryOf } from '../../checker/machines/alone.ts';
import { registerTable } from '../../prove/formula-table.ts';
import { prove } from '../../prove/induction.ts';
import type { Solver } from '../../prove/solver.ts';
import { provedTheorems } from '../../prove/theorems.ts';
import { root } from '../code/fault.ts';
import type { Trial } from '../run.ts';
import { fileOf } from './generate.ts';
import type { SourceMutant } from './generate.ts';

type Source = Pick<SourceMutant, 'machine' | 'source'>;

/** The table that is exported for a text in place of a machine's file.
 *  @param entry the machine of that text, if it has other states or transitions */
export function exportOf({ machine, source }: Source, entry = entryOf(machine)): Table {
  const own = machineFile(machine);
  const read = (name: string): string => (name === own ? source : readFileSync(join(root, name), 'utf8'));
  return tableOf(entry, readExpressions(own, read, entry.step.machine));
}

/** Runs a text in place of a machine's file, beside the real machine. */
export async function load({ machine, source }: Source): Promise<CatalogueEntry> {
  const file = pathToFileURL(fileOf(machine));
  const urlOf = (name: string): string => (name.startsWith('.') ? new URL(name, file).href : import.meta.resolve(name));
  const code = ts
    .transpile(source, { target: ts.ScriptTarget.ESNext, removeComments: true })
    .replaceAll(/(?<=^import .* from )'(.*)'/gm, (_, name: string) => JSON.stringify(urlOf(name)));
  const exported = (await import(`data:text/javascript,${encodeURIComponent(code)}`)) as object;
  const step = Object.values(exported).find(
    (each) => typeof each === 'function' && 'machine' in each,
  ) as CatalogueEntry['step'];
  const entry = entryOf(machine, { [machine]: step });
  registerTable(step, exportOf({ machine, source }, entry));
  return entry;
}

/** The name of the first of some theorems whose proof fails; undefined when all are proved. */
export async function unproved(
  ask: Solver,
  theorems = provedTheorems,
  entry?: CatalogueEntry,
): Promise<string | undefined> {
  const substitutes = entry === undefined ? {} : { [entry.name]: entry.step };
  for (const theorem of theorems)
    if ((await prove(ask, theorem, { substitutes })).failing !== undefined) return theorem.name;
  return undefined;
}

const closest: Readonly<Record<string, string>> = {
  session: 'T3.unacked',
  presence: 'T1.a',
  route: 'T2.c',
  visit: 'T2.owed',
};

/** The theorem that says most about a machine. It fails for most mutants, so it is tried first. */
export const closestTo = (machine: string) => provedTheorems.filter(({ name }) => name === closest[machine]);

/** What can become of a mutant. */
export const fates = {
  refuted: 'fail a proof',
  same: "can't be told from the machine by the explorer",
  harmless: 'behave otherwise, and break no guarantee',
  MISSED: 'break a guarantee, and are still proved',
  UNEXPORTED: 'leave the export as it is',
} as const;
export type Fate = keyof typeof fates;

/** Of all checks, the statements of T1 and T2. */
const isGuarantee = (statement: string): boolean => /^T[12]\b/.test(statement);

/** The fate of a mutant, with the proof that fails or the statements that it breaks.
 *  @param keeps the last judge, for a mutant in which the explorer sees a difference and no broken guarantee */
export async function fateOf(
  ask: Solver,
  mutant: SourceMutant,
  trial: Trial,
  keeps?: typeof keepsGuarantees,
): Promise<readonly [Fate, ...by: readonly string[]]> {
  if (isDeepStrictEqual(exportOf(mutant), tableOf(entryOf(mutant.machine)))) return ['UNEXPORTED'];
  const entry = await load(mutant);
  const first = await unproved(ask, closestTo(mutant.machine), entry);
  if (first !== undefined) return ['refuted', first];
  const verdict = trial.verdictOf({ ...mutant, step: entry.step, operator: '', isSameTable: false, merged: [] });
  if (verdict.fate === 'equivalent in scope') return ['same'];
  const broken = new Set(verdict.fate === 'killed' ? [verdict, ...verdict.killers].map((each) => each.statement) : []);
  const isOfExplorer = [...broken].some(isGuarantee);
  if (!isOfExplorer && keeps?.(mutant) !== false) return ['harmless', ...broken];
  const other = await unproved(ask, provedTheorems, entry);
  return other === undefined ? ['MISSED', ...(isOfExplorer ? broken : ['npm run guarantees'])] : ['refuted', other];
}

/** Whether `npm run guarantees -- --seed 1` succeeds on servers that have the mutant. */
export function keepsGuarantees({ name }: SourceMutant): boolean {
  const env = {
    ...process.env,
    WAYSTATE_SOURCE_MUTANT: name,
    NODE_OPTIONS: `--import=${import.meta.resolve('./hook.ts')}`,
  };
  const args = ['properties/guarantees/run.ts', '--seed', '1'];
  return spawnSync(process.execPath, args, { cwd: root, env, stdio: 'ignore' }).status === 0;
}
