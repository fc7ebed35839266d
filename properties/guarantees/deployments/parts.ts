/** The parts by which a deployment differs from the simplest one: one process for each domain, the memory store, no
 *  plugin, and the default limits. Not here: the steps that reach their code (../generator). @module */
import * as fc from 'fast-check';
import type { Settings } from '../../simulator/generator/settings.ts';

interface Definition extends Partial<Pick<Settings, 'config' | 'sizes' | 'store' | 'links' | 'admins' | 'hasJwt'>> {
  /** What a story says behind "the servers have". */
  readonly words: string;
  /** In how many of ten histories it is drawn; five unless given. */
  readonly often?: number;
}

/** Characters that fill a small queue. No history without bursts writes so many to one client. */
const SMALL_QUEUE = 40_000;

/** At a lower rate the server would not have read a client's steps before the timeouts of its session. */
const FEW_STANZAS = 20;

/** The localpart of the account that runs commands. */
export const ADMINISTRATOR = 'escalus';

/** The lifetime of a JWT. No history lasts so long, unless it has the incident `wait`. */
export const JWT_SECONDS = 6 * 3_600;

const definitions = {
  stanzaHost: { words: 'createStanzaHost in place of the core', often: 2 },
  late: { words: 'callbacks that answer late' },
  sqlite: { words: 'SQLite', store: 'sqlite', often: 7 },
  // Only a run that is given a database draws it.
  postgres: { words: 'PostgreSQL' },
  workers: { words: 'two workers', often: 3 },
  filter: { words: 'an asynchronous filter that passes everything' },
  draining: { words: 'accounts.drainingLimit 1', config: { 'accounts.drainingLimit': 1 } },
  pages: {
    words: 'pages and batches of one message',
    sizes: { pageLength: 1, recoveryPage: 1, requestAccounts: 1, wakeBatch: 1 },
  },
  windows: {
    words: 'windows and backlogs of one stanza',
    sizes: { clientWindow: 1, serverWindow: 1, socketCopies: 1, notedMessages: 1 },
    config: { 'accounts.backlogLimit': 1 },
  },
  queue: { words: `resumption.queueBytes ${SMALL_QUEUE}`, config: { 'resumption.queueBytes': SMALL_QUEUE }, often: 1 },
  waiting: {
    words: `resumption.waitingBytes ${2 * SMALL_QUEUE}`,
    config: { 'resumption.waitingBytes': 2 * SMALL_QUEUE },
    often: 2,
  },
  // Their values depend on the history (limits.ts).
  lowest: { words: 'the lowest limits on messages that the history permits' },
  rates: {
    words: `${FEW_STANZAS} stanzas a second`,
    config: { 'limits.stanzasPerSecond': FEW_STANZAS, 'limits.stanzasPerSecondOfServers': FEW_STANZAS },
    often: 2,
  },
  subjects: { words: 'subscriptions to all nodes of a room' },
  restarts: { words: 'resumption.acrossRestarts', config: { 'resumption.acrossRestarts': true }, often: 4 },
  noArchive: { words: 'no archives', config: { 'archive.accounts': false, 'archive.rooms': false }, often: 2 },
  noWait: { words: 'offline.waitMs 0', config: { 'offline.waitMs': 0 }, often: 2 },
  noAside: { words: 'offline.asideDays 0', config: { 'offline.asideDays': 0 }, often: 2 },
  dialback: { words: 'links by dialback', links: 'dialback', often: 2 },
  siblings: { words: 'both domains in one process', often: 3 },
  administrator: { words: 'an administrator', admins: [ADMINISTRATOR], often: 3 },
  registration: { words: 'registration', config: { registration: true }, often: 3 },
  jwt: { words: 'logins by JWT', hasJwt: true, often: 2 },
} satisfies Record<string, Definition>;

export type Part = keyof typeof definitions;
export type Deployment = readonly Part[];

const parts: Readonly<Record<Part, Definition>> = definitions;

/** The deployments of a run. */
export interface Deployments {
  /** The parts of every history, and those that each draws. */
  readonly fixed?: Deployment;
  readonly drawn: Deployment;
  /** The servers offer no resumption, or no stream management at all. */
  readonly lacks?: 'resumption' | 'management' | undefined;
}

/** Those that need no other program. */
export const BUILT_IN: Deployments = { drawn: (Object.keys(parts) as Part[]).filter((part) => part !== 'postgres') };

/** These choose the store, or need more of it than a program's own must have. */
export const NEED_OWN_STORE: Deployment = ['sqlite', 'workers', 'restarts'];

const EXCLUDES: Partial<Record<Part, Part>> = { postgres: 'sqlite', jwt: 'registration' };
const OF_STANZA_HOST: Deployment = ['stanzaHost', 'late', 'sqlite', 'lowest'];

/** Leaves out the parts that others exclude. */
function consistent(all: Deployment): Deployment {
  if (all.includes('stanzaHost')) return all.filter((part) => OF_STANZA_HOST.includes(part));
  return all.filter((part) => part !== 'late' && !all.some((other) => EXCLUDES[other] === part));
}

/** A deployment with one more part, unless another excludes that. */
export const withPart = (deployment: Deployment, part: Part): Deployment =>
  consistent([...new Set([...deployment, part])]);

/** Each part is drawn by itself. */
export function deploymentOf({ fixed = [], drawn }: Deployments): fc.Arbitrary<Deployment> {
  // A stanza host would go without the fixed parts.
  const offered = fixed.length === 0 ? drawn : drawn.filter((part) => part !== 'stanzaHost');
  const choices = offered.map((part) => {
    const { often = 5 } = parts[part];
    return fc.constantFrom(...Array.from({ length: 10 }, (_, index) => (index < 10 - often ? undefined : part)));
  });
  return fc.tuple(...choices).map((chosen) => consistent([...fixed, ...chosen.filter((part) => part !== undefined)]));
}

/** What a deployment changes in the settings of a world. */
export function settingsOf(deployment: Deployment): Omit<Definition, 'words' | 'often'> {
  return deployment.reduce<Omit<Definition, 'words' | 'often'>>((sum, part) => {
    const { config, sizes, store, links, admins, hasJwt } = parts[part];
    const chosen = {
      ...(store && { store }),
      ...(links && { links }),
      ...(admins && { admins }),
      ...(hasJwt && { hasJwt }),
    };
    return { ...sum, ...chosen, config: { ...sum.config, ...config }, sizes: { ...sum.sizes, ...sizes } };
  }, {});
}

const list = new Intl.ListFormat('en', { type: 'conjunction' });

/** A clause for a story; none for the simplest deployment. */
export const describeDeployment = (deployment: Deployment = []): string[] =>
  deployment.length === 0 ? [] : [`the servers have ${list.format(deployment.map((part) => parts[part].words))}`];
