/** Finds the references to an address in our domains, such as affiliations and roster items, which a new account of
 *  that name would inherit. Spec: DESIGN D32, THEOREMS T18. Not here: who may take such a name (changes.ts), the
 *  references in a room (../modules/rooms/forget.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { CoreConfig } from '../config/config.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { readPrivacy } from '../privacy/document.ts';
import type { Groups } from '../state/groups.ts';
import type { AffiliationRecord, RoomRecord } from '../store/store.ts';
import { ask, type Task } from '../store/task.ts';
import { readRemovals } from './predecessors.ts';
import { askSibling, siblingsOf } from './sibling-requests.ts';

/** Phrases for an operator, such as `the affiliation member in board@rooms.example.org`. */
export type Mentions = readonly string[];

/** A search of the rooms or the accounts ends after this many references, since a name may have thousands. */
export const mostMentions = 20;

/** The references to an address in all domains of the process.
 *  @throws StoreFailure also when a sibling doesn't answer */
export function* mentionsOf(kernel: Kernel, account: BareJid): Task<Mentions> {
  const atSiblings = siblingsOf(kernel).map((sibling) => askSibling(sibling, account, { step: 'find' }));
  return [...new Set((yield* kernel.all([mentionsInDomain(kernel, account), ...atSiblings])).flat())];
}

/** The references to an address in this domain. Memory is searched before the store: in the other order, a room that is
 *  saved and unloaded between the two searches would be missed. */
export function* mentionsInDomain(kernel: Kernel, account: BareJid): Task<Mentions> {
  const own = mentionsInMemory(kernel, account);
  const atOthers = kernel.home && (yield* kernel.home.askOthers<'name.find'>({ type: 'name.find', account }));
  return [...(yield* storedMentions(kernel.config, account)), ...own, ...(atOthers ?? []).flat()];
}

/** The references that only a home knows: in its groups, and in rooms that are temporary or not saved yet. */
export const mentionsInMemory = ({ groups, services }: Kernel, account: BareJid): Mentions => [
  ...mentionsInGroups(groups.wanted, account),
  ...[...services.values()].flatMap((service) => service.mentionsOf?.(account) ?? []),
];

export const mentionsInGroups = (groups: Groups, account: BareJid): Mentions =>
  Object.entries(groups)
    .filter(([, members]) => members.includes(account))
    .map(([group]) => `the group ${JSON.stringify(group)}`);

/** The references to an address in a domain's configuration and store. */
export function* storedMentions(config: CoreConfig, account: BareJid): Task<Mentions> {
  const { domain, pubsub } = config;
  const isRemoved = (yield* readRemovals(account)).length > 0;
  const found = [
    ...(isRemoved ? ['what other servers and clients have granted to a removed account of this name'] : []),
    ...mentionsInKeys(config, account),
    ...(yield* mentionsInRooms(config, account)),
    ...(pubsub?.domain === undefined ? [] : yield* mentionsInNodes(pubsub.domain as BareJid, account)),
  ];
  for (const holder of yield* ask({ op: 'account.list', domain, naming: account })) {
    if (found.length >= mostMentions) break;
    found.push(...(yield* mentionsInLists(holder, account)));
    found.push(...(yield* mentionsInNodes(holder, account)));
  }
  return found;
}

function mentionsInKeys({ admins, archiveOnly, pushText, contacts = {} }: CoreConfig, account: BareJid): Mentions {
  const isContact = Object.values(contacts).some((uris) => uris.some((uri) => isUriOf(account, uri)));
  return Object.entries({ admins, archiveOnly, pushText, contacts: isContact ? [account] : [] })
    .filter(([, accounts]) => accounts?.includes(account))
    .map(([key]) => `its entry in the key ${key}`);
}

/** Whether a URI is the `xmpp:` URI of an account, or of one of its resources (RFC 5122 §2.2). */
function isUriOf(account: BareJid, uri: string): boolean {
  const [bare] = uri.toLowerCase().split(/[/?#]/, 1);
  const encoded = account.split('@').map(encodeURIComponent).join('@').toLowerCase();
  return bare === `xmpp:${account}` || bare === `xmpp:${encoded}`;
}

function* mentionsInRooms({ rooms }: CoreConfig, user: BareJid): Task<Mentions> {
  if (rooms === undefined) return [];
  const { domain } = rooms;
  const addresses = yield* ask({ op: 'room.knowing', domain, user, after: '', limit: mostMentions });
  const found: string[] = [];
  for (const room of addresses) {
    const record = yield* ask({ op: 'room.read', room });
    if (record !== null) found.push(...mentionsInRecord(record, user));
  }
  return found;
}

export function mentionsInRecord({ room, creator, affiliations, subject }: RoomRecord, user: BareJid): Mentions {
  const { affiliation = 'none', subscription }: Partial<AffiliationRecord> =
    affiliations.find(({ jid }) => jid === user) ?? {};
  if (affiliation !== 'none') return [`the affiliation ${affiliation} in ${room}`];
  if (subscription !== undefined) return [`a subscription to ${room}`];
  if (creator === user) return [`the place of the creator of ${room}`];
  return subject?.by === user ? [`the authorship of the subject of ${room}`] : [];
}

function* mentionsInNodes(owner: BareJid, person: BareJid): Task<Mentions> {
  return (yield* ask({ op: 'node.list', owner, person })).flatMap(({ node, record }) => {
    const place = `the node ${JSON.stringify(node)} of ${owner}`;
    const held = record.affiliations?.find(({ jid }) => jid === person);
    if (held !== undefined) return `the affiliation ${held.affiliation} at ${place}`;
    return record.subscriptions?.some((address) => isAddressOf(person, address)) ? `a subscription to ${place}` : [];
  });
}

/** The references in one user's roster and privacy lists. A roster item without a subscription counts too: a contact is
 *  exempt from the limits on strangers, and its roster groups may give it access to nodes and through privacy lists. */
function* mentionsInLists(holder: BareJid, account: BareJid): Task<Mentions> {
  const { records } = yield* ask({ op: 'roster.read', account: holder });
  const lists = readPrivacy(yield* ask({ op: 'privacy.read', account: holder }))?.lists.values() ?? [];
  const isAllowed = [...lists]
    .flat()
    .some(({ action, rule }) => action === 'allow' && rule.type === 'jid' && isAddressOf(account, rule.value));
  return [
    ...(records.some(({ jid }) => jid === account) ? [`its place among the contacts of ${holder}`] : []),
    ...(isAllowed ? [`an exception in a privacy list of ${holder}`] : []),
  ];
}

const isAddressOf = (account: BareJid, address: string): boolean => address.split('/', 1)[0] === account;
