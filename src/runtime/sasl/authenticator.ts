/** Who may log in, and how: offers the SASL mechanisms that a channel allows and runs their exchanges.
 *  Spec: RFC 6120 §6, §13.8; RFC 4422. @module */
import type { Store } from '../../core/store/store.ts';
import type { Authenticator, InTurn, SaslChannel } from '../authenticator.ts';
import { freshBytes } from '../entropy.ts';
import { anonymous } from './anonymous.ts';
import { usualIterations } from './credentials.ts';
import { runExchange } from './exchange.ts';
import type { Step } from './exchange.ts';
import { hashedToken, hashedTokenMechanisms } from './hashed-token.ts';
import { byKeys, plain, suitsPlain } from './plain.ts';
import { scram } from './scram.ts';
import { Tokens } from './tokens.ts';
import { verifiersOf } from './verifier.ts';
import type { FindVerifier } from './verifier.ts';

/** Every mechanism there is, best first: those that bind to the channel before those that don't. */
export const saslMechanisms = [
  'SCRAM-SHA-256-PLUS', 'SCRAM-SHA-1-PLUS', 'SCRAM-SHA-256', 'SCRAM-SHA-1', 'PLAIN', 'ANONYMOUS',
] as const;

/** The name of a mechanism. */
export type SaslMechanism = (typeof saslMechanisms)[number];

/** What an authenticator is made of. */
export interface SaslOptions {
  /** Where the credentials are. */
  readonly store: Store;
  /** Offer ANONYMOUS; off unless asked for (XEP-0175 §3). */
  readonly anonymous?: boolean;
  /** Offer no other mechanisms than these. */
  readonly mechanisms?: readonly string[];
  /** The iteration count with which passwords are hashed here; an account that does not exist pretends to
   *  have it, so it should be the one given to `deriveCredentials`. */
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
  const { store, decoySecret, iterations = usualIterations, entropy = freshBytes } = options;
  const verifierOf = verifiersOf(store, decoySecret === undefined ? entropy(32) : Buffer.from(`decoys ${decoySecret}`), iterations);
  const tokens = tokensOf(options, entropy);
  const tokenMechanisms = (channel: SaslChannel): readonly string[] => (tokens === undefined ? [] : hashedTokenMechanisms(channel));
  const nonce = (): string => Buffer.from(entropy(18)).toString('base64');
  const offered = (channel: SaslChannel): readonly SaslMechanism[] =>
    saslMechanisms.filter((name) => (options.mechanisms?.includes(name) ?? true) && suits(name, channel, options));

  const stepsOf = (name: SaslMechanism, channel: SaslChannel, plusOffered: boolean, inTurn: InTurn, findVerifier: FindVerifier): Step => {
    const common = { plusOffered, channel, findVerifier, nonce, isProtected: options.downgradeProtection !== false };
    switch (name) {
      case 'SCRAM-SHA-256-PLUS': return scram({ family: 'SCRAM-SHA-256', plus: true, ...common });
      case 'SCRAM-SHA-1-PLUS': return scram({ family: 'SCRAM-SHA-1', plus: true, ...common });
      case 'SCRAM-SHA-256': return scram({ family: 'SCRAM-SHA-256', plus: false, ...common });
      case 'SCRAM-SHA-1': return scram({ family: 'SCRAM-SHA-1', plus: false, ...common });
      case 'PLAIN': return plain(channel, byKeys(findVerifier, inTurn));
      case 'ANONYMOUS': return anonymous(channel, entropy);
    }
  };

  return {
    mechanisms: offered,
    tokenMechanisms,
    begin(channel, mechanism, inTurn = (task) => task(), agent) {
      const tokenFor = tokenMechanisms(channel).find((candidate) => candidate === agent?.tokenFor);
      if (tokens !== undefined && agent?.fast !== undefined && tokenMechanisms(channel).includes(mechanism)) {
        return hashedToken(channel, mechanism, tokens.redeemer(mechanism, agent, tokenFor));
      }
      const names = offered(channel);
      const name = names.find((candidate) => candidate === mechanism);
      if (name === undefined) return undefined;
      let checked: string | undefined;
      const exchange = runExchange(stepsOf(name, channel, names.some(isPlus), inTurn, async (account, family) => {
        const verifier = await verifierOf(account, family);
        checked = verifier.keys.storedKey;
        return verifier;
      }));
      return tokens === undefined || agent === undefined || tokenFor === undefined ? exchange : tokens.after(exchange, agent, tokenFor, () => checked);
    },
  };
}

function tokensOf({ store, secret, tokenLifetimeMs = 21 * 86_400_000, tokenLimit = 50, clock = Date.now }: SaslOptions, entropy: (bytes: number) => Uint8Array): Tokens | undefined {
  return secret === undefined ? undefined : new Tokens({ store, secret, lifetimeMs: tokenLifetimeMs, limit: tokenLimit, clock, entropy });
}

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
