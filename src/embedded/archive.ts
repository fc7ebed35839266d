/** Archives, for backend code. Not here: how a page is found (src/core/modules/backend/archive.ts). @module */
import { Element, parse } from 'ltx';
import type { BareJid } from '../../machines/vocabulary.ts';
import type { Config } from '../config/config.ts';
import type { ReadMessage } from '../core/modules/backend/archive.ts';
import { parseJid } from '../core/stanzas/jid.ts';
import { messageTypeOf, ownChildren } from '../core/stanzas/stanza.ts';
import { NS } from '../core/xml/namespaces.ts';
import { serialize } from '../core/xml/writer.ts';
import { addressOf, localOf } from '../server/calls/addresses.ts';
import { BackendError } from '../server/calls/backend-error.ts';
import type { Calls } from '../server/calls/calls.ts';
import type { Message } from '../server/plugins/extensions.ts';

/** Which page of an archive is wanted. Without `after`, it is the newest that fits.
 *  @public */
export interface HistoryOptions {
  /** The most messages, from 1 to 250; 50 unless given. A page of long messages has fewer. */
  readonly limit?: number;
  /** The `archiveId` of a message: the page ends before it. */
  readonly before?: string;
  /** The `archiveId` of a message: the page begins behind it. */
  readonly after?: string;
  /** Only messages from this time, and up to that one. */
  readonly start?: Date;
  readonly end?: Date;
}

/** A message in an archive. In a room, `from` is the address of the user who has said it, and `to` that of the room.
 *  @public */
export interface HistoryMessage extends Message {
  /** Its stanza id (XEP-0359), by which clients know it too. */
  readonly archiveId: string;
  readonly at: Date;
  /** In a room: the name that it has appeared under. */
  readonly nick?: string;
}

/** Some messages of an archive, the oldest first.
 *  @public */
export interface HistoryPage {
  readonly messages: readonly HistoryMessage[];
  /** Whether there are older ones; with `after`, newer ones. */
  readonly more: boolean;
}

/** The archives of a server. Reading changes nothing: a message that waits for its user is still delivered. A call
 *  rejects with a {@link BackendError}: `item-not-found` for an unknown account, room or `archiveId`, and
 *  `feature-not-implemented` when archives are off.
 *  @public */
export interface ServerArchive {
  /** The messages that an account has sent and received.
   *  @param options `with` leaves only its conversation with one user */
  ofAccount(account: string, options?: HistoryOptions & { readonly with?: string }): Promise<HistoryPage>;
  /** What was said in a room. Only a persistent room has an archive. */
  ofRoom(room: string, options?: HistoryOptions): Promise<HistoryPage>;
}

const MOST = 250;

/** @internal */
export function serverArchive({ domain, rooms }: Config, calls: Calls): ServerArchive {
  async function read(address: BareJid, options: HistoryOptions, peer?: string): Promise<HistoryPage> {
    const call = { type: 'archive.read', address, xml: queryOf(options, peer) } as const;
    const { messages, more } = await calls.make<{ messages: readonly ReadMessage[]; more: boolean }>(call);
    return { messages: messages.map((each) => messageOf(each, address)), more };
  }
  return {
    async ofAccount(account, options = {}) {
      const peer = options.with === undefined ? undefined : addressOf(options.with, domain);
      return read(localOf(account, domain), options, peer?.full ?? peer?.bare);
    },
    async ofRoom(room, options = {}) {
      if (rooms.domain === false) throw new BackendError('feature-not-implemented', 'Rooms are off (rooms.domain).');
      return read(localOf(room, rooms.domain), options);
    },
  };
}

/** The query that a client would send (XEP-0313 §4). */
function queryOf({ limit = 50, before, after, start, end }: HistoryOptions, peer: string | undefined): string {
  if (!Number.isInteger(limit) || limit < 1 || limit > MOST)
    throw new TypeError(`limit is an integer from 1 to ${MOST}`);
  if ([before, after].some((id) => id !== undefined && (typeof id !== 'string' || !/^[^\p{C}]+$/u.test(id))))
    throw new TypeError('before and after are the archiveId of a message');
  if ([start, end].some((time) => time !== undefined && !(time instanceof Date && time.getTime() >= 0)))
    throw new TypeError('start and end are dates');
  const given = {
    with: peer,
    'before-id': before,
    'after-id': after,
    start: start?.toISOString(),
    end: end?.toISOString(),
  };
  const query = new Element('query', { xmlns: NS.archive });
  const form = query.c('x', { xmlns: NS.dataForms, type: 'submit' });
  for (const [name, value] of Object.entries({ FORM_TYPE: NS.archive, ...given }))
    if (value !== undefined) form.c('field', { var: name }).c('value').t(value);
  const set = query.c('set', { xmlns: NS.resultSets });
  set.c('max').t(String(limit));
  if (after === undefined) set.c('before');
  return serialize(query);
}

function messageOf({ id, at, xml, sender }: ReadMessage, owner: BareJid): HistoryMessage {
  const stanza = parse(xml);
  const [from, to] = [parseJid(stanza.attrs.from ?? ''), parseJid(stanza.attrs.to ?? '')];
  const nick = from?.bare === owner && stanza.attrs.type === 'groupchat' ? from.resource : undefined;
  return {
    archiveId: id,
    at: new Date(at),
    id: stanza.attrs.id,
    type: messageTypeOf(stanza),
    from: sender ?? from?.bare ?? owner,
    to: to?.bare ?? owner,
    ...(nick !== undefined && { nick }),
    body: ownChildren(stanza, 'body')[0]?.getText(),
    stanza,
  };
}
