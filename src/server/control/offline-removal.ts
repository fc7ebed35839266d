/** Removing an account of a domain that nobody serves at the moment: a core without ports does it, so that the rules
 *  are those of any removal. Its stanzas for other servers are kept, and sent by the next server that starts. Spec:
 *  XEP-0077 §3.2, RFC 6121 §3. @module */
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parse } from 'ltx';
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { writeDisabled } from '../../core/accounts/disabled.ts';
import { ensureRemoval, newRemoval, removingNoteOf } from '../../core/accounts/stored-removal.ts';
import { defaultConfig } from '../../core/config.ts';
import { noteRemoval } from '../../core/homes/removed-while-stopped.ts';
import type { Feature } from '../../core/kernel/feature.ts';
import { Kernel } from '../../core/kernel/kernel.ts';
import { roomsService } from '../../core/rooms/service.ts';
import { createCore } from '../../core/server.ts';
import type { Service } from '../../core/kernel/service.ts';
import { FIRST_SHARD, keepsNotes } from '../../core/shards.ts';
import { parseJid } from '../../core/stanzas/jid.ts';
import { NEWEST_EDITION } from '../../../machines/editions.ts';
import { runTask } from '../../core/store/run-task.ts';
import type { Store } from '../../core/store/store.ts';
import { serialize } from '../../core/xml/writer.ts';
import { createDriver } from '../../runtime/driver/driver.ts';
import type { Log } from '../../runtime/log.ts';
import { Removals } from '../../runtime/driver/removals.ts';
import { deriveCredentials } from '../../runtime/sasl/credentials.ts';
import { forgetFiles } from '../data/files.ts';
import { makeSecret } from '../../config/secret.ts';
import { domainsOf, type OpenedStore } from '../data/store.ts';

const graceMs = 5_000;
const unsentFile = (data: string): string => join(data, 'unsent');

const domainOf = (jid: BareJid): string => jid.slice(jid.indexOf('@') + 1);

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

interface StoreRemoval {
  /** The domains of which the store has rooms. */
  readonly rooms: readonly string[];
  readonly log: Log;
  /** Takes a stanza for another server. */
  readonly keep: (xml: string) => void;
  /** Milliseconds since the epoch; `Date.now` unless given. */
  readonly clock?: () => number;
}

/** The part of {@link removeOffline} that needs no data directory. */
export async function removeFromStore(
  account: BareJid,
  store: Store,
  { rooms, log, keep, clock = Date.now }: StoreRemoval,
): Promise<boolean> {
  const domain = domainOf(account);
  if (!(await store.perform({ op: 'account.read', account })).exists) return false;
  // If this process dies, the next server finishes the removal. Its start moves the note to the account's shard.
  const note = { shard: FIRST_SHARD, ...removingNoteOf(account, 'offline') };
  if (keepsNotes(store)) await store.perform({ op: 'note.write', ...note });
  await runTask(store, ensureRemoval(account, newRemoval(clock())));
  await store.perform(writeDisabled(account, true));
  if (keepsNotes(store)) await runTask(store, noteRemoval(account));
  const { records } = await store.perform({ op: 'roster.read', account });
  const elsewhere = new Set(
    records.map(({ jid }) => domainOf(jid)).filter((other) => other !== domain && !rooms.includes(other)),
  );
  const config = {
    domain,
    ...defaultConfig,
    secret: makeSecret(),
    edition: NEWEST_EDITION,
    // The removal is stored above, and a failure of the store is to end the command.
    storesRemovals: false,
    // No client gets messages here, so no store is refused.
    offlineRanges: false,
  };
  const services = [
    ...rooms.map((of) => answering((host) => roomsService(host, { domain: of }))),
    ...[...elsewhere].map((of) => answering(() => ({ domain: of, receive: (stanza) => keep(serialize(stanza)) }))),
  ];
  const core = createCore(config, services, store);
  const driver = createDriver({
    core,
    store,
    log,
    clock,
    deriveCredentials,
    authenticator: { mechanisms: () => [], begin: () => undefined },
  });
  try {
    const isRemoved = await new Removals(core, driver).remove(account);
    if (keepsNotes(store)) await store.perform({ op: 'note.remove', shard: note.shard, owner: account, key: note.key });
    return isRemoved;
  } finally {
    await driver.stop(graceMs);
  }
}

/** An extension that is nothing but a service. */
function answering(make: (kernel: Kernel) => Service): Feature {
  return { name: 'absent', service: (host) => make(host as Kernel) };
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
