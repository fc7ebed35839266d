/** The requests of a client that fetches its stored messages. Spec: XEP-0013 §2. @module */
import type { Element } from 'ltx';
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Iq } from './stanzas.ts';

const offline = (children: string): string => `<offline xmlns="${NS.retrieval}">${children}</offline>`;
const items = (action: string, nodes: readonly string[]): string =>
  offline(nodes.map((node) => `<item action="${action}" node="${node}"/>`).join(''));

export const retrieval = {
  count: ['get', `<query xmlns="${NS.discoInfo}" node="${NS.retrieval}"/>`] as Iq,
  headers: ['get', `<query xmlns="${NS.discoItems}" node="${NS.retrieval}"/>`] as Iq,
  fetch: ['get', offline('<fetch/>')] as Iq,
  purge: ['set', offline('<purge/>')] as Iq,
  view: (nodes: readonly string[]): Iq => ['get', items('view', nodes)],
  remove: (nodes: readonly string[]): Iq => ['set', items('remove', nodes)],
};

/** The nodes in the answer to `headers`, or that of a fetched message. */
export function nodesIn(stanza: Element | undefined): string[] {
  const parent = stanza?.getChild('query', NS.discoItems) ?? stanza?.getChild('offline', NS.retrieval);
  return (parent?.getChildren('item') ?? []).map(({ attrs }) => attrs.node ?? '');
}
