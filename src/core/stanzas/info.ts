/** Writes disco#info results. Spec: XEP-0030 §3.1. Not here: what each entity says. @module */
import { Element } from 'ltx';
import { NS } from '../xml/namespaces.ts';

/** What an entity is (XEP-0030 §3.1). */
export interface Identity {
  readonly category: string;
  readonly type: string;
  readonly name?: string;
}

/** Writes the identities and features of an entity.
 *  @param node the part of the entity that was asked about */
export function infoElement(identities: readonly Identity[], features: readonly string[], node?: string): Element {
  const query = new Element('query', { xmlns: NS.discoInfo, ...(node !== undefined && { node }) });
  for (const identity of identities) query.c('identity', { ...identity });
  for (const name of features) query.c('feature', { var: name });
  return query;
}
