/** Starts a server on a store that has had an import. Not here: what an import notes (core/store/imported.ts).
 *  @module */
import type { Config } from '../../config/config.ts';
import { hasDefaultRetention, withOldHistory } from '../../config/old-history.ts';
import { forgetRoomDomains, readImportNotes, type ImportNotes } from '../../core/store/imported.ts';
import type { Store } from '../../core/store/store.ts';
import type { Log } from '../../runtime/log.ts';

/** Says why imported rooms would not be reachable, and what to do. The domain of rooms is not taken from the store: DNS
 *  and the certificate have to name it too. */
export function refusalOfImport({ rooms }: Config, { roomDomains }: ImportNotes): string | undefined {
  const roomDomain = roomDomains.at(-1);
  if (roomDomain === undefined || rooms.domain === false || roomDomains.includes(rooms.domain)) return undefined;
  return (
    `The imported rooms are at ${roomDomain}, and nobody could reach them, because rooms.domain is `
    + `${rooms.domain}. Add "rooms": { "domain": "${roomDomain}" } to the configuration, or use --muc.`
  );
}

/** @returns fills in the defaults that an import has changed
 *  @throws (rejects) when imported rooms would not be reachable */
export async function openImported(config: Config, store: Store, log: Log): Promise<(given: Config) => Config> {
  const { domain, rooms } = config;
  const notes = await readImportNotes(store, domain);
  const { hasOldHistory, roomDomains } = notes;
  const refusal = refusalOfImport(config, notes);
  if (refusal !== undefined) throw new Error(refusal);
  if (roomDomains.length > 0 && rooms.domain !== false) await forgetRoomDomains(store, domain, roomDomains);
  if (hasOldHistory && hasDefaultRetention(config))
    log.info({}, 'the store has imported history, so messages are kept until you set archive.days');
  return (given) => (hasOldHistory ? withOldHistory(given) : given);
}
