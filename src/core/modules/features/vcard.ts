/** The vCard of an account, kept as it was sent. Spec: XEP-0054. @module */
import { Element, parse } from 'ltx';
import type { Feature, Host, IqAnswer, IqRequest } from '../../kernel/feature.ts';
import { NS } from '../../xml/namespaces.ts';
import { beyond, StanzaError } from '../../stanzas/error.ts';
import { ask } from '../../store/task.ts';
import type { Task } from '../../store/task.ts';
import { serialize } from '../../xml/writer.ts';
import { isPrivileged } from './kernel-of.ts';

/** XEP-0054 §3: anyone may read one, its owner may change it. */
export const vcard: Feature = {
  name: 'vcard',
  serverFeatures: [NS.vcardTemp],
  accountFeatures: [NS.vcardTemp],
  iq: [{ name: 'vCard', xmlns: NS.vcardTemp, types: ['get', 'set'], to: ['own', 'contact'], answer: shared }],
};

/** Answers a vCard request through the extensions that store a part of the vCard elsewhere, such as the avatar. They
 *  share one copy of the payload, and remove from it what must not be in the stored vCard, which everybody may read. */
function shared(host: Host, given: IqRequest): Task<IqAnswer> {
  const request = { ...given, payload: new Element(given.payload.name, given.payload.attrs) };
  request.payload.children = given.payload.children;
  return host.features.reduce((answered, feature) => feature.vcard?.(host, request, answered) ?? answered, answer(host, request));
}

function* answer({ config }: Host, request: IqRequest): Task<IqAnswer> {
  const { type, payload, account, resource } = request;
  if (account === undefined) return new StanzaError('service-unavailable');
  const isOwn = account === resource?.account.jid || isPrivileged(request);
  if (type === 'get') {
    const kept = yield* ask({ op: 'document.read', account, space: NS.vcardTemp, key: '' });
    if (kept !== null) return parse(kept);
    // XEP-0054 §3.1, and RFC 6121 §8.5.1: no more is said of an account that is not the asker's.
    return isOwn ? new Element('vCard', { xmlns: NS.vcardTemp }) : new StanzaError('service-unavailable');
  }
  if (!isOwn) return new StanzaError('forbidden'); // XEP-0054 §3.2
  if (resource !== undefined && resource.account.exists !== true) return new StanzaError('not-allowed');
  const xml = serialize(payload);
  if (xml.length > config.documentLimit) return beyond(config.documentLimit, 'characters of a vCard, its picture included');
  yield* ask({ op: 'document.write', account, space: NS.vcardTemp, key: '', xml });
  return null;
}
