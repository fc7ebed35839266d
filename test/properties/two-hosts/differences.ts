/** Where the two hosts may differ. A test fails when an entry of either list no longer occurs. @module */
import type { Element } from 'ltx';
import { noStoreRuleOf } from '../../../machines/stanzas/content.ts';
import { isSubscriptionType } from '../../../machines/stanzas/errors.ts';
import { bareOf } from '../../../src/account-host/stanzas/address.ts';
import { relayedAuthorsOf } from '../../../src/core/privacy/author.ts';
import { seats } from './history.ts';
import { childOf, forwardedBy, isFaulty, isServersOwn, nameOf, textOf, unprefixed } from './player.ts';
import type { Player, Tree } from './player.ts';

/** Gives what is left to compare of an element that one host has written. */
export type Allowance = (
  tree: Tree,
  around: {
    readonly host: 'core' | 'host';
    readonly player: Player;
    readonly earlier: readonly Tree[];
    readonly later: readonly Tree[];
  },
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

/** A sender may put a stamp of its own into a message. */
const isLateMessage = ({ name, children }: Tree): boolean =>
  name === 'message'
  && children.some((each) => typeof each !== 'string' && isStamp(each) && each.attrs.from === 'localhost');
/** Changes an element, and all that it has. */
const throughout = (tree: Tree, change: (each: Tree) => Tree): Tree =>
  change(withChildren(tree, (child) => throughout(child, change)));
/** The message in a carbon, or in a result of the archive. */
const forwardedIn = (tree: Tree): Tree | undefined =>
  forwardedBy(childOf(tree, 'sent') ?? childOf(tree, 'received') ?? childOf(tree, 'result'));
/** The device that a push notification is for. */
const wokenBy = (tree: Tree): string | undefined => childOf(childOf(tree, 'pubsub'), 'publish')?.attrs['node'];
const isSilent = (tree: Tree): boolean =>
  childOf(tree, 'pubsub') !== undefined && /summary/.test(textOf(tree)) && !textOf(tree).includes('last-message-body');
const isWake = (tree: Tree): boolean => isServersOwn(tree) && wokenBy(tree) !== undefined;

/** Lawful differences, by their reasons. docs/reference/stanza-host.md states those that a client can notice. */
export const excused: Record<string, Allowance> = {
  'a server chooses when it asks for a count, and when it tells one (XEP-0198 §4)': (tree) =>
    tree.name === 'r' || tree.name === 'a' ? undefined : tree,
  'a server chooses when it pings (RFC 6120 §4.6)': (tree) =>
    isServersOwn(tree) && childOf(tree, 'ping') ? undefined : tree,
  'only the whole server wakes a device whose session it has ended (XEP-0357 §7)': (tree, { host }) =>
    host === 'core' && isWake(tree) && isSilent(tree) ? undefined : tree,
  'a notification may stand for several messages, and its summary is optional (XEP-0357 §7.1)': (tree, { earlier }) => {
    if (!isWake(tree)) return tree;
    const isRepeated = earlier.some((each) => isWake(each) && wokenBy(each) === wokenBy(tree) && !isSilent(each));
    return isRepeated ? undefined : { ...tree, attrs: { from: wokenBy(tree) }, children: [] };
  },
  'a server chooses the ids of its requests, and the version and order of a roster (RFC 6121 §2.6)': (tree) => {
    const own = isServersOwn(tree) ? withAttrs(tree, { id: undefined, from: undefined }) : tree;
    const sorted = (list: Tree): Tree => ({ ...list, children: list.children.map(textOf).sort() });
    const isList = ({ name, uri }: Tree): boolean => uri === 'jabber:iq:roster' || name === 'blocklist';
    return withChildren(own, (each) => (isList(each) ? sorted(withAttrs(each, { ver: undefined })) : each));
  },
  'only the whole server shows a user that whom she blocks has gone (XEP-0191 §3.3)': (tree, { player }) => {
    const { type, from, to } = tree.attrs;
    return type === 'unavailable' && tree.line !== 0 && player.hasBlocked(from, to) ? undefined : tree;
  },
  'only the whole server withholds a message that it had accepted before a block (XEP-0191 §3.3)': (
    tree,
    { player },
  ) => {
    const { from, to } = (forwardedIn(tree) ?? tree).attrs;
    return isLateMessage(tree) && player.hasBlocked(from, to) ? undefined : tree;
  },
  'only the whole server delivers a request for a subscription that was made before a block (XEP-0191 §3.3)': (
    tree,
    { player },
  ) => {
    const { type, from, to } = tree.attrs;
    const isStored = player.act?.do !== 'send' || !player.act.xml.includes('subscribe');
    return type === 'subscribe' && isStored && player.hasBlocked(from, to) ? undefined : tree;
  },
  'only the whole server withholds presence that it had deferred before a block (XEP-0191 §3.3)': (
    tree,
    { player },
  ) => {
    const { type, from, to = '' } = tree.attrs;
    const isDeferred = tree.name === 'presence' && type === undefined && player.deferring.has(bareOf(to));
    return isDeferred && player.hasBlocked(from, to) ? undefined : tree;
  },
  'only the whole server knows that a session has read a stored message in the archive (DESIGN D16)': (
    tree,
    { player },
  ) => {
    const isFetched = player.fetched.get(tree.line)?.has(nameOf(tree.attrs.id, tree.attrs.from));
    return isLateMessage(tree) && isFetched ? undefined : tree;
  },
  'a server chooses whether it probes for a user who hears no presence (RFC 6121 §4.3)': (tree, { player: { act } }) =>
    tree.attrs.type === 'probe' && act?.do === 'send' && act.xml.includes('<unblock') ? undefined : tree,
  'only the stanza host keeps the error of an unarchived message for a sender who has left (RFC 6121 §8.5.3.2.1)': (
    tree,
    { host, player },
  ) => {
    const { type, id, to } = tree.attrs;
    // An error that another client of the sender can take at once has no stamp.
    const hasLeft = isLateMessage(tree) || player.readerOf.get(tree.line) !== to;
    return host === 'host' && type === 'error' && hasLeft && player.unarchived.has(nameOf(id, to)) ? undefined : tree;
  },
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
  'a failed resumption need not have a count (XEP-0198 §5)': (tree) =>
    tree.name === 'failed' ? withAttrs(tree, { h: undefined }) : tree,
  'an archive chooses its ids, and need not count (XEP-0313 §3.5, XEP-0059 §2.1)': (tree) =>
    throughout(tree, (each) => {
      if (each.name === 'fin') return { ...each, children: [] };
      if (each.name === 'result')
        return withChildren(withAttrs(each, { id: undefined }), (all) => without(all, isStamp));
      return each.name === 'stanza-id' && each.attrs.id !== 'forged' ? withAttrs(each, { id: undefined }) : each;
    }),
  'only the whole server archives errors, and archives and copies what goes back at once (XEP-0313 §6.1)': (
    tree,
    { player },
  ) => {
    const { type, id, from, to } = forwardedIn(tree)?.attrs ?? {};
    if (player.returned.has(nameOf(id, type === 'error' ? to : from))) return undefined;
    if (type === 'error' && childOf(tree, 'result') !== undefined) return undefined;
    return tree.attrs.type === 'error' ? without(tree, ({ name, attrs }) => name === 'stanza-id' && !attrs.id) : tree;
  },
};

/** Stanzas that are left out of a history, since the hosts may answer them differently. */
export const excusedStanzas: Record<string, (stanza: Element, player: Player, sender?: string) => boolean> = {
  'a message for nobody that is never stored may be returned or ignored (RFC 6121 §8.5.1)': (stanza) =>
    stanza.is('message') && stanza.attrs.to === 'nobody@localhost' && noStoreRuleOf(unprefixed(stanza)) !== undefined,
  'a server chooses at which point it applies a block, and whether it returns what it never stores (XEP-0191 §3.3)': (
    stanza,
    player,
    sender,
  ) => {
    const { type, to } = stanza.attrs;
    if (!player.hasBlocked(sender, to)) return false;
    if (stanza.is('presence')) return !isSubscriptionType(type);
    return stanza.is('iq') ? isFaulty(stanza) : noStoreRuleOf(unprefixed(stanza)) !== undefined;
  },
  'only the whole server applies a block to the author whom a relayed message names (XEP-0191 §3.3)': (
    stanza,
    player,
    sender,
  ) => relayedAuthorsOf(stanza).some(({ bare }) => player.hasBlocked(bare, stanza.attrs.to ?? sender)),
  'only the whole server writes to her sessions at a block, and so finds a dead one (XEP-0191 §3.3)': (
    stanza,
    player,
    sender = '',
  ) => stanza.getChild('block') !== undefined && player.hasSilentSibling(seats.indexOf(sender)),
  "a request for a resource of the domain is the embedder's to answer (RFC 6120 §10.5.2)": (stanza) =>
    stanza.is('iq') && stanza.attrs.to === 'localhost/x',
  "so is another server's request for a session (RFC 6121 §1.4)": (stanza) =>
    stanza.attrs.from !== undefined && stanza.attrs.to === 'localhost' && `${stanza}`.includes('xmpp-session'),
  'only the whole server wakes a device for a request, and so earlier for a message behind it (XEP-0357 §7)': (
    stanza,
    player,
  ) => {
    const { type, to = '' } = stanza.attrs;
    const isRequest = stanza.is('iq') && (type === 'get' || type === 'set');
    return isRequest && player.pushed.has(to) && player.isAway(seats.indexOf(to));
  },
  'the resourcepart that a server chooses is random (RFC 6120 §7.6)': (stanza, player, sender = '') =>
    stanza.getChild('bind')?.children.length === 0 && player.isUnbound(seats.indexOf(sender)),
  'a command of XEP-0186 has no `to`, and the stanza host also takes one for the domain': (stanza) =>
    stanza.attrs.to === 'localhost' && `${stanza}`.includes('urn:xmpp:invisible:1'),
};

/** Faults that are not mended yet. */
export const known: Record<string, Allowance> = {};
