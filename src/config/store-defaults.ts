/** The defaults that depend on which release has created the store (decision 0040). The schema has none for these keys.
 *  @module */
import type { StoreOrigin } from '../core/store/origin.ts';
import type { Config } from './config.ts';

/** Fills in the keys that a configuration leaves to its store. */
export const withStoreDefaults = (config: Config, { defaults }: StoreOrigin): Config => ({
  ...config,
  strangersMayAsk: config.strangersMayAsk ?? defaults >= 1,
});
