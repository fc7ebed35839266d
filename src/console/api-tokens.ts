/** The bearer tokens of programs, in the store, so that all processes share them. The store has a hash of each token,
 *  and never the token. Spec: RFC 6750 §2.1. @module */
import { hash, randomBytes } from 'node:crypto';
import { Element, parse } from 'ltx';
import type { BareJid } from '../../machines/vocabulary.ts';
import type { Grant } from '../core/accounts/grant.ts';
import { issuerNodes } from '../core/accounts/issuer.ts';
import type { ItemRecord } from '../core/store/node-operations.ts';
import { ServerList } from '../core/store/server-list.ts';
import type { Store } from '../core/store/store.ts';
import { serialize } from '../core/xml/writer.ts';
import type { Scope } from './scopes.ts';

export const maxTokens = 200;

/** What is kept of a token. */
export interface ApiToken {
  /** The beginning of `digest`. */
  readonly id: string;
  readonly digest: string;
  readonly name: string;
  readonly scopes?: readonly Scope[] | undefined;
  /** Who has made it, as the log names callers, and when, in milliseconds since the epoch. */
  readonly by: string;
  readonly at: number;
  /** Only for the token of an administrator, which works as long as this is in force. */
  readonly grant: Grant | undefined;
}

const node = issuerNodes.token;
/** Writes may overlap, so the node has room beyond the limit: the store would drop the oldest token. */
const most = 10 * maxTokens;

/** A token has 256 random bits, so a fast hash protects it as well as a slow one. */
function hashesOf(token: string): Pick<ApiToken, 'id' | 'digest'> {
  const digest = hash('sha256', token);
  return { id: digest.slice(0, 16), digest };
}

export class ApiTokens {
  readonly #items: ServerList;

  constructor(store: Store, domain: string) {
    this.#items = new ServerList(store, domain, node, most);
  }

  /** Makes a token. Its prefix lets scanners recognize one that has leaked. */
  async create(given: Omit<ApiToken, 'id' | 'digest' | 'at'>): Promise<{ id: string; token: string }> {
    const token = `waystate_${randomBytes(32).toString('base64url')}`;
    const { id, digest } = hashesOf(token);
    await this.write({ ...given, id, digest, at: Date.now() });
    return { id, token };
  }

  /** Stores a token, or replaces the one with its id. */
  async write({ id, digest, name, by, at, grant, scopes }: ApiToken): Promise<void> {
    const xml = serialize(new Element('token', { xmlns: node, digest, scopes: scopes?.join(' '), name, by, ...grant }));
    await this.#items.write({ id, at, xml });
  }

  async list(): Promise<readonly ApiToken[]> {
    return (await this.#items.read()).map(tokenIn);
  }

  async find(token: string): Promise<ApiToken | undefined> {
    const { id, digest } = hashesOf(token);
    return (await this.#items.read([id])).map(tokenIn).find((kept) => kept.digest === digest);
  }

  /** @returns false if there is no such token */
  revoke(id: string): Promise<boolean> {
    return this.#items.remove(id);
  }
}

function tokenIn({ id, at, xml }: ItemRecord): ApiToken {
  // A stored token without the scope `admin` may have `scopedDigest` in place of `digest`.
  const { scopedDigest = '', digest = scopedDigest, scopes, name = '', by = '', ...rest } = parse(xml).attrs;
  const { account, password = '', lockout = '', generation } = rest;
  const grant = account === undefined ? undefined : { account: account as BareJid, password, lockout, generation };
  return { id, digest, name, by, at, grant, scopes: scopes?.split(' ') as Scope[] | undefined };
}
