/** Personal eventing: the nodes at which users publish for their own devices and for contacts. Spec: XEP-0163,
 *  XEP-0222, XEP-0223. Not here: what can be asked of nodes (pubsub/requests.ts), who hears of them
 *  (account-nodes.ts). @module */
import { Element } from 'ltx';
import type { PubsubConfig } from '../../../config/config.ts';
import { defaultPubsubLimits } from '../../../config/config.ts';
import type { Discovery, Feature, Host, IqAnswer, IqRequest, PrivateDocument } from '../../../kernel/feature.ts';
import { kernelOf, resourceOf } from '../kernel-of.ts';
import { aboutNode, itemsOfNode, listNodes } from '../../pubsub/discovery.ts';
import { expires } from '../../pubsub/expiry.ts';
import { mayBeFull } from '../../pubsub/lists.ts';
import type { Relation } from '../../../state/nodes.ts';
import { answerPubsub } from '../../pubsub/requests.ts';
import { authorOf, gateFor } from '../../../routing/gate.ts';
import { StanzaError } from '../../../stanzas/error.ts';
import { photoIn } from '../../../stanzas/photo.ts';
import { childElements } from '../../../stanzas/stanza.ts';
import { isTask } from '../../../store/task.ts';
import type { Task } from '../../../store/task.ts';
import { NS } from '../../../xml/namespaces.ts';
import { serialize } from '../../../xml/writer.ts';
import { nodesOf } from './account-nodes.ts';
import {
  avatarNodes,
  changePhoto,
  dropStoredPicture,
  hasAvatar,
  hasRoomForPicture,
  isPictureRestricted,
  photoFor,
  photoOf,
  pictureRefusal,
  publishPicture,
  showPhoto,
  withoutPicture,
  withPicture,
} from './avatars.ts';
import { PubsubService } from './service.ts';
import { answerAsList, answerDocument, emptyNode, hasBookmarks, mergeBookmarks, tellList } from './bookmarks.ts';

const feature = (name: string): string => `${NS.pubsub}#${name}`;

/** The features that clients check before they use PEP (§6.1, XEP-0060 §10, XEP-0402 §6). */
const nodeFeatures = [
  NS.pubsub,
  ...[
    'access-open',
    'access-presence',
    'access-roster',
    'access-whitelist',
    'auto-create',
    'auto-subscribe',
    'config-node',
    'config-node-max',
    'create-and-configure',
    'create-nodes',
    'delete-items',
    'delete-nodes',
    'filtered-notifications',
    'instant-nodes',
    'item-ids',
    'last-published',
    'manage-subscriptions',
    'member-affiliation',
    'meta-data',
    'modify-affiliations',
    'multi-items',
    'outcast-affiliation',
    'persistent-items',
    'presence-subscribe',
    'publish',
    'publish-only-affiliation',
    'publish-options',
    'publisher-affiliation',
    'purge-nodes',
    'retract-items',
    'retrieve-affiliations',
    'retrieve-default',
    'retrieve-items',
    'retrieve-subscriptions',
    'rsm',
    'subscribe',
  ].map(feature),
];
/** The features that clients look for at the domain: Smack before it uses PEP or OMEMO or stores a secret key, others
 *  for XEP-0223. */
const serverFeatures = [
  NS.pubsub,
  ...['access-open', 'access-presence', 'access-roster', 'access-whitelist'].map(feature),
  ...['auto-create', 'auto-subscribe', 'filtered-notifications', 'publish-options'].map(feature),
];
const bookmarkFeatures = [`${NS.bookmarks}#compat`, `${NS.bookmarks}#compat-pep`, 'urn:xmpp:bookmarks-conversion:0'];
const avatarFeatures = ['urn:xmpp:pep-vcard-conversion:0'];
const identity = { category: 'pubsub', type: 'pep' } as const;
/** The features of the public service, which has none that depend on presence. */
const publicFeatures = [...nodeFeatures, feature('access-authorize')].filter(
  (name) => !/presence|roster|filtered|auto-subscribe/.test(name),
);

/** The requests that remove items, and those that change who may read them. */
const removals = ['retract', 'purge', 'delete'];
const accessChanges = ['configure', 'affiliations'];

const nobody: Relation = { isOwner: false, isSubscriber: false, groups: [] };

/** The PEP extension; a core has it when its configuration has `pubsub`. */
export function pep({ domain, limits, convertsBookmarks = true, convertsAvatars = true }: PubsubConfig): Feature {
  const accountFeatures = [
    ...nodeFeatures,
    ...(convertsBookmarks ? bookmarkFeatures : []),
    ...(convertsAvatars ? avatarFeatures : []),
  ];

  const allLimits = { ...defaultPubsubLimits, ...limits };

  function answer(host: Host, request: IqRequest): Task<IqAnswer> {
    const { type, payload, from, source, account: owner = from.bare } = request;
    const nodes = nodesOf(host);
    const [element] = childElements(payload);
    const node = element?.attrs.node;
    const gate = gateFor(kernelOf(host), authorOf(from, source, payload));
    return nodes.with<IqAnswer>(owner, function* (owned) {
      const isOwn = owner === from.bare;
      if (owned === undefined && isOwn) return new StanzaError('not-allowed');
      if (owned === undefined) {
        // A missing account answers as one without nodes does to a stranger, so that no request tells them apart.
        const collection = { owner, limits: allLimits, nodes: new Map(), named: 0, relationOf: () => nobody };
        const asked = { collection, from, relation: nobody, at: host.at, payload, gate, tell: () => {} };
        const given = answerPubsub(kernelOf(host), type, asked);
        return isTask(given) ? yield* given : given;
      }
      const { account, collection } = owned;
      const asked = {
        collection,
        from,
        relation: collection.relationOf(from),
        at: host.at,
        payload,
        gate,
        tell: nodes.tell.bind(nodes, account),
        ...(isOwn && { changed: nodes.changed.bind(nodes, account) }),
      };
      if (convertsBookmarks && isOwn && hasBookmarks(node)) yield* mergeBookmarks(nodes, owned, host.at);
      if (convertsBookmarks && isOwn && element !== undefined && node === NS.bookmarkStorage)
        return yield* answerAsList(nodes, owned, { ...asked, element });
      if (type === 'get' && isOwn && node === NS.bookmarks && element?.name === 'items' && !collection.nodes.has(node))
        return emptyNode();
      const changesAvatar = convertsAvatars && type === 'set' && isOwn && node === NS.avatarMetadata;
      const action = element?.name ?? '';
      const hadAvatar = changesAvatar && removals.includes(action) && (yield* hasAvatar(owner));
      const given = answerPubsub(kernelOf(host), type, asked);
      const answered = isTask(given) ? yield* given : given;
      if (changesAvatar) yield* changePhoto(nodes, account);
      if (type === 'get' || answered instanceof StanzaError) return answered;
      const isHidden =
        convertsAvatars
        && avatarNodes.includes(node ?? '')
        && accessChanges.includes(action)
        && isPictureRestricted(owned);
      // The vCard's picture is dropped once an avatar replaces it, or it would reappear when that avatar is removed.
      if (hadAvatar || ((isHidden || (changesAvatar && action === 'publish')) && (yield* hasAvatar(owner))))
        yield* dropStoredPicture(owner);
      if (convertsBookmarks && node === NS.bookmarks) yield* tellList(nodes, owned);
      return answered;
    });
  }

  /** Whether a request only publishes at a loaded node, with no conversion to follow. */
  function isWrite(host: Host, { payload, from }: IqRequest): boolean {
    const [publish] = childElements(payload);
    const account = kernelOf(host).accounts.get(from.bare);
    const { node: name = '' } = publish?.attrs ?? {};
    const node = account?.nodes?.nodes.get(name);
    return (
      publish?.name === 'publish'
      && account?.exists === true
      && account.roster !== undefined
      && account.nodes !== undefined
      && node !== undefined
      && name !== NS.avatarMetadata
      && !hasBookmarks(name)
      && !expires(node.options)
      && !mayBeFull(node, account.nodes)
    );
  }

  function vcard(
    host: Host,
    { type, payload, from, account: owner = from.bare }: IqRequest,
    answered: Task<IqAnswer>,
  ): Task<IqAnswer> {
    const nodes = nodesOf(host);
    return nodes.with<IqAnswer>(owner, function* (owned) {
      const refusal =
        owned && type === 'set' && owner === from.bare ? yield* pictureRefusal(owned, payload) : undefined;
      if (refusal !== undefined) return refusal;
      const saved = new Element(payload.name, payload.attrs);
      saved.children = payload.children;
      const isWithheld =
        owned !== undefined
        && type === 'set'
        && isPictureRestricted(owned)
        && hasRoomForPicture(owned)
        && serialize(payload).length <= host.config.documentLimit
        && Boolean(photoIn(payload));
      // `answered` stores the request's payload, so the picture must be taken out before it runs.
      if (isWithheld) payload.children = withoutPicture(payload).children;
      const given = yield* answered;
      if (owned === undefined) return given;
      if (type === 'get') {
        // A user with a published avatar and no stored vCard gets a vCard with the avatar alone.
        const kept = given instanceof Element ? given : new Element('vCard', { xmlns: NS.vcardTemp });
        const shown = yield* withPicture(owned, kept, from);
        return given instanceof Element || shown.getChild('PHOTO') !== undefined ? shown : given;
      }
      if (!(given instanceof StanzaError)) yield* publishPicture(nodes, owned, saved, host.at);
      return given;
    });
  }

  function discover(host: Host, discovery: Discovery): Task<IqAnswer> | undefined {
    const { account: owner, node, about, from, query = new Element('query') } = discovery;
    if (owner === undefined || (node === undefined && about === 'info')) return undefined;
    return nodesOf(host).with<IqAnswer>(owner, function* (owned) {
      const relation = owned?.collection.relationOf(from) ?? nobody;
      if (node !== undefined) {
        const answered =
          about === 'info'
            ? aboutNode(owned?.collection, node, relation, from)
            : yield* itemsOfNode(owned?.collection, node, relation, from, host.at, query);
        // To a stranger, a node that it may not read looks like one that doesn't exist (XEP-0030 §8).
        if (relation.isSubscriber || !(answered instanceof StanzaError)) return answered;
        return about === 'info'
          ? new StanzaError('service-unavailable')
          : new Element('query', { xmlns: NS.discoItems, node });
      }
      return listNodes(owned?.collection, relation, from, query);
    });
  }

  const avatars: Pick<Feature, 'vcard' | 'complete'> = {
    vcard,
    complete(_, presence, resource) {
      const { account } = resourceOf(resource);
      if (account.photo !== undefined)
        return showPhoto(presence, photoFor(account, account.photo, presence.attrs.to)) as undefined;
      return account.exists !== true
        ? undefined
        : (function* (): Task {
            showPhoto(presence, photoFor(account, yield* photoOf(account), presence.attrs.to));
          })();
    },
  };
  const bookmarks: Pick<Feature, 'document'> = {
    document: (host, request: PrivateDocument) =>
      request.document.attrs.xmlns !== NS.bookmarkStorage || request.document.name !== 'storage'
        ? undefined
        : nodesOf(host).with(request.account, function* (owned) {
            return owned === undefined
              ? new StanzaError('not-allowed')
              : yield* answerDocument(nodesOf(host), owned, request, host.at);
          }),
  };

  return {
    name: 'pep',
    ...(domain !== undefined && {
      service: (host: Host) => new PubsubService(kernelOf(host), domain, allLimits, publicFeatures),
    }),
    serverIdentities: [identity],
    serverFeatures,
    accountIdentities: [identity],
    accountFeatures,
    iq: [NS.pubsub, NS.pubsubOwner].map((xmlns) => ({
      name: 'pubsub',
      xmlns,
      types: ['get', 'set'],
      to: ['own', 'contact'],
      answer,
      isWrite,
    })),
    discover,
    passed: (host, presence) => nodesOf(host).see(presence),
    met: (host, meeting) => nodesOf(host).meet(meeting),
    ...(convertsAvatars && avatars),
    ...(convertsBookmarks && bookmarks),
  };
}
