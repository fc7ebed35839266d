/** The domains that an administrator has blocked while the server runs. They are items of a node that the server's
 *  domain owns, so every store keeps them and nodes can change them at the same time. Not here: what a block does
 *  (src/core/federation/federation.ts), the key `s2s.deny`. @module */
import type { BareJid } from '../../machines/vocabulary.ts';
import type { NodeStore } from '../core/store/node-operations.ts';
import type { Store } from '../core/store/store.ts';
import type { Log } from '../runtime/log.ts';

export const mostBlockedDomains = 10_000;

const node = 'urn:waystate:blocked-domains';
/** Writes may overlap, so the node has room beyond the limit: the store would drop the oldest block. */
const most = 2 * mostBlockedDomains;
/** How often a node reads the list, in case it was unreachable when it changed. */
const rereadMs = 60_000;

export interface Block {
  readonly domain: string;
  /** In milliseconds since the epoch. */
  readonly at: number;
}

/** The stored list. */
export class BlockList {
  readonly #store: NodeStore;
  readonly #owner: BareJid;

  private constructor(store: NodeStore, domain: string) {
    this.#store = store;
    this.#owner = domain as BareJid;
  }

  /** @returns undefined for a program's store that keeps no nodes */
  static of(store: Store, domain: string): BlockList | undefined {
    return 'keepsNodes' in store ? new BlockList(store as NodeStore, domain) : undefined;
  }

  async read(): Promise<readonly Block[]> {
    const all = { isLast: false, limit: most, maxLength: Number.MAX_SAFE_INTEGER };
    const page = await this.#store.perform({ op: 'item.read', owner: this.#owner, node, ...all });
    return page?.items.map(({ id, at }) => ({ domain: id, at })) ?? [];
  }

  async add({ domain, at }: Block): Promise<void> {
    const owner = this.#owner;
    const record = { options: { access_model: ['whitelist'] } };
    await this.#store.perform({ op: 'node.write', owner, node, record, most });
    const item = { id: domain, at, publisher: owner, xml: '' };
    await this.#store.perform({ op: 'item.write', owner, node, most, item });
  }

  /** @returns false if the domain is not on the list */
  async remove(domain: string): Promise<boolean> {
    return (await this.#store.perform({ op: 'item.remove', owner: this.#owner, node, ids: [domain] })) > 0;
  }
}

/** Keeps the cores of one process up to date with the stored list. */
export class BlockedDomains {
  readonly #list: BlockList | undefined;
  readonly #apply: (domains: readonly string[]) => void;
  #applied = '';
  #reading: Promise<unknown> = Promise.resolve();

  /** @param apply is given the whole list whenever it has changed */
  constructor(list: BlockList | undefined, apply: (domains: readonly string[]) => void) {
    this.#list = list;
    this.#apply = apply;
  }

  /** Reads the list, after every earlier reading, so that an older list never has the last word.
   *  @throws (rejects) when the store fails; the present blocks stay */
  read(): Promise<void> {
    const read = async (): Promise<void> => {
      const domains = (await this.#list?.read())?.map(({ domain }) => domain) ?? [];
      if (domains.join() === this.#applied) return;
      this.#applied = domains.join();
      this.#apply(domains);
    };
    const reading = this.#reading.then(read, read);
    this.#reading = reading;
    return reading;
  }

  /** For one process of several: reads the list now, since it may have changed before the process joined, and then
   *  every minute.
   *  @returns a function that stops this */
  keep(log: Log): () => void {
    const reread = (): void =>
      void this.read().catch((error: unknown) => log.debug({ err: error }, 'the blocked domains could not be read'));
    reread();
    const timer = setInterval(reread, rereadMs).unref();
    return () => clearInterval(timer);
  }
}
