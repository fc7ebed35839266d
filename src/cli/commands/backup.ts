/** `waystate store backup`: copies all that a server has stored into a new directory, while the server runs or not. It
 *  takes no lock, and changes only the note of the last backup. Not here: what a backup has (../backup/contents.ts).
 *  @module */
import { hash } from 'node:crypto';
import { chmodSync, existsSync, readdirSync, rmdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { makeDirectory, syncDirectory } from '../../stores/directory.ts';
import { databaseName } from '../../stores/postgres/url.ts';
import { ownerOf } from '../../stores/sqlite/owner.ts';
import { isBeingReplaced } from '../../stores/sqlite/replacement.ts';
import { databaseFile } from '../../stores/sqlite/sqlite-database.ts';
import { databaseEntry, filesIn, incompleteEntry, writeChecksums } from '../backup/contents.ts';
import { backupPartsOf, writeDomain, type BackupPart } from '../backup/domains.ts';
import { checkDatabase, snapshotSqlite, snapshotTables } from '../backup/database.ts';
import { inMemory, sentenceOf, summaryOf } from '../backup/messages.ts';
import { Progress, sizeText, type ProgressOutput } from '../terminal/progress.ts';
import { transfer, transferChecked } from '../backup/transfer.ts';
import type { Config } from '../../config/config.ts';
import { secretOf, type SecretOwner } from '../../server/data/server-secret.ts';
import { writeLastBackup, type LastBackup } from '../../server/monitoring/last-backup.ts';
import type { Domains } from '../domains.ts';
import { done, failed, joined, type Outcome } from '../terminal/outcome.ts';

/** Makes a backup of one store.
 *  @param target a directory that is missing or empty
 *  @param output where progress is shown, if anywhere */
export const backUp = (config: Config, target: string, output?: ProgressOutput): Promise<Outcome> =>
  backUpDomains({ all: [config], chosen: undefined, isFirstNamed: false, areFound: false }, target, output);

/** Makes one backup of the chosen domain, or of all. It is incomplete until the last of them is verified. A domain that
 *  fails is left out, and the command fails when the others are done. */
export async function backUpDomains(domains: Domains, target: string, output?: ProgressOutput): Promise<Outcome> {
  const [first] = domains.all;
  if (first.memory) return inMemory;
  const backup = resolve(target);
  let discard = (): void => {};
  try {
    const { parts, warnings: omitted } = backupPartsOf(domains, backup);
    const obstacles = parts.map(({ config }) => obstacleIn(config));
    const obstacle = obstacles.every(Boolean) ? obstacles[0] : obstacleAt(backup);
    if (obstacle !== undefined) return failed(obstacle);
    const time = new Date().toISOString();
    discard = begin(backup);
    const [lines, failures] = [new Map<BackupPart, string>(), new Map<BackupPart, string>()];
    for (const [index, part] of parts.entries()) {
      try {
        if (obstacles[index] === undefined)
          lines.set(part, await backUpPart(part, part.config !== first, new Progress(output)));
        else failures.set(part, obstacles[index]);
      } catch (error) {
        failures.set(part, sentenceOf(error, part.config));
        if (parts.length > 1) removePart(part, backup);
      }
    }
    if (lines.size === 0) {
      discard();
      return failed(`${[...failures.values()].join('\n')} No backup was made.`);
    }
    rmSync(join(backup, incompleteEntry));
    for (const folder of [backup, dirname(backup)]) syncDirectory(folder);
    const notes = [...lines.keys()].map((part) => leaveNote(part.config.data, { time, directory: part.folder }));
    const warnings = [...omitted, exposureOf(backup), ...(await Promise.all(notes))];
    return joined([
      ...[...failures].map(([{ domain = 'The first domain' }, why]) =>
        failed(`${domain} is not in the backup. ${why}`),
      ),
      done([...lines.values()].join('\n'), warnings.filter((warning) => warning !== undefined).join('\n')),
    ]);
  } catch (error) {
    discard();
    return failed(`${sentenceOf(error, first)} No backup was made.`);
  }
}

/** The top folder has the first part, so nothing of another is in it yet. */
function removePart({ folder }: BackupPart, backup: string): void {
  const names = folder === backup ? readdirSync(backup).filter((name) => name !== incompleteEntry) : [''];
  for (const name of names) rmSync(join(folder, name), { recursive: true, force: true });
}

async function backUpPart(
  { config, folder, domain }: BackupPart,
  isFurther: boolean,
  progress: Progress,
): Promise<string> {
  makeDirectory(folder, 0o700);
  const summary = await fill({ config, isFurther }, folder, progress);
  if (domain !== undefined) writeDomain(folder, domain);
  for (const each of [folder, dirname(folder)]) syncDirectory(each);
  const from = `${config.store.url === undefined ? '' : `the ${databaseName(config.store.url)} and `}${config.data}`;
  return `Backed up ${summary} from ${from} to ${folder}, and verified the copy.`;
}

function obstacleIn({ data, store: { url } }: Config): string | undefined {
  const database = ownerOf(data)?.database;
  // The file that `store copy` has left behind would make a plausible backup of old data.
  if (url === undefined && database !== undefined)
    return `The server of ${data} stores its data in the ${database}. Name its configuration with --config.`;
  if (isBeingReplaced(data))
    return `A restore of ${data} has not finished. Wait for it, run it again, or start the server first.`;
  if (!existsSync(url === undefined ? databaseFile(data) : data))
    return `There is no store in ${data}. Use --data or --config to name the data directory of the server.`;
  return undefined;
}

function obstacleAt(backup: string): string | undefined {
  if (!existsSync(backup) || (statSync(backup).isDirectory() && readdirSync(backup).length === 0)) return undefined;
  return existsSync(join(backup, incompleteEntry))
    ? `${backup} has a backup that is not finished. Delete it, or name a new directory.`
    : `${backup} exists already, and a backup overwrites nothing. Name a new directory.`;
}

/** Makes the directory, and marks it as incomplete. Of two backups into one directory, the second fails here.
 *  @returns a function that removes the backup again */
function begin(backup: string): () => void {
  const existed = existsSync(backup);
  makeDirectory(backup, 0o700);
  if (existed) chmodSync(backup, 0o700);
  writeFileSync(join(backup, incompleteEntry), '', { mode: 0o600, flag: 'wx' });
  syncDirectory(backup);
  return () => {
    try {
      const names = readdirSync(backup).filter((name) => name !== incompleteEntry);
      for (const name of [...names, incompleteEntry]) rmSync(join(backup, name), { recursive: true, force: true });
      if (!existed) rmdirSync(backup);
    } catch {
      // The first error is the one to report, and the mark keeps what is left from being restored.
    }
  };
}

/** The database comes first: a file is uploaded before a message names it, so the backup has every file that its
 *  messages name. */
async function fill(owner: SecretOwner, backup: string, progress: Progress): Promise<string> {
  const { config, isFurther } = owner;
  const database = databaseFile(backup);
  await snapshot(config, database, progress);
  const copying = { title: 'Copying the files', from: config.data, to: (path: string) => join(backup, path) };
  const files = new Map((await transfer({ ...copying, paths: await filesIn(config.data) }, progress)).checksums);
  // A cluster derives the secret of a further domain, and no other server could.
  if (config.nodes !== undefined && isFurther && !files.has('secret')) {
    const text = `${await secretOf(owner)}\n`;
    writeFileSync(join(backup, 'secret'), text, { mode: 0o600, flag: 'wx', flush: true });
    files.set('secret', hash('sha256', text));
  }
  const accounts = await checkDatabase(database, 'The database', progress);
  const fileBytes = await transferChecked({ title: 'Checking the files', from: backup }, files, progress);
  const { checksums, bytes } = await transfer(
    { title: 'Writing the checksums', from: backup, paths: [databaseEntry] },
    progress,
  );
  await writeChecksums(backup, files, checksums.get(databaseEntry) ?? '');
  return `${summaryOf(accounts, files.keys())} (${sizeText(fileBytes + bytes)})`;
}

async function snapshot({ data, store }: Config, file: string, progress: Progress): Promise<void> {
  if (store.url === undefined) return snapshotSqlite(databaseFile(data), file, progress);
  // Loaded only here: these modules bring the PostgreSQL driver with them.
  const [{ databaseOptions }, { postgresSnapshot }] = await Promise.all([
    import('../../server/data/postgres.ts'),
    import('../../stores/postgres/tables.ts'),
  ]);
  const tables = await postgresSnapshot(await databaseOptions(store.url, store));
  await snapshotTables(tables, file, progress).finally(() => tables.close());
}

/** A backup of a directory that can only be read is a backup all the same.
 *  @returns a warning if the note could not be written */
const leaveNote = (data: string, note: LastBackup): Promise<string | undefined> =>
  writeLastBackup(data, note).then(
    () => undefined,
    ({ code }: NodeJS.ErrnoException) =>
      `Warning: ${data} can't be written (${code}), so the server's health won't show this backup.`,
  );

const exposureOf = (backup: string): string | undefined =>
  process.platform !== 'win32' && (statSync(backup).mode & 0o077) !== 0
    ? `Warning: the file system of ${backup} has no permissions, so other users can read the messages and keys in it.`
    : undefined;
