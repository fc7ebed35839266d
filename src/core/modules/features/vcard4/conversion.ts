/** One profile for new and old clients: new ones publish a vCard4 at a node, old ones save a vCard. A field of the
 *  node's item replaces those of its kind in the vCard, and only the node's readers see it. Spec: XEP-0292, XEP-0054.
 *  Not here: how the two are joined (profile.ts), the picture (../pep/avatars.ts). @module */
import { Element, parse } from 'ltx';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import type { Feature, Host, IqAnswer, IqHandler, IqRequest } from '../../../kernel/feature.ts';
import { StanzaError } from '../../../stanzas/error.ts';
import { parseJid } from '../../../stanzas/jid.ts';
import { childElements, childIn, ownChildren } from '../../../stanzas/stanza.ts';
import { ask, isTask, type Task } from '../../../store/task.ts';
import { invariant } from '../../../support/invariant.ts';
import { NS } from '../../../xml/namespaces.ts';
import { serialize } from '../../../xml/writer.ts';
import { readingRefusal } from '../../pubsub/access.ts';
import { nodesOf, type Owned } from '../pep/account-nodes.ts';
import { updated, VCARD4, withoutReplaced, withProperties } from './profile.ts';

const NODE = 'urn:xmpp:vcard4';

/** The requests that replace or remove the item. */
const changes = ['publish', 'retract', 'purge', 'delete'];

/** The conversion. It comes before the extension `pep`, whose requests it passes on. */
export const vcardConversion: Feature = {
  name: 'vcard-conversion',
  iq: [NS.pubsub, NS.pubsubOwner].map((xmlns) => ({
    name: 'pubsub',
    xmlns,
    types: ['get', 'set'],
    to: ['own', 'contact'],
    answer: (host, request) =>
      isForProfile(request) ? answerForNode(host, request) : pepHandlerOf(host, request).answer(host, request),
    isWrite: (host, request) => !isForProfile(request) && pepHandlerOf(host, request).isWrite?.(host, request) === true,
  })),
  vcard: (host, request, answered) =>
    nodesOf(host).with(ownerOf(request), (owned) => {
      if (owned === undefined) return answered;
      return request.type === 'get' ? read(owned, request, answered) : save(host, owned, request, answered);
    }),
};

const ownerOf = ({ from, account = from.bare }: IqRequest): BareJid => account;

const isForProfile = ({ payload }: IqRequest): boolean => childElements(payload)[0]?.attrs.node === NODE;

function pepHandlerOf({ features }: Host, { payload }: IqRequest): IqHandler {
  const handlers = features.findLast(({ name }) => name === 'pep')?.iq;
  const handler = handlers?.find(({ xmlns }) => xmlns === payload.attrs.xmlns);
  invariant(handler !== undefined, 'a core that converts vCards has nodes');
  return handler;
}

function* askPep(host: Host, request: IqRequest): Task<IqAnswer> {
  const answer = pepHandlerOf(host, request).answer(host, request);
  return isTask(answer) ? yield* answer : answer;
}

/** The newest item of the node, if it is a vCard4. */
function* itemOf({ account, collection }: Owned): Task<{ id: string; vcard4: Element } | undefined> {
  if (!collection.nodes.has(NODE)) return undefined;
  const [last] = yield* ask({ op: 'item.last', owners: [account.jid], nodes: [NODE] });
  const vcard4 = last === undefined || last.item.xml === '' ? undefined : parse(last.item.xml);
  return last && vcard4?.name === 'vcard' && vcard4.attrs.xmlns === VCARD4 ? { id: last.item.id, vcard4 } : undefined;
}

const documentOf = ({ account }: Owned) => ({ account: account.jid, space: NS.vcardTemp, key: '' });

function* storedVcardOf(owned: Owned): Task<Element | undefined> {
  const xml = yield* ask({ op: 'document.read', ...documentOf(owned) });
  return xml === null ? undefined : parse(xml);
}

function* read(owned: Owned, { from }: IqRequest, answered: Task<IqAnswer>): Task<IqAnswer> {
  const given = yield* answered;
  const item = yield* itemOf(owned);
  if (item === undefined) return given;
  const { nodes, relationOf } = owned.collection;
  if (readingRefusal(nodes.get(NODE), relationOf(from), from) !== undefined)
    return given instanceof Element ? withoutReplaced(given, item.vcard4, undefined) : given;
  return withProperties(given instanceof Element ? given : new Element('vCard', { xmlns: NS.vcardTemp }), item.vcard4);
}

/** Publishes first, so that a refused vCard changes nothing. Where no item would hide the vCard's fields, it is kept
 *  also if the node can't take them. */
function* save(host: Host, owned: Owned, { from, payload }: IqRequest, answered: Task<IqAnswer>): Task<IqAnswer> {
  const isTaken = from.bare === owned.account.jid && serialize(payload).length <= host.config.documentLimit;
  if (!isTaken) return yield* answered;
  const item = yield* itemOf(owned);
  const vcard4 = updated(item?.vcard4, payload);
  const isChanged = serializeChildren(vcard4) !== serializeChildren(item?.vcard4);
  const published = isChanged ? yield* publish(host, owned, vcard4, item?.id) : null;
  return item !== undefined && published instanceof StanzaError ? published : yield* answered;
}

const serializeChildren = (element: Element | undefined): string =>
  (element ? childElements(element) : []).map((child) => serialize(child)).join('');

/** A new node is open, because everybody could read the vCard. */
function publish(host: Host, { account, collection }: Owned, vcard4: Element, id = 'current'): Task<IqAnswer> {
  const payload = new Element('pubsub', { xmlns: NS.pubsub });
  payload.c('publish', { node: NODE }).c('item', { id }).cnode(vcard4);
  if (!collection.nodes.has(NODE)) {
    const form = payload.c('publish-options').c('x', { xmlns: NS.dataForms, type: 'submit' });
    form.c('field', { var: 'FORM_TYPE' }).c('value').t(`${NS.pubsub}#publish-options`);
    form.c('field', { var: 'pubsub#access_model' }).c('value').t('open');
  }
  const from = parseJid(account.jid);
  invariant(from !== undefined, 'an account has an address');
  return askPep(host, { type: 'set', payload, from, resource: undefined, account: account.jid });
}

function answerForNode(host: Host, request: IqRequest): Task<IqAnswer> {
  return nodesOf(host).with(ownerOf(request), function* (owned) {
    const [action] = childElements(request.payload);
    if (owned !== undefined && action !== undefined) {
      if (request.type === 'get' && action.name === 'items') yield* publishStored(host, owned);
      else if (request.type === 'set' && changes.includes(action.name) && request.from.bare === owned.account.jid)
        yield* removeReplaced(owned, action);
    }
    return yield* askPep(host, request);
  });
}

/** A vCard that was saved or imported without the conversion is published when somebody first asks for it. */
function* publishStored(host: Host, owned: Owned): Task {
  const vcard = owned.collection.nodes.has(NODE) ? undefined : yield* storedVcardOf(owned);
  const vcard4 = vcard && updated(undefined, vcard);
  if (vcard4?.children.length && !owned.collection.nodes.has(NODE)) yield* publish(host, owned, vcard4);
}

/** Takes out of the stored vCard what the item has replaced. It would be shown again once the item lacks its kind. */
function* removeReplaced(owned: Owned, action: Element): Task {
  const item = yield* itemOf(owned);
  const vcard = item && (yield* storedVcardOf(owned));
  if (item === undefined || vcard === undefined) return;
  const [published] = action.name === 'publish' ? ownChildren(action, 'item') : [];
  const kept = withoutReplaced(vcard, item.vcard4, published && childIn(published, 'vcard', VCARD4));
  if (kept !== vcard) yield* ask({ op: 'document.write', ...documentOf(owned), xml: serialize(kept) });
}
