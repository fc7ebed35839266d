/** The warning for a server at which nobody can log in. @module */
import { expect, test } from 'vitest';
import type { ListenerKind } from '../../../src/runtime/listeners/listener.ts';
import { passwordAuthenticator } from '../../../src/runtime/sasl/password-authenticator.ts';
import type { ServerOptions } from '../../../src/runtime/server.ts';
import { emptyStore, running } from './running.ts';

const authenticator = passwordAuthenticator(() => true, { store: emptyStore });
const none = { mechanisms: () => [], begin: () => undefined };

test.each<[string, Partial<ServerOptions>, ListenerKind[], string[]]>([
  ['PLAIN without TLS', { authenticator }, ['c2s', 'http'], ['offers no mechanism without TLS']],
  ['no mechanism at all', { authenticator: none }, [], ['offers no mechanism, so']],
  ['PLAIN for tests', { authenticator, insecurePlain: true }, ['c2s'], []],
  ['PLAIN behind a proxy', { authenticator, webSocket: { behindProxy: true } }, ['c2s', 'http'], []],
  ["PLAIN over the program's HTTP server", { authenticator }, [], []],
])('%s', async (_, options, kinds, warnings) => {
  const { log } = await running(undefined, options, kinds);
  expect(log.lines.filter(({ level }) => level === 'warn').map(({ sentence }) => sentence)).toEqual(
    warnings.map((words) => expect.stringContaining(words)),
  );
});
