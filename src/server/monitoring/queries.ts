/** What each process of a server answers about its own memory, for the operations on sessions, links and health. One
 *  process asks itself. Not here: how the answers are put together (../operations). @module */
import { hostname } from 'node:os';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { AskAll } from '../../cluster/node/admin-queries.ts';
import type { LinkStatus } from '../../core/modules/federation/link-status.ts';
import type { StreamId } from '../../core/input.ts';
import type { Usage } from '../../core/server.ts';
import type { SessionStatus } from '../../core/watching/sessions.ts';
import type { ConnectionStatus } from '../../runtime/driver/transport.ts';
import type { RunningServer } from '../../runtime/server.ts';
import type { BlockedDomains } from '../network/blocked-domains.ts';
import type { Certificates } from '../network/certificates.ts';
import type { Engine } from '../engine/engine.ts';
import { cutPage, type Page } from '../calls/page.ts';
import type { GroupRegistry } from '../shared-groups/registry.ts';
import type { Subject } from '../shared-groups/stored.ts';
import type { LoginRecord, LoginResults } from '../logins/login-problem.ts';
import type { RunningLdap } from '../logins/start-ldap.ts';
import { readLastBackup, type LastBackup } from './last-backup.ts';
import type { Warning } from '../logging/warnings.ts';

/** How long an operation waits for a node. */
const deadlineMs = 3_000;

const unused: Usage = { links: 0, waitingLength: 0, draining: 0 };

/** What only a node's own machine knows of its health. */
export interface NodeHealth {
  /** In milliseconds since the epoch. */
  readonly certificateExpires: number | undefined;
  readonly certificateBegins?: number | undefined;
  readonly lastBackup: LastBackup | undefined;
  /** What was wrong in its last synchronization with the directory. */
  readonly syncProblem?: string | undefined;
  /** Of the authenticator of a plugin or a program. */
  readonly logins?: LoginResults | undefined;
}

/** What counts towards the limits of one process. */
export interface ProcessUsage extends Usage {
  readonly connections: number;
}

export interface SessionsWanted {
  readonly account?: BareJid | undefined;
  readonly after?: string | undefined;
  readonly limit?: number | undefined;
}

/** The admin queries. */
export interface NodeQueries {
  /** The first sessions of the node's homes behind `after`. */
  'sessions.page'(wanted: SessionsWanted): Page<SessionStatus>;
  /** Of the streams whose sockets the node has, in the order of the question. */
  'sessions.connections'(streams: readonly StreamId[]): readonly (ConnectionStatus | null)[];
  'links.list'(given: null): readonly LinkStatus[];
  /** Answered once the node enforces the stored list of blocked domains. */
  'links.readBlocked'(given: null): Promise<null>;
  /** Answered once the node uses the stored groups and display names. A subject says all that has changed. */
  'groups.read'(subject: Subject | null): Promise<null>;
  /** The ids of the files that the node has deleted; with `owner`, it deletes only that account's. */
  'files.delete'(wanted: { readonly ids: readonly string[]; readonly owner?: BareJid | undefined }): Promise<string[]>;
  'server.health'(given: null): Promise<NodeHealth>;
  'server.usage'(given: null): ProcessUsage;
  'server.warnings'(given: null): Promise<readonly Warning[]>;
  /** Whether the node had failed logins from this network. */
  'server.clearLoginDelay'(network: string): Promise<boolean>;
}

/** What there is once for a machine: with workers, the primary has it. */
export interface MachineState {
  warnings(): readonly Warning[] | Promise<readonly Warning[]>;
  clearLoginDelay(network: string): boolean | Promise<boolean>;
}

/** The parts of the process that answers. */
export interface Answering {
  readonly engine: Engine;
  readonly runtime: RunningServer;
  readonly certificates: Certificates;
  readonly blocked: BlockedDomains;
  readonly groups: GroupRegistry;
  readonly ldap?: RunningLdap | undefined;
  readonly logins?: LoginRecord | undefined;
  readonly machine: MachineState;
  /** Undefined for a server in memory. */
  readonly data: string | undefined;
}

/** Answers the queries from now on.
 *  @returns the function that asks all processes */
export function openQueries(parts: Answering): AskAll<NodeQueries> {
  const answerers = answerersOf(parts);
  const askItself = async (query: keyof NodeQueries, given: never): Promise<unknown> => ({
    answers: new Map([[hostname(), await answerers[query](given)]]),
    silent: [],
  });
  return parts.engine.openQueries?.(answerers, deadlineMs) ?? (askItself as AskAll<NodeQueries>);
}

function answerersOf(parts: Answering): NodeQueries {
  const { engine, runtime, certificates, blocked, groups, ldap, logins, machine, data } = parts;
  return {
    'sessions.page': ({ account, ...page }) =>
      cutPage([...(engine.listings.sessions?.(account) ?? [])], ({ jid }) => jid, page),
    'sessions.connections': (streams) => streams.map((stream) => runtime.connectionOf(stream) ?? null),
    'links.list': () => [...(engine.listings.links?.() ?? [])],
    'links.readBlocked': () => blocked.read().then(() => null),
    'groups.read': (subject) => groups.read(subject ?? undefined).then(() => null),
    async 'files.delete'({ ids, owner }) {
      const deleted = [];
      for (const id of ids) if (await runtime.deleteFile(id, owner)) deleted.push(id);
      return deleted;
    },
    'server.health': async () => ({
      syncProblem: ldap?.sync?.problem,
      logins: logins?.results,
      certificateExpires: certificates.expires,
      certificateBegins: certificates.begins,
      lastBackup: data === undefined ? undefined : await readLastBackup(data),
    }),
    'server.usage': () => ({ ...(engine.listings.usage?.() ?? unused), connections: runtime.streams }),
    'server.warnings': async () => machine.warnings(),
    'server.clearLoginDelay': async (network) => machine.clearLoginDelay(network),
  };
}
