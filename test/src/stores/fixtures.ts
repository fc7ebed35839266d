/** Accounts, records and a content to put into a store under test. @module */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Store } from '../../../src/core/store/store.ts';
import { intersection, prefix, union } from '../../../machines/inbox/ranges.ts';
import { behind } from '../../../src/stores/ledger.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { credentials, record } from '../../../properties/conformance/store/records.ts';

export { credentials, listing, record, roomRecord } from '../../../properties/conformance/store/records.ts';

/** How a test speaks to its store. */
export type Perform = Store['perform'];

/** A text as a bare JID. */
export const jid = (text: string): BareJid => text as BareJid;

export const juliet = jid('juliet@capulet.example');
export const romeo = jid('romeo@montague.example');
/** A room. */
export const verona = jid('verona@rooms.example');

/** A new directory for a store; the test removes it. */
export const temporaryDirectory = (): string => mkdtempSync(join(tmpdir(), 'waystate-store-'));

/** Creates an account. */
export const create = (perform: Store['perform'], account = juliet): Promise<boolean> =>
  perform({ op: 'account.create', account, credentials: credentials() });

/** Saves that a client without presence, `page`, has received an account's messages up to a position. */
export async function setAside(perform: Perform, account = juliet, { upTo = Infinity, limit = 9 } = {}): Promise<void> {
  const { head, open, aside: before } = (await perform({ op: 'inbox.load', account }))!;
  const aside = union([...before, ...intersection(open, prefix(upTo))]);
  const ledger = { head, open: intersection(open, behind(upTo)), aside, had: [['page', aside] as const] };
  const terms = { texts: [], lasting: [], lastingAt: 0, aside: { since: 0, limit } };
  await perform({ op: 'inbox.save', account, ledger, ...terms });
}

/** Puts something of every kind into an account. */
export async function fill(perform: Perform, account = juliet): Promise<void> {
  await create(perform, account);
  await perform({ op: 'roster.write', account, record: record(romeo) });
  await perform({ op: 'offline.append', account, at: 1, xml: '<message/>', limit: 9 });
  await perform({ op: 'archive.append', entries: [{ owner: account, peer: romeo, at: 2, xml: '<message id="2"/>' }, { owner: account, peer: romeo, at: 3, xml: '<message id="3"/>', offline: { limit: 9 } }] });
  await perform({ op: 'document.write', account, space: 'vcard-temp', key: 'vCard', xml: '<vCard/>' });
  await perform({ op: 'node.write', owner: account, node: 'motto', record: { options: { title: ['Motto'] } }, most: 1 });
  await perform({ op: 'item.write', owner: account, node: 'motto', item: { id: 'current', publisher: account, at: 4, xml: '<motto/>' }, most: 1 });
}

/** All that is kept for an account. */
export async function contentOf(perform: Perform, account = juliet): Promise<unknown> {
  return Promise.all([
    perform({ op: 'account.read', account }),
    perform({ op: 'credentials.read', account }),
    perform({ op: 'roster.read', account }).then(({ records }) => records),
    perform({ op: 'offline.read', account, maxBytes: Infinity }).then(({ messages }) => messages.map(({ xml }) => xml)),
    perform({ op: 'document.read', account, space: 'vcard-temp', key: 'vCard' }),
    perform({ op: 'archive.read', owner: account, isLast: false, limit: 9, maxLength: Infinity }).then((page) => page?.messages.map(({ xml }) => xml)),
    perform({ op: 'node.list', owner: account }),
    perform({ op: 'item.last', owners: [account], nodes: ['motto'] }).then((found) => found.map(({ item }) => item)),
  ]);
}

/** The content of an account that does not exist. */
export const nothing = [{ exists: false, offline: 0 }, null, [], [], null, [], [], []];
