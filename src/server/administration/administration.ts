/** The parts of a server that serve its administrators: what the operations read and change, and the interfaces that
 *  offer them. Not here: the operations (operations/), when these parts start (start.ts). @module */
import { randomUUID } from 'node:crypto';
import type { Config } from '../../config/config.ts';
import type { CoreConfig } from '../../core/config/config.ts';
import type { AnyOrder } from '../../core/input.ts';
import { loginThrottle, type CountAttempt } from '../../runtime/logins/throttle.ts';
import type { ServerOptions } from '../../runtime/server.ts';
import type { Siblings } from '../../runtime/siblings/siblings.ts';
import type { KeyAndCertificate } from '../../runtime/tls/certificate.ts';
import { Calls } from '../calls/calls.ts';
import { inTime } from '../calls/deadline.ts';
import { BlockedDomains, BlockList } from '../network/blocked-domains.ts';
import type { Certificates } from '../network/certificates.ts';
import { AuditTrail } from '../changes/audit.ts';
import { revokeFormerAdmins } from './former-admins.ts';
import { LastLogins } from '../monitoring/last-logins.ts';
import { reportKeeper } from '../monitoring/reports.ts';
import type { OpenedStore } from '../data/store.ts';
import type { Engine, EngineParts } from '../engine/engine.ts';
import { openQueries, type MachineState } from '../monitoring/queries.ts';
import type { withWarnings } from '../logging/warnings.ts';
import type { LoginRecord } from '../logins/login-problem.ts';
import type { OperatedServer } from '../operations/operation.ts';
import { pageHandler } from '../pages/handler.ts';
import type { Links } from '../running-server.ts';
import type { ServerParts } from '../server-parts.ts';
import { GroupRegistry } from '../shared-groups/registry.ts';
import { StoredGroups } from '../shared-groups/stored.ts';
import type { RunningConsole, SharedWithConsole } from './start-console.ts';
import { throttleOptionsOf } from '../network/start-runtime.ts';

/** What there is of a server before its ports are open. */
export interface AdministeredParts extends Pick<EngineParts, 'atStop'>, Pick<OperatedServer, 'isEmbedded' | 'plugins'> {
  readonly store: OpenedStore;
  readonly engine: Engine;
  readonly log: ReturnType<typeof withWarnings>;
  /** Gives the core an order, or keeps it until there is a core. */
  readonly order: (order: AnyOrder) => void;
  /** Both are given where another process counts failed logins and keeps the recent warnings. */
  readonly countLogin: CountAttempt | undefined;
  readonly machine: MachineState | undefined;
  readonly siblings?: Siblings | undefined;
}

/** Loaded only for a server that has administrators. */
const adHoc = () => import('../operations/ad-hoc.ts');

/** The operations that the core offers as ad-hoc commands. */
export async function commandsOf({ admins = [] }: Config): Promise<Pick<CoreConfig, 'operations'>> {
  return admins.length === 0 ? {} : { operations: (await adHoc()).offeredOperations() };
}

export class Administration {
  readonly countLogin: CountAttempt;
  readonly blocked: BlockedDomains;
  readonly groups: GroupRegistry;
  readonly #parts: AdministeredParts;
  readonly #machine: MachineState;
  readonly #lastLogins: LastLogins;
  readonly #audit: AuditTrail;
  /** The ports are open before the server can be operated, so a request may have to wait for this. */
  readonly #operated = Promise.withResolvers<OperatedServer>();
  #config: Config;
  #console: RunningConsole | undefined;

  constructor(config: Config, parts: AdministeredParts) {
    const { store, engine, log, order, atStop } = parts;
    const throttle = loginThrottle(throttleOptionsOf(config), () => performance.now(), parts.siblings?.failures);
    const blockList = config.s2s.enabled ? new BlockList(store, config.domain) : undefined;
    this.countLogin = parts.countLogin ?? throttle;
    this.blocked = new BlockedDomains(blockList, (domains) => order({ type: 'domains.blocked', domains }));
    this.groups = new GroupRegistry(new StoredGroups(store, config.domain), log, order);
    this.#parts = parts;
    this.#config = config;
    this.#machine = parts.machine ?? { warnings: () => log.warnings.list(), clearLoginDelay: throttle.clear };
    this.#lastLogins = new LastLogins(store, log);
    engine.driven.core.observe({ ...this.#lastLogins.observer, ...reportKeeper(store, config.domain, log) });
    this.#audit = new AuditTrail(store, config.domain, log);
    engine.driven.core.observe({ ...this.#audit.observer, ...this.groups.observer });
    atStop(() => this.#lastLogins.flush());
  }

  /** The server, once it can be operated. */
  get operated(): Promise<OperatedServer> {
    return this.#operated.promise;
  }

  /** What the runtime needs for ad-hoc commands, and for the pages of invitations and passwords. */
  runtimeOptions(): Required<Pick<ServerOptions, 'performOperation' | 'pages'>> {
    const { promise } = this.#operated;
    return {
      performOperation: async (request) => (await adHoc()).performCommand(await promise, request),
      pages: pageHandler(promise, this.countLogin),
    };
  }

  /** Answers the queries of other processes from now on.
   *  @returns the server for operations; pass it to {@link begin} when the engine has begun */
  open(
    own: ServerParts,
    certificates: Certificates,
    ldap: OperatedServer['ldap'],
    logins?: LoginRecord,
  ): OperatedServer {
    const { engine, runtime } = own;
    const data = this.#config.memory ? undefined : this.#config.data;
    const { blocked, groups } = this;
    const askNodes = openQueries({
      engine,
      runtime,
      certificates,
      data,
      blocked,
      groups,
      ldap,
      logins,
      machine: this.#machine,
    });
    const { log, isEmbedded, plugins } = this.#parts;
    const calls = new Calls(own);
    return {
      ...own,
      config: () => this.#config,
      now: () => Date.now(),
      newId: randomUUID,
      calls,
      mentionsOf: (account) => inTime(calls.make({ type: 'name.find', address: this.#config.domain, account })),
      askNodes,
      lastLogins: this.#lastLogins,
      audit: this.#audit,
      groups,
      ldap,
      isEmbedded,
      plugins,
      log,
    };
  }

  begin(server: OperatedServer): void {
    this.#operated.resolve(server);
  }

  /** Revokes the tokens and links of former administrators. A failure is logged: they are refused in any case. */
  async revokeFormerAdmins(by: 'start' | 'reload'): Promise<void> {
    await revokeFormerAdmins(await this.#operated.promise, by).catch((error: unknown) =>
      this.#parts.log.warn({ err: error }, 'the tokens and links of former administrators could not be revoked'),
    );
  }

  /** Opens the console, if the configuration has one.
   *  @returns its address
   *  @throws (rejects) when its port can't be opened */
  async openConsole(shared: SharedWithConsole): Promise<string | undefined> {
    const settings = this.#config.console;
    if (settings === undefined) return undefined;
    const { startConsole } = await import('./start-console.ts');
    const started = await startConsole(settings, await this.#operated.promise, shared);
    this.#console = started;
    this.#parts.atStop(() => started.stop());
    return started.address;
  }

  /** Links that work now, for whoever can open the control socket. */
  links(): Links {
    return { inspector: this.#parts.engine.inspector, console: this.#console?.makeLink() };
  }

  renew(certificate: KeyAndCertificate): void {
    this.#console?.renew(certificate);
  }

  async reconfigure(changed: Config): Promise<void> {
    const before = this.#config;
    this.#config = changed;
    await this.#console?.reconfigure(before, changed);
    if (before.admins?.some((admin) => !changed.admins?.includes(admin))) await this.revokeFormerAdmins('reload');
  }
}
