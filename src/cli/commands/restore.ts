/** `waystate store restore`: replaces the data of a stopped server with a backup, and keeps the old data. All of the
 *  backup is copied and checked before anything is replaced. Not here: the renames, and what follows an interruption
 *  (src/stores/sqlite/replacement.ts). @module */
import { existsSync, renameSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { syncDirectory } from '../../stores/directory.ts';
import { isOwned, lockDirectory } from '../../stores/sqlite/owner.ts';
import { isBeingReplaced, recordReplacement, settleReplacement, stagingIn } from '../../stores/sqlite/replacement.ts';
import type { Replacement } from '../../stores/sqlite/replacement.ts';
import { migrate } from '../../stores/sqlite/schema.ts';
import { busy, codeOf, databaseFile } from '../../stores/sqlite/sqlite-database.ts';
import { tablesOf } from '../../stores/sqlite/sqlite-tables.ts';
import { copyTables, type Tables } from '../../stores/tables.ts';
import {
  databaseEntry,
  daysIn,
  filesIn,
  journalEntries,
  otherEntries,
  readChecksums,
  uploadsEntry,
} from '../backup/contents.ts';
import type { Checksums } from '../backup/contents.ts';
import { checkDatabase, snapshotSqlite, snapshotTables } from '../backup/database.ts';
import { restorePartsOf } from '../backup/restore-plan.ts';
import { inMemory, sentenceOf, summaryOf } from '../backup/messages.ts';
import { Progress, type ProgressOutput } from '../terminal/progress.ts';
import { makePrivateFolder, transfer, transferChecked } from '../backup/transfer.ts';
import type { Config } from '../../config/config.ts';
import { placeOf } from '../../server/data/store.ts';
import { prepareFolder, type Domains } from '../domains.ts';
import { done, failed, joined, misused, type Outcome } from '../terminal/outcome.ts';

/** A backup that is being read. */
interface Source {
  readonly backup: string;
  readonly checksums: Checksums | undefined;
  readonly progress: Progress;
}

/** Restores the chosen domain, or all that a backup has. All are checked before one is replaced. */
export async function restoreDomains(
  domains: Domains,
  from: string,
  options: { readonly dryRun?: boolean },
  output?: ProgressOutput,
): Promise<Outcome> {
  const [first] = domains.all;
  if (first.memory) return inMemory;
  let plan: Awaited<ReturnType<typeof restorePartsOf>>;
  try {
    plan = await restorePartsOf(domains, resolve(from));
  } catch (error) {
    return failed(`${sentenceOf(error, first)} Nothing was changed.`);
  }
  const { parts, warnings } = plan;
  const restoreEach = async (dryRun: boolean): Promise<Outcome> => {
    const outcomes: Outcome[] = [];
    for (const { config, folder } of parts) {
      const outcome = await restore(dryRun ? config : prepareFolder(domains, config), folder, { dryRun }, output);
      if (outcome.exitCode === 0) outcomes.push(outcome);
      else if (dryRun || outcomes.length === 0) return outcome;
      else return joined([...outcomes, failed(`${config.domain} and those after it are not restored.`), outcome]);
    }
    return joined([...outcomes, ...warnings.map((warning) => done(undefined, warning))]);
  };
  const checked = options.dryRun === true || parts.length > 1 ? await restoreEach(true) : done();
  return options.dryRun === true || checked.exitCode !== 0 ? checked : restoreEach(false);
}

/** Restores the backup of one store, or only checks it.
 *  @param output where progress is shown, if anywhere */
export async function restore(
  config: Config,
  from: string,
  { dryRun = false }: { readonly dryRun?: boolean },
  output?: ProgressOutput,
): Promise<Outcome> {
  const backup = resolve(from);
  if (config.memory) return inMemory;
  if (backup === config.data) return misused(`${backup} is the data directory itself: name the backup.`);
  try {
    const source = { backup, checksums: await readChecksums(backup), progress: new Progress(output) };
    const note = source.checksums ? undefined : `Note: ${backup} has no checksums, so only its database was checked.`;
    if (dryRun) return done(`${backup} is a good backup of ${await check(source)}. Nothing was changed.`, note);
    const unlock = lockDirectory({ directory: config.data, exclusive: true });
    return done(await replace(config, source).finally(unlock), note);
  } catch (error) {
    const sentence = sentenceOf(error, config);
    if (isOwned(error)) return failed(`${sentence} Stop it before you restore.`);
    const isUnfinished = !dryRun && isBeingReplaced(config.data);
    return failed(
      `${sentence} ${isUnfinished ? 'The restore is not finished: run it again.' : 'Nothing was changed.'}`,
    );
  }
}

async function check({ backup, checksums, progress }: Source): Promise<string> {
  if (checksums) await transferChecked({ title: 'Checking the files', from: backup }, checksums, progress);
  const accounts = await checkDatabase(databaseFile(backup), databaseFile(backup), progress);
  return summaryOf(accounts, checksums?.keys() ?? (await filesIn(backup)));
}

async function replace(config: Config, source: Source): Promise<string> {
  const { data } = config;
  const isInDoubt = !settleReplacement(data);
  const postgres = await claimStore(config);
  try {
    const entries = postgres ? otherEntries : [...otherEntries, databaseEntry, ...journalEntries];
    const plan = { aside: asideIn(data), old: { '': entries, [uploadsEntry]: await daysIn(data) } };
    const record = (step: Replacement['step']): void => recordReplacement(data, { ...plan, step });
    // A doubt about an earlier restore lasts until this one has succeeded.
    if (!isInDoubt) record('staging');
    const summary = await stage(source, data).catch(discarding(data));
    if (postgres)
      await load(postgres, data, plan.aside, source.progress, () => record('committing')).catch(discarding(data));
    record('moving out');
    settleReplacement(data);
    const kept = [join(data, plan.aside), join(data, uploadsEntry, plan.aside)].filter((folder) => existsSync(folder));
    const note = `\nThe data that it replaced is in ${kept.join(' and ')}. Delete that when you no longer need it.`;
    return `Restored ${summary} from ${source.backup} to ${placeOf(config)}.${kept.length === 0 ? '' : note}`;
  } finally {
    await postgres?.close();
  }
}

const discarding =
  (data: string) =>
  (error: unknown): never => {
    settleReplacement(data);
    throw error;
  };

/** Makes sure that no other process has the store.
 *  @returns the tables of a store in PostgreSQL, which stay locked until they are closed */
async function claimStore({ data, store }: Config): Promise<Tables | undefined> {
  if (store.url === undefined) return void refuseIfOpen(databaseFile(data));
  // Loaded only here: these modules bring the PostgreSQL driver with them.
  const [{ databaseOptions }, { postgresTables }] = await Promise.all([
    import('../../server/data/postgres.ts'),
    import('../../stores/postgres/tables.ts'),
  ]);
  return postgresTables(await databaseOptions(store.url, store), { mustExist: false });
}

/** A program that embeds the store need not lock the directory, but SQLite knows that it has the file open. */
function refuseIfOpen(file: string): void {
  if (!existsSync(file)) return;
  let database: DatabaseSync | undefined;
  try {
    database = new DatabaseSync(file);
    database.exec('PRAGMA locking_mode = EXCLUSIVE; BEGIN EXCLUSIVE');
  } catch (error) {
    // Any other error means a damaged store, which is what a restore is for.
    if (codeOf(error) === busy) throw new Error(`Another program has ${file} open: stop it first.`, { cause: error });
  } finally {
    database?.close();
  }
}

/** A name for the replaced data that is not taken, with the time in UTC. */
function asideIn(data: string): string {
  const name = `replaced-${new Date().toISOString().slice(0, 19).replaceAll(':', '')}Z`;
  const isFree = (each: string): boolean =>
    !existsSync(join(data, each)) && !existsSync(join(data, uploadsEntry, each));
  for (let count = 1; ; count += 1) {
    const candidate = count === 1 ? name : `${name}-${count}`;
    if (isFree(candidate)) return candidate;
  }
}

/** Copies the backup into the staging areas, and checks the copy. */
async function stage({ backup, checksums, progress }: Source, data: string): Promise<string> {
  const to = (path: string): string =>
    path.startsWith(`${uploadsEntry}/`)
      ? join(stagingIn(join(data, uploadsEntry)), path.slice(uploadsEntry.length))
      : join(stagingIn(data), path);
  const copying = { title: 'Copying the backup', from: backup, to };
  const paths = checksums ? [...checksums.keys()] : await filesIn(backup);
  makePrivateFolder(stagingIn(data));
  if (checksums) await transferChecked(copying, checksums, progress);
  else {
    // A directory that `store backup` has not made may have changes in a write-ahead log.
    await snapshotSqlite(databaseFile(backup), to(databaseEntry), progress);
    await transfer({ ...copying, paths }, progress);
  }
  syncDirectory(stagingIn(data));
  return summaryOf(await checkDatabase(to(databaseEntry), databaseFile(backup), progress), paths);
}

/** Saves the tables of PostgreSQL with the replaced data, and replaces them with the staged ones in one transaction. */
async function load(
  postgres: Tables,
  data: string,
  aside: string,
  progress: Progress,
  onCommit: () => void,
): Promise<void> {
  const [staged, saved] = [databaseFile(stagingIn(data)), join(stagingIn(data), aside)];
  if (!(await postgres.isEmpty())) {
    makePrivateFolder(saved);
    await snapshotTables(postgres, databaseFile(saved), progress);
  }
  const commit = async (): Promise<void> => {
    if (existsSync(saved)) renameSync(saved, join(data, aside));
    onCommit();
    await postgres.commit();
  };
  const database = new DatabaseSync(staged);
  try {
    migrate(database);
    await progress.step('Loading PostgreSQL', () => copyTables(tablesOf(database), { ...postgres, commit }));
  } finally {
    database.close();
  }
  rmSync(staged);
}
