/** The client libraries of npm that come back to their sessions, over lines that break. @module */
import { afterAll, beforeAll } from 'vitest';
import { bursts } from './burst.ts';
import type { Returning } from './burst.ts';
import { accountsOf, referenceProgram, strophe } from './claims.ts';
import { startServer } from './server.ts';
import type { TestServer } from './server.ts';

const rows: readonly Returning[] = [
  // It is deaf for ever once it was cut off amid STARTTLS.
  { client: '@xmpp/client', command: referenceProgram, over: 'starttls', after: [8_000, 12_000] },
  { client: 'strophe.js', command: strophe, over: 'ws', after: [0, 5_000] },
];

let server: TestServer;

beforeAll(async () => {
  server = await startServer(rows.flatMap((row) => Object.values(accountsOf(row))));
});
afterAll(() => server.stop());

for (const row of rows) bursts(row, () => server);
