/** The least that a server in Node does: it reads, writes, hashes and stores as often as an XMPP server must, and
 *  nothing else. What it costs, no server in Node can save: it tells whether a mark can be met. It knows the
 *  generator's texts, and no XMPP. @module */
import { fileURLToPath } from 'node:url';
import type { Recipe } from '../server.ts';

const MAIN = fileURLToPath(new URL('least-server.ts', import.meta.url));

/** Plain TCP only, without archives. */
export const least: Recipe = {
  name: 'Least',
  missing: () => undefined,
  prepare: (directory, port) => ({
    argv: [process.execPath, '--max-semi-space-size=8', MAIN, String(port), directory],
  }),
};
