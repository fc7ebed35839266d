/** slixmpp comes back to its session, over a line that breaks. Debian's version empties its queue as it asks for the
 *  session, and loses what it had sent; the folder of a newer one is in WAYSTATE_SLIXMPP (`pip install --target`).
 *  @module */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { bursts } from './burst.ts';
import type { Returning } from './burst.ts';
import { accountsOf, newestSlixmpp } from './claims.ts';
import { startServer } from './server.ts';
import type { TestServer } from './server.ts';

const folder = process.env['WAYSTATE_SLIXMPP'];
const lacks = folder === undefined ? 'slixmpp from PyPI' : undefined;
const row: Returning = {
  client: 'slixmpp',
  command: newestSlixmpp,
  over: 'starttls',
  after: [0, 9_000],
  lacks,
  env: { PYTHONPATH: folder ?? '' },
};

let server: TestServer;

beforeAll(async () => {
  if (lacks !== undefined) console.warn(`Not tested, because it is not installed: ${lacks}`);
  server = await startServer(Object.values(accountsOf(row)));
});
afterAll(() => server.stop());

test.runIf(process.env['WAYSTATE_REQUIRE_ALL'])('the client is installed (WAYSTATE_REQUIRE_ALL)', () => {
  expect(lacks).toBeUndefined();
});

bursts(row, () => server);
