/** What a store that keeps nodes must have in them, and show of them, after a history. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { ItemPage, ItemRecord, NodeOperations, NodeRecord } from '../../../src/core/store/node-operations.ts';
import type { AnyRequest } from '../../../src/core/store/operations.ts';
import { fittingOf } from './archive-model.ts';
import type { History, Request } from './history.ts';

/** A node that is there, its items in the order of their publication. */
export interface KeptNode {
  readonly owner: BareJid;
  readonly node: string;
  readonly record: NodeRecord;
  readonly items: readonly ItemRecord[];
}

/** What names a node. */
type Name = Pick<KeptNode, 'owner' | 'node'>;

const isNamed =
  ({ owner, node }: Name) =>
  (other: Name): boolean =>
    other.owner === owner && other.node === node;
const newest = (items: readonly ItemRecord[], most: number): readonly ItemRecord[] =>
  items.slice(Math.max(0, items.length - most));

/** All nodes that there are. */
export function nodesIn(history: History): readonly KeptNode[] {
  const accounts = new Set<BareJid>();
  const isMeaningful = (request: AnyRequest): boolean => {
    if (request.op === 'account.create') accounts.add(request.account);
    return request.op !== 'account.remove' || accounts.delete(request.account);
  };
  return history.filter(isMeaningful).reduce(nodesAfter, []);
}

/** The nodes once one more request is carried out. */
export function nodesAfter(all: readonly KeptNode[], request: AnyRequest): readonly KeptNode[] {
  const others = (name: Name): readonly KeptNode[] => all.filter((kept) => !isNamed(name)(kept));
  const withItems = (
    name: Name,
    change: (items: readonly ItemRecord[]) => readonly ItemRecord[],
  ): readonly KeptNode[] => all.map((kept) => (isNamed(name)(kept) ? { ...kept, items: change(kept.items) } : kept));
  switch (request.op) {
    case 'account.remove':
      return all
        .filter(({ owner }) => owner !== request.account)
        .map((kept) => ({ ...kept, record: forgetting(kept.record, request.account) }));
    case 'node.remove':
      return others(request);
    case 'node.write': {
      const { owner, node, record, most } = request;
      return [
        ...others(request),
        { owner, node, record, items: newest(all.find(isNamed(request))?.items ?? [], most) },
      ];
    }
    case 'item.write':
      return withItems(request, (items) =>
        newest([...items.filter(({ id }) => id !== request.item.id), request.item], request.most),
      );
    case 'item.remove':
      return withItems(request, (items) => items.filter(({ id }) => !isMeant(request, id)));
    default:
      return all;
  }
}

/** Whoever takes the name of an account that is gone is a stranger. */
function forgetting({ affiliations, subscriptions, ...record }: NodeRecord, gone: BareJid): NodeRecord {
  const isBan = ({ affiliation }: { affiliation: string }): boolean => affiliation === 'outcast';
  const isOthers = (address: string): boolean => address !== gone && !address.startsWith(`${gone}/`);
  return {
    ...record,
    ...(affiliations && { affiliations: affiliations.filter((each) => isOthers(each.jid) || isBan(each)) }),
    ...(subscriptions && { subscriptions: subscriptions.filter(isOthers) }),
  };
}

const isMeant = ({ ids }: Request<'item.remove'>, id: string): boolean => ids?.includes(id) ?? true;

/** What these requests are answered with, where they are not refused.
 *  @param all the nodes that there are */
export function replyOfNodes(
  all: readonly KeptNode[],
  request: Request<keyof NodeOperations>,
): NodeOperations[keyof NodeOperations]['reply'] {
  if (request.op === 'node.list')
    return all
      .filter(({ owner }) => owner === request.owner)
      .map(({ node, record }) => ({ node, record }))
      .sort((a, b) => (a.node < b.node ? -1 : 1));
  if (request.op === 'item.last') {
    return all
      .filter(({ owner, node }) => request.owners.includes(owner) && request.nodes.includes(node))
      .flatMap(({ items, ...kept }) => items.slice(-1).map((item) => ({ ...kept, item })));
  }
  const kept = all.find(isNamed(request));
  switch (request.op) {
    case 'node.write':
    case 'item.write':
      return null;
    case 'node.remove':
      return kept !== undefined;
    case 'item.remove':
      return (kept?.items ?? []).filter(({ id }) => isMeant(request, id)).length;
    case 'item.read':
      return kept === undefined ? null : pageOf(kept.items, request);
  }
}

function pageOf(items: readonly ItemRecord[], { ids, after, before, ...room }: Request<'item.read'>): ItemPage | null {
  const placeOf = (id: string): number => items.findIndex((item) => item.id === id);
  if ([after, before].some((id) => id !== undefined && placeOf(id) < 0)) return null;
  const found = items.filter(
    ({ id }, place) =>
      (after === undefined || place > placeOf(after))
      && (before === undefined || place < placeOf(before))
      && (ids === undefined || ids.includes(id)),
  );
  const page = fittingOf(found, room);
  const [first] = page;
  return {
    items: page,
    more: page.length < found.length,
    count: items.length,
    index: first === undefined ? 0 : items.indexOf(first),
  };
}
