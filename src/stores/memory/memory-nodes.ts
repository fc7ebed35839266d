/** The nodes of the store in memory, with their items. Not here: whose they may be (memory.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { ItemPage, ItemRecord, NodeOperations, NodeRecord } from '../../core/store/node-operations.ts';
import { fitting, noNode, withoutPerson } from '../operations.ts';

interface Node {
  record: NodeRecord;
  /** The items, in the order of their publication. */
  readonly items: Map<string, ItemRecord>;
}

/** All nodes.
 *  @internal */
export class Nodes {
  readonly #byOwner = new Map<BareJid, Map<string, Node>>();

  list(owner: BareJid, person?: BareJid): NodeOperations['node.list']['reply'] {
    const nodes = [...(this.#byOwner.get(owner) ?? [])]
      .filter(([, { record }]) => person === undefined || hasPerson(record, person))
      .sort(([a], [b]) => (a < b ? -1 : 1));
    return nodes.map(([node, { record }]) => ({ node, record }));
  }

  write(owner: BareJid, name: string, record: NodeRecord, most: number): void {
    const nodes = this.#byOwner.get(owner) ?? new Map<string, Node>();
    const node = nodes.get(name) ?? { record, items: new Map() };
    node.record = record;
    trim(node, most);
    this.#byOwner.set(owner, nodes.set(name, node));
  }

  remove(owner: BareJid, name: string): boolean {
    return this.#byOwner.get(owner)?.delete(name) ?? false;
  }

  removeAll(owner: BareJid): void {
    this.#byOwner.delete(owner);
    this.forget(owner);
  }

  /** Takes somebody out of the nodes of others. */
  forget(person: BareJid): void {
    for (const nodes of this.#byOwner.values())
      for (const node of nodes.values()) node.record = withoutPerson(node.record, person);
  }

  /** @throws Error when there is no such node */
  publish(owner: BareJid, name: string, item: ItemRecord, most: number): void {
    const node = this.#find(owner, name);
    if (node === undefined) throw noNode(owner, name);
    node.items.delete(item.id);
    node.items.set(item.id, item);
    trim(node, most);
  }

  read({ owner, node, ids, after, before, ...bounds }: NodeOperations['item.read']['request']): ItemPage | null {
    const kept = this.#find(owner, node)?.items;
    if (kept === undefined || [after, before].some((id) => id !== undefined && !kept.has(id))) return null;
    const all = [...kept.values()];
    const placeOf = (id: string): number => all.findIndex((item) => item.id === id);
    const range = all.slice(
      after === undefined ? 0 : placeOf(after) + 1,
      before === undefined ? all.length : placeOf(before),
    );
    const found = ids === undefined ? range : range.filter(({ id }) => ids.includes(id));
    const [items, more] = fitting(bounds.isLast ? found.toReversed() : found, bounds);
    const [first] = items;
    return { items, more, count: all.length, index: first === undefined ? 0 : all.indexOf(first) };
  }

  last(owners: readonly BareJid[], names: readonly string[]): NodeOperations['item.last']['reply'] {
    return [...new Set(owners)].flatMap((owner) =>
      [...new Set(names)].flatMap((node) => {
        const found = this.#find(owner, node);
        const item = found && [...found.items.values()].at(-1);
        return found && item ? [{ owner, node, record: found.record, item }] : [];
      }),
    );
  }

  retract(owner: BareJid, name: string, ids?: readonly string[]): number {
    const items = this.#find(owner, name)?.items ?? new Map<string, ItemRecord>();
    const before = items.size;
    for (const id of ids ?? [...items.keys()]) items.delete(id);
    return before - items.size;
  }

  #find(owner: BareJid, name: string): Node | undefined {
    return this.#byOwner.get(owner)?.get(name);
  }
}

/** Removes the oldest items that are too many. */
function trim({ items }: Node, most: number): void {
  for (const id of items.keys()) {
    if (items.size <= most) return;
    items.delete(id);
  }
}

const hasPerson = ({ affiliations = [], subscriptions = [] }: NodeRecord, person: BareJid): boolean =>
  affiliations.some(({ jid }) => jid === person) || subscriptions.some((each) => each.split('/', 1)[0] === person);
