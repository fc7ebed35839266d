/** Who may log in, and how: offers the SASL mechanisms that a channel allows and runs their exchanges.
 *  Spec: RFC 6120 §6, §13.8; RFC 4422. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { commonFamilies } from '../../core/store/keys.ts';
import type { KeyGroup, KeySet, ScramFamily } from '../../core/store/keys.ts';
import type { Store } from '../../core/store/store.ts';
import type { Authenticator, InTurn, SaslChannel, SaslExchange } from '../authenticator.ts';
import { freshBytes } from '../entropy.ts';
import { anonymous } from './anonymous.ts';
import { plainOrBearer, type BearerVerifier } from './bearer.ts';
import { deriveKeys, familiesFor, saltLength, usualIterations } from './credentials.ts';
import { runExchange } from './exchange.ts';
import type { Step } from './exchange.ts';
import { hashedToken, hashedTokenMechanisms } from './hashed-token.ts';
import { KeyMix } from './key-mix.ts';
import { addKeys } from './missing-keys.ts';
import { byKeys, plain, suitsPlain } from './plain.ts';
import type { Complete } from './plain.ts';
import { scram } from './scram.ts';
import { Tokens } from './tokens.ts';
import { taskOf, upgradeTask } from './upgrade.ts';
import { verifiersOf } from './verifier.ts';
import type { FindVerifier, Verifier } from './verifier.ts';

/** Every mechanism there is, best first: those that bind to the channel before those that don't. */
export const saslMechanisms = [
  'SCRAM-SHA-512-PLUS', 'SCRAM-SHA-256-PLUS', 'SCRAM-SHA-1-PLUS', 'SCRAM-SHA-512', 'SCRAM-SHA-256', 'SCRAM-SHA-1',
  'PLAIN', 'ANONYMOUS',
] as const;

/** The name of a mechanism. */
export type SaslMechanism = (typeof saslMechanisms)[number];

/** What an authenticator is made of. */
export interface SaslOptions {
  /** Where the credentials are. */
  readonly store: Store;
  /** Offer ANONYMOUS; off unless asked for (XEP-0175 §3). */
  readonly anonymous?: boolean;
  /** Offer no other mechanisms than these. SCRAM-SHA-512 is offered only if it is named here. */
  readonly mechanisms?: readonly string[];
  /** The iteration count with which passwords are hashed here; it should be the one given to `deriveCredentials`.
   *  An account that does not exist pretends to have it, unless the store can say which counts its accounts have. */
  readonly iterations?: number;
  /** What the salt of such an account is made with; random unless given. Processes that serve one domain need the same, or a salt that changes from
   *  connection to connection shows that there is no such account. */
  readonly decoySecret?: string;
  /** Makes unpredictable bytes; the system's own source unless given. */
  readonly entropy?: (bytes: number) => Uint8Array;
  /** Shows to clients that use SCRAM what they were offered, so that they notice when somebody has changed it on the way (XEP-0474); on unless it is false. */
  readonly downgradeProtection?: boolean;
  /** What tokens are made with that take the place of a password (XEP-0484): at least 32 unpredictable characters, the same from start to start. Without it
   *  there are none. */
  readonly secret?: string;
  /** How long such a token is good, in milliseconds; 21 days unless given. */
  readonly tokenLifetimeMs?: number;
  /** How many of them one account may have; 50 unless given. The oldest gives its place. */
  readonly tokenLimit?: number;
  /** Milliseconds since the epoch; `Date.now` unless given. */
  readonly clock?: () => number;
}

/** Makes an authenticator. Its exchanges reject when the store fails, or keeps keys that are none.
 *  @param options The store, and what to offer.
 *  @spec RFC 6120 §6
 *  @example
 *  const authenticator = saslAuthenticator({ store: memoryStore() });
 *  const channel: SaslChannel = { secure: true, insecurePlain: false, domain: 'capulet.lit', bindings: new Map() };
 *  authenticator.mechanisms(channel); // ['SCRAM-SHA-256', 'SCRAM-SHA-1', 'PLAIN']
 *  const exchange = authenticator.begin(channel, 'SCRAM-SHA-256');
 *  const outcome = await exchange?.respond(btoa('n,,n=juliet,r=fyko+d2lbbFgONRv9qkxdawL'));
 *  outcome?.type; // 'challenge' */
export function saslAuthenticator(options: SaslOptions): Authenticator {
  return authenticatorWith(options, undefined);
}

/** Makes the same authenticator, whose PLAIN also takes the tokens of `bearer`.
 *  @internal */
export function authenticatorWith(
  options: SaslOptions,
  bearer: BearerVerifier | undefined,
  expiryTime?: () => number,
): Authenticator {
  const { store, decoySecret, iterations = usualIterations, entropy = freshBytes, clock = Date.now } = options;
  const families = familiesFor(options.mechanisms);
  const isNative = ({ shapes }: KeyGroup): boolean =>
    families.every((family) => shapes[family]?.salt === saltLength && shapes[family].iterations === iterations);
  const mix = new KeyMix({ store, isNative, clock });
  const secret = decoySecret === undefined ? entropy(32) : Buffer.from(`decoys ${decoySecret}`);
  const verifierOf = verifiersOf({ store, mix, secret, families, shape: { salt: saltLength, iterations } });
  const tokens = tokensOf(options, entropy, bearer, expiryTime);
  const tokenMechanisms = (channel: SaslChannel): readonly string[] => (tokens === undefined ? [] : hashedTokenMechanisms(channel));
  const nonce = (): string => Buffer.from(entropy(18)).toString('base64');
  const offered = (channel: SaslChannel): readonly SaslMechanism[] => {
    const common = commonFamilies(mix.last(channel.domain)).filter((family) => families.includes(family));
    return saslMechanisms.filter((name) => (options.mechanisms?.includes(name) ?? true) && suits(name, channel, options)
      && (!name.startsWith('SCRAM') || common.includes(familyOf(name))));
  };
  // The login is proved already, so it succeeds even if the store fails now; the next one tries again.
  const keep = (account: BareJid, { keys }: Verifier, added: KeySet): Promise<void> =>
    addKeys(store, account, keys, added).catch(() => {});
  const completing = (inTurn: InTurn): Complete => async (account, password, verifier) => {
    const added = await inTurn(() => deriveKeys(password, verifier.missing, iterations, entropy));
    if (added !== undefined) await keep(account, verifier, added);
  };
  const upgrading = (exchange: SaslExchange, checked: () => Verifier | undefined): SaslExchange => ({
    async respond(data) {
      const outcome = await exchange.respond(data);
      const verifier = checked();
      if (outcome.type !== 'success' || verifier === undefined || verifier.missing.length === 0) return outcome;
      const upgrades = verifier.missing.map((family) =>
        upgradeTask(family, entropy(saltLength), iterations, (added) => keep(outcome.account, verifier, added)));
      return { ...outcome, upgrades };
    },
  });

  const stepsOf = (name: SaslMechanism, channel: SaslChannel, plusOffered: boolean, inTurn: InTurn, findVerifier: FindVerifier): Step => {
    const common = { plusOffered, channel, findVerifier, nonce, isProtected: options.downgradeProtection !== false };
    switch (name) {
      case 'PLAIN': return plain(channel, byKeys(findVerifier, inTurn, completing(inTurn)));
      case 'ANONYMOUS': return anonymous(channel, entropy);
      default: {
        const family = familyOf(name);
        const mayBeUnbound = channel.toleratesUnboundPlus === true && offered(channel).includes(family);
        return scram({ family, plus: isPlus(name), mayBeUnbound, ...common });
      }
    }
  };

  return {
    usesStoredPasswords: true,
    prepare: (domain) => mix.prepare(domain),
    mechanisms: offered,
    tokenMechanisms,
    upgrades({ secure, domain }) {
      const common = commonFamilies(mix.last(domain));
      return secure ? families.filter((family) => !common.includes(family)).map(taskOf) : [];
    },
    begin(channel, mechanism, inTurn = (task) => task(), agent) {
      const tokenFor = agent && tokenMechanisms(channel).find((candidate) => candidate === agent.tokenFor);
      if (tokens !== undefined && agent?.fast !== undefined && tokenMechanisms(channel).includes(mechanism)) {
        return hashedToken(channel, mechanism, tokens.redeemer(mechanism, agent, tokenFor));
      }
      const names = offered(channel);
      const name = names.find((candidate) => candidate === mechanism);
      if (name === undefined) return undefined;
      let checked: Verifier | undefined;
      const findVerifier: FindVerifier = async (account, family) => (checked = await verifierOf(account, family));
      const either = bearer !== undefined && name === 'PLAIN'
        ? plainOrBearer(channel, byKeys(findVerifier, inTurn, completing(inTurn)), bearer)
        : undefined;
      const login = either ?? runExchange(stepsOf(name, channel, names.some(isPlus), inTurn, findVerifier));
      const exchange = name.startsWith('SCRAM') ? upgrading(login, () => checked) : login;
      if (tokens === undefined || agent === undefined || tokenFor === undefined) return exchange;
      return tokens.after(exchange, agent, tokenFor, () => either?.proof() ?? checked?.keys.storedKey);
    },
  };
}

function tokensOf(
  { store, secret, tokenLifetimeMs = 21 * 86_400_000, tokenLimit = 50, clock = Date.now }: SaslOptions,
  entropy: (bytes: number) => Uint8Array,
  bearer: BearerVerifier | undefined,
  expiryTime = clock,
): Tokens | undefined {
  if (secret === undefined) return undefined;
  const limits = { lifetimeMs: tokenLifetimeMs, limit: tokenLimit };
  return new Tokens({ store, secret, ...limits, clock, expiryTime, entropy, bearer });
}

const familyOf = (name: SaslMechanism): ScramFamily => name.replace('-PLUS', '') as ScramFamily;

function isPlus(name: SaslMechanism): boolean {
  return name.endsWith('-PLUS');
}

/** Whether a mechanism may be offered on a channel: binding needs something to bind to (RFC 5802 §6),
 *  and a password is shown only where nobody overhears it (RFC 6120 §13.8.3). */
function suits(name: SaslMechanism, channel: SaslChannel, options: SaslOptions): boolean {
  if (isPlus(name)) return channel.bindings.size > 0;
  if (name === 'PLAIN') return suitsPlain(channel);
  return name !== 'ANONYMOUS' || options.anonymous === true;
}
