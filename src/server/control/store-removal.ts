/** The part of an offline removal (offline-removal.ts) that needs no data directory, and loads no SQLite. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { writeDisabled } from '../../core/accounts/disabled.ts';
import { ensureRemoval, newRemoval, removingNoteOf } from '../../core/accounts/stored-removal.ts';
import { defaultConfig } from '../../core/config/config.ts';
import { noteRemoval } from '../../core/homes/removed-while-stopped.ts';
import type { Feature } from '../../core/kernel/feature.ts';
import { Kernel } from '../../core/kernel/kernel.ts';
import { roomsService } from '../../core/modules/rooms/service.ts';
import { createCore } from '../../core/server.ts';
import type { Service } from '../../core/kernel/service.ts';
import { FIRST_SHARD, keepsNotes } from '../../core/store/shards.ts';
import { NEWEST_EDITION } from '../../../machines/editions.ts';
import { runTask } from '../../core/store/run-task.ts';
import type { Store } from '../../core/store/store.ts';
import { serialize } from '../../core/xml/writer.ts';
import { createDriver } from '../../runtime/driver/driver.ts';
import type { Log } from '../../runtime/log.ts';
import { Removals } from '../../runtime/driver/removals.ts';
import { deriveCredentials } from '../../runtime/sasl/credentials.ts';
import { makeSecret } from '../../config/secret.ts';

const graceMs = 5_000;

const domainOf = (jid: BareJid): string => jid.slice(jid.indexOf('@') + 1);

interface StoreRemoval {
  /** The domains of which the store has rooms. */
  readonly rooms: readonly string[];
  readonly log: Log;
  /** Takes a stanza for another server. */
  readonly keep: (xml: string) => void;
  /** Milliseconds since the epoch; `Date.now` unless given. */
  readonly clock?: () => number;
}

/** @returns false when there is no such account */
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
