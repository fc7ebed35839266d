/** A run: what came of one schedule, as the clients and the store saw it. Data only. @module */
import type { Fate } from '../../../src/core/kernel/observer.ts';
import type { Census } from '../../../src/core/server.ts';
import type { Statement } from '../../simulator/specification/statements.ts';
import type { Heard, Transcript } from '../../random/world/transcript.ts';
import type { Deed } from './programme.ts';

/** What a client did. */
export interface Said {
  readonly at: number;
  readonly deed: Deed;
  /** Of the message or iq, if it is one. */
  readonly id: string;
}

/** One session, with what its client did. */
export interface Session extends Transcript {
  readonly said: Said[];
}

/** Whether the server has ended a session that its client did not. */
export const isEndedByServer = ({ said, endedAt }: Session): boolean =>
  endedAt !== undefined && !said.some(({ at, deed }) => at === endedAt && (deed.do === 'close' || deed.do === 'cut'));

/** What has gone wrong, and when. */
export interface Mishap {
  readonly at: number;
  readonly what: 'cut' | 'refused' | 'silent' | 'drain' | 'link' | 'stop';
  /** The server that noticed, or stopped. */
  readonly site: string;
}

/** Sessions that have ended and are not closed yet, while nothing else happens. */
export interface Waiting {
  readonly site: string;
  readonly sessions: number;
  /** Deadlines of drains that run. */
  readonly deadlines: number;
}

/** What the specification has found for one of its statements. */
export interface Verdict {
  met: number;
  fault?: string;
}

/** A schedule that has come to its end. */
export interface Run {
  readonly verdicts: ReadonlyMap<Statement, Verdict>;
  readonly sessions: readonly Session[];
  /** The ids of the stanzas that a server answers for. */
  readonly accepted: ReadonlySet<string>;
  /** As told by the last server that had the message. */
  readonly fates: readonly (Fate & { readonly at: number })[];
  /** The stanzas that another server, or a component, has brought to a server. */
  readonly arrived: readonly Heard[];
  readonly mishaps: readonly Mishap[];
  readonly waiting: readonly Waiting[];
  /** Steps in which the time for somebody's return was over. */
  readonly ranOutAt: readonly number[];
  /** Steps after which nothing waited for the store. */
  readonly restedAt: readonly number[];
  /** What is in the archives, by account: the id of each message, and the number of the store. */
  readonly archived: ReadonlyMap<string, readonly { readonly id: string; readonly number: number }[]>;
  /** What the core reported to be broken. */
  readonly reports: readonly string[];
  /** What is left in memory once everybody has gone. */
  readonly census: Census;
  readonly steps: number;
}
