/** Fills a core's configuration from its edition and its store. Not here: the tables (machines/editions.ts). @module */
import { NEWEST_EDITION, defaultsOf, editions } from '../../../machines/editions.ts';
import type { CoreConfig } from './config.ts';
import { hasFlag, requireGuarantees } from '../store/capabilities.ts';
import type { Store } from '../store/store.ts';

/** The configuration with a value for each switch of its edition, so that a trace replays without the store.
 *  @param store without it, an edition counts on all that the built-in stores can do
 *  @throws RangeError for an unknown edition
 *  @throws TypeError if there is an edition, and the store lacks what a guarantee needs */
export function withEdition(config: CoreConfig, store?: Store): CoreConfig {
  const defaults = defaultsOf(config.edition);
  if (defaults === undefined && store === undefined) return config;
  if (config.edition !== undefined && store !== undefined && config.offlineRanges !== false)
    requireGuarantees(store, config.edition);
  // A later edition must not change what a program without one takes from its store.
  const flags = Object.entries((defaults ?? editions['0.7']).store);
  const ofStore = flags.map(([key, flag]) => [key, store === undefined || hasFlag(store, flag)] as const);
  const all = [...Object.entries(defaults?.core ?? {}), ...ofStore];
  return { ...config, ...Object.fromEntries(all.filter(([key]) => config[key as keyof CoreConfig] === undefined)) };
}

/** The flags that a store must have for a core with this configuration, which {@link withEdition} has filled. */
export function storeFlagsOf(config: CoreConfig): readonly string[] {
  const used = Object.entries(editions[NEWEST_EDITION].store).filter(([key]) => config[key as keyof CoreConfig]);
  return [...new Set(used.map(([, flag]) => flag))];
}
