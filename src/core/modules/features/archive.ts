/** The archive of an account, for its own clients. Spec: XEP-0313, XEP-0441. Not here: what is archived
 *  (messages/accept.ts), how a question is read and answered (archive/query.ts), archives of rooms
 *  (rooms/use-cases/archive.ts). @module */
import { Element } from 'ltx';
import { write } from '../../kernel/write.ts';
import { kinds } from '../../stanzas/kind.ts';
import { parcelAs } from '../../state/parcel.ts';
import { Fetched } from '../../archive/fetched.ts';
import { runQuery } from '../../archive/lookup.ts';
import { idsOf } from '../../archive/marked.ts';
import type { ArchivePage } from '../../store/archive-operations.ts';
import { finOf, metadataOf, queryForm, writePage } from '../../archive/query.ts';
import type { ParsedQuery } from '../../archive/query.ts';
import { pageLengthOf } from '../../config/config.ts';
import type { Feature, Host, IqAnswer } from '../../kernel/feature.ts';
import { invariant } from '../../support/invariant.ts';
import { Kernel } from '../../kernel/kernel.ts';
import { StanzaError } from '../../stanzas/error.ts';
import { childElements } from '../../stanzas/stanza.ts';
import { ask } from '../../store/task.ts';
import type { Task } from '../../store/task.ts';
import { NS } from '../../xml/namespaces.ts';
import type { CoreRequest } from './kernel-of.ts';

/** The extension for archive queries; a core has it when its configuration has `archive`. */
export const archive: Feature = {
  name: 'archive',
  serverFeatures: [NS.archive],
  accountFeatures: [NS.archive, `${NS.archive}#extended`, `${NS.archive}#groupchat-field`, NS.stanzaIds],
  iq: [
    { name: 'query', xmlns: NS.archive, types: ['get'], to: ['own'], answer: queryForm },
    { name: 'query', xmlns: NS.archive, types: ['set'], to: ['own'], answer: query },
    { name: 'metadata', xmlns: NS.archive, types: ['get'], to: ['own'], answer: metadata },
    { name: 'prefs', xmlns: NS.archive, types: ['get', 'set'], to: ['own'], answer: preferences },
  ],
};

/** Sends a page, then the answer (§4.2). */
function* query(host: Host, { payload, resource }: CoreRequest): Task<IqAnswer> {
  invariant(host instanceof Kernel, 'archives belong to the core');
  if (resource === undefined) return new StanzaError('forbidden');
  const owner = resource.account.jid;
  const ids = idsOf(host, owner);
  const result = yield* runQuery(payload, owner, ids, pageLengthOf(host.config));
  if (result instanceof StanzaError) return result;
  const { parsed, read, count } = result;
  const { page, results } = writePage(read, parsed, { from: owner, to: resource.jid, ids });
  const range = yield* rangeRead(parsed, page);
  for (const xml of results) write(host, resource, parcelAs(kinds.result, xml));
  if (range !== undefined) (resource.fetched ??= new Fetched()).add(...range);
  return finOf(page, count, ids);
}

/** The range that a client reads without a gap: the page, and up to the id from which it was requested. A page that is
 *  filtered by peer or ids has gaps. */
function* rangeRead(
  { query: { owner, with: peer, ids, start, end, after, before, isLast } }: ParsedQuery,
  { messages }: ArchivePage,
): Task<Fetched['range']> {
  const first = messages[0]?.id;
  const last = messages.at(-1)?.id;
  if (peer !== undefined || ids !== undefined || first === undefined || last === undefined) return undefined;
  const isBehind = !isLast && after !== undefined && start === undefined;
  const isBefore = isLast && before !== undefined && end === undefined;
  if (start !== undefined || end !== undefined) {
    // A filter by time skips a message that was stamped by a wrong clock, and that one is still to be delivered.
    const between = { after: isBehind ? after : first, before: isBefore ? before : last };
    const countTo = messages.filter(({ id }) => id > between.after && id < between.before).length;
    const all = yield* ask({ op: 'archive.read', owner, ...between, isLast: false, limit: 0, maxLength: 0, countTo });
    if (all?.count !== countTo) return undefined;
  }
  return [isBehind ? after : first - 1, isBefore ? before - 1 : last];
}

function* metadata(host: Host, { resource }: CoreRequest): Task<IqAnswer> {
  invariant(host instanceof Kernel, 'archives belong to the core');
  if (resource === undefined) return new StanzaError('forbidden');
  return yield* metadataOf(resource.account.jid, idsOf(host, resource.account.jid));
}

/** Everything is archived: a message that is missing on one device is taken for lost. A request for anything else is
 *  refused (XEP-0441 §2). A list in `<always/>` is refused too, since Siskin writes its exclusions there. */
function preferences(_host: Host, { type, payload }: CoreRequest): IqAnswer {
  const hasList = childElements(payload).some((list) => childElements(list).length > 0);
  if (type === 'set' && (payload.attrs.default !== 'always' || hasList))
    return new StanzaError('feature-not-implemented', 'This server archives all messages.');
  const answer = new Element('prefs', { xmlns: NS.archive, default: 'always' });
  answer.c('always');
  answer.c('never');
  return answer;
}
