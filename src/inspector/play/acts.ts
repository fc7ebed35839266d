/** A visitor's acts on a whole server, and their results, as data. Not here: who does it (server.ts). @module */
import type { Reason } from '../views/reason.ts';
import type { Taken } from './play.ts';

/** An act of the visitor; `who` is a client, such as `juliet/balcony`. */
export type Act =
  /** `mayReturn`: its session outlives its connection (XEP-0198). */
  | { readonly do: 'connect'; readonly who: string; readonly mayReturn: boolean }
  /** `isTyped`: the visitor has written the XML, and no button. */
  | { readonly do: 'send'; readonly who: string; readonly xml: string; readonly isTyped?: boolean }
  /** Enters the room; who makes it takes it as it is, so that others can enter. */
  | { readonly do: 'enter'; readonly who: string }
  | { readonly do: 'close'; readonly who: string }
  | { readonly do: 'cut'; readonly who: string }
  | { readonly do: 'return'; readonly who: string }
  | { readonly do: 'wait'; readonly ms: number };

/** A stanza that a client has sent or received; `</stream:stream>` at the end. */
export interface Line {
  readonly turn: number;
  readonly way: 'said' | 'heard';
  readonly xml: string;
}

/** What has happened on one connection. */
export interface Occurrence {
  readonly at: number;
  readonly who: string;
  readonly stream: string;
  readonly what: 'connects' | 'logs in' | 'is cut off' | Line['way'];
  /** What was said or heard. */
  readonly xml: string;
}

/** A client, as the visitor sees it. */
export interface Client {
  readonly who: string;
  readonly isHere: boolean;
  /** The client's session outlives its connection for a while. */
  readonly isResumable: boolean;
  readonly lines: readonly Line[];
  /** The states of the client's machines, by machine. */
  readonly states: Readonly<Record<string, string>>;
}

/** A message, and why it went where it went. */
export interface Explained {
  readonly from: string;
  readonly to: string;
  readonly fate: string;
  readonly why: readonly Reason[];
}

/** The result of one act. */
export interface Turn {
  readonly number: number;
  readonly act: Act;
  readonly taken: readonly Taken[];
  readonly messages: readonly Explained[];
}
