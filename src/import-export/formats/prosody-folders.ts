/** Finds the hosts in Prosody's data directory, and notices one that is not what Prosody has been using. Not here:
 *  the stores of a host (prosody.ts). @module */
import { readdirSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { Collector } from '../collect/collector.ts';
import { exists, InputError } from '../syntax/input.ts';
import { percentDecoded } from './xep0227.ts';

export const has = (folder: string, ...stores: readonly string[]): boolean =>
  stores.some((store) => exists(join(folder, store)));

/** Whether a folder is that of a host with accounts. With LDAP there is no store `accounts`. */
const isHost = (folder: string): boolean => has(folder, 'accounts', 'roster');

/** The folders of hosts in a data directory; none if it is not Prosody's. For the folder of one host that is itself,
 *  and those of its rooms beside it.
 *  @throws InputError if Prosody's database is there, and Node's error for a folder that can't be read */
export function prosodyHostsIn(collector: Collector, path: string): string[] {
  const own = isHost(path) ? resolve(path) : undefined;
  const data = own === undefined ? path : dirname(own);
  // Prosody encodes these characters in the name of a host, and only root may read `lost+found`.
  const names = readdirSync(data).filter((name) => !/^[.$]|[+ ]/.test(name));
  const hosts = names
    .map((name) => [join(data, name), percentDecoded(name)] as const)
    .filter(([folder, host]) => {
      if (folder === own || collector.isDomain(host) || collector.isRoomDomain(host))
        return statSync(folder).isDirectory();
      return own === undefined && (isHost(folder) || has(folder, 'config'));
    })
    .map(([folder]) => folder)
    .sort();
  const isProsody = hosts.some(isHost);
  const database = names.find((name) =>
    (isProsody && own === undefined ? /\.sqlite3?$/ : /^prosody\.sqlite$/).test(name),
  );
  if (database !== undefined && (isProsody || !names.some((name) => /\.xml$/i.test(name))))
    throw new InputError(join(data, database), undefined, sqlAdvice);
  return isProsody ? hosts : [];
}

/** Files that Prosody has left when it changed to SQL have the passwords and contacts of that time. */
const sqlAdvice =
  "the import can't read Prosody's SQL database, and files beside it may be out of date. Convert it to the storage "
  + '"internal" with prosody-migrator, into an empty folder. If Prosody no longer uses it, move it elsewhere';

/** No file of a Prosody that is in use stays unchanged for longer. */
const idleMs = 90 * 86_400_000;

/** PostgreSQL and MySQL leave no trace in the data directory, so only the age of the files tells of them.
 *  @param changedAt when the newest file of the host was written, in milliseconds since the epoch */
export function warnIfStale({ tally, options }: Collector, changedAt: number): void {
  if (changedAt === 0 || changedAt > options.now - idleMs) return;
  const date = new Date(changedAt).toISOString().slice(0, 10);
  tally.warn(`Prosody last wrote these files on ${date}. If it has used SQL since, their passwords are out of date.`);
}
