/** The requests for nodes (XEP-0060, XEP-0163): data only.
 *  Not here: who asks, and what a node may do (../pubsub). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { RosterRecord } from './records.ts';

/** What somebody may do at a node beside what its access model says (XEP-0060 §4.1). */
export type NodeAffiliation = 'owner' | 'publisher' | 'publish-only' | 'member' | 'outcast';

/** What is kept of a node beside its items. */
export interface NodeRecord {
  /** The options of its form (XEP-0060 §16.4.3), by their names without `pubsub#`, each with its values. */
  readonly options: Readonly<Record<string, readonly string[]>>;
  /** The affiliations of everybody except the owner of all nodes. */
  readonly affiliations?: readonly { readonly jid: BareJid; readonly affiliation: NodeAffiliation }[];
  /** Addresses that have subscribed to it themselves (§6.1), bare or full. */
  readonly subscriptions?: readonly string[];
}

/** One item. */
export interface ItemRecord {
  readonly id: string;
  /** Who has published it. */
  readonly publisher: BareJid;
  /** The time of publication, in milliseconds since the epoch. */
  readonly at: number;
  /** Its payload as text; empty when it has none. */
  readonly xml: string;
}

/** The relation of a reader to an owner of nodes, as far as the store knows. */
export interface ReaderStanding {
  /** The owner has privacy lists, which may have more to say. */
  readonly isGuarded: boolean;
  /** The reader's item in the owner's roster; absent when there is none. */
  readonly contact?: Pick<RosterRecord, 'subscription' | 'groups'>;
}

/** The newest item of a node. */
export interface LastItem {
  readonly owner: BareJid;
  readonly node: string;
  readonly record: NodeRecord;
  readonly item: ItemRecord;
  /** The relation of the request's `reader` to the owner. A store may leave it out; then the core reads each owner's
   *  account and roster. */
  readonly standing?: ReaderStanding;
}

/** Items in the order in which they were published: one that is published anew is the newest. */
export interface ItemPage {
  readonly items: readonly ItemRecord[];
  /** There are others, behind these or, with `isLast`, before them. */
  readonly more: boolean;
  /** How many items the node has, and how many of them come before the first of this page; 0 when the page is empty. */
  readonly count: number;
  readonly index: number;
}

/** Every request, and the reply that belongs to it. `owner` is an account, or the domain of a service. With an account
 *  go its nodes, and what nodes of others say of it, except a ban; with a node go its items.
 *  To write a node of an account that doesn't exist, or an item of a node that doesn't, is refused: the promise
 *  rejects. */
export interface NodeOperations {
  /** The nodes of one owner, in the order of their names, as the store sorts texts. With `person`, only those are
   *  wanted where this address has an affiliation or a subscription; a store may give others too. */
  'node.list': {
    request: { readonly owner: BareJid; readonly person?: BareJid };
    reply: readonly { readonly node: string; readonly record: NodeRecord }[];
  };
  /** Keeps a node, in the place of what is kept under its name. Its items stay; but of those only the newest `most`. */
  'node.write': {
    request: { readonly owner: BareJid; readonly node: string; readonly record: NodeRecord; readonly most: number };
    reply: null;
  };
  /** Removes a node; answers false when there is none. */
  'node.remove': { request: { readonly owner: BareJid; readonly node: string }; reply: boolean };
  /** Keeps an item as the newest of its node, in the place of the one with its id; the oldest go when there are more
   *  than `most`. */
  'item.write': {
    request: { readonly owner: BareJid; readonly node: string; readonly item: ItemRecord; readonly most: number };
    reply: null;
  };
  /** Items of a node: those with these ids, as far as they are there; or all behind the item `after`, and before the
   *  item `before`; what is given of this holds together. Of them the oldest `limit`, with `isLast` the newest, and no
   *  more than have `maxLength` together (UTF-16 code units); one at least, unless `limit` is 0. Null when there is no
   *  such node, or no item `after` or `before`. */
  'item.read': {
    request: {
      readonly owner: BareJid;
      readonly node: string;
      readonly ids?: readonly string[];
      readonly after?: string;
      readonly before?: string;
      readonly isLast: boolean;
      readonly limit: number;
      readonly maxLength: number;
      /** The asker needs neither `count` nor `index`, so a store may answer 0 and spare itself the whole node. */
      readonly skipsCount?: boolean;
      /** Only the items whose `xml` is empty are wanted. A store may give others too. */
      readonly onlyEmpty?: boolean;
      /** Only the items are wanted whose `xml` has a character beyond ASCII, or each of these words in any case. A word
       *  has lower-case ASCII letters and digits. A store may give others too. */
      readonly words?: readonly string[];
    };
    reply: ItemPage | null;
  };
  /** The newest item of each of these nodes of each of these owners; with `reader`, also that reader's `standing`. */
  'item.last': {
    request: { readonly owners: readonly BareJid[]; readonly nodes: readonly string[]; readonly reader?: BareJid };
    reply: readonly LastItem[];
  };
  /** Removes the items with these ids, or all; answers how many there were. */
  'item.remove': {
    request: { readonly owner: BareJid; readonly node: string; readonly ids?: readonly string[] };
    reply: number;
  };
}
