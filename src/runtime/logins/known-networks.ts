/** The networks from which each account has logged in lately. They are a document of the account, so they outlast a
 *  restart and all processes share them. The store has only keyed hashes, no addresses. @module */
import { createHmac } from 'node:crypto';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Store } from '../../core/store/store.ts';

const document = { space: 'urn:waystate:known-networks', key: '' } as const;
const mostNetworks = 20;

export class KnownNetworks {
  readonly #store: Store;
  readonly #secret: string;

  constructor(store: Store, secret: string) {
    this.#store = store;
    this.#secret = secret;
  }

  async has(account: BareJid, network: string): Promise<boolean> {
    return (await this.#read(account)).includes(this.#hash(account, network));
  }

  /** Records a login. A network in the newer half of the list is not written again, so most logins only read. */
  async add(account: BareJid, network: string): Promise<void> {
    const hash = this.#hash(account, network);
    const known = await this.#read(account);
    if (known.slice(0, mostNetworks / 2).includes(hash)) return;
    // Guests have no account in the store, and neither may the users of a program's own authenticator.
    if (!(await this.#store.perform({ op: 'account.read', account })).exists) return;
    const hashes = [hash, ...known.filter((other) => other !== hash)].slice(0, mostNetworks);
    const xml = `<networks xmlns="${document.space}">${hashes.join(' ')}</networks>`;
    await this.#store.perform({ op: 'document.write', account, ...document, xml });
  }

  async #read(account: BareJid): Promise<readonly string[]> {
    const xml = await this.#store.perform({ op: 'document.read', account, ...document });
    return />([^<]+)</.exec(xml ?? '')?.[1]?.split(' ') ?? [];
  }

  #hash(account: BareJid, network: string): string {
    return createHmac('sha256', this.#secret).update(`network ${account} ${network}`).digest('base64url').slice(0, 16);
  }
}
