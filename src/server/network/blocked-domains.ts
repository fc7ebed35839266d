/** The domains that an administrator has blocked while the server runs. Not here: what a block does
 *  (src/core/modules/federation/federation.ts), the key `s2s.deny`. @module */
import { ServerList } from '../../core/store/server-list.ts';
import type { Store } from '../../core/store/store.ts';
import type { Log } from '../../runtime/log.ts';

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
  readonly #items: ServerList;

  constructor(store: Store, domain: string) {
    this.#items = new ServerList(store, domain, node, most);
  }

  async read(): Promise<readonly Block[]> {
    return (await this.#items.read()).map(({ id, at }) => ({ domain: id, at }));
  }

  add({ domain, at }: Block): Promise<void> {
    return this.#items.write({ id: domain, at, xml: '' });
  }

  /** @returns false if the domain is not on the list */
  remove(domain: string): Promise<boolean> {
    return this.#items.remove(domain);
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
