/** `createServer`: the server of `waystate serve`, inside a program. Not here: its start (start.ts), which is loaded at
 *  the first call, so that importing the package stays cheap. @module */
import type { EmbeddedServerOptions } from './options.ts';
import type { EmbeddedServer } from './server.ts';

/** Starts a complete XMPP server, with the keys, defaults, checks and features of `waystate serve`. Without options it
 *  serves `localhost` on the usual ports of loopback, and keeps its data in `./data`. It listens to no signals.
 *  @throws (rejects) ConfigError for a mistake in the options; Error when a port, the store or a certificate can't be
 *    opened; TypeError for an incomplete store of your own (docs/guides/store.md). Then nothing is left open.
 *  @public
 *  @example
 *  const ports = { c2s: 0, c2sTls: false, http: false, https: false } as const;
 *  const server = await createServer({ memory: true, ports, logLevel: 'warn' });
 *  await server.accounts.create('juliet', 'a secret');
 *  const { fate } = await server.sendMessage({ to: 'juliet', body: 'Welcome!' });
 *  fate; // 'stored'
 *  await server.stop(); */
export async function createServer(options: EmbeddedServerOptions = {}): Promise<EmbeddedServer> {
  return (await import('./start.ts')).start(options);
}
