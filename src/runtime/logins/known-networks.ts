/** The networks from which each account has logged in lately. They are a document of the account, so they outlast a
 *  restart and all processes share them. The store has only keyed hashes, no addresses. @module */
import { createSecretKey } from 'node:crypto';
import type { KeyObject } from 'node:crypto';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Store } from '../../core/store/store.ts';
import { HMAC } from '../sasl/hash.ts';

const document = { space: 'urn:waystate:known-networks', key: '' } as const;
const mostNetworks = 20;

/** Whether a network is in the newer half of an account's list, in the older half, or not in it. */
export type Standing = 'recent' | 'old' | 'unknown';

function standingIn(hashes: readonly string[], hash: string): Standing {
  const index = hashes.indexOf(hash);
  return index < 0 ? 'unknown' : index < mostNetworks / 2 ? 'recent' : 'old';
}

export class KnownNetworks {
  readonly #store: Store;
  readonly #key: KeyObject;

  constructor(store: Store, secret: string) {
    this.#store = store;
    this.#key = createSecretKey(secret, 'utf8');
  }

  async standingOf(account: BareJid, network: string): Promise<Standing> {
    return standingIn(await this.#read(account), this.#hash(account, network));
  }

  /** Records a login. A recent network is not written again. */
  async add(account: BareJid, network: string): Promise<void> {
    const hash = this.#hash(account, network);
    const known = await this.#read(account);
    if (standingIn(known, hash) === 'recent') return;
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
    return HMAC('sha256', this.#key, `network ${account} ${network}`).toString('base64url').slice(0, 16);
  }
}
