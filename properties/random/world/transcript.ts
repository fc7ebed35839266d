/** What the client of a driven core records of its session, for the judges. @module */
import type { StreamId } from '../../../src/core/input.ts';
import type { Acknowledging } from './acknowledging.ts';
import { closingTag, peek } from './parse.ts';

/** What a client heard. `at`, here and below: the number of the core's step. */
export interface Heard {
  readonly at: number;
  /** `closed` for the server's closing tag. */
  readonly name: string;
  readonly from: string;
  readonly to: string;
  readonly type: string | undefined;
  readonly id: string;
  /** Whether it comes from the store (XEP-0203). */
  readonly isDelayed: boolean;
  readonly xml: string;
}

/** What a session went through whose client acknowledges what it hears (XEP-0198). */
export interface Acknowledged {
  readonly counts: Acknowledging;
  /** The stanzas that the server has written since `<enabled/>`, over whatever streams, heard or not. */
  readonly written: { readonly at: number; readonly stream: StreamId; readonly xml: string }[];
  /** When the client came back, over which stream, and how many of them it had heard. */
  readonly returns: { readonly at: number; readonly stream: StreamId; readonly h: number }[];
  /** While it had no stream that lived. */
  readonly away: { readonly from: number; until: number }[];
  /** When the server said that it has handled what, beside what it had said before. */
  readonly told: { readonly at: number; readonly handled: readonly string[] }[];
  /** What was written to a stream that had lost the session to another one. */
  readonly strays: Heard[];
  /** So much of what it has heard the client has acknowledged. */
  confirmed: number;
  /** What the two have come to disagree about, if they have. */
  fault?: string | undefined;
}

/** One session of a client, over one stream or over several. */
export interface Transcript {
  readonly jid: string;
  /** The present one, or the last. */
  stream: StreamId;
  readonly heard: Heard[];
  /** When it heard that its resource is bound. */
  boundAt: number | undefined;
  /** When it did its last, or heard the last. */
  endedAt: number | undefined;
  wasCut: boolean;
  /** From `<enable/>` on. */
  acknowledged: Acknowledged | undefined;
}

/** Whether its client has lost its stream and is not back. */
export const isAway = ({ acknowledged }: Transcript): boolean => acknowledged?.away.at(-1)?.until === Infinity;

/** What a client reads in a first-level element, or in the closing tag. */
export function heardIn(xml: string, at: number): Heard {
  const element = peek(xml === closingTag ? '<closed/>' : xml);
  const { from = '', to = '', type, id = '' } = element.attrs;
  return { at, name: element.name, from, to, type, id, isDelayed: element.getChild('delay') !== undefined, xml };
}
