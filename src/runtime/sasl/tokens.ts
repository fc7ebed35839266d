/** Tokens that take the place of a password: which an account has, and how long they are good. Spec: XEP-0484.
 *
 *  Whoever checks a token has to know it, so a hash of it would be as good as the token itself. Hence none is kept:
 *  each is made, whenever it is needed, from the secret of the server and a few random bytes, and the store has the
 *  bytes. Not here: how one is shown (hashed-token.ts). @module */
import { createSecretKey } from 'node:crypto';
import type { KeyObject } from 'node:crypto';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { isDisabledMark, readDisabled } from '../../core/accounts/disabled.ts';
import type { UserAgent } from '../../core/effect.ts';
import type { LoginToken } from '../../core/input.ts';
import type { Store } from '../../core/store/store.ts';
import { AccountQueue } from '../account-queue.ts';
import type { SaslExchange } from '../authenticator.ts';
import { encodeBase64 } from './base64.ts';
import { limitOf, type BearerProof, type BearerVerifier } from './bearer.ts';
import type { Redeem } from './hashed-token.ts';
import { HMAC } from './hash.ts';
import { bearerFingerprintOf, expiryOf, fingerprintOf, isLike, isOf, keptIn, space, xmlOf } from './token-records.ts';
import type { Basis, Kept } from './token-records.ts';

/** What tokens are made with. */
export interface TokenOptions {
  readonly store: Store;
  /** Unpredictable; tokens end when it changes. */
  readonly secret: string;
  /** How long a token is good, in milliseconds. */
  readonly lifetimeMs: number;
  /** How many tokens one account may have; the oldest gives its place. */
  readonly limit: number;
  readonly entropy: (bytes: number) => Uint8Array;
  /** Milliseconds since the epoch. */
  readonly clock: () => number;
  /** The time by which expired tokens are deleted, likewise. */
  readonly expiryTime: () => number;
  /** Without it, tokens that stand for an application's token are refused. */
  readonly bearer?: BearerVerifier | undefined;
}

/** A client's installation that can log in with a token. */
export interface Device extends Pick<Kept, 'bearer'> {
  /** The digest of the installation. */
  readonly id: string;
  readonly name: string | undefined;
  /** When its newest token was made, in milliseconds since the epoch. */
  readonly at: number;
}

/** After this time a client that shows its token gets another (XEP-0484 §3.5). */
const renewalMs = 86_400_000;

const queues = new WeakMap<Store, AccountQueue>();

/** The one queue for the tokens of a store: a renewal must not write back a token that was revoked meanwhile. */
function queueOf(store: Store): AccountQueue {
  return queues.getOrInsertComputed(store, () => new AccountQueue(store));
}

/** The devices of an account whose tokens are of its present password, expired ones included. */
export async function devicesOf(store: Store, account: BareJid): Promise<readonly Device[]> {
  const [xml, credentials] = await Promise.all([
    store.perform({ op: 'document.read', account, space, key: '' }),
    store.perform({ op: 'credentials.read', account }),
  ]);
  const valid = keptIn(xml).filter((kept) => isOf(credentials, kept));
  // The tokens are kept oldest first, so the newest of each device remains.
  return [...new Map(valid.map(({ client, name, at, bearer }) => [client, { id: client, name, at, bearer }])).values()];
}

/** Ends all tokens of a device.
 *  @returns false if it has none */
export function revokeTokens(store: Store, account: BareJid, device: string): Promise<boolean> {
  return queueOf(store).run(account, async () => {
    const all = keptIn(await store.perform({ op: 'document.read', account, space, key: '' }));
    const others = all.filter(({ client }) => client !== device);
    if (others.length === all.length) return false;
    await store.perform({ op: 'document.write', account, space, key: '', xml: xmlOf(others) });
    return true;
  });
}

/** The tokens of all accounts. */
export class Tokens {
  readonly #options: TokenOptions;
  readonly #key: KeyObject;
  /** The last change that was asked for, by account: two clients that come at once must not undo each other's. */
  readonly #changes: AccountQueue;

  constructor(options: TokenOptions) {
    this.#options = options;
    this.#changes = queueOf(options.store);
    this.#key = createSecretKey(Buffer.from(options.secret));
  }

  /** Gives a token to a client that has logged in by other means (§3.3).
   *  @param proof its bearer token, or the stored key that its password was checked by; the account may have another
   *  by the time the client gets the token */
  after(
    exchange: SaslExchange,
    { digest, name }: UserAgent,
    mechanism: string,
    proof: () => BearerProof | string | undefined,
  ): SaslExchange {
    const issue = async (account: BareJid, checked: BearerProof | string): Promise<{ readonly token?: LoginToken }> => {
      const made = this.#make(digest, mechanism, await this.#basisOf(account, checked), name);
      const given = await this.#change(account, digest, ({ isUsed }) => isUsed, made);
      return given === undefined ? {} : { token: this.#shown(given) };
    };
    return {
      async respond(data) {
        const outcome = await exchange.respond(data);
        const checked = proof();
        return outcome.type !== 'success' || checked === undefined
          ? outcome
          : { ...outcome, ...(await issue(outcome.account, checked)) };
      },
    };
  }

  /** Takes a token in place of the password (§3.4).
   *  @param tokenFor the mechanism for which the client wants another */
  redeemer(mechanism: string, { digest, fast, name }: UserAgent, tokenFor: string | undefined): Redeem {
    const isLast = fast?.invalidate === true;
    return async (account, isShown) => {
      const { store, bearer } = this.#options;
      const [xml, credentials] = await Promise.all([
        this.#read(account),
        store.perform({ op: 'credentials.read', account }),
      ]);
      const own = keptIn(xml).filter((kept) => kept.client === digest && kept.mechanism === mechanism);
      // Who has no token is refused as slowly as who has another.
      const found = (own.length === 0 ? [this.#make(digest, mechanism, { password: '' })] : own).find((kept) =>
        isShown(this.#tokenOf(kept)),
      );
      if (found === undefined || !this.#isUnexpired(found) || !isOf(credentials, found)) return undefined;
      const trust = found.bearer === undefined || (await bearer?.trusts(account, found.bearer));
      if (trust !== true) return trust || undefined;
      const wanted = tokenFor ?? (isLast || this.#isYounger(found, renewalMs) ? undefined : mechanism);
      const limit = found.bearer && bearer && limitOf(bearer, found.bearer);
      const login = { token: this.#tokenOf(found), ...(limit && { limit }) };
      if (wanted === undefined && !isLast && found.isUsed) return login;
      // What this client had before ends now; what it gets ends nothing before it comes back with it (§3.5).
      const next = wanted === undefined ? undefined : this.#make(digest, wanted, found, name ?? found.name);
      const made = await this.#change(account, digest, ({ salt }) => !isLast && salt === found.salt, next, found);
      return { ...login, ...(made && { next: this.#shown(made) }) };
    };
  }

  async #basisOf(account: BareJid, proof: BearerProof | string): Promise<Basis> {
    if (typeof proof === 'string') return { password: fingerprintOf(proof) };
    const credentials = await this.#options.store.perform({ op: 'credentials.read', account });
    return { password: bearerFingerprintOf(credentials), bearer: proof };
  }

  #make(client: string, mechanism: string, { password, bearer }: Basis, name?: string): Kept {
    return {
      client,
      mechanism,
      password,
      bearer,
      salt: encodeBase64(this.#options.entropy(18)),
      at: this.#options.clock(),
      isUsed: false,
      name,
    };
  }

  /** Of the mechanism too: a token for one is none for another. */
  #tokenOf({ mechanism, salt }: Kept): string {
    return HMAC('sha256', this.#key, `token ${mechanism} ${salt}`).toString('base64url');
  }

  #shown(kept: Kept): LoginToken {
    return { token: this.#tokenOf(kept), expiry: this.#expiryOf(kept) };
  }

  #expiryOf(kept: Kept): number {
    return expiryOf(kept, this.#options.lifetimeMs, this.#options.bearer?.graceMs);
  }

  #isUnexpired(kept: Kept): boolean {
    return this.#options.clock() < this.#expiryOf(kept);
  }

  #isYounger({ at }: Kept, ms: number): boolean {
    return this.#options.clock() < at + ms;
  }

  #read(account: BareJid): Promise<string | null> {
    return this.#options.store.perform({ op: 'document.read', account, space, key: '' });
  }

  /** Ends those tokens of a client that it is not to keep, and gives it another; one that it was given lately, and has
   *  not shown, it is given again, since it may not have got it.
   *  @param keeps of its tokens; they count as used from now on
   *  @param shown the one that it has shown; if that has ended meanwhile, there is nothing to change
   *  @returns the one that it is given */
  #change(
    account: BareJid,
    client: string,
    keeps: (kept: Kept) => boolean,
    made: Kept | undefined,
    shown?: Kept,
  ): Promise<Kept | undefined> {
    const { store, limit } = this.#options;
    return this.#changes.run(account, async () => {
      const [before, mark] = await Promise.all([this.#read(account), made && store.perform(readDisabled(account))]);
      // The guard refuses this login (../logins/guard.ts), and a token that nobody gets could displace another.
      if (isDisabledMark(mark ?? null)) return undefined;
      const all = keptIn(before);
      const own = all.filter((kept) => kept.client === client);
      if (shown !== undefined && !own.some(({ salt }) => salt === shown.salt)) return undefined;
      const given =
        made
        && (own.find((kept) => !keeps(kept) && !kept.isUsed && isLike(kept, made) && this.#isYounger(kept, renewalMs))
          ?? made);
      const after = [
        ...all.filter((kept) => kept.client !== client),
        ...own.filter(keeps).map((kept) => ({ ...kept, isUsed: true })),
        ...(given ? [given] : []),
      ];
      const xml = xmlOf(
        after
          .filter((kept) => this.#options.expiryTime() < this.#expiryOf(kept))
          .sort((one, other) => one.at - other.at)
          .slice(-limit),
      );
      if (xml !== before) await store.perform({ op: 'document.write', account, space, key: '', xml });
      return given;
    });
  }
}
