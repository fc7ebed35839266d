/** The key `store`, which is a URL or a group of keys. Not here: what a URL may be (src/stores/postgres/url.ts).
 *  @module */
import { readUrl } from '../stores/postgres/url.ts';
import { conflict } from './config-check.ts';
import type { ConfigSource, JsonObject } from './config-source.ts';

/** The store's settings, as a group of keys. */
export const storeIn = ({ store = {} }: JsonObject): JsonObject =>
  typeof store === 'string' ? { url: store } : (store as JsonObject);

/** Checks the rules for the store's keys that the schema can't express.
 *  @throws ConfigError `config-conflict` */
export function checkStoreKeys(source: ConfigSource): void {
  const { url, passwordFile } = storeIn(source.value);
  if (typeof url !== 'string') return;
  const path = typeof source.value['store'] === 'string' ? ['store'] : ['store', 'url'];
  const { subject } = source.place(path);
  if (source.value['memory'] === true) conflict(source, ['memory'], `contradicts ${subject}`, 'Keep one of them.');
  if (!readUrl(url)?.password) return;
  if (source.isPublic)
    conflict(
      source,
      path,
      'has a password, which every user of the machine can read',
      'Use --store-password-file or the environment variable PGPASSWORD.',
    );
  if (passwordFile !== undefined)
    conflict(source, path, 'has a password, which contradicts store.passwordFile', 'Keep one of them.');
}
