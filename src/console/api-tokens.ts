/** The bearer tokens of programs, in the store: items of a node that the server's domain owns, so that all processes
 *  share them. The store has a hash of each token, and never the token. Spec: RFC 6750 §2.1. @module */
import { hash, randomBytes } from 'node:crypto';
import { Element, parse } from 'ltx';
import type { BareJid } from '../../machines/vocabulary.ts';
import type { ItemRecord, NodeStore } from '../core/store/node-operations.ts';
import type { Store } from '../core/store/store.ts';
import { serialize } from '../core/xml/writer.ts';
import type { Grant } from './grant.ts';

export const maxTokens = 200;

/** What is kept of a token. */
export interface ApiToken {
  /** The beginning of `digest`. */
  readonly id: string;
  readonly digest: string;
  readonly name: string;
  /** Who has made it, as the log names callers, and when, in milliseconds since the epoch. */
  readonly by: string;
  readonly at: number;
  /** Only for the token of an administrator, which works as long as this is in force. */
  readonly grant: Grant | undefined;
}

const node = 'urn:waystate:api-tokens';
/** Writes may overlap, so the node has room beyond the limit: the store would drop the oldest token. */
const most = 10 * maxTokens;

/** A token has 256 random bits, so a fast hash protects it as well as a slow one. */
function hashesOf(token: string): Pick<ApiToken, 'id' | 'digest'> {
  const digest = hash('sha256', token);
  return { id: digest.slice(0, 16), digest };
}

export class ApiTokens {
  readonly #store: NodeStore;
  readonly #owner: BareJid;

  private constructor(store: NodeStore, domain: string) {
    this.#store = store;
    this.#owner = domain as BareJid;
  }

  /** The tokens of a domain; undefined for a program's own store that keeps no nodes. */
  static of(store: Store, domain: string): ApiTokens | undefined {
    return 'keepsNodes' in store ? new ApiTokens(store as NodeStore, domain) : undefined;
  }

  /** Makes a token. Its prefix lets scanners recognize one that has leaked. */
  async create({ name, by, grant }: Pick<ApiToken, 'name' | 'by' | 'grant'>): Promise<{ id: string; token: string }> {
    const owner = this.#owner;
    const token = `waystate_${randomBytes(32).toString('base64url')}`;
    const { id, digest } = hashesOf(token);
    const xml = serialize(new Element('token', { xmlns: node, digest, name, by, ...grant }));
    const record = { options: { access_model: ['whitelist'] } };
    await this.#store.perform({ op: 'node.write', owner, node, record, most });
    const item = { id, at: Date.now(), publisher: owner, xml };
    await this.#store.perform({ op: 'item.write', owner, node, item, most });
    return { id, token };
  }

  list(): Promise<readonly ApiToken[]> {
    return this.#read({});
  }

  async find(token: string): Promise<ApiToken | undefined> {
    const { id, digest } = hashesOf(token);
    return (await this.#read({ ids: [id] })).find((kept) => kept.digest === digest);
  }

  /** @returns false if there is no such token */
  async revoke(id: string): Promise<boolean> {
    return (await this.#store.perform({ op: 'item.remove', owner: this.#owner, node, ids: [id] })) > 0;
  }

  async #read(which: { readonly ids?: readonly string[] }): Promise<readonly ApiToken[]> {
    const all = { isLast: false, limit: most, maxLength: Number.MAX_SAFE_INTEGER };
    const page = await this.#store.perform({ op: 'item.read', owner: this.#owner, node, ...which, ...all });
    return page?.items.map(tokenIn) ?? [];
  }
}

function tokenIn({ id, at, xml }: ItemRecord): ApiToken {
  const { digest = '', name = '', by = '', account, password = '', lockout = '' } = parse(xml).attrs;
  const grant = account === undefined ? undefined : { account: account as BareJid, password, lockout };
  return { id, digest, name, by, at, grant };
}
