/** A server on a clock that moves only when a test says so: rates are checked without measuring time. @module */
import { onTestFinished } from 'vitest';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { SteppedClock } from '../../../properties/random/world/stepped-clock.ts';
import { defaultConfig } from '../../../src/core/config/config.ts';
import { standardFeatures } from '../../../src/core/modules/features/all.ts';
import { createCore } from '../../../src/core/server.ts';
import { Authorities } from '../../../src/runtime/tls/authorities.ts';
import { systemClock } from '../../../src/runtime/clock.ts';
import type { Clock, Timeout } from '../../../src/runtime/clock.ts';
import { createDriver } from '../../../src/runtime/driver/driver.ts';
import { defaultLimits } from '../../../src/runtime/limits.ts';
import type { Limits } from '../../../src/runtime/limits.ts';
import { startListeners } from '../../../src/runtime/listeners/listener.ts';
import { saslAuthenticator } from '../../../src/runtime/sasl/authenticator.ts';
import { deriveCredentials } from '../../../src/runtime/sasl/credentials.ts';
import { Identity } from '../../../src/runtime/tls/tls.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { bound } from './dialogue.ts';
import { connectTcp } from './raw-client.ts';
import type { StreamClient } from './raw-client.ts';

/** Time stands still between calls of `advance`; the event loop, and so the sockets, are real. */
function runtimeClock(clock: SteppedClock): Clock {
  const ids = new WeakMap<Timeout, number>();
  return {
    ...systemClock,
    now: clock.now,
    setTimeout(run, delayMs) {
      const timeout = { unref: (): void => {} };
      ids.set(timeout, clock.setTimeout(run, delayMs));
      return timeout;
    },
    clearTimeout: (timeout) => clock.clearTimeout(timeout && ids.get(timeout)),
  };
}

/** Starts the server, which ends with the test. `logIn` makes an account and binds the resource `flood`. */
export async function steppedServer(limits: Partial<Limits>) {
  const [clock, store] = [new SteppedClock(), memoryStore()];
  const pass = (): void => {};
  const log = { debug: pass, info: pass, warn: pass, error: pass };
  const shared = { authenticator: saslAuthenticator({ store }), log };
  const core = createCore({ ...defaultConfig, domain: 'localhost' }, standardFeatures);
  const driver = createDriver({ ...shared, core, store, deriveCredentials }, runtimeClock(clock));
  const listeners = await startListeners({
    ...shared,
    driver,
    domain: 'localhost',
    insecurePlain: true,
    identity: new Identity(undefined, new Authorities()),
    limits: { ...defaultLimits, ...limits },
    listeners: [{ kind: 'c2s', host: '127.0.0.1', port: 0 }],
  });
  const clients: StreamClient[] = [];
  onTestFinished(async () => {
    for (const client of clients) client.socket.resetAndDestroy();
    const ticking = setInterval(() => clock.advance(1_000), 5);
    await driver
      .stop(0)
      .then(() => listeners.close())
      .finally(() => clearInterval(ticking));
  });
  async function logIn(name: string): Promise<StreamClient> {
    const credentials = await deriveCredentials('secret');
    await store.perform({ op: 'account.create', account: `${name}@localhost` as BareJid, credentials });
    const client = await connectTcp(listeners.addresses[0]?.port ?? 0);
    clients.push(client);
    return bound(client, name, 'flood');
  }
  return { clock, logIn };
}
