/** A theorem of the simulation: a statement, and a judge that sees what clients send and read. @module */
import type { Login } from './client/device.ts';
import type { Message, Session } from './client/session.ts';
import type { Heard } from './client/stream.ts';
import type { World } from './world.ts';

/** Where a history stands at a rest. `healed`: nothing fails any more, and all deadlines have passed. `last login`:
 *  every account has had a new, available client since. `archives`: these have read their archives. `empty`: everybody
 *  has left. */
export type Phase = 'acts' | 'healed' | 'last login' | 'archives' | 'empty';

/** Counts one occurrence of the theorem's premise; with a fault, the theorem is broken. */
export type Check = (fault?: string | false) => void;

export interface Judge {
  sent?(message: Message): void;
  heard?(session: Session, heard: Heard): void;
  /** A login has ended; `session` is undefined where it has failed. */
  loggedIn?(login: Login, session: Session | undefined): void;
  /** Nothing is under way. */
  rested?(phase: Phase): void;
}

/** What is always true, in words. */
export interface Statement {
  /** As in docs/explanation/what-is-proved.md. */
  readonly number: string;
  readonly name: string;
  readonly statement: string;
  /** Where nothing is claimed. */
  readonly exempt: string;
  readonly spec: readonly string[];
}

export interface Theorem extends Statement {
  /** Makes the judge of one history. */
  readonly judge: (world: World, check: Check) => Judge;
}
