/** The least that a server in Node does: it reads, writes, hashes and stores as often as an XMPP server must, and
 *  nothing else. What it costs, no server in Node can save: it tells whether a mark can be met. It knows the
 *  generator's texts, and no XMPP. @module */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Recipe } from '../server.ts';

const MAIN = fileURLToPath(new URL('least-server.ts', import.meta.url));

/** Its archive is in least-archive.ts. */
export const least: Recipe = {
  name: 'Least',
  scenarios: ['chat', 'chat-w1', 'chat-bare', 'latency', 'room', 'login-scram', 'login-again', 'offline', 'idle'],
  missing: () => undefined,
  prepare(directory, port, terms) {
    writeFileSync(join(directory, 'terms.json'), JSON.stringify(terms), { mode: 0o600 });
    return { argv: [process.execPath, MAIN, String(port), directory] };
  },
};
