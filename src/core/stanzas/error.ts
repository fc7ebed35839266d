/** Stanza errors: conditions, their types, and the stanza that carries one back.
 *  Spec: RFC 6120 §8.3. Not here: stream errors (streams/error.ts). @module */
import { Element } from 'ltx';
import { errorTypes, isAnswer } from '../../../machines/stanzas/errors.ts';
import type { ErrorType } from '../../../machines/stanzas/errors.ts';
import type { StanzaErrorCondition } from '../../../machines/vocabulary.ts';
import { NS } from '../xml/namespaces.ts';

export { conditionOf, errorTypes, isUnreachable } from '../../../machines/stanzas/errors.ts';
export type { ErrorType };

/** A condition that an extension adds to those of RFC 6120 (§8.3.4). */
export interface SpecificCondition {
  readonly name: string;
  readonly xmlns: string;
  readonly attributes?: Readonly<Record<string, string>>;
  readonly children?: readonly Element[];
}

/** What is wrong with a stanza: a value, which becomes a bounce.
 *  @example
 *  const motto: IqHandler = {
 *    name: 'motto', xmlns: 'urn:example:motto', types: ['get'], to: ['server'],
 *    answer: (_host, { from }) => (from.domain === 'montague.lit' ? new StanzaError('forbidden', 'No Montagues.') : null),
 *  };
 *  motto.types; // ['get']
 *  new StanzaError('forbidden', 'No Montagues.').condition; // 'forbidden' */
export class StanzaError {
  readonly condition: StanzaErrorCondition;
  readonly text: string | undefined;
  readonly specific: SpecificCondition | undefined;
  /** The usual one of the condition, unless given (RFC 6120 §8.3.3). */
  readonly type: ErrorType;
  /** What goes back to the sender with the error (RFC 6120 §8.3.1), for clients that know by it which of their requests has failed. */
  readonly about?: Element | undefined;
  constructor(condition: StanzaErrorCondition, text?: string, specific?: StanzaError['specific'], type: ErrorType = errorTypes[condition], about?: Element) {
    this.condition = condition;
    this.text = text;
    this.specific = specific;
    this.type = type;
    this.about = about;
  }
}

/** Somebody wants more than this server allows, and is told how much that is (RFC 6120 §8.3.3.18).
 *  @param what there may be no more of, in the plural */
export const beyond = (limit: number, what: string): StanzaError => new StanzaError('resource-constraint', `This server allows no more than ${limit} ${what}.`);

/** The numbers that errors had before they had conditions, where a client of today still goes by them (XEP-0086 §3): Profanity publishes the first list of its devices, without which
 *  nobody can encrypt for it, only when 404 has told it that there is none. */
const oldCodes: Partial<Record<StanzaErrorCondition, string>> = { 'item-not-found': '404' };

/** The `<error/>` child (RFC 6120 §8.3.2). */
export function errorElement({ condition, text, specific, type }: StanzaError): Element {
  const code = oldCodes[condition];
  const error = new Element('error', { ...(code !== undefined && { code }), type });
  error.c(condition, { xmlns: NS.stanzas });
  if (text !== undefined) error.c('text', { 'xmlns': NS.stanzas, 'xml:lang': 'en' }).t(text);
  if (specific !== undefined) {
    const { name, xmlns, attributes, children = [] } = specific;
    const element = error.c(name, { xmlns, ...attributes });
    for (const child of children) element.cnode(child);
  }
  return error;
}

/** The stanza that goes back to the sender; undefined for a stanza that may not be answered with an
 *  error: an error itself, and an iq of type result (RFC 6120 §8.3.1, §8.2.3).
 *  @param stanza the stanza as the server has it, its `from` stamped */
export function bounceOf(stanza: Element, error: StanzaError): Element | undefined {
  const { from, to, id } = stanza.attrs;
  if (isAnswer(stanza)) return undefined;
  const bounce = new Element(stanza.name, { type: 'error' });
  if (id !== undefined) bounce.attrs.id = id;
  if (from !== undefined) bounce.attrs.to = from;
  if (to !== undefined) bounce.attrs.from = to;
  if (error.about !== undefined) bounce.cnode(error.about);
  bounce.cnode(errorElement(error));
  return bounce;
}

/** Removes the `by` with which a peer's error message names this server as its author (RFC 6120 §8.3.2). The server
 *  knows its own errors by that attribute, and keeps them for users who are away (messages/returned.ts). */
export function dropAuthorClaim(stanza: Element, domain: string): void {
  if (stanza.name !== 'message' || stanza.attrs.type !== 'error') return;
  for (const { attrs } of stanza.getChildren('error')) if (attrs['by'] === domain) delete attrs['by'];
}
