/** What a cluster on this machine needs beside Node. @module */
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { isInstalled } from '../../src/stores/postgres/cluster.ts';

/** Where a program is. Debian has some in a folder that is only on the path of root. */
export const pathOf = (program: string): string | undefined =>
  [...(process.env['PATH'] ?? '').split(delimiter), '/usr/sbin']
    .map((folder) => join(folder, program))
    .find((file) => existsSync(file));

/** A sentence that says what to install, if PostgreSQL or NATS is missing. */
export function missingPrograms(): string | undefined {
  const packages = [...(isInstalled ? [] : ['postgresql']), ...(pathOf('nats-server') ? [] : ['nats-server'])];
  return packages.length === 0
    ? undefined
    : `A cluster needs PostgreSQL and NATS; on Debian or Ubuntu, run: sudo apt-get install ${packages.join(' ')}`;
}
