import { test as base } from 'vitest';
import { startTestServer } from 'waystate/server';
import type { TestServer } from 'waystate/server';

export const test = base.extend<{ server: TestServer }>({
  server: async ({}, use) => { await using server = await startTestServer({ accounts: { juliet: 'secret' } }); await use(server); },
});
