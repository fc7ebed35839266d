/** Where the two hosts may differ. A test fails when an entry of either list no longer occurs. @module */
import type { Element } from 'ltx';
import { messageTypeOf, noStoreRuleOf, routingTypeOf } from '../../../machines/stanzas/content.ts';
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import { readElement } from '../../../src/account-host/stanzas/xml.ts';
import { seats } from './history.ts';
import { isServersOwn } from './player.ts';
import type { Player, Tree } from './player.ts';

/** Gives what is left to compare of an element that one host has written. */
export type Allowance = (
  tree: Tree,
  around: { readonly host: 'core' | 'host'; readonly earlier: readonly Tree[]; readonly later: readonly Tree[] },
) => Tree | undefined;

const withChildren = (tree: Tree, change: (child: Tree) => Tree | undefined): Tree => ({
  ...tree,
  children: tree.children.flatMap((child) => (typeof child === 'string' ? child : (change(child) ?? []))),
});
const without = (tree: Tree, is: (child: Tree) => boolean): Tree =>
  withChildren(tree, (child) => (is(child) ? undefined : child));
const withAttrs = (tree: Tree, attrs: Tree['attrs']): Tree => ({ ...tree, attrs: { ...tree.attrs, ...attrs } });
const isError = ({ name }: Tree): boolean => name === 'error';
const isStamp = ({ name, uri }: Tree): boolean => name === 'delay' && uri === 'urn:xmpp:delay';
const isText = ({ name, uri }: Tree): boolean => name === 'text' && uri.startsWith('urn:ietf:params:xml:ns:xmpp-st');

/** Lawful differences, by their reasons. docs/reference/stanza-host.md states those that a client can notice. */
export const excused: Record<string, Allowance> = {
  'a server chooses when it asks for a count, and when it tells one (XEP-0198 §4)': (tree) =>
    tree.name === 'r' || tree.name === 'a' ? undefined : tree,
  'a server chooses when it pings (RFC 6120 §4.6)': (tree) => (isServersOwn(tree) ? undefined : tree),
  'the id of a session is random (XEP-0198 §5)': (tree) =>
    tree.name === 'enabled' || tree.name === 'resumed' ? withAttrs(tree, { id: undefined, previd: undefined }) : tree,
  'the text of an error is optional (RFC 6120 §4.9.2, §8.3.2)': (tree) =>
    isError(tree)
      ? without(tree, isText)
      : withChildren(tree, (each) => (isError(each) ? without(each, isText) : each)),
  'an error need not say who has made it (RFC 6120 §8.3.2)': (tree, { host }) =>
    withChildren(tree, (each) =>
      host === 'core' && isError(each) && each.attrs.by === 'localhost' ? withAttrs(each, { by: undefined }) : each,
    ),
  'the text of a delay stamp is optional (XEP-0203 §2)': (tree) =>
    withChildren(tree, (each) => (isStamp(each) && each.attrs.from === 'localhost' ? { ...each, children: [] } : each)),
  'only the whole server knows since when a user is away (RFC 6121 §4.3.2)': (tree, { host }) => {
    const { type, from } = tree.attrs;
    return host === 'core' && type === 'unavailable' && /^\w+@localhost$/.test(from ?? '')
      ? without(tree, isStamp)
      : tree;
  },
  'jid-malformed comes from the malformed address, or from the domain (RFC 6120 §8.3.1)': (tree, { host }) =>
    host === 'core' && ['a@b@c', ''].includes(tree.attrs.from!) ? withAttrs(tree, { from: 'localhost' }) : tree,
  "the error for a message without `to` is from the sender's account, which need not be named (RFC 6120 §8.1.2.1)": (
    tree,
  ) => {
    const { type, from, to } = tree.attrs;
    return tree.name === 'message' && type === 'error' && from === undefined
      ? { ...tree, attrs: { from: to?.replace(/\/.*/, ''), ...tree.attrs } }
      : tree;
  },
  'a resumed session needs only the last presence of each sender (XEP-0352 §3.2)': (tree, { earlier, later }) => {
    const isResumed = earlier.some(({ name, line }) => name === 'resumed' && line === tree.line);
    const isState = ({ name, attrs }: Tree) =>
      name === 'presence' && attrs.type !== 'error' && attrs.from === tree.attrs.from;
    return isResumed && isState(tree) && later.some(isState) ? undefined : tree;
  },
  'a failed resumption need not have a count (XEP-0198 §5)': (tree) =>
    tree.name === 'failed' ? withAttrs(tree, { h: undefined }) : tree,
  'only the whole server has an archive, whose ids it adds (XEP-0359)': (tree, { host }) =>
    without(tree, ({ name, attrs }) => host === 'core' && name === 'stanza-id' && attrs.id !== 'forged'),
};

/** Broken XML stays as it is. */
function unprefixed(stanza: Element): XmlElement {
  try {
    return readElement(stanza, { stanzaLength: Infinity, depth: Infinity }).element;
  } catch {
    return stanza;
  }
}

/** Stanzas that are left out of a history, since the hosts may answer them differently. */
export const excusedStanzas: Record<string, (stanza: Element, player: Player) => boolean> = {
  'the archive keeps a normal message for a session that ends, which may be returned (RFC 6121 §8.5.3.2.1)': (
    stanza,
    player,
  ) =>
    stanza.is('message')
    && messageTypeOf(stanza) === 'normal'
    && player.isAway(seats.indexOf(stanza.attrs.to?.toLowerCase() ?? '')),
  'a message for nobody that is never stored may be returned or ignored (RFC 6121 §8.5.1)': (stanza) =>
    stanza.is('message') && stanza.attrs.to === 'nobody@localhost' && noStoreRuleOf(unprefixed(stanza)) !== undefined,
  "a request for a resource of the domain is the embedder's to answer (RFC 6120 §10.5.2)": (stanza) =>
    stanza.is('iq') && stanza.attrs.to === 'localhost/x',
  "so is another server's request for a session (RFC 6121 §1.4)": (stanza) =>
    stanza.attrs.from !== undefined && stanza.attrs.to === 'localhost' && `${stanza}`.includes('xmpp-session'),
  'a message that may not be archived is lost if the whole server crashes before its receipt (XEP-0334 §4.1)': (
    stanza,
    player,
  ) => `${stanza}`.includes('no-permanent-store') && seats.some((_, seat) => player.isAway(seat)),
  // The whole server knows at a login that nothing is stored. The stanza host binds without asking its store, so a
  // session there goes through the wait of DESIGN D17, and the end of that counts as its first message.
  'a server chooses when another session gets a chat for one that is away (XEP-0198 §5)': (stanza, player) => {
    const seat = seats.indexOf(stanza.attrs.to?.toLowerCase() ?? '');
    if (!stanza.is('message') || !player.isAway(seat) || !player.hasSiblingBeforePresence(seat)) return false;
    const message = unprefixed(stanza);
    return routingTypeOf(message) === 'chat' && noStoreRuleOf(message) === undefined;
  },
  'a command of XEP-0186 has no `to`, and the stanza host also takes one for the domain': (stanza) =>
    stanza.attrs.to === 'localhost' && `${stanza}`.includes('urn:xmpp:invisible:1'),
};

/** Faults that are not mended yet. */
export const known: Record<string, Allowance> = {};
