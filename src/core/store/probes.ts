/** Finds the operations that a store doesn't answer, by requests that change no data. Not here: whether the answers are
 *  right (`checkStore`). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { credentialsFrom } from './keys.ts';
import type { Store, StoreOperation, StoreOperations } from './store.ts';

/** No account or room has this domain (RFC 2606). */
const domain = 'waystate.invalid';
const account = `nobody@${domain}` as BareJid;
const [room, owner] = [account, account];
const page = { isLast: false, limit: 1, maxLength: 1 };

const emptySave = {
  ledger: { head: 0, open: [], aside: [], had: [] },
  texts: [],
  lasting: [],
  lastingAt: 0,
  aside: { since: 0, limit: 0 },
};

type Kind = 'null' | 'array' | 'object' | 'boolean' | 'number' | 'string';

/** For each operation a request, and the kind of its reply. Null for those that always write, or else reject. */
const probes: { readonly [O in StoreOperation]: readonly [StoreOperations[O]['request'], Kind] | null } = {
  'account.list': [{ domain }, 'array'],
  'account.page': [{ domain, search: '', after: '', limit: 1 }, 'object'],
  'account.create': null,
  'account.remove': [{ account }, 'boolean'],
  'account.read': [{ account }, 'object'],
  'credentials.read': [{ account }, 'null'],
  'credentials.write': [{ account, credentials: credentialsFrom({}) }, 'boolean'],
  'credentials.survey': [{ domain }, 'array'],
  'roster.read': [{ account }, 'object'],
  'roster.write': null,
  'roster.remove': null,
  'offline.append': [{ account, at: 0, xml: '', limit: 0 }, 'string'],
  'offline.read': [{ account, maxBytes: 1 }, 'object'],
  'offline.remove': [{ account, ranges: [] }, 'null'],
  'offline.find': [{ account, part: '' }, 'array'],
  'offline.replace': [{ account, sequence: 1, xml: '' }, 'boolean'],
  'offline.share': [{ room, name: '', xml: '', accounts: [account], at: 0, limit: 0 }, 'array'],
  'inbox.load': [{ account }, 'null'],
  'inbox.read': [{ account, positions: [], maxBytes: 1 }, 'object'],
  'inbox.save': [{ account, ...emptySave }, 'number'],
  'text.find': [{ room, part: '' }, 'array'],
  'text.replace': [{ room, name: '', xml: '' }, 'boolean'],
  'document.read': [{ account, space: 'vcard-temp', key: '' }, 'null'],
  'document.write': null,
  'privacy.read': [{ account }, 'null'],
  'privacy.write': null,
  'room.list': [{ domain }, 'array'],
  'room.read': [{ room }, 'null'],
  'room.find': [{ room }, 'null'],
  'room.count': [{ domain, creators: [] }, 'object'],
  'room.page': [{ domain, after: '', limit: 1 }, 'object'],
  'room.tombstones': [{ domain, limit: 1 }, 'array'],
  'room.knowing': [{ domain, user: account, after: '', limit: 1 }, 'array'],
  'room.write': null,
  'room.update': [
    {
      record: { room, creator: account, options: {}, affiliations: [] },
      listing: { room, creator: account, name: '', isPublic: false },
      removed: [],
    },
    'boolean',
  ],
  'room.remove': [{ room }, 'null'],
  'archive.append': [{ entries: [{ owner, peer: account, at: 0, xml: '' }] }, 'array'],
  'archive.read': [{ owner, ...page }, 'object'],
  'archive.replace': [{ owner, id: 1, xml: '' }, 'boolean'],
  'archive.expire': [{ before: 0, limit: 1 }, 'number'],
  'idempotency.claim': [{ account, key: '', digest: '', id: '', at: 0, since: 0 }, 'string'],
  'idempotency.complete': [{ account, key: '', archived: 0 }, 'null'],
  'conversation.page': [{ account, terms: '', also: [], after: '', limit: 1 }, 'null'],
  'conversation.find': [{ account, addresses: [] }, 'array'],
  'conversation.position': [{ account, address: room }, 'null'],
  'conversation.save': [{ account, rows: [] }, 'boolean'],
  'missed.read': [{ account, limit: 1 }, 'object'],
  'missed.write': [{ account, rows: [] }, 'boolean'],
  'missed.writeAll': [{ writes: [{ account, rows: [] }] }, 'boolean'],
  'node.list': [{ owner }, 'array'],
  'node.write': null,
  'node.remove': [{ owner, node: '' }, 'boolean'],
  'item.write': null,
  'item.read': [{ owner, node: '', ...page }, 'null'],
  'item.last': [{ owners: [owner], nodes: [''] }, 'array'],
  'item.remove': [{ owner, node: '' }, 'number'],
  'event.append': null,
  'event.read': [{ maxLength: 1 }, 'object'],
  'batch.replace': [{ events: [], batches: [], by: [] }, 'null'],
  'batch.list': [{}, 'array'],
  'batch.read': [{ id: domain }, 'null'],
  'note.write': null,
  'note.remove': [{ shard: 0, owner, key: '' }, 'null'],
  'note.list': [{ shard: 0 }, 'array'],
  'note.shards': [{}, 'array'],
};

const kindOf = (reply: unknown): string => (reply === null ? 'null' : Array.isArray(reply) ? 'array' : typeof reply);

/** The operations that a store rejects, each with its error, and those whose reply is of a wrong kind. */
export async function unansweredBy(store: Store): Promise<ReadonlyMap<string, unknown>> {
  const unanswered = new Map<string, unknown>();
  for (const [op, probe] of Object.entries(probes)) {
    if (probe === null) continue;
    try {
      const reply: unknown = await store.perform({ op, ...probe[0] } as never);
      if (kindOf(reply) !== probe[1]) unanswered.set(op, undefined);
    } catch (error) {
      unanswered.set(op, error);
    }
  }
  return unanswered;
}
