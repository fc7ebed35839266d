/** Removing an account of a domain that nobody serves at the moment: a core without ports does it, so that the rules
 *  are those of any removal. Its stanzas for other servers are kept, and sent by the next server that starts. Spec:
 *  XEP-0077 §3.2, RFC 6121 §3. @module */
import { existsSync } from 'node:fs';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parse } from 'ltx';
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { parseJid } from '../../core/stanzas/jid.ts';
import type { Log } from '../../runtime/log.ts';
import type { KeptDomain } from '../../stores/sqlite/domains.ts';
import { databaseFile } from '../../stores/sqlite/sqlite-database.ts';
import type { Config } from '../../config/config.ts';
import { forgetFiles } from '../data/files.ts';
import { explainError } from '../data/server-error.ts';
import { domainsOf, openStore, type OpenedStore } from '../data/store.ts';
import { forgetInStore, removeFromStore } from './store-removal.ts';

/** The other domains of the stopped server; `unknown` where only its configuration says where their stores are. */
export type StoppedSiblings = readonly Config[] | 'unknown';

const unsentFile = (data: string): string => join(data, 'unsent');

/** Removes an account from a store that no server of its domain has.
 *  @param data the directory of the store
 *  @returns false when there is no such account */
export async function removeOffline(
  account: BareJid,
  store: OpenedStore,
  data: string,
  log: Log,
  siblings: StoppedSiblings = [],
): Promise<boolean> {
  const rooms = roomsAmong(await domainsOf(store, data));
  const unsent: string[] = [];
  try {
    const isRemoved = await removeFromStore(account, store, {
      rooms,
      log,
      keep: (xml) => unsent.push(`${xml}\n`),
      leaveSiblings: () => leaveSiblings(account, siblings, log),
    });
    if (isRemoved) await forgetFiles(data, account);
    return isRemoved;
  } finally {
    if (unsent.length > 0) await writeFile(unsentFile(data), unsent, { flag: 'a', mode: 0o600 });
  }
}

const roomsAmong = (kept: readonly KeptDomain[]): readonly string[] =>
  kept.filter(({ rooms }) => rooms > 0).map(({ domain }) => domain);

async function leaveSiblings(account: BareJid, siblings: StoppedSiblings, log: Log): Promise<void> {
  const unfinished = (why: string): Error =>
    new Error(
      `The account ${account} is disabled, but not removed yet, since the other domains must forget it first. ${why} `
        + 'The next start of the server finishes the removal.',
    );
  if (siblings === 'unknown') throw unfinished('To reach their databases, name the configuration with --config.');
  for (const sibling of siblings) {
    if (sibling.store.url === undefined && !existsSync(databaseFile(sibling.data))) continue;
    await forgetAt(sibling, account, log).catch((error: unknown) => {
      throw unfinished(`${sibling.domain}: ${explainError(error, sibling)}`);
    });
  }
}

async function forgetAt(sibling: Config, account: BareJid, log: Log): Promise<void> {
  const store = await openStore(sibling, log, 'briefly');
  try {
    const kept = await domainsOf(store, sibling.data);
    // Without a configuration, only its accounts tell the name of the first domain.
    const domains = kept.filter(({ accounts }) => accounts > 0).map(({ domain }) => domain);
    const means = { rooms: roomsAmong(kept), log };
    for (const domain of domains.length > 0 ? domains : [sibling.domain])
      await forgetInStore(account, domain, store, means);
  } finally {
    await store.close();
  }
}

/** Sends the kept stanzas, and deletes them. Those from another domain than the served one can't be sent, and are
 *  dropped.
 *  @param data the directory of the store
 *  @param domain the served domain */
export async function sendUnsent(data: string, domain: string, send: (stanza: Element) => void): Promise<void> {
  const kept = await readFile(unsentFile(data), 'utf8').catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return '';
    throw error;
  });
  for (const line of kept.split('\n')) {
    const stanza = line === '' ? undefined : parse(line);
    if (stanza !== undefined && parseJid(stanza.attrs.from ?? '')?.domain === domain) send(stanza);
  }
  await rm(unsentFile(data), { force: true });
}
