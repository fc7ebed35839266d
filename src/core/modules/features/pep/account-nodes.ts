/** The PEP nodes of a core's accounts: loading them, and notifying those who are interested. Spec: XEP-0163 §4. Not
 *  here: what is asked of nodes (pubsub/requests.ts), what clients find (pep.ts). @module */
import { Element } from 'ltx';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { acquire, release, rosterOf } from '../../../accounts/account.ts';
import { hearsOfPresence, isSubscriber, subscribersOf, subscriptionsOf } from '../../../accounts/contacts.ts';
import type { Interests } from '../../caps/capabilities.ts';
import { isOfDomain } from '../../../kernel/destination.ts';
import type { Host, Meeting, PassedPresence } from '../../../kernel/feature.ts';
import type { PubsubLimits } from '../../../config/config.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import { repeatPresence } from '../../../presence/broadcast.ts';
import { isAllowed } from '../../../privacy/filter.ts';
import { readingRefusal } from '../../pubsub/access.ts';
import { audienceOf } from '../../pubsub/audience.ts';
import type { Audience } from '../../pubsub/audience.ts';
import { eventMessage, lastItemXml, typeOfEvents } from '../../pubsub/events.ts';
import { isExpired } from '../../pubsub/expiry.ts';
import { readNodes, restored } from '../../pubsub/nodes.ts';
import type { Collection, Node, Relation } from '../../../state/nodes.ts';
import type { LastItem, NodeRecord, ReaderStanding } from '../../../store/node-operations.ts';
import { isOn, optionOf } from '../../pubsub/options.ts';
import type { Account, Resource } from '../../../state/resources.ts';
import { copier, deliverCopies, deliverWritten } from '../../../routing/arrive.ts';
import { parseJid } from '../../../stanzas/jid.ts';
import type { Jid } from '../../../stanzas/jid.ts';
import { ask } from '../../../store/task.ts';
import type { Task } from '../../../store/task.ts';
import { defaultPubsubLimits } from '../../../config/config.ts';
import type { ShardRequest } from '../../../kernel/shard-request.ts';
import { perCore } from '../../../kernel/per-core.ts';
import { kernelOf, resourceOf } from '../kernel-of.ts';
import { unpack } from '../../../xml/packed.ts';
import { requestLastItems, recipientsAmong, tellHomes } from './neighbours.ts';

/** A reader to whom the last published items are being sent. */
interface LastItemsReader {
  readonly reader: Jid;
  /** The nodes of which the reader was notified meanwhile; an item that was read earlier is not newer. */
  readonly told: Set<string>;
  /** How many tasks are sending last items to this reader. */
  count: number;
}

/** A loaded account and its nodes. */
export interface Owned {
  readonly account: Account;
  readonly collection: Collection;
}

export class AccountNodes {
  readonly #kernel: Kernel;
  readonly #limits: PubsubLimits;
  readonly #audience: Audience;
  #stored: { readonly record: NodeRecord; readonly node: Node } | undefined;
  /** The readers to whom last items are being sent, by address. */
  readonly #lastItemsReaders = new Map<string, LastItemsReader>();

  constructor(kernel: Kernel, limits: PubsubLimits) {
    this.#kernel = kernel;
    this.#limits = limits;
    this.#audience = audienceOf(kernel);
  }

  /** Does something with the nodes of an account; with undefined where there is no such account. */
  *with<R>(owner: BareJid, work: (owned: Owned | undefined) => Task<R>): Task<R> {
    const account = yield* acquire(this.#kernel, owner);
    try {
      if (account.exists !== true || account.isLeaving) return yield* work(undefined);
      yield* rosterOf(account);
      const nodes = account.nodes?.nodes ?? (yield* readNodes(owner));
      const collection = (account.nodes ??= {
        owner,
        limits: this.#limits,
        nodes,
        named: 0,
        groups: () => [...(account.roster?.records.values() ?? [])].flatMap(({ groups }) => groups),
        relationOf: (somebody) => relationIn(account, somebody),
      });
      return yield* work({ account, collection });
    } finally {
      release(this.#kernel, account);
    }
  }

  /** Sends an event to those who are interested in a node and may read it.
   *  @param only the one address to tell
   *  @param since when it happened, for an event that is not new */
  tell(account: Account, node: Node, event: Element, only?: string, since?: number): void {
    const wanting =
      only === undefined ? this.#recipientsOf(account, node) : [parseJid(only)].filter((jid) => jid !== undefined);
    const recipients = wanting.filter((jid) => mayHear(this.#kernel, account, node, jid));
    const key = keyOf(account.jid, node.name);
    if (this.#lastItemsReaders.size > 0 && event.getChild('item') !== undefined)
      for (const { full = '' } of recipients) this.#lastItemsReaders.get(full)?.told.add(key);
    const message = eventMessage(account.jid, node, event, since);
    const { home } = this.#kernel;
    if (home !== undefined && only === undefined) {
      const told = tellHomes(home, account, node, message, (jid) => mayHear(this.#kernel, account, node, jid));
      if (event.getChild('item') !== undefined)
        for (const pending of this.#lastItemsReaders.values()) if (told.has(pending.reader.bare)) pending.told.add(key);
    }
    deliverCopies(this.#kernel, message, recipients);
  }

  /** Whether a client of the owner asks for a node's events. */
  isWantedByOwner({ jid }: Account, { name }: Node): boolean {
    return [...this.#audience.clientsOf(jid)].some(({ interests }) => interests.includes(name));
  }

  /** The owner has published an item, or has retracted it. It may be a read position or a bookmark. */
  changed({ jid }: Account, { name }: Node, id: string, xml?: string): void {
    this.#kernel.modules.itemPublished?.(jid, name, id, xml);
  }

  /** @returns tells one account's clients of an event at another home */
  copier(request: ShardRequest<'node.tell'>): (recipients: readonly Jid[]) => Task | undefined {
    const copy = copier(this.#kernel, unpack(request.stanza), request.doubtedSince);
    return (recipients) =>
      copy(recipients.flatMap(({ bare }) => recipientsAmong(this.#audience.clientsOf(bare), bare, request)));
  }

  /** Sends a client's presence once more, with something else in it. */
  showAgain(resource: Resource, presence: Element): void {
    repeatPresence(this.#kernel, resource, presence);
  }

  /** Handles presence: a client that becomes available gets the last items of the nodes that it asks for (§4.3.2). */
  see(presence: PassedPresence): void {
    const { account, from } = presence;
    const resource = presence.resource && resourceOf(presence.resource);
    if (resource !== undefined)
      this.#audience.noteLocal(presence, resource, (nodes) =>
        this.#kernel.run(this.#sendLastItemsOfContacts(resource, from, nodes)),
      );
    else if (account !== undefined && !isOfDomain(this.#kernel, from))
      this.#audience.noteRemote(presence, account, (nodes) =>
        this.#kernel.run(this.sendLastItems(from, [account], nodes)),
      );
  }

  /** Handles a new presence subscription: the subscriber's available clients get the last items (§4.3.4). */
  meet({ seer, seen }: Meeting): void {
    if (!this.#isHere(seen)) return;
    const { home } = this.#kernel;
    if (home?.owns(seer) === false && this.#isHere(seer))
      return this.#kernel.run(home.askAt(seer, { type: 'node.meet', to: seer, seen }));
    for (const { jid, interests } of this.#audience.clientsOf(seer))
      this.#kernel.run(this.sendLastItems(jid, [seen], interests));
  }

  #isHere(account: BareJid): boolean {
    return account.endsWith(`@${this.#kernel.config.domain}`);
  }

  /** The recipients of a node's events: the clients of the owner and of presence subscribers that ask for the node; and
   *  for each explicit subscriber, its clients that ask for the node, or else its bare JID (§4.3). */
  #recipientsOf({ jid: owner, roster }: Account, { name, subscriptions }: Node): readonly Jid[] {
    const recipients: Jid[] = [];
    const addClients = (of: BareJid): void => {
      for (const { jid, interests } of this.#audience.clientsOf(of)) if (interests.includes(name)) recipients.push(jid);
    };
    addClients(owner);
    for (const contact of roster === undefined ? [] : subscribersOf(roster)) if (contact !== owner) addClients(contact);
    if (subscriptions.size === 0) return recipients;
    for (const address of subscriptions) {
      const jid = parseJid(address);
      if (jid !== undefined && this.#kernel.home?.isNeighbour(jid) === true) continue;
      const before = recipients.length;
      if (jid !== undefined && jid.full === undefined) addClients(jid.bare);
      if (jid !== undefined && recipients.length === before) recipients.push(jid);
    }
    return [...new Map(recipients.map((jid) => [jid.full ?? jid.bare, jid])).values()];
  }

  /** Sends a client the last items of its own account and of its contacts, online or not. */
  *#sendLastItemsOfContacts({ account }: Resource, reader: Jid, nodes: Interests): Task {
    account.users += 1;
    try {
      const contacts = [...subscriptionsOf(yield* rosterOf(account))].filter((contact) => this.#isHere(contact));
      yield* this.sendLastItems(reader, [account.jid, ...contacts], nodes);
    } finally {
      release(this.#kernel, account);
    }
  }

  /** Sends a reader the last items of some owners, in the step in which the store returns them, before they can
   *  change. */
  *sendLastItems(reader: Jid, accounts: readonly BareJid[], nodes: Interests): Task {
    const address = reader.full ?? reader.bare;
    const { home } = this.#kernel;
    const owners = home === undefined ? accounts : requestLastItems(home, address, accounts, nodes);
    if (owners.length === 0) return;
    const pending = this.#lastItemsReaders.getOrInsertComputed(address, () => ({ reader, told: new Set(), count: 0 }));
    pending.count += 1;
    try {
      const unknown = new Set<BareJid>();
      for (const last of yield* ask({ op: 'item.last', owners, nodes, reader: reader.bare }))
        if (!this.#tellLast(pending, last)) unknown.add(last.owner);
      for (const owner of unknown) yield* this.#loadAndSendLastItems(pending, owner, nodes);
    } finally {
      pending.count -= 1;
      if (pending.count === 0) this.#lastItemsReaders.delete(address);
    }
  }

  /** Sends the last items of an owner whose access rules need the account: loads it, and reads the items again. */
  *#loadAndSendLastItems(pending: LastItemsReader, owner: BareJid, nodes: Interests): Task {
    const account = yield* acquire(this.#kernel, owner);
    try {
      yield* rosterOf(account);
      for (const last of yield* ask({ op: 'item.last', owners: [owner], nodes })) this.#tellLast(pending, last);
    } finally {
      release(this.#kernel, account);
    }
  }

  /** Sends one last item, if the reader may read it; false when that can't be decided without loading the account. */
  #tellLast({ reader, told }: LastItemsReader, { owner, node: name, record, item, standing }: LastItem): boolean {
    const account = this.#kernel.accounts.get(owner);
    const node = account?.nodes === undefined ? this.#asStored(record) : account.nodes.nodes.get(name);
    if (
      node === undefined
      || optionOf(node.options, 'send_last_published_item') !== 'on_sub_and_presence'
      || !isOn(node.options, 'deliver_notifications')
    )
      return true;
    const key = keyOf(owner, name);
    if (told.has(key) || account?.isLeaving === true || isExpired(node.options, item, this.#kernel.at)) return true;
    const isLoaded = account?.exists !== undefined && account.roster !== undefined;
    if (!isLoaded && (standing === undefined || standing.isGuarded)) return false;
    const relation = isLoaded ? relationIn(account, reader) : this.#relationTo(owner, standing?.contact, reader);
    // The owner's roster decides: a reader who had blocked her has not learned that she ended the subscription.
    if (!relation.isSubscriber && this.#isHere(reader.bare)) return true;
    const mayRead = isLoaded
      ? mayHear(this.#kernel, account, node, reader)
      : readingRefusal(node, relation, reader) === undefined;
    if (!mayRead) return true;
    told.add(key);
    deliverWritten(
      this.#kernel,
      new Element('message', { from: owner, type: typeOfEvents(node.options) }),
      reader,
      lastItemXml(owner, name, node.options, item),
    );
    return true;
  }

  /** The relation of a reader to an owner who is not loaded, from the stored roster item and the shared groups
   *  (accounts/shared.ts). */
  #relationTo(owner: BareJid, contact: ReaderStanding['contact'], { bare }: Jid): Relation {
    const isOwner = bare === owner;
    const shared = this.#kernel.groups.between(owner, bare);
    return {
      isOwner,
      isSubscriber: isOwner || shared !== undefined || (contact !== undefined && hearsOfPresence(contact)),
      groups: [...(contact?.groups ?? []), ...(shared?.groups ?? [])],
    };
  }

  /** The node of a record, without its name. The last one is cached, since consecutive records are mostly the same. */
  #asStored(record: NodeRecord): Node {
    if (this.#stored?.record !== record) this.#stored = { record, node: restored('', record) };
    return this.#stored.node;
  }
}

/** The nodes of a core. */
export const nodesOf = perCore(
  (host: Host) => new AccountNodes(kernelOf(host), { ...defaultPubsubLimits, ...host.config.pubsub?.limits }),
);

const keyOf = (owner: BareJid, node: string): string => `${owner} ${node}`;

/** The relation of an address to a loaded account. */
export function relationIn({ jid, roster }: Account, { bare }: Jid): Relation {
  return {
    isOwner: bare === jid,
    isSubscriber: bare === jid || isSubscriber(roster, bare),
    groups: roster?.records.get(bare)?.groups ?? [],
  };
}

/** Whether a reader gets a node's events: it may read the node, and the owner has not blocked it (§4.3.3). */
const mayHear = (kernel: Kernel, account: Account, node: Node, reader: Jid): boolean =>
  readingRefusal(node, relationIn(account, reader), reader) === undefined
  && isAllowed(kernel, account, 'presence-out', reader);
