/** One profile for new and old clients: new ones publish a vCard4 at a node, old ones save a vCard. A field of the
 *  node's item replaces those of its kind in the vCard, and only the node's readers see it. Spec: XEP-0292, XEP-0054.
 *  Not here: how the two are joined (profile.ts) and stored (stored.ts), the picture (../pep/avatars.ts). @module */
import { Element, parse } from 'ltx';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import type { Feature, Host, IqAnswer, IqHandler, IqRequest } from '../../../kernel/feature.ts';
import { StanzaError } from '../../../stanzas/error.ts';
import { parseJid } from '../../../stanzas/jid.ts';
import { childElements, ownChildren } from '../../../stanzas/stanza.ts';
import { ask, isTask, type Task } from '../../../store/task.ts';
import { invariant } from '../../../support/invariant.ts';
import { NS } from '../../../xml/namespaces.ts';
import { serialize } from '../../../xml/writer.ts';
import { hasAccess, isPublic, readingRefusal } from '../../pubsub/access.ts';
import { inTurn } from '../../pubsub/turns.ts';
import { kernelOf } from '../kernel-of.ts';
import { nodesOf, type Owned } from '../pep/account-nodes.ts';
import {
  sameAsIn,
  updated,
  VCARD4,
  VCARD4_NODE as NODE,
  withChildren,
  withoutReplaced,
  withProperties,
} from './profile.ts';
import { documents, emptyVcard, followNode, readVcard, restrictedFields, writeFields } from './stored.ts';

const ITEM = 'current';

/** The requests that change the item, or who may read it. */
const changes = ['publish', 'retract', 'purge', 'delete', 'configure', 'affiliations'];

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
      if (request.type === 'get') return read(owned, request, answered);
      const { from, payload } = request;
      const isTaken = from.bare === owned.account.jid && serialize(payload).length <= host.config.documentLimit;
      return isTaken ? alone(host, owned, save(host, owned, request, answered)) : answered;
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

function isRestricted({ collection }: Owned): boolean {
  const node = collection.nodes.get(NODE);
  return node !== undefined && !isPublic(node);
}

/** Runs the changes of one profile one at a time, since each reads the node to decide what the vCard may contain. The
 *  key of the queue ends in a null character, so that it is not the name of a node. */
const alone = (host: Host, { collection }: Owned, work: Task<IqAnswer>): Task<IqAnswer> =>
  inTurn(
    kernelOf(host),
    collection,
    `${NODE}\0`,
    () => true,
    () => work,
  );

function* read(owned: Owned, { from }: IqRequest, answered: Task<IqAnswer>): Task<IqAnswer> {
  const given = yield* answered;
  const item = yield* itemOf(owned);
  if (item === undefined) return given;
  const restricted = yield* restrictedFields(owned.account.jid, item.vcard4);
  const { nodes, relationOf } = owned.collection;
  if (readingRefusal(nodes.get(NODE), relationOf(from), from) !== undefined)
    return given instanceof Element ? withoutReplaced(given, item.vcard4, undefined) : given;
  const vcard = given instanceof Element ? given : emptyVcard();
  const fields = childElements(withoutReplaced(vcard, item.vcard4, undefined));
  return withProperties(restricted.length === 0 ? vcard : withChildren(vcard, [...restricted, ...fields]), item.vcard4);
}

/** Saves a vCard. Its vCard4 is published first, so that a refusal changes nothing. A public node without an item is
 *  the exception: nothing would hide the vCard's fields, so the vCard is saved even if the publication is refused. */
function* save(host: Host, owned: Owned, { payload }: IqRequest, answered: Task<IqAnswer>): Task<IqAnswer> {
  const item = yield* itemOf(owned);
  const vcard4 = updated(item?.vcard4, payload);
  const isChanged = serializeChildren(vcard4) !== serializeChildren(item?.vcard4);
  const published = isChanged ? yield* publish(host, owned, vcard4, item?.id) : null;
  if (published instanceof StanzaError && (item !== undefined || isRestricted(owned))) return published;
  const restricted = isRestricted(owned) ? sameAsIn(payload, vcard4) : [];
  yield* writeFields(owned.account.jid, documents.restricted, restricted);
  // `answered` stores the request's payload, so the restricted fields must be taken out before it runs.
  payload.children = payload.children.filter((child) => typeof child === 'string' || !restricted.includes(child));
  return yield* answered;
}

const serializeChildren = (element: Element | undefined): string =>
  (element ? childElements(element) : []).map((child) => serialize(child)).join('');

/** A new node is open, because everybody could read the vCard. */
function publish(host: Host, { account, collection }: Owned, vcard4: Element, id = ITEM): Task<IqAnswer> {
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
    if (owned === undefined || action === undefined) return yield* askPep(host, request);
    if (request.type === 'set' && changes.includes(action.name) && mayChange(owned, request))
      return yield* alone(host, owned, change(host, owned, request, action));
    const isRead = request.type === 'get' && action.is('items') && request.payload.attrs.xmlns === NS.pubsub;
    const vcard4 = isRead ? yield* unpublishedOf(owned) : undefined;
    if (vcard4 === undefined) return yield* askPep(host, request);
    const answer = new Element('pubsub', { xmlns: NS.pubsub });
    const items = answer.c('items', { node: NODE });
    if (ownChildren(action, 'item').length === 0 || namesItem(action)) items.c('item', { id: ITEM }).cnode(vcard4);
    return answer;
  });
}

const namesItem = (action: Element): boolean => ownChildren(action, 'item').some(({ attrs }) => attrs.id === ITEM);

function mayChange({ account, collection: { nodes, relationOf } }: Owned, { from }: IqRequest): boolean {
  const node = nodes.get(NODE);
  return node === undefined ? from.bare === account.jid : hasAccess(node, relationOf(from), from);
}

/** Without a node, a vCard that was imported, or saved without the conversion, is shown in the place of its item. */
function* unpublishedOf({ account, collection: { nodes } }: Owned): Task<Element | undefined> {
  const vcard = nodes.has(NODE) ? undefined : yield* readVcard(account.jid, documents.public);
  const vcard4 = vcard && updated(undefined, vcard);
  return vcard4?.children.length && !nodes.has(NODE) ? vcard4 : undefined;
}

/** Passes on a request that changes the node, and updates the stored vCard only if that request has succeeded. */
function* change(host: Host, owned: Owned, request: IqRequest, action: Element): Task<IqAnswer> {
  const unpublished = yield* unpublishedOf(owned);
  const former = unpublished ?? (yield* itemOf(owned))?.vcard4;
  const isRemoval = action.name === 'retract' ? namesItem(action) : ['purge', 'delete'].includes(action.name);
  const answer = unpublished !== undefined && isRemoval ? null : yield* askPep(host, request);
  if (answer instanceof StanzaError) return answer;
  yield* followNode(owned.account.jid, former, (yield* itemOf(owned))?.vcard4, !isRestricted(owned));
  return answer;
}
