/** Documents that a client keeps for itself on the server. Spec: XEP-0049. @module */
import { Element, parse } from 'ltx';
import type { Feature, Host, IqAnswer, IqRequest, PrivateDocument } from '../../kernel/feature.ts';
import { NS } from '../../xml/namespaces.ts';
import { beyond, StanzaError } from '../../stanzas/error.ts';
import { childElements } from '../../stanzas/stanza.ts';
import { ask } from '../../store/task.ts';
import type { Task } from '../../store/task.ts';
import { serialize } from '../../xml/writer.ts';
import { isPrivileged } from './kernel-of.ts';

/** XEP-0049 §2. */
export const privateStorage: Feature = {
  name: 'private-storage',
  serverFeatures: [NS.private],
  iq: [{ name: 'query', xmlns: NS.private, types: ['get', 'set'], to: ['own', 'contact'], answer }],
};

function* answer(host: Host, request: IqRequest): Task<IqAnswer> {
  const { type, payload, account, resource } = request;
  const isOwn = account === resource?.account.jid || isPrivileged(request);
  if (account === undefined || !isOwn) return new StanzaError('forbidden'); // XEP-0049 §2.4
  const documents = childElements(payload);
  const [document] = documents;
  // One document at a time on request; each in a namespace of its own (XEP-0049 §2.2, §2.3).
  if (document === undefined) return new StanzaError(type === 'set' ? 'not-acceptable' : 'bad-request');
  if (type === 'get' && documents.length > 1) return new StanzaError('bad-request');
  if (documents.some(({ attrs: { xmlns } }) => xmlns === undefined || xmlns.startsWith('jabber:client'))) return new StanzaError('not-acceptable');
  if (type === 'get') {
    const other = elsewhere(host, { type, account, document });
    if (other !== undefined) {
      const found = yield* other;
      return found instanceof Element ? queryOf(found) : found;
    }
    const kept = yield* ask({ op: 'document.read', account, space: NS.private, key: keyOf(document) });
    return queryOf(kept === null ? new Element(document.name, document.attrs) : parse(kept));
  }
  if (resource !== undefined && resource.account.exists !== true) return new StanzaError('not-allowed');
  for (const each of documents) {
    const xml = serialize(each);
    if (xml.length > host.config.documentLimit) return beyond(host.config.documentLimit, 'characters of a document');
    const other = elsewhere(host, { type, account, document: each });
    if (other !== undefined) {
      const refusal = yield* other;
      if (refusal instanceof StanzaError) return refusal;
      continue;
    }
    yield* ask({ op: 'document.write', account, space: NS.private, key: keyOf(each), xml });
  }
  return null;
}

/** An extension that keeps a document in its own way. */
function elsewhere(host: Host, document: PrivateDocument): Task<Element | null | StanzaError> | undefined {
  for (const feature of host.features) {
    const task = feature.document?.(host, document);
    if (task !== undefined) return task;
  }
  return undefined;
}

function queryOf(document: Element): Element {
  const query = new Element('query', { xmlns: NS.private });
  query.cnode(document);
  return query;
}

const keyOf = (document: Element): string => `${document.attrs.xmlns ?? ''} ${document.name}`;
