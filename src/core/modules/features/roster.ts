/** Requests for the roster and changes to it. Spec: RFC 6121 §2. Not here: subscriptions
 *  (presence/subscriptions.ts), what a push looks like and who gets one (accounts/contacts.ts). @module */
import { Element } from 'ltx';
import { rosterOf } from '../../accounts/account.ts';
import { advanceRoster, isFull, pushContact, storedItems, writeContact } from '../../accounts/contacts.ts';
import { versionOf } from '../../accounts/shared.ts';
import { detached } from '../../xml/detached.ts';
import type { Feature, Host, IqAnswer } from '../../kernel/feature.ts';
import { parseBare } from '../../stanzas/jid.ts';
import { Kernel } from '../../kernel/kernel.ts';
import { invariant } from '../../support/invariant.ts';
import { NS } from '../../xml/namespaces.ts';
import type { Account, Resource } from '../../state/resources.ts';
import type { Roster } from '../../state/presence-records.ts';
import { beyond, StanzaError } from '../../stanzas/error.ts';
import { childElements, ownChildren } from '../../stanzas/stanza.ts';
import { removeContact } from '../../presence/subscriptions.ts';
import type { Task } from '../../store/task.ts';
import type { CoreRequest } from './kernel-of.ts';

/** Characters of a name, or of a group's. */
const MOST_CHARACTERS = 1023;
const MOST_GROUPS = 50;

/** RFC 6121 §2. */
export const roster: Feature = {
  name: 'roster',
  iq: [{ name: 'query', xmlns: NS.roster, types: ['get', 'set'], to: ['own', 'contact'], answer }],
};

function* answer(host: Host, request: CoreRequest): Task<IqAnswer> {
  invariant(host instanceof Kernel, 'rosters belong to the core');
  const { resource } = request;
  if (resource === undefined) return new StanzaError('forbidden'); // §2.1.5
  const { account } = resource;
  if (request.account !== account.jid) return new StanzaError('forbidden'); // §2.1.5
  const kept = yield* rosterOf(account);
  if (request.type === 'get') return get(host, resource, request.payload, kept);
  return yield* setItem(host, account, request.payload, kept);
}

/** The whole roster and its version, whether the client knows versions or not; or nothing when it has this one (§2.1.4, §2.6.3). */
function get(kernel: Kernel, resource: Resource, payload: Element, kept: Roster): IqAnswer {
  advanceRoster(kernel, resource, { type: 'roster.requested' });
  const { ver } = payload.attrs;
  if (ver !== undefined && ver === versionOf(kept) && kept.version > 0) return null;
  return wholeRoster(kept);
}

/** The answer to a roster get (§2.1.4). */
export function wholeRoster(kept: Roster): Element {
  const query = new Element('query', { xmlns: NS.roster, ver: versionOf(kept) });
  for (const item of storedItems(kept)) query.cnode(item);
  return query;
}

/** A roster set, of the account's client or of backend code (§2.1.5). */
export function* setItem(kernel: Kernel, account: Account, payload: Element, kept: Roster): Task<IqAnswer> {
  const items = ownChildren(payload, 'item');
  const item = items[0];
  if (items.length !== 1 || item === undefined || childElements(payload).length !== 1) return new StanzaError('bad-request'); // §2.3.3 rule 2
  const jid = item.attrs.jid === undefined ? undefined : parseBare(item.attrs.jid);
  if (jid === undefined) return new StanzaError('bad-request', 'The jid of an item is a bare JID.');
  if (item.attrs.subscription === 'remove') {
    if (kept.shared.has(jid)) return new StanzaError('not-allowed', 'The server has put this contact here: you are in a group together.');
    const isRemoved = yield* removeContact(kernel, account, kept, jid);
    return isRemoved ? null : new StanzaError('item-not-found'); // §2.5.3
  }
  if (jid === account.jid || account.exists !== true) return new StanzaError('not-allowed');
  const content = contentOf(item);
  if (content instanceof StanzaError) return content;
  const before = kept.records.get(jid);
  if (before === undefined && isFull(kernel, kept)) return beyond(kernel.config.rosterLimit, 'contacts');
  const { name: _name, ...rest } = before ?? { jid, subscription: 'none' as const, approved: false };
  yield* writeContact(kernel, account, kept, { ...rest, ...content, listed: true });
  pushContact(kernel, account, kept, jid);
  return null;
}

/** The name and the groups that a client gives a contact, or what is wrong with them (§2.3.3). */
function contentOf(item: Element): { readonly name?: string; readonly groups: readonly string[] } | StanzaError {
  const name = item.attrs.name === undefined ? undefined : detached(item.attrs.name);
  const groups = ownChildren(item, 'group').map((group) => detached(group.getText()));
  if (new Set(groups).size !== groups.length) return new StanzaError('bad-request', 'A group is named twice.');
  if ((name?.length ?? 0) > MOST_CHARACTERS || groups.length > MOST_GROUPS) return new StanzaError('not-acceptable');
  if (groups.some((group) => group === '' || group.length > MOST_CHARACTERS)) return new StanzaError('not-acceptable');
  return name === undefined || name === '' ? { groups } : { name, groups };
}
