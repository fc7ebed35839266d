/** A stanza on its way through the stanza host. @module */
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import { bareOf } from './address.ts';
import type { StanzaSource } from './api.ts';
import type { Session } from './session.ts';

export interface Envelope {
  /** With its `from`. */
  readonly stanza: XmlElement;
  /** The queue that it waits in: its user for a client's, and `outside` of its address for any other. */
  readonly sender: string;
  readonly source: Exclude<StanzaSource, 'server'>;
  /** The embedder has given it to `receive`, and not to `deliver`. */
  readonly isRemote?: boolean | undefined;
  /** The session that has sent it, or in whose name it is sent. */
  readonly session?: Session | undefined;
  readonly length?: number | undefined;
  readonly onSafe?: (() => void) | undefined;
  /** Called if `route` or `handle` has answered with `false`, behind the error. */
  readonly onRefused?: (() => void) | undefined;
}

/** The source as the embedder is told it. */
export const sourceOf = ({ source, isRemote }: Envelope): StanzaSource => (isRemote === true ? 'server' : source);

/** A module may answer in a sender's name while that sender's own queue waits for the module, so it has another one. */
export const outside = (from: string, isRemote: boolean): string => `${isRemote ? 'server' : 'module'} ${bareOf(from)}`;
