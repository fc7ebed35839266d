/** `createStanzaHost` of the newest edition on SQLite, behind as little as the generator needs. @module */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Recipe } from '../server.ts';

const MAIN = join(import.meta.dirname, 'stanza-host-server.ts');

/** It has no archive, whatever the terms say, and no rosters or rooms. */
export const stanzaHost: Recipe = {
  name: 'Stanza host',
  scenarios: ['chat', 'chat-w1', 'chat-bare', 'chat-kept', 'chat-kept-w1', 'chat-acks', 'latency'],
  missing: () => undefined,
  prepare(directory, port, terms) {
    writeFileSync(join(directory, 'terms.json'), JSON.stringify(terms), { mode: 0o600 });
    return { argv: [process.execPath, MAIN, String(port), directory] };
  },
};
