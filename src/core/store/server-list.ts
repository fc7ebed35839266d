/** A list that the server keeps for itself, such as its blocked domains: the items of a node that its domain owns and
 *  nobody may read. Several processes can change it at the same time. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { ItemRecord, NodeOperations } from './node-operations.ts';
import type { Store } from './store.ts';

/** The node of the audit records. */
export const auditNode = 'urn:waystate:audit';

/** The node of the audit records of components with privileges. */
export const componentAuditNode = 'urn:waystate:audit:components';

/** The node of the audit records of API tokens and of the embedding program. */
export const programAuditNode = 'urn:waystate:audit:programs';

/** The node that lists the accounts with password links. */
export const passwordLinkNode = 'urn:waystate:password-links';

/** The node that has the times at which accounts were removed. */
export const removalNode = 'urn:waystate:removals';

/** The node of what imports have noted. */
export const importNode = 'urn:waystate:import';

/** The node that has the last reading of the clock. */
export const clockNode = 'urn:waystate:clock';

/** The node that has the fingerprint of the server's secret. */
export const secretNode = 'urn:waystate:secret';

/** As `most`, this drops no item, and spares the store from counting them at each write. */
export const unbounded = 2 ** 31 - 1;

/** What spares a store from sending the other items. It may send them all the same. */
type ItemFilter = Pick<NodeOperations['item.read']['request'], 'onlyEmpty' | 'words'>;

export class ServerList {
  readonly #store: Store;
  readonly #place: { readonly owner: BareJid; readonly node: string };
  readonly #most: number;

  /** @param most beyond so many items the store drops the oldest */
  constructor(store: Store, domain: string, node: string, most: number) {
    this.#store = store;
    this.#place = { owner: domain as BareJid, node };
    this.#most = most;
  }

  /** The items with these ids, or all; the oldest first. */
  async read(ids?: readonly string[], filter?: ItemFilter): Promise<readonly ItemRecord[]> {
    const range = { isLast: false, limit: this.#most, maxLength: Number.MAX_SAFE_INTEGER, ...(ids && { ids }) };
    const request = { ...this.#place, ...range, ...filter, skipsCount: true };
    return (await this.#store.perform({ op: 'item.read', ...request }))?.items ?? [];
  }

  /** The newest item, and how many there are. One of them is another after each change. */
  async newest(): Promise<{ readonly item: ItemRecord | undefined; readonly count: number }> {
    const page = await this.#store.perform({ op: 'item.read', ...this.#place, isLast: true, limit: 1, maxLength: 1 });
    return { item: page?.items[0], count: page?.count ?? 0 };
  }

  /** Adds an item, or replaces the one with its id. */
  async write(item: Omit<ItemRecord, 'publisher'>): Promise<void> {
    const target = { ...this.#place, most: this.#most };
    const record = { options: { access_model: ['whitelist'] } };
    // The store keeps the order of both, and one that closes finishes what it was asked for.
    await Promise.all([
      this.#store.perform({ op: 'node.write', ...target, record, most: unbounded }),
      this.#store.perform({ op: 'item.write', ...target, item: { ...item, publisher: target.owner } }),
    ]);
  }

  /** @returns false if there is no such item */
  async remove(ids: string | readonly string[]): Promise<boolean> {
    return (await this.#store.perform({ op: 'item.remove', ...this.#place, ids: [ids].flat() })) > 0;
  }
}
