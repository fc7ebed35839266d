/** The operator's services of a server with a data directory: the control socket for `account`, `admin` and `status`,
 *  the entry by which these commands find the server, and a log line about accounts of other domains. Not here: the
 *  commands (src/cli/commands). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Log } from '../../runtime/log.ts';
import type { RunningServer } from '../../runtime/server.ts';
import type { Siblings } from '../../runtime/siblings/siblings.ts';
import type { KeptDomain } from '../../stores/sqlite/domains.ts';
import { describe, ownerOf } from '../../stores/sqlite/owner.ts';
import { removeOffline, sendUnsent } from '../control/offline-removal.ts';
import { accountsOf } from '../changes/accounts.ts';
import type { Config } from '../../config/config.ts';
import { openControl } from '../control/control.ts';
import { keyStatus } from '../changes/keys.ts';
import type { Engine } from '../engine/engine.ts';
import { authenticatorProblem } from '../logins/login-problem.ts';
import { updateLoginNotes } from '../logins/ldap-note.ts';
import { limitUsesOf } from '../monitoring/limits.ts';
import { pagesOriginOf } from '../network/pages-origin.ts';
import { registerServer } from '../control/local-servers.ts';
import { noteDatabase } from '../data/ownership.ts';
import { domainsOf, type OpenedStore } from '../data/store.ts';
import { operator, type OperatedServer } from '../operations/operation.ts';
import type { Links } from '../running-server.ts';
import { disabledProblem } from '../webhooks/status.ts';

/** The server that the services are for. */
interface ServedParts {
  readonly server: RunningServer;
  readonly engine: Engine;
  readonly store: OpenedStore;
  readonly log: Log;
  readonly operated: OperatedServer;
  readonly links: () => Links;
  readonly siblings?: Siblings | undefined;
}

/** Starts the services.
 *  @param address where clients connect
 *  @returns a function that stops them, to be called before the server stops */
export async function startOperatorServices(
  config: Config,
  { server, engine, store, log, operated, siblings, links }: ServedParts,
  address: string | undefined,
): Promise<() => Promise<void>> {
  const { data, domain, nodes } = config;
  const { url } = config.store;
  // A node may have lost its first lease already. It joins again, and can do without these hints.
  const domains = await domainsOf(store, data).catch((error: unknown) =>
    nodes === undefined ? Promise.reject(error) : undefined,
  );
  logOtherDomains(domains ?? [], url === undefined ? 'data directory' : 'database', domain, log, siblings);
  await noteDatabase(config);
  await updateLoginNotes(config).catch((error: unknown) =>
    log.warn({ err: error }, 'the file uses-ldap or uses-authenticator in the data directory could not be updated'),
  );
  await sendUnsent(data, domain, (stanza) => server.send(stanza));
  const isServed = (account: BareJid): boolean => account.endsWith(`@${domain}`);
  const removeAccount = (account: BareJid): Promise<boolean> =>
    isServed(account) ? server.removeAccount(account) : removeOffline(account, store, data, log);
  const caller = operator('command line');
  const askAuthenticators = async (): Promise<string | undefined> =>
    authenticatorProblem([...(await operated.askNodes('server.health', null)).answers.values()]);
  const control = await openControl(
    {
      ...accountsOf({ ...operated, runtime: { ...server, removeAccount } }, caller),
      // Loaded only here: most servers never perform an operation.
      perform: async (name, input) => (await import('../operations/perform.ts')).perform(operated, caller, name, input),
      links,
      async status() {
        const [status, keys, ofLogins, webhooks, limits] = await Promise.all([
          engine.status(),
          keyStatus(store, config),
          (operated.ldap ?? operated.jwt)?.problem() ?? (operated.isEmbedded ? askAuthenticators() : undefined),
          engine.webhooks?.(),
          limitUsesOf(operated),
        ]);
        return {
          ...status,
          ...keys,
          limits,
          problems: status.problems.concat(ofLogins ?? [], disabledProblem(webhooks) ?? []),
        };
      },
    },
    data,
  ).catch((error: unknown) => {
    log.warn({ err: error }, "the account commands can't reach this server");
    return undefined;
  });
  const owner = ownerOf(data);
  const pages = pagesOriginOf(config, server.addresses);
  if (owner !== undefined)
    describe(data, {
      ...owner,
      domain,
      ...(address !== undefined && { address }),
      ...(control && { control: control.path }),
      ...(pages !== undefined && { pages }),
    });
  const unregister = control === undefined ? () => {} : registerServer(data);
  return async () => {
    unregister();
    await control?.close();
  };
}

/** Logs the accounts of other domains. Accounts of a domain that is not served can't log in, which nobody may have
 *  meant. */
function logOtherDomains(
  domains: readonly KeptDomain[],
  place: string,
  domain: string,
  log: Log,
  siblings?: Siblings,
): void {
  const kept = domains.filter(({ accounts }) => accounts > 0);
  for (const { domain: other, accounts } of kept) {
    if (other === domain) continue;
    const advice = siblings?.domains.includes(other)
      ? `to give them to ${other}: waystate store export DIR --domain ${domain}, `
        + `and waystate import DIR --domain ${other}`
      : `to move them: waystate account move ${other} ${domain}`;
    const sentence = `the ${place} has accounts of ${other}, which can't log in at ${domain}; ${advice}`;
    log.info({ domain: other, accounts }, sentence);
  }
}
