/** The hub and its client as they were in 0.3.0 (46862e80), 741f7705 and b6b4fd04, bundled from their sources.
 *  @module */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { gunzipSync } from 'node:zlib';
import type { createHubClient } from '../../src/hub/client.ts';
import type { postgresHubStore } from '../../src/stores/hub/postgres.ts';
import type { sqliteHubStore } from '../../src/stores/hub/sqlite.ts';
import type { createHub, createMemoryHubStore, HubStore } from '../../machines/index.ts';

const code = gunzipSync(readFileSync(new URL('hub-0.3.0.js.gz', import.meta.url)))
  .toString()
  .replace(/^import\{(.*?)\}from"xstate";/, (_, names: string) => `const {${names.replaceAll(' as ', ':')}}=xstate;`)
  .replace(/export\{(.*?)\};?\s*$/, (_, names: string) => `return {${names.replace(/([\w$]+) as (\w+)/g, '$2:$1')}};`);

export const released = new Function('xstate', `'use strict';${code}`)(createRequire(import.meta.url)('xstate')) as {
  createHub: typeof createHub;
  createHubClient: typeof createHubClient;
  createMemoryHubStore: typeof createMemoryHubStore;
};

function exportsOf(file: string): unknown {
  const [exported, text] = [{}, gunzipSync(readFileSync(new URL(file, import.meta.url))).toString()];
  new Function('exports', 'require', `'use strict';${text}`)(exported, createRequire(import.meta.url));
  return exported;
}

/** The same of 741f7705, with its two stores. */
export const previous = exportsOf('hub-741f7705.cjs.gz') as typeof released & {
  sqliteHubStore(file: string): Required<HubStore> & { close(): void };
  postgresHubStore(url: string): Promise<Required<HubStore> & { close(): Promise<void> }>;
};

/** The same of b6b4fd04, whose stores have owners and logs. */
export const withOwners = exportsOf('hub-b6b4fd04.cjs.gz') as typeof released & {
  sqliteHubStore: typeof sqliteHubStore;
  postgresHubStore: typeof postgresHubStore;
};
