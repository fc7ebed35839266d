/** `waystate store export`: writes accounts into files of XEP-0227. Not here: the content of a file
 *  (src/import-export/export.ts). @module */
import { createWriteStream, existsSync, readdirSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { retentionMs } from '../../core/config/retention.ts';
import { parseJid } from '../../core/stanzas/jid.ts';
import type { Store } from '../../core/store/store.ts';
import { NS } from '../../core/xml/namespaces.ts';
import { exportAccount } from '../../import-export/export.ts';
import { makeDirectory } from '../../stores/directory.ts';
import type { Config } from '../../config/config.ts';
import { refusalOfSecret, secretOf } from '../../server/data/server-secret.ts';
import { explainStopped, hasStore, openStopped, openTables } from '../../server/data/stopped.ts';
import { placeOf } from '../../server/data/store.ts';
import { counted, done, failed, misused, type Outcome } from '../terminal/outcome.ts';
import { Progress, type ProgressOutput } from '../terminal/progress.ts';

/** Writes one file for each account into a folder that is new or empty.
 *  @param only the address of one account; undefined for all accounts of all domains
 *  @param isFurther whether the domain is an entry of `domains` */
export async function exportStore(
  config: Config,
  folder: string,
  only: string | undefined,
  output: ProgressOutput,
  isFurther = false,
): Promise<Outcome> {
  const jid = only === undefined ? undefined : parseJid(only);
  if (only !== undefined && (jid?.local === undefined || jid.resource !== undefined))
    return misused(`${JSON.stringify(only)} is not the address of an account, such as juliet@localhost.`);
  if (config.memory || !hasStore(config))
    return failed(
      `There is no store in ${config.data}. Use --data or --config to name the data directory of the server.`,
    );
  const progress = new Progress(output);
  let store: Store | undefined;
  try {
    if (existsSync(folder) && readdirSync(folder).length > 0)
      return failed(`The folder ${resolve(folder)} is not empty. Name a new one.`);
    const accounts = [...(await accountsIn(config))].filter(([account]) => jid === undefined || account === jid.bare);
    if (accounts.length === 0) return failed(`There is no account ${jid ? `${jid.bare} ` : ''}in ${placeOf(config)}.`);
    store = await openStopped(config);
    const refusal = await refusalOfSecret({ config, isFurther }, store);
    if (refusal !== undefined) return failed(refusal);
    const secret = await secretOf({ config, isFurther });
    const asideSince = Date.now() - retentionMs(config.offline.asideDays);
    makeDirectory(folder, 0o700);
    for (const [index, [account, privateKeys]] of accounts.entries()) {
      progress.show(`Writing accounts: ${index} of ${accounts.length}`);
      await writeWhole(
        join(folder, fileNameOf(account, index)),
        exportAccount({ store, account, secret, privateKeys, asideSince }),
      );
    }
    return done(
      `Exported ${counted(accounts.length, 'account')} to ${resolve(folder)}.\n`
        + 'The files contain messages and the keys of passwords: keep them private.\n'
        + 'XEP-0227 has no place for rooms, uploaded files or the pubsub service.',
    );
  } catch (error) {
    const { path, code } = error as NodeJS.ErrnoException;
    const isOfFolder = path !== undefined && resolve(path).startsWith(resolve(folder));
    return failed(isOfFolder ? `${path} can't be written (${code}).` : explainStopped(error as Error, config));
  } finally {
    progress.end();
    await store?.close();
  }
}

/** All accounts, each with the keys of its private documents. No operation of a store lists those. */
async function accountsIn(config: Config): Promise<Map<BareJid, string[]>> {
  const tables = await openTables(config);
  try {
    const byId = new Map<string, [BareJid, string[]]>();
    for await (const rows of tables.read('account'))
      for (const { id, jid } of rows) byId.set(String(id), [jid as BareJid, []]);
    for await (const rows of tables.read('document'))
      for (const { account, space, key } of rows)
        if (space === NS.private) byId.get(String(account))?.[1].push(String(key));
    for (const [, keys] of byId.values()) keys.sort();
    return new Map(byId.values());
  } finally {
    await tables.close();
  }
}

/** `USER@DOMAIN.xml`, which is where Prosody looks, unless the file system can't have that name. */
function fileNameOf(account: BareJid, index: number): string {
  const isUsable = Buffer.byteLength(account) <= 240 && (process.platform !== 'win32' || !/[\\|?*:]/.test(account));
  return isUsable ? `${account}.xml` : `account-${index}.xml`;
}

/** A file gets its name when it is complete, so that no importer takes half an account for a whole one. */
async function writeWhole(file: string, pieces: AsyncIterable<string>): Promise<void> {
  const draft = `${file}.part`;
  try {
    await pipeline(pieces, createWriteStream(draft, { flags: 'wx', mode: 0o600, flush: true }));
    await rename(draft, file);
  } finally {
    await rm(draft, { force: true });
  }
}
