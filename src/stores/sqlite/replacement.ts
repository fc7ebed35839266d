/** Replaces the contents of a data directory so that a kill at any moment leaves the old data or the new, never a mix.
 *  The new data is staged beside the old, and a journal records how far the renames have come; the next owner of the
 *  directory finishes or discards the work. Not here: what is staged (src/cli/commands/restore.ts). @module */
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { giveToOwnerOfParent, syncDirectory } from '../directory.ts';

/** The journal of a replacement.
 *  @internal */
export interface Replacement {
  /** `staging`: the old data is untouched. `committing`: a database elsewhere may or may not have the new data.
   *  From `moving out` on, the new data is whole and will replace the old. */
  readonly step: 'staging' | 'committing' | 'moving out' | 'moving in';
  /** The name of the folder that gets the old data. */
  readonly aside: string;
  /** The entries to move aside, by folder of the data directory; the directory itself is `''`. Each folder has its own
   *  staging area, because it may be a link or a mount point, and a rename can't leave its file system. */
  readonly old: Readonly<Record<string, readonly string[]>>;
}

const journalIn = (directory: string): string => join(directory, 'restore.journal');

/** Where the new entries of a folder wait.
 *  @internal */
export const stagingIn = (folder: string): string => join(folder, 'restore.partial');

/** Whether a data directory has a replacement that is running or was interrupted.
 *  @internal */
export const isBeingReplaced = (directory: string): boolean => existsSync(journalIn(directory));

/** Records a step, durably and as a whole.
 *  @internal */
export function recordReplacement(directory: string, replacement: Replacement): void {
  const draft = `${journalIn(directory)}.new`;
  rmSync(draft, { force: true });
  writeFileSync(draft, JSON.stringify(replacement), { mode: 0o600, flush: true });
  giveToOwnerOfParent(draft);
  renameSync(draft, journalIn(directory));
  syncDirectory(directory);
}

/** Finishes a replacement whose new data is whole, and discards any other. Only the owner of the directory may call it.
 *  @returns false where the journal stays, because nobody knows whether the database has committed
 *  @internal */
export function settleReplacement(directory: string): boolean {
  if (!isBeingReplaced(directory)) return true;
  const replacement = JSON.parse(readFileSync(journalIn(directory), 'utf8')) as Replacement;
  const { step, aside, old } = replacement;
  const folders = Object.keys(old).filter((folder) => existsSync(join(directory, folder)));
  if (step === 'moving out') {
    for (const folder of folders) move(old[folder] ?? [], join(directory, folder), join(directory, folder, aside));
    recordReplacement(directory, { ...replacement, step: 'moving in' });
  }
  for (const folder of folders) {
    const staging = stagingIn(join(directory, folder));
    if (step.startsWith('moving') && existsSync(staging)) move(readdirSync(staging), staging, join(directory, folder));
    rmSync(staging, { recursive: true, force: true });
    if (folder !== '') gather(directory, folder, aside);
  }
  if (step === 'committing') return false;
  rmSync(journalIn(directory));
  syncDirectory(directory);
  return true;
}

/** Moves those of the entries that are still there. */
function move(names: readonly string[], from: string, to: string): void {
  const left = names.filter((name) => lstatSync(join(from, name), { throwIfNoEntry: false }) !== undefined);
  if (left.length > 0 && !existsSync(to)) makeFolder(to);
  for (const name of left) renameSync(join(from, name), join(to, name));
  for (const folder of [to, from]) if (existsSync(folder)) syncDirectory(folder);
}

/** Puts the old entries of a folder with the rest of the old data. Those on another file system stay there, and are
 *  linked, so that a restore of the old data finds them. */
function gather(directory: string, folder: string, aside: string): void {
  if (!existsSync(join(directory, folder, aside))) return;
  if (!existsSync(join(directory, aside))) makeFolder(join(directory, aside));
  try {
    renameSync(join(directory, folder, aside), join(directory, aside, folder));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EXDEV') throw error;
    try {
      symlinkSync(join('..', folder, aside), join(directory, aside, folder), 'junction');
    } catch {
      // The link exists already, or the file system has none. Neither must keep a server from starting.
    }
  }
}

function makeFolder(folder: string): void {
  mkdirSync(folder, { mode: 0o700 });
  giveToOwnerOfParent(folder);
}
