/** Avatars for new and old clients: new ones publish them at nodes, old ones read the vCard and the hash in presence.
 *  The node is authoritative; the vCard shows the avatar to those who may read the node. Spec: XEP-0398, XEP-0084,
 *  XEP-0153. Not here: the vCard itself (features/vcard.ts). @module */
import { Element, parse } from 'ltx';
import { isPublic, readingRefusal } from '../../pubsub/access.ts';
import { itemsEvent } from '../../pubsub/events.ts';
import { noteWritten } from '../../pubsub/lists.ts';
import { add, newNode, restored } from '../../pubsub/nodes.ts';
import type { Node } from '../../../state/nodes.ts';
import type { ItemRecord, LastItem } from '../../../store/node-operations.ts';
import { mostItems, optionOf } from '../../pubsub/options.ts';
import type { Account } from '../../../state/resources.ts';
import { beyond, StanzaError } from '../../../stanzas/error.ts';
import { parseJid } from '../../../stanzas/jid.ts';
import type { Jid } from '../../../stanzas/jid.ts';
import { photoIn } from '../../../stanzas/photo.ts';
import { childElements, childIn, ownChildren, ownText } from '../../../stanzas/stanza.ts';
import { ask } from '../../../store/task.ts';
import type { Task } from '../../../store/task.ts';
import { NS } from '../../../xml/namespaces.ts';
import { serialize } from '../../../xml/writer.ts';
import { relationIn } from './account-nodes.ts';
import type { AccountNodes, Owned } from './account-nodes.ts';

/** The metadata of an avatar that is stored here, not at a URL (XEP-0398 §4.1). */
interface Picture {
  readonly id: string;
  readonly type: string;
}

function pictureIn(item: Pick<ItemRecord, 'xml'> | undefined): Picture | undefined {
  const metadata = item === undefined || item.xml === '' ? undefined : parse(item.xml);
  const info =
    metadata === undefined
      ? undefined
      : ownChildren(metadata, 'info').find(({ attrs }) => attrs.url === undefined && attrs.id !== undefined);
  return info === undefined ? undefined : { id: info.attrs.id ?? '', type: info.attrs.type ?? 'image/png' };
}

function* newestOf(owner: Account['jid']): Task<LastItem | undefined> {
  const [last] = yield* ask({ op: 'item.last', owners: [owner], nodes: [NS.avatarMetadata] });
  return last;
}

type Photo = NonNullable<Account['photo']>;

/** The hash of a user's picture; empty when there is none at the node. */
export function* photoOf(account: Account): Task<Photo> {
  if (account.photo !== undefined) return account.photo;
  const last = yield* newestOf(account.jid);
  const node = account.nodes?.nodes.get(NS.avatarMetadata) ?? (last && restored(last.node, last.record));
  return (account.photo ??= { id: pictureIn(last?.item)?.id ?? '', node });
}

/** The hash that a presence shows: none where somebody may hear the presence, and not read the node. In a room that is
 *  everybody (THEOREMS T5).
 *  @param to the one to whom it is directed; without it, all who are subscribed */
export function photoFor(account: Account, { id, node }: Photo, to?: string): string {
  const reader = parseJid(to ?? '');
  if (id === '' || node === undefined) return '';
  if (reader === undefined) return isForSubscribers(node) ? id : '';
  return readingRefusal(node, relationIn(account, reader), reader) === undefined ? id : '';
}

const isForSubscribers = ({ options, affiliations }: Node): boolean =>
  ['open', 'presence'].includes(optionOf(options, 'access_model')) && ![...affiliations.values()].includes('outcast');

/** Has presence say which picture its sender has (XEP-0398 §5). A client that says that it has none is believed. */
export function showPhoto(presence: Element, photo: string): void {
  if (photo === '') return;
  const before = childIn(presence, 'x', NS.vcardUpdate);
  const [said] = before === undefined ? [] : ownChildren(before, 'photo');
  if (said !== undefined && (said.getText() === '' || said.getText() === photo)) return;
  presence.children = presence.children.filter((child) => child !== before);
  presence.c('x', { xmlns: NS.vcardUpdate }).c('photo').t(photo);
}

/** The hash that a presence has in it. */
const hashIn = (presence: Element): string => childIn(presence, 'x', NS.vcardUpdate)?.getChildText('photo') ?? '';

/** A copy of a vCard that has no picture. */
export function withoutPicture({ attrs, children }: Element): Element {
  const vcard = new Element('vCard', attrs);
  vcard.children = children.filter((child) => typeof child === 'string' || child.name !== 'PHOTO');
  return vcard;
}

/** Whether an account has published an avatar, which readers see in place of the vCard's picture. */
export function* hasAvatar(account: Account['jid']): Task<boolean> {
  return (yield* newestOf(account)) !== undefined;
}

/** Whether an avatar node is not public. The stored vCard must then have no picture, since everybody may read it. */
export const isPictureRestricted = ({ collection: { nodes } }: Owned): boolean =>
  avatarNodes.flatMap((name) => nodes.get(name) ?? []).some((node) => !isPublic(node));

/** Removes the picture from a stored vCard. */
export function* dropStoredPicture(account: Account['jid']): Task {
  const document = { account, space: NS.vcardTemp, key: '' };
  const stored = yield* ask({ op: 'document.read', ...document });
  const vcard = stored === null ? undefined : parse(stored);
  if (vcard?.getChild('PHOTO') === undefined) return;
  yield* ask({ op: 'document.write', ...document, xml: serialize(withoutPicture(vcard)) });
}

/** Puts the picture of the node into a vCard, as far as its reader may see it (XEP-0398 §7). */
export function* withPicture({ account, collection }: Owned, vcard: Element, reader: Jid): Task<Element> {
  const node = collection.nodes.get(NS.avatarMetadata);
  const item = node === undefined ? undefined : (yield* newestOf(account.jid))?.item;
  if (node === undefined || item === undefined) return vcard;
  const shown = withoutPicture(vcard);
  const picture = pictureIn(item);
  const isHidden = (names: readonly string[] = avatarNodes): boolean =>
    names.some(
      (name) => readingRefusal(collection.nodes.get(name), collection.relationOf(reader), reader) !== undefined,
    );
  const saved = ownChildren(vcard, 'PHOTO').map((photo) => ownText(photo, 'BINVAL').replace(/\s/g, ''));
  // The nodes have nothing of a picture that the vCard names by its URL.
  if (picture === undefined) return saved.every((text) => text === '') && !isHidden([node.name]) ? vcard : shown;
  const binary = isHidden() ? undefined : yield* dataOf(account.jid, picture.id);
  if (binary === undefined || isHidden()) return shown;
  if (binary === saved[0]) return vcard;
  const photo = shown.c('PHOTO');
  photo.c('TYPE').t(picture.type);
  photo.c('BINVAL').t(binary);
  return shown;
}

export const avatarNodes: readonly string[] = [NS.avatarMetadata, NS.avatarData];

/** A published picture, in base64. */
function* dataOf(owner: Account['jid'], id: string): Task<string | undefined> {
  const query = { op: 'item.read', isLast: true, limit: 1, maxLength: 0 } as const;
  const [kept] = (yield* ask({ ...query, owner, node: NS.avatarData, ids: [id] }))?.items ?? [];
  return kept === undefined || kept.xml === '' ? undefined : parse(kept.xml).getText();
}

/** Whether the nodes of a picture exist, or may be created. */
export const hasRoomForPicture = ({ collection: { nodes, limits } }: Owned): boolean => {
  const missing = avatarNodes.filter((name) => !nodes.has(name)).length;
  return missing === 0 || nodes.size + missing <= limits.nodes;
};

/** The error for a vCard whose picture can't be published, and would be hidden by the item at the node. Without such an
 *  item, the vCard shows the picture itself. */
export function* pictureRefusal(owned: Owned, vcard: Element): Task<StanzaError | undefined> {
  const photo = photoIn(vcard);
  if (photo === null || (photo !== undefined && hasRoomForPicture(owned))) return undefined;
  if ((yield* newestOf(owned.account.jid)) === undefined) return undefined;
  return photo === undefined
    ? new StanzaError('bad-request', 'The picture is not in base64.')
    : beyond(owned.collection.limits.nodes, 'nodes of one owner');
}

/** Publishes the picture of a vCard that a client has saved, if it is another one (XEP-0398 §4.2): first its data. A
 *  vCard without one removes it. The limit on items doesn't apply, since the vCard has passed its own. */
export function* publishPicture(nodes: AccountNodes, owned: Owned, vcard: Element, at: number): Task {
  const { account, collection } = owned;
  const photo = photoIn(vcard);
  if (photo === undefined || (photo !== null && !hasRoomForPicture(owned))) return;
  const id = photo?.hash ?? '';
  const isPublished = id === (yield* photoOf(account)).id;
  if (isPublished && (photo === null || (yield* dataOf(account.jid, id)) !== undefined)) return;
  const metadata = new Element('metadata', { xmlns: NS.avatarMetadata });
  if (photo !== null) {
    const data = new Element('data', { xmlns: NS.avatarData }).t(photo.binary);
    yield* put(nodes, owned, NS.avatarData, { id, publisher: account.jid, at, xml: serialize(data) });
    metadata.c('info', { bytes: String(photo.size), id, type: photo.type });
  } else if (collection.nodes.has(NS.avatarData))
    yield* ask({ op: 'item.remove', owner: account.jid, node: NS.avatarData });
  yield* put(nodes, owned, NS.avatarMetadata, {
    id: id === '' ? 'none' : id,
    publisher: account.jid,
    at,
    xml: serialize(metadata),
  });
  yield* changePhoto(nodes, account);
}

/** Publishes an avatar item. A new node is open, because the vCard was readable by everybody. */
function* put(nodes: AccountNodes, { account, collection }: Owned, name: string, item: ItemRecord): Task {
  const node = collection.nodes.get(name) ?? newNode(collection, name, { access_model: ['open'] });
  if (!collection.nodes.has(name) && (yield* add(collection, node)) !== undefined) return;
  noteWritten(node);
  yield* ask({
    op: 'item.write',
    owner: account.jid,
    node: name,
    item,
    most: Math.min(Math.max(1, mostItems(node.options)), collection.limits.items),
  });
  nodes.tell(account, node, itemsEvent(node, item));
}

/** Reloads the avatar hash, and sends each client's presence again if the hash in it changes. */
export function* changePhoto(nodes: AccountNodes, account: Account): Task {
  account.photo = undefined;
  const photo = photoFor(account, yield* photoOf(account));
  for (const resource of account.resources.values()) {
    const { lastPresence } = resource;
    if (lastPresence === undefined || resource.isDraining) continue;
    const presence = new Element('presence', lastPresence.attrs);
    presence.children = lastPresence.children.filter(
      (child) =>
        typeof child === 'string'
        || child.attrs.xmlns !== NS.vcardUpdate
        || childElements(child).some((each) => each.getText() === ''),
    );
    showPhoto(presence, photo);
    if (hashIn(presence) !== hashIn(lastPresence)) nodes.showAgain(resource, presence);
  }
}
