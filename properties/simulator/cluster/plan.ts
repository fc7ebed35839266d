/** The plan of a simulated run, as data: who is there, what people do, what fails, and when. A plan has one outcome.
 *  Not here: plans by chance (random-plan.ts), those of the exhaustive check (programmes.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';

export const DOMAIN = 'localhost';
export const ROOM = `hall@rooms.${DOMAIN}`;

export const accountOf = (name: string): BareJid => `${name}@${DOMAIN}` as BareJid;

/** An account and its one client. */
export interface Person {
  readonly name: string;
  /** The machine that the client tries first. */
  readonly at: string;
  /** The client binds the same resource each time. */
  readonly keepsResource?: boolean;
  readonly isInRoom?: boolean;
}

export type ClientAction =
  | { readonly who: string; readonly does: 'writes to'; readonly whom: string }
  /** `starts anew`: it forgets its session, and leaves that open. */
  | {
      readonly who: string;
      readonly does:
        'logs in' | 'logs out' | 'starts anew' | 'changes the roster' | 'changes status' | 'loses the connection';
    }
  | { readonly who: string; readonly does: 'reads nothing'; readonly ms: number };

export type Fault =
  | { readonly machine: string; readonly does: 'dies' | 'starts' | 'stops in order' }
  /** `freezes`: its monotonic clock stands still, too, so it wakes up believing in its lease. */
  | {
      readonly machine: string;
      readonly does: 'pauses' | 'freezes' | 'waits for the database' | 'is cut off';
      readonly ms: number;
    }
  | {
      readonly machine: string;
      readonly does: 'loses its frames to' | 'has late frames to';
      readonly to: string;
      readonly ms: number;
    }
  | { readonly shard: number; readonly does: 'moves to'; readonly to: string }
  | { readonly does: 'the database fails over'; readonly ms: number };

export type Happening = ClientAction | Fault;

/** Milliseconds after the beginning, and what happens then. */
export type Script = readonly (readonly [ms: number, Happening])[];

/** How the network behaves all the time. */
export interface NetworkConditions {
  readonly seed: number;
  /** The mean delay of a frame, a request to the database or its reply, and of what goes over a socket. */
  readonly meanDelayMs: { readonly frame: number; readonly database: number; readonly socket: number };
  /** The share of the frames that are lost; as many are doubled. */
  readonly loss: number;
}

/** What the operator does to an account that is nobody's contact, once all faults are over. */
export interface AccountChange {
  readonly does: 'removes an account' | 'removes an unknown account' | 'changes a password';
  /** The machine at which the operator does it, and the one to which the account's clients connect. */
  readonly at: string;
  readonly clientsAt: string;
}

export interface Plan {
  /** By how many milliseconds the clock of each machine is wrong. Shards go to the machines in turn. */
  readonly clocks: Readonly<Record<string, number>>;
  readonly shards: number;
  readonly people: readonly Person[];
  /** The people ask each other for subscriptions when they first log in, and grant them; otherwise they have them
   *  already. */
  readonly areStrangers?: boolean;
  readonly script: Script;
  readonly change?: AccountChange;
  /** The network's conditions; without them everything takes one millisecond. */
  readonly conditions?: NetworkConditions;
}

export function wordsOf(happening: Happening): string {
  const subject =
    'who' in happening
      ? happening.who
      : 'machine' in happening
        ? `machine ${happening.machine}`
        : 'shard' in happening && `shard ${happening.shard}`;
  return [
    subject,
    happening.does,
    'whom' in happening && happening.whom,
    'to' in happening && happening.to,
    'ms' in happening && `for ${happening.ms} ms`,
  ]
    .filter(Boolean)
    .join(' ');
}

export const listOf = (happenings: readonly Happening[]): string => happenings.map(wordsOf).join(', ');
