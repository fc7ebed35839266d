/** What a new account would inherit at a stopped server: what the configuration and the store of each domain say of
 *  its name. Spec: DESIGN D32. Not here: what counts (src/core/accounts/mentions.ts). @module */
import { existsSync } from 'node:fs';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { settingsText } from '../../config/config-source.ts';
import type { Config } from '../../config/config.ts';
import { mentionsInGroups, storedMentions, type Mentions } from '../../core/accounts/mentions.ts';
import { runTask } from '../../core/store/run-task.ts';
import type { Log } from '../../runtime/log.ts';
import { databaseFile } from '../../stores/sqlite/sqlite-database.ts';
import { domainsOf, openStore, type OpenedStore } from '../data/store.ts';
import { coreConfigWith } from '../engine/start-core.ts';
import { groupsIn } from '../shared-groups/groups.ts';
import type { StoppedSiblings } from './offline-removal.ts';

/** @param store that of `config`, which the caller has opened
 *  @throws (rejects) when the store of a sibling can't be opened, or the file of the groups can't be read */
export async function mentionsOffline(
  account: BareJid,
  store: OpenedStore,
  config: Config,
  log: Log,
  siblings: StoppedSiblings,
): Promise<Mentions> {
  if (siblings === 'unknown') throw new Error('Only the configuration says where the other stores are.');
  const { groups = {} } = config;
  const found = [
    ...mentionsInGroups(typeof groups === 'string' ? groupsIn(settingsText(groups), groups) : groups, account),
    ...(await mentionsInStore(account, store, config)),
  ];
  for (const sibling of siblings) {
    if (sibling.store.url === undefined && !existsSync(databaseFile(sibling.data))) continue;
    const other = await openStore(sibling, log, 'briefly');
    found.push(...(await mentionsInStore(account, other, sibling).finally(() => other.close())));
  }
  return [...new Set(found)];
}

/** A command with only `--data` has no configuration, so the store says which domains it has. */
async function mentionsInStore(account: BareJid, store: OpenedStore, config: Config): Promise<Mentions> {
  const configured = coreConfigWith(config, {});
  const found = [...(await runTask(store, storedMentions(configured, account)))];
  for (const { domain, accounts } of await domainsOf(store, config.data)) {
    if (domain === configured.domain || domain === configured.rooms?.domain) continue;
    const pubsub = configured.pubsub && { ...configured.pubsub, domain: `pubsub.${domain}` };
    const other = accounts > 0 ? { domain, ...(pubsub && { pubsub }) } : { rooms: { domain } };
    found.push(...(await runTask(store, storedMentions({ ...configured, ...other }, account))));
  }
  return found;
}
