/** The addresses of loopback: Linux has all of 127.0.0.0/8, and macOS only 127.0.0.1. @module */
import { once } from 'node:events';
import { createServer } from 'node:net';

async function canBind(host: string): Promise<boolean> {
  const server = createServer().listen(0, host);
  try {
    await once(server, 'listening');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EADDRNOTAVAIL') return false;
    throw error;
  }
  await once(server.close(), 'close');
  return true;
}

/** Whether to run the tests that need several addresses. With `WAYSTATE_REQUIRE_ALL` they are never skipped. */
export const hasLoopbackRange = Boolean(process.env['WAYSTATE_REQUIRE_ALL']) || (await canBind('127.1.2.3'));
