/** Strophe.js over BOSH, on a server with two workers. Its requests are lost, doubled and late (programs/xhr.ts).
 *  @module */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { accountsOf, claims, strophe } from './claims.ts';
import type { Row } from './claims.ts';
import { startServer } from './server.ts';
import type { TestServer } from './server.ts';

const row: Row = { client: 'strophe.js', command: strophe, over: 'bosh', mechanism: 'SCRAM-SHA-256' };
/** A stop waits a third of `lingerMs` for the session that the client has dropped. */
const settings = { bosh: { enabled: true }, workers: 2, limits: { lingerMs: 6_000 } };

let server: TestServer;

beforeAll(async () => {
  server = await startServer(Object.values(accountsOf(row)), {
    domain: 'localhost',
    host: '127.0.0.1',
    port: 0,
    settings,
  });
});

afterAll(() => server.stop());

claims(row, () => ({ ...server, services: { ...server.services, bosh: `${server.services.bosh}?mishaps` } }));

test('SIGTERM ends the server in order, and nothing went wrong in it', async () => {
  expect(await server.stop()).toEqual({ code: 0, complaints: [] });
});
