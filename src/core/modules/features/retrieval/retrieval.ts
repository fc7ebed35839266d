/** A client counts, reads and removes its stored messages itself, without presence and without a wait. Spec: XEP-0013
 *  §2.1, §2.2, §2.3, §2.4, §2.5, §2.6, §2.7, §4. Not here: which messages it sees (listing.ts), slow readers
 *  (pacing.ts), what is pushed to it (machines/inbox/choice.ts). @module */
import { Element, parse } from 'ltx';
import { noteLog } from '../../../../../machines/account/advance.ts';
import { textOf } from '../../../archive/marked.ts';
import { archivesAccounts } from '../../../config/config.ts';
import type { Discovery, Feature, Host, IqAnswer, IqRequest } from '../../../kernel/feature.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import { write } from '../../../kernel/write.ts';
import { followUp } from '../../../messages/report.ts';
import { defaultSizes } from '../../../config/sizes.ts';
import { StanzaError } from '../../../stanzas/error.ts';
import { formElement } from '../../../stanzas/forms.ts';
import { infoElement } from '../../../stanzas/info.ts';
import { kinds } from '../../../stanzas/kind.ts';
import { childElements } from '../../../stanzas/stanza.ts';
import { parcelAs } from '../../../state/parcel.ts';
import type { Resource } from '../../../state/resources.ts';
import type { LogMessage } from '../../../store/inbox-operations.ts';
import type { Task } from '../../../store/task.ts';
import { detached } from '../../../xml/detached.ts';
import { NS } from '../../../xml/namespaces.ts';
import { serialize } from '../../../xml/writer.ts';
import { kernelOf, resourceOf } from '../kernel-of.ts';
import { listAll, listSome, remove } from './listing.ts';
import type { Listing } from './listing.ts';
import { inTurn, retrievalOf, untilRead } from './pacing.ts';

/** Flexible offline message retrieval. */
export const retrieval: Feature = {
  name: 'retrieval',
  serverFeatures: [NS.retrieval],
  iq: [{ name: 'offline', xmlns: NS.retrieval, types: ['get', 'set'], to: ['own', 'server', 'contact'], answer }],
  discover: (host, request) =>
    request.node === NS.retrieval ? serve(host, request, request.about === 'info' ? count : headers) : undefined,
};

type Action = (kernel: Kernel, resource: Resource) => Task<IqAnswer>;

/** A node is the message's sequence, padded since clients may sort nodes as text (§2.3). */
const nodeOf = ({ sequence }: LogMessage): string => String(sequence).padStart(16, '0');
const isNode = (node: string): boolean => /^\d{16}$/.test(node) && Number.isSafeInteger(+node) && +node > 0;

function answer(host: Host, request: IqRequest): IqAnswer | Task<IqAnswer> {
  return serve(host, request, actionOf(request));
}

function serve(
  host: Host,
  { from, account = from.bare, resource: view }: IqRequest | Discovery,
  action: Action | StanzaError,
): IqAnswer | Task<IqAnswer> {
  if (view === undefined || account !== from.bare) return new StanzaError('forbidden');
  if (action instanceof StanzaError) return action;
  const [kernel, resource] = [kernelOf(host), resourceOf(view)];
  // A client that only purges reads no stored messages itself, and must not keep them from the user's other clients.
  const { account: owner, reader } = resource;
  if (action !== purge && reader !== undefined) noteLog(kernel, owner, { type: 'fetch.requested', reader });
  return inTurn(kernel, resource, perform(kernel, resource, action));
}

function* perform(kernel: Kernel, resource: Resource, action: Action): Task<IqAnswer> {
  const state = retrievalOf(resource);
  // A listing that fails tells the client nothing, so the purge behind it removes nothing.
  if (action === count || action === headers || action === fetchAll) state.listed = [];
  return yield* action(kernel, resource);
}

/** Reading is allowed with either type, since some versions of Smack send `<fetch/>` as a `set`. */
function actionOf({ type, payload }: IqRequest): Action | StanzaError {
  const children = childElements(payload).filter((child) => child.getNS() === NS.retrieval);
  const only = children.length === 1 ? children[0]?.name : undefined;
  if (only === 'fetch') return fetchAll;
  if (only === 'purge' && type === 'set') return purge;
  const isAll = (action: string): boolean =>
    children.every(({ name, attrs }) => name === 'item' && attrs['action'] === action && attrs['node'] !== undefined);
  const action = isAll('view') ? view : isAll('remove') && type === 'set' ? removeSome : undefined;
  if (action === undefined || children.length === 0)
    return new StanzaError('bad-request', 'Send fetch, or items to view; or in a set, purge, or items to remove.');
  const nodes = children.map(({ attrs }) => attrs['node'] ?? '');
  if (!nodes.every(isNode)) return new StanzaError('item-not-found');
  return (kernel, resource) => action(kernel, resource, new Set(nodes.map(Number)));
}

/** Remembers what an answer tells the client, for its purge. */
function* remembering(resource: Resource, listing: Listing, task: Task<IqAnswer>): Task<IqAnswer> {
  const result = yield* task;
  if (!(result instanceof StanzaError)) retrievalOf(resource).listed = listing.ranges;
  return result;
}

function* count(kernel: Kernel, resource: Resource): Task<IqAnswer> {
  const listing = listAll(kernel, resource);
  return yield* remembering(resource, listing, infoOf(listing));
}

function* infoOf(listing: Listing): Task<IqAnswer> {
  const values = [String((yield* listing.finish()).count)];
  const query = infoElement([{ category: 'automation', type: 'message-list' }], [NS.retrieval]);
  query.attrs['node'] = NS.retrieval;
  query.cnode(formElement('result', NS.retrieval, [{ var: 'number_of_messages', type: 'text-single', values }]));
  return query;
}

/** All headers are one stanza, which has only the oldest if it would overflow the client's queue. */
function* headers(kernel: Kernel, resource: Resource): Task<IqAnswer> {
  const query = new Element('query', { xmlns: NS.discoItems, node: NS.retrieval });
  let room = Math.min(kernel.config.pageLength ?? defaultSizes.pageLength, kernel.resumptionLimits.queue);
  const listing = listAll(kernel, resource, (message) => {
    if (room <= 0) return false;
    const name = detached(parse(message.xml).attrs.from ?? kernel.config.domain);
    room -= serialize(query.c('item', { jid: resource.account.jid, node: nodeOf(message), name })).length;
    return true;
  });
  function* fill(): Task<IqAnswer> {
    while (listing.hasMore && room > 0) yield* listing.next();
    return query;
  }
  return yield* remembering(resource, listing, fill());
}

function* fetchAll(kernel: Kernel, resource: Resource): Task<IqAnswer> {
  const listing = listAll(kernel, resource);
  return yield* remembering(resource, listing, send(kernel, resource, listing));
}

function* view(kernel: Kernel, resource: Resource, sequences: ReadonlySet<number>): Task<IqAnswer> {
  const found = yield* listSome(kernel, resource, sequences).finish();
  if (found.count < sequences.size) return new StanzaError('item-not-found');
  return yield* send(kernel, resource, listSome(kernel, resource, sequences));
}

function* send(kernel: Kernel, resource: Resource, listing: Listing): Task<IqAnswer> {
  const { account, jid: session } = resource;
  const interrupted = new StanzaError('resource-constraint', 'The retrieval was interrupted. Ask again.');
  while (listing.hasMore) {
    if (!(yield* untilRead(kernel, resource))) return interrupted;
    for (const message of yield* listing.next()) {
      if (resource.isDraining) return interrupted;
      const xml = withNode(textOf(kernel, account.jid, message), nodeOf(message));
      followUp(kernel, xml, account.jid, { code: 'sent-from-store', session });
      write(kernel, resource, parcelAs(kinds.stored, xml));
    }
  }
  return null;
}

/** A node that the sender has put in is dropped, or the client would remove another message by it. The delay stamp
 *  stays last, where `restoredKindOf` looks for it. */
function withNode(xml: string, node: string): string {
  const message = parse(xml);
  const mark = new Element('offline', { xmlns: NS.retrieval });
  mark.c('item', { node });
  message.children = message.children.filter((child) => typeof child === 'string' || child.getNS() !== NS.retrieval);
  message.children.splice(-1, 0, mark);
  return serialize(message);
}

function* removeSome(kernel: Kernel, resource: Resource, sequences: ReadonlySet<number>): Task<IqAnswer> {
  const found = yield* listSome(kernel, resource, sequences).finish();
  if (found.count < sequences.size) return new StanzaError('item-not-found');
  yield* remove(kernel, resource, found.ranges);
  return null;
}

/** A client that has looked means the messages that it has seen, and none that was stored since (DESIGN D16). One
 *  that has not, such as Conversations at its login, relies on the archive, and would lose what that doesn't have. */
function* purge(kernel: Kernel, resource: Resource): Task<IqAnswer> {
  const state = retrievalOf(resource);
  const isMeant = ({ archived }: LogMessage): boolean => archived !== undefined || !archivesAccounts(kernel.config);
  yield* remove(kernel, resource, state.listed ?? (yield* listAll(kernel, resource, isMeant).finish()).ranges);
  state.listed = undefined;
  return null;
}
