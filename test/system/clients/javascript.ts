/** The client libraries that npm brings, with every transport that each of them speaks. @module */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { accountsOf, claims, referenceProgram, strophe } from './claims.ts';
import type { Row } from './claims.ts';
import { startServer } from './server.ts';
import type { TestServer } from './server.ts';

const allRows: readonly Row[] = [
  {
    client: '@xmpp/client',
    command: referenceProgram,
    over: 'starttls',
    mechanism: 'SCRAM-SHA-1',
    token: 'HT-SHA-256-NONE',
    resumes: true,
  },
  {
    client: '@xmpp/client',
    command: referenceProgram,
    over: 'tls',
    mechanism: 'SCRAM-SHA-1',
    token: 'HT-SHA-256-NONE',
    resumes: true,
  },
  { client: '@xmpp/client', command: referenceProgram, over: 'ws', mechanism: 'SCRAM-SHA-1', resumes: true },
  {
    client: '@xmpp/client',
    command: referenceProgram,
    over: 'wss',
    mechanism: 'SCRAM-SHA-1',
    token: 'HT-SHA-256-NONE',
    resumes: true,
  },
  { client: 'strophe.js', command: strophe, over: 'ws', mechanism: 'SCRAM-SHA-256' },
  { client: 'strophe.js', command: strophe, over: 'wss', mechanism: 'SCRAM-SHA-256' },
];

/** Each library over one transport with TLS. */
export const firstRows = allRows.filter((row) => row.over === 'starttls' || row === allRows.at(-1));
export const otherRows = allRows.filter((row) => !firstRows.includes(row));

/** Declares the tests of some rows, on one server. */
export function testRows(rows: readonly Row[]): void {
  let server: TestServer;

  beforeAll(async () => {
    server = await startServer(rows.flatMap((row) => Object.values(accountsOf(row))));
  });

  // Also where the last test is not among those that run.
  afterAll(() => server.stop());

  for (const row of rows) claims(row, () => server);

  test('SIGTERM ends the server in order, and nothing went wrong in it', async () => {
    expect(await server.stop()).toEqual({ code: 0, complaints: [] });
  });
}
