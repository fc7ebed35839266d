/** `waystate account move`: brings the accounts of a former domain to the one that is served now. Not here: what is
 *  moved (src/stores/sqlite/move.ts). @module */
import { existsSync } from 'node:fs';
import { prepareDomainpart } from '../../core/stanzas/jid.ts';
import { moveDomain, type Moved } from '../../stores/sqlite/move.ts';
import { own } from '../../stores/sqlite/owner.ts';
import { databaseFile } from '../../stores/sqlite/sqlite-database.ts';
import type { Config } from '../../config/config.ts';
import { counted, done, failed, misused, type Outcome } from '../terminal/outcome.ts';
import { explainStore } from '../../server/data/server-error.ts';
import { placeOf } from '../../server/data/store.ts';

/** Moves the accounts, or reports how much a move would change. */
export async function moveAccounts(
  config: Config,
  texts: readonly [from: string, to: string],
  isTrial: boolean,
): Promise<Outcome> {
  const { memory, data, domain, store } = config;
  const [from, to] = texts.map((text) => prepareDomainpart(text));
  if (from === undefined || to === undefined || from === to)
    return misused(`${texts.join(' ')} are not two different domains: write the old one, then the new one.`);
  if (memory || (store.url === undefined && !existsSync(databaseFile(data))))
    return failed(`There is no store in ${data}. Use --data or --config to name the data directory of the server.`);
  try {
    const moved = await moveIn(config, from, to, isTrial);
    if (moved.accounts + moved.rooms === 0) return failed(`There is no account at ${from} in ${placeOf(config)}.`);
    const note =
      to === domain
        ? undefined
        : `Note: the accounts can log in only on a server for ${to}; the configured domain is ${domain}.`;
    return done(
      `${isTrial ? 'This would move' : 'Moved'} ${summaryOf(moved)} from ${from} `
        + `to ${to}.${strangersOf(moved)}${isTrial ? ' Nothing was changed.' : ''}`,
      note,
    );
  } catch (error) {
    return failed(explainStore(error, config) ?? (error instanceof Error ? error.message : String(error)));
  }
}

async function moveIn({ data, store }: Config, from: string, to: string, isTrial: boolean): Promise<Moved> {
  if (store.url === undefined)
    return moveDomain({ directory: data, synchronous: store.synchronous }, from, to, isTrial);
  // Loaded only here: these modules bring the PostgreSQL driver with them.
  const [{ databaseOptions }, { moveInPostgres }] = await Promise.all([
    import('../../server/data/postgres.ts'),
    import('../../stores/postgres/move.ts'),
  ]);
  const options = await databaseOptions(store.url, store);
  // A server that is just connecting again has no lock on the database, but it has its directory.
  const letGo = existsSync(data) ? own({ directory: data, exclusive: 'briefly' }) : undefined;
  return moveInPostgres(options, from, to, isTrial).finally(letGo);
}

function summaryOf({ accounts, rooms, contacts, messages }: Moved): string {
  return (
    `${counted(accounts, 'account')}, ${counted(rooms, 'room')}, `
    + `${counted(contacts, 'roster entry', 'roster entries')} and ${counted(messages, 'stored message')}`
  );
}

const strangersOf = ({ strangers }: Moved): string =>
  strangers === 0
    ? ''
    : ` Other servers know only the old addresses: ask ${counted(strangers, 'contact')} there for a new subscription.`;
