/** Removing an account of a domain that nobody serves at the moment: a core without ports does it, so that the rules
 *  are those of any removal. Its stanzas for other servers are kept, and sent by the next server that starts. Spec:
 *  XEP-0077 §3.2, RFC 6121 §3. @module */
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parse } from 'ltx';
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { parseJid } from '../../core/stanzas/jid.ts';
import type { Log } from '../../runtime/log.ts';
import { forgetFiles } from '../data/files.ts';
import { domainsOf, type OpenedStore } from '../data/store.ts';
import { removeFromStore } from './store-removal.ts';

const unsentFile = (data: string): string => join(data, 'unsent');

/** Removes an account from a store that no server of its domain has.
 *  @param data the directory of the store
 *  @returns false when there is no such account */
export async function removeOffline(account: BareJid, store: OpenedStore, data: string, log: Log): Promise<boolean> {
  const rooms = (await domainsOf(store, data)).filter((kept) => kept.rooms > 0).map((kept) => kept.domain);
  const unsent: string[] = [];
  try {
    const isRemoved = await removeFromStore(account, store, { rooms, log, keep: (xml) => unsent.push(`${xml}\n`) });
    if (isRemoved) await forgetFiles(data, account);
    return isRemoved;
  } finally {
    if (unsent.length > 0) await writeFile(unsentFile(data), unsent, { flag: 'a', mode: 0o600 });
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
