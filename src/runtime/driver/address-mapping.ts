/** What a driver asks of a rule that gives addresses further spellings. Not here: such a rule (../nodeprep). @module */
import type { Element } from 'ltx';

/** Turns the spelling that a peer has used into the one that the store has. The key `nodeprep` makes one.
 *  @public */
export interface AddressMapping {
  /** Maps one address, and returns any other text unchanged. */
  readonly address: (text: string) => string;
  /** Maps the addresses in a first-level element of a stream, in place. */
  readonly stanza: (element: Element) => void;
}
