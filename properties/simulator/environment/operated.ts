/** A simulated process as the operations see it. It stands in for src/server/administration, which needs ports,
 *  certificates and the real clock. @module */
import type { Config } from '../../../src/config/config.ts';
import type { Core } from '../../../src/core/server.ts';
import type { ScramFamily } from '../../../src/core/store/keys.ts';
import type { ScramKeys } from '../../../src/core/store/store.ts';
import type { StartableDriver } from '../../../src/runtime/driver/driver.ts';
import { Removals } from '../../../src/runtime/driver/removals.ts';
import type { FileHandler } from '../../../src/runtime/files/handler.ts';
import type { LoginThrottle } from '../../../src/runtime/logins/throttle.ts';
import { scramKeys } from '../../../src/runtime/sasl/credentials.ts';
import type { RunningServer } from '../../../src/runtime/server.ts';
import { stanzaOf } from '../../../src/runtime/stanza-of.ts';
import { BlockList, BlockedDomains } from '../../../src/server/network/blocked-domains.ts';
import type { Certificates } from '../../../src/server/network/certificates.ts';
import { AuditTrail } from '../../../src/server/changes/audit.ts';
import { LastLogins } from '../../../src/server/monitoring/last-logins.ts';
import type { Engine } from '../../../src/server/engine/engine.ts';
import { openQueries } from '../../../src/server/monitoring/queries.ts';
import { Calls } from '../../../src/server/calls/calls.ts';
import type { OperatedServer } from '../../../src/server/operations/operation.ts';
import { GroupRegistry } from '../../../src/server/shared-groups/registry.ts';
import { StoredGroups } from '../../../src/server/shared-groups/stored.ts';
import type { EventLoop } from './event-loop.ts';

interface Process extends Pick<OperatedServer, 'store' | 'log' | 'now'> {
  readonly loop: Pick<EventLoop, 'thread'>;
  readonly entropy: (length: number) => Uint8Array;
  readonly config: Config;
  readonly secret: string;
  readonly core: Core;
  readonly driver: StartableDriver;
  readonly throttle: LoginThrottle;
  readonly files: FileHandler | undefined;
}

/** Runtime, engine and certificates lack what only `server.health` and `messages.explain` read. */
export function operatedOf(process: Process): OperatedServer {
  const { config, secret, core, driver, throttle, store, log, loop, entropy, now } = process;
  const deriveCredentials: OperatedServer['deriveCredentials'] = async (password) => {
    const keysOf = (family: ScramFamily): Promise<ScramKeys> =>
      loop.thread(scramKeys(family, password, Buffer.from(entropy(8)), 1));
    return { 'SCRAM-SHA-1': await keysOf('SCRAM-SHA-1'), 'SCRAM-SHA-256': await keysOf('SCRAM-SHA-256') };
  };
  const feed: StartableDriver['feed'] = (input) => driver.feed(input);
  const runtime: Partial<RunningServer> = {
    addresses: [],
    // Operations stamp by the real clock, so the simulated one must not end what they have made.
    expiryTime: () => 0,
    send: (stanza) => feed({ type: 'stanza.submitted', element: stanzaOf(stanza) }),
    connectionOf: (stream) => driver.connectionOf(stream),
    removeAccount: (account) => new Removals(core, driver).remove(account),
    deleteFile: async (id, owner) => process.files?.delete(id, owner) ?? false,
    endSessions: (account, reason) => feed({ type: 'password.changed', account, isDisabled: reason === 'disabled' }),
    setGroups: () => feed({ type: 'groups.changed' }),
  };
  const engine: Partial<Engine> = { driven: { core }, listings: core };
  const parts = { runtime: runtime as RunningServer, engine: engine as Engine, store, feed, deriveCredentials };
  const blockList = new BlockList(store, config.domain);
  const groups = new GroupRegistry(new StoredGroups(store, config.domain), log, feed);
  const askNodes = openQueries({
    ...parts,
    certificates: {} as Certificates,
    groups,
    data: undefined,
    blocked: new BlockedDomains(blockList, (domains) => feed({ type: 'domains.blocked', domains })),
    machine: { warnings: () => [], clearLoginDelay: throttle.clear },
  });
  const lastLogins = new LastLogins(store, log);
  const audit = new AuditTrail(store, config.domain, log);
  let lastId = 0;
  // The time keeps the ids of a process apart from those before a restart.
  const newId = (): string => `${now()}-${(lastId += 1)}`;
  const calls = new Calls(parts);
  const mentionsOf: OperatedServer['mentionsOf'] = (account) =>
    calls.make({ type: 'name.find', address: config.domain, account });
  const means = { calls, mentionsOf, askNodes, lastLogins, audit, groups, log, secret };
  return { ...parts, config: () => config, now, newId, ...means };
}
