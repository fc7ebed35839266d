/** The client libraries that npm brings, over every transport that each of them speaks. @module */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { accountsOf, claims, referenceProgram, strophe } from './claims.ts';
import type { Row } from './claims.ts';
import { dueOf } from '../effort.ts';
import { startServer } from './server.ts';
import type { TestServer } from './server.ts';

const rows: readonly Row[] = [
  { client: '@xmpp/client', command: referenceProgram, over: 'starttls', mechanism: 'SCRAM-SHA-1', token: 'HT-SHA-256-NONE', resumes: true },
  { client: '@xmpp/client', command: referenceProgram, over: 'tls', mechanism: 'SCRAM-SHA-1', token: 'HT-SHA-256-NONE', resumes: true },
  { client: '@xmpp/client', command: referenceProgram, over: 'ws', mechanism: 'SCRAM-SHA-1', resumes: true },
  { client: '@xmpp/client', command: referenceProgram, over: 'wss', mechanism: 'SCRAM-SHA-1', token: 'HT-SHA-256-NONE', resumes: true },
  { client: 'strophe.js', command: strophe, over: 'ws', mechanism: 'SCRAM-SHA-256' },
  { client: 'strophe.js', command: strophe, over: 'wss', mechanism: 'SCRAM-SHA-256' },
];

let server: TestServer;

beforeAll(async () => {
  server = await startServer(rows.flatMap((row) => Object.values(accountsOf(row))));
});

// Also where the last test is not among those that run.
afterAll(() => server.stop());

// Each library over one transport, and in full over all that it speaks.
for (const row of dueOf(rows, (each) => each.over === 'starttls' || each === rows.at(-1))) claims(row, () => server);

test('SIGTERM ends the server in order, and nothing went wrong in it', async () => {
  expect(await server.stop()).toEqual({ code: 0, complaints: [] });
});
