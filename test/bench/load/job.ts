/** What the benchmark asks of its load generator and what it gets back, as plain data: the generator
 *  is a process of its own, so that it can have a core of its own. Which scenarios there are, and what
 *  is expected of them, is in ../plan.ts. @module */
import type { Processes, Reading } from './process.ts';

/** One order to the generator. */
export interface Job {
  /** A scenario of main.ts, or `register`, which creates the accounts. */
  readonly scenario: string;
  /** Of several, each connection takes the next. */
  readonly port: number | readonly number[];
  readonly domain: string;
  /** Whether connections begin with TLS (XEP-0368); plain TCP otherwise. */
  readonly tls: boolean;
  /** Whether the server archives messages (XEP-0313). */
  readonly archive?: boolean;
  /** The processes of the server, whose CPU time and memory are read. */
  readonly pid: Processes;
  /** How long a scenario measures; those that count instead of timing scale with it. */
  readonly seconds: number;
  /** Numbers of sessions at which the memory is read, ascending. */
  readonly idleSteps: readonly number[];
  /** How many accounts of each name to create. */
  readonly accounts: Accounts;
  /** How many sessions, contacts, occupants or waiting messages there are; as many as the scenario has by itself unless given. */
  readonly size?: number;
}

/** Where the server is, and how it is spoken to. */
export type Place = Pick<Job, 'port' | 'domain' | 'tls'>;

/** The answer to a generator that has asked, by any message to its parent, for a crash of the server. */
export type Restarted = Pick<Job, 'pid' | 'port'> & { readonly startMs: number };

let connections = 0;

/** The port for one more connection. */
export const nextPort = ({ port }: Place): number => (typeof port === 'number' ? port : port[connections++ % port.length] ?? 0);

/** Numbers of accounts by the beginning of their localparts: `{ user: 2 }` is `user0` and `user1`. */
export type Accounts = Readonly<Record<string, number>>;

/** What a server does beside using the processor. */
export interface Counts {
  /** TLS records in both directions, without those of handshakes. */
  readonly records: number;
  readonly systemCalls: number;
  /** How often a thread has given up the core. */
  readonly switches: number;
  /** Calls of `fsync` and `fdatasync`: one for each commit, and a few for a checkpoint. */
  readonly syncs: number;
  /** How often a timer has woken the server. */
  readonly timers: number;
}

/** One thing that was measured. Only `value` is compared between servers. */
export interface Measure extends Partial<Counts> {
  /** In the unit that the plan states: CPU time, or memory, per unit of work. */
  readonly value: number;
  /** When the CPU time was used. */
  readonly span?: Reading['span'];
  readonly perSecond?: number;
  readonly p50Ms?: number;
  readonly p99Ms?: number;
  /** From the end of the measured time until all that was under way had arrived. */
  readonly restMs?: number;
  /** Cores used by the server, by the generator and by everything else on the machine. */
  readonly serverBusy?: number;
  readonly generatorBusy?: number;
  readonly othersBusy?: number;
  /** The part of `serverBusy` that is the server's first process: with workers, the primary. */
  readonly primaryBusy?: number;
}

/** The measures of one scenario by their names in the plan. */
export type Outcome = Readonly<Record<string, Measure>>;

/** The password of every account. */
export const PASSWORD = 'pass';

/** Users of the realistic scenario, and the devices of each. */
export const PEOPLE = 5_000;
export const DEVICES = 2;

/** Conversations of the chat scenarios; each has two accounts. */
export const PAIRS = 50;

/** Contacts who see the presence of one user. */
export const CONTACTS = 200;

/** Contacts of each of those who have published something. */
export const NEIGHBOURS = 50;

/** Occupants of the room, who hear each message. */
export const OCCUPANTS = 200;

/** Occupants of a large room. */
export const CROWD = 1_000;

/** Users who write much at once, each to somebody else. */
export const FLOODERS = 10;

/** Messages that wait for one account in the offline scenario. */
export const OFFLINE_EACH = 100;

/** Messages that come to those that wait already, in all. */
export const BACKLOG_MORE = 1_000;

/** How many log-ins are measured. */
export const loginCount = (seconds: number): number => Math.ceil(125 * seconds);

/** How many accounts have messages waiting. */
export const offlineAccounts = (seconds: number): number => Math.ceil(12.5 * seconds);

/** The localparts `prefix<from>` up to but not including `prefix<to>`. */
export function localparts(prefix: string, from: number, to: number): string[] {
  return Array.from({ length: to - from }, (_, i) => `${prefix}${from + i}`);
}
