/** A server of `createServer` that takes JWTs, for one test. @module */
import type { EmbeddedServerOptions } from '../../../../../src/index.ts';
import { embedded, ports } from '../../../embedded/embedded.ts';
import { bySecret, logIn, type Login } from './application.ts';

export async function served(options: EmbeddedServerOptions = {}) {
  const started = await embedded({
    jwt: bySecret,
    ports: { ...ports, c2sTls: 0 },
    inspector: { port: false },
    monitors: true,
    auth: { maxDelayMs: 0 },
    limits: { closeTimeoutMs: 100, lingerMs: 1_000 },
    ...options,
  });
  const address = started.server.addresses.c2sTls;
  return {
    ...started,
    logIn: (credential: string | Login['fast'], inline = '') => logIn(address, credential, { inline }),
    /** The outcome of a login, and the text of a failure. */
    async attempt(credential: string | Login['fast'], name = 'juliet'): Promise<string> {
      const { client, outcome, answer } = await logIn(address, credential, { name });
      client.drop();
      return [outcome, answer.getChildText('text')].filter(Boolean).join(': ');
    },
  };
}
