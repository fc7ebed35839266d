/** Well-known nodes: their default options, and the options that are enforced because clients have got them wrong.
 *  Spec: XEP-0384 §4.1, XEP-0402 §4, XEP-0490 §3. @module */
import type { Options } from './options.ts';

interface Known {
  readonly names: RegExp;
  /** Options of a new node, unless its maker says otherwise. */
  readonly usual: Options;
  /** Options that no client can change. */
  readonly fixed?: Options;
}

const many = { max_items: ['max'], send_last_published_item: ['never'] };
/** For nodes that older clients read as a list or a vCard, in which nothing expires. */
const lasting = { item_expire: ['max'] };
const closed = { access_model: ['whitelist'], ...lasting };

const known: readonly Known[] = [
  // Bookmarks include passwords, so the node is closed. A client's `max_items` is only its guess at the server's limit,
  // so it is overridden: otherwise the oldest bookmarks would be dropped.
  { names: /^urn:xmpp:bookmarks:1$/, usual: many, fixed: { ...closed, max_items: ['max'] } },
  { names: /^urn:xmpp:mds:displayed:0$/, usual: many, fixed: closed },
  { names: /^storage:bookmarks$/, usual: closed, fixed: closed },
  { names: /^urn:xmpp:(avatar:(data|metadata)|vcard4)$/, usual: {}, fixed: lasting },
  // OMEMO keys, which strangers need in order to encrypt for the user.
  { names: /^eu\.siacs\.conversations\.axolotl\.|^urn:xmpp:omemo:2:devices$/, usual: { access_model: ['open'] } },
  { names: /^urn:xmpp:omemo:2:bundles$/, usual: { access_model: ['open'], max_items: ['max'] } },
];

const knownAs = (name: string): Known | undefined => known.find(({ names }) => names.test(name));

/** The default options of a node with this name. */
export const usualOf = (name: string): Options => knownAs(name)?.usual ?? {};

/** The given options, overridden by those that are enforced for a node with this name. */
export const fixedIn = (name: string, options: Options): Options => ({ ...options, ...knownAs(name)?.fixed });
