/** `waystate import`: brings the accounts and rooms of another server into the store, and reports on that. Not here:
 *  reading and writing them (src/import-export). @module */
import { statSync } from 'node:fs';
import type { Store } from '../../core/store/store.ts';
import { formats } from '../../import-export/formats/detect.ts';
import { importFrom, type Imported } from '../../import-export/import.ts';
import { configurationOf } from '../../import-export/settings.ts';
import { exists, InputError } from '../../import-export/syntax/input.ts';
import { nouns } from '../../import-export/tally.ts';
import { memoryStore } from '../../stores/memory/memory.ts';
import type { Config } from '../../config/config.ts';
import { hasDefaultRetention } from '../../config/old-history.ts';
import { bindSecret } from '../../server/data/server-secret.ts';
import { explainStopped, hasStore, openStopped } from '../../server/data/stopped.ts';
import { placeOf } from '../../server/data/store.ts';
import { ldapNoteWarning } from '../../server/logins/ldap-note.ts';
import { counted, done, failed, misused, type Outcome } from '../terminal/outcome.ts';
import { printable } from '../../support/printable.ts';
import { Progress, type ProgressOutput } from '../terminal/progress.ts';

/** Imports a file or a folder, or with `isDryRun` reports what that would do.
 *  @param isFurther whether the domain is an entry of `domains` */
export async function runImport(
  config: Config,
  path: string,
  isDryRun: boolean,
  output: ProgressOutput,
  isFurther = false,
): Promise<Outcome> {
  if (config.memory) return misused('With the key memory, nothing is kept. Choose a data directory with --data.');
  const progress = new Progress(output);
  let store: Store | undefined;
  let stage: 'opening' | 'reading' | 'writing' = 'reading';
  try {
    if (!exists(path)) return failed(`There is no file or folder ${printable(path)}.`);
    stage = 'opening';
    // A server that runs is noticed before the long read, and a new store is made only after it.
    if (hasStore(config)) store = await openStopped(config);
    stage = 'reading';
    const open = async () => {
      stage = 'opening';
      store ??= isDryRun ? memoryStore() : await openStopped(config);
      if (isDryRun) return { store };
      const secret = await bindSecret({ config, isFurther }, store);
      stage = 'writing';
      return { store, secret };
    };
    const imported = await importFrom(path, {
      config,
      hasDefaultRetention: hasDefaultRetention(config),
      now: Date.now(),
      open,
      onProgress: (text) => progress.show(text),
    });
    const ofDirectory = await directorySections(imported, config, progress);
    return done(reportOf(imported, ofDirectory, config, isDryRun));
  } catch (error) {
    return failed(printable(explanations[stage](error as Error, config)));
  } finally {
    progress.end();
    await store?.close();
  }
}

const explanations = {
  opening: explainStopped,
  reading(error: NodeJS.ErrnoException): string {
    if (error instanceof InputError) return `${error.message}. Nothing was imported.`;
    const advice = error.code === 'EACCES' ? ' Run the command as root, or on a copy that this user can read.' : '';
    if (error.path !== undefined) return `${error.path} can't be read (${error.code}). Nothing was imported.${advice}`;
    if (!('errcode' in error)) throw error;
    return `The temporary copy of the export can't be written (${error.message}). Set TMPDIR to a folder with room.`;
  },
  writing: (error: Error, config: Config): string =>
    `${explainStopped(error, config)} The import is unfinished: run it again before you start the server.`,
};

const list = (lines: readonly string[]): string => lines.map((line) => `\n  ${printable(line)}`).join('');

/** What root creates in a directory gets the owner of that directory, so only the directory itself can be wrong. */
const belongsToRoot = (directory: string): boolean =>
  process.getuid?.() === 0 && statSync(directory, { throwIfNoEntry: false })?.uid === 0;

/** The sections of the report about accounts that a directory may keep out. */
async function directorySections(
  { accounts }: Imported,
  config: Config,
  progress: Progress,
): Promise<readonly string[]> {
  if (accounts.length === 0) return [];
  if (config.ldap === undefined) return [ldapNoteWarning(config) ?? []].flat();
  progress.show('Looking up the accounts in the directory');
  // Loaded only here: no other import needs the LDAP library.
  const entries = await (await import('../../server/logins/start-ldap.ts')).entriesOf(config.ldap, accounts);
  const absent = accounts.filter((account) => entries.get(account) === false);
  const unchecked = accounts.length - entries.size;
  return [
    absent.length > 0
      && `These can't log in: the directory of the key ldap has no enabled entry for them:${list(absent)}`,
    unchecked > 0
      && `The directory of the key ldap has not answered for ${counted(unchecked, 'account')}; `
        + '`waystate check` says why.\n'
        + "An account can't log in unless the directory has an enabled entry for it.",
  ].filter((section) => section !== false);
}

function reportOf(imported: Imported, ofDirectory: readonly string[], config: Config, isDryRun: boolean): string {
  const { tally, disabled, coverage, settings } = imported;
  // A directory checks each login, whatever keys the store has.
  const [locked, lacking] = config.ldap === undefined ? [[...imported.locked], coverage.lacking] : [[], []];
  const counts = nouns.flatMap((noun) =>
    tally.imported.has(noun) ? [counted(tally.imported.get(noun) ?? 0, noun)] : [],
  );
  const skipped = tally.skipped.map(({ count, noun, reason, examples }) => {
    const more = examples.size === 5 && count > 5 ? ', …' : '';
    return `${counted(count, noun)}: ${reason} (${[...examples].join(', ')}${more})`;
  });
  const source = imported.formats.map((format) => formats[format]).join(' and ');
  const sections = [
    `${isDryRun ? 'This would import' : 'Imported'} from ${source}, for ${config.domain}, into ${placeOf(config)}:`
      + list(counts.length > 0 ? counts : ['nothing']),
    skipped.length > 0 && `Skipped:${list(skipped)}`,
    ...[...tally.warnings].map(([text, subjects]) => printable(text) + list([...subjects])),
    disabled.length > 0
      && 'Disabled, as on the old server (`waystate account enable` lets one in again):' + list(disabled),
    ...locked.map(([reason, accounts]) => `Locked, because ${reason}:${list(accounts)}`),
    locked.length > 0
      && 'No password opens a locked account. Set one with `waystate account passwd`, or let the server check logins\n'
        + 'against your LDAP directory.',
    ...ofDirectory,
    lacking.length > 0
      && 'The accounts have no SCRAM hash in common, so the server offers only PLAIN. It offers '
        + `${coverage.family}\nonce each of these has logged in with PLAIN, or has a new password:`
        + list(lacking),
    !isDryRun
      && belongsToRoot(config.data)
      && `${config.data} belongs to root. If the server runs as another user: chown -R USER ${config.data}`,
    settings.length > 0
      && "To keep the old server's behaviour, add this to the configuration before you start the server:\n"
        + configurationOf(settings),
    isDryRun && 'Nothing was changed.',
  ];
  return sections.filter((section) => section !== false).join('\n\n');
}
