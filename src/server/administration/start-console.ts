/** Connects the console to a running server. Not here: the console itself (src/console). @module */
import type { Config } from '../../config/config.ts';
import type { ConsoleSettings } from '../../config/settings.ts';
import type { ConsoleHost } from '../../console/host.ts';
import { Refusal } from '../../console/http.ts';
import { openConsole, type ConsoleListener } from '../../console/listener.ts';
import type { ServerOptions } from '../../runtime/server.ts';
import type { KeyAndCertificate } from '../../runtime/tls/certificate.ts';
import { BackendError } from '../calls/backend-error.ts';
import { outageOf, unlessOutage } from '../monitoring/store-outage.ts';
import type { OperatedServer } from '../operations/operation.ts';

/** What the console shares with the server's other ports. */
export type SharedWithConsole = Pick<ConsoleHost, 'authenticator' | 'loginProtection'>
  & Pick<ServerOptions, 'addressMapping'> & { readonly tls: KeyAndCertificate };

export interface RunningConsole extends Pick<ConsoleListener, 'address' | 'makeLink' | 'renew' | 'stop'> {
  /** Ends the sessions of the accounts that a reload has removed from `admins`. */
  reconfigure(before: Config, after: Config): Promise<void>;
}

/** @throws (rejects) when the port can't be opened */
export async function startConsole(
  settings: ConsoleSettings,
  server: OperatedServer,
  shared: SharedWithConsole,
): Promise<RunningConsole> {
  const { log } = server;
  const { trustedProxies = [] } = server.config().webSocket;
  const exposure = { ...settings, trustedProxies: settings.behindProxy ? trustedProxies : [] };
  const loadHost = (): Promise<ConsoleHost> => hostOf(server, shared);
  const listener = await openConsole({
    exposure,
    domain: server.config().domain,
    certificate: shared.tls,
    log,
    loadHost,
  });
  if (settings.url !== undefined && (server.config().admins ?? []).length === 0)
    log.warn({}, 'nobody can log in to the console, because the key admins names no account');
  return {
    ...listener,
    async reconfigure({ admins: before = [] }, { admins = [] }) {
      const removed = before.filter((account) => !admins.includes(account));
      if (removed.length > 0) await listener.closeSessionsOf(removed);
    },
  };
}

async function hostOf(server: OperatedServer, shared: SharedWithConsole): Promise<ConsoleHost> {
  const [{ operationsByName }, { perform }] = await Promise.all([
    import('../operations/all.ts'),
    import('../operations/perform.ts'),
  ]);
  return {
    authenticator: shared.authenticator,
    loginProtection: shared.loginProtection,
    mapAddress: shared.addressMapping?.address,
    domain: server.config().domain,
    store: server.store,
    log: server.log,
    operations: operationsByName,
    admins: () => server.config().admins ?? [],
    async awaitStore(work, isStranger) {
      try {
        return await unlessOutage(server.store, work);
      } catch (error) {
        if (error instanceof Refusal) throw error;
        const outage = error instanceof BackendError ? error.message : await outageOf(server.store);
        if (outage === undefined) throw error;
        const cause = isStranger ? 'The database does not answer.' : outage;
        throw new Refusal('service-unavailable', `${cause} Until it is back, no login can be checked.`);
      }
    },
    async perform(caller, name, input) {
      try {
        return { output: await perform(server, caller, name, input) };
      } catch (error) {
        if (error instanceof BackendError) return { condition: error.condition, message: error.message };
        throw error;
      }
    },
  };
}
