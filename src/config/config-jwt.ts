/** The key `jwt`, and what it means for other keys. Not here: what it switches on (src/runtime/jwt). @module */
import { isIP } from 'node:net';
import { isLoopback } from '../runtime/address.ts';
import { loginLimitsFor, type Limits } from '../runtime/limits.ts';
import { longestToken } from '../runtime/sasl/password.ts';
import { conflict } from './config-check.ts';
import type { ConfigSource, JsonObject } from './config-source.ts';
import type { Warn } from './config-typed.ts';
import type { JwtSettings } from './settings.ts';

/** The defaults that differ with `jwt`. Clients prefer SCRAM where it is offered, and SCRAM can't carry a token. */
export const defaultsWithJwt = ({ maxTokenBytes = longestToken }: Partial<JwtSettings>): JsonObject => ({
  auth: { mechanisms: ['PLAIN'] },
  invitations: { enabled: false },
  limits: loginLimitsFor(maxTokenBytes),
});

/** The keys that have a say in whether tokens can be used. */
interface Beside {
  readonly registration: boolean;
  readonly openRegistration: boolean;
  readonly auth: { readonly mechanisms: readonly string[] };
  readonly limits: Pick<Limits, 'maxStanzaBytesUnauthenticated'>;
  readonly invitations?: { readonly enabled: boolean };
}

type Refuse = (problem: string, hint: string, key?: string) => never;

/** What a login by SASL2 needs beside its token, which travels in base64. */
const leastRequestBytes = 1_000;

const keySources = ['secret', 'secretFile', 'keyFile', 'jwksUrl'] as const;

/** The checked key `jwt`; nothing where no source sets it.
 *  @param jwt merged from all sources, since the secret may come from the environment and the rest from a file
 *  @throws ConfigError `config-conflict` */
export function jwtOf(
  jwt: JwtSettings,
  { registration, openRegistration, auth, invitations, limits }: Beside,
  sources: readonly ConfigSource[],
  warn: Warn,
): { readonly jwt?: JwtSettings } {
  const own = sources.filter(({ value }) => value['jwt'] !== undefined);
  const [first] = own;
  if (first === undefined) return {};
  const refuse: Refuse = (problem, hint, key) => {
    if (key === undefined) return conflict(first, ['jwt'], problem, hint);
    const source = own.findLast(({ value }) => key in (value['jwt'] as JsonObject)) ?? first;
    return conflict(source, ['jwt', key], problem, hint);
  };
  const missing = ['issuer', 'audience', 'algorithms'].filter((key) => !(key in jwt));
  const ofAudience = missing.includes('audience') ? ' For tokens without aud, set jwt.audienceClaim too.' : '';
  if (missing.length > 0)
    refuse(`lacks ${missing.join(' and ')}`, `Every token is checked against these keys.${ofAudience}`);
  checkKeySource(jwt, refuse);
  if (jwt.emailNames === true && jwt.nameClaim === 'jid')
    refuse('contradicts jwt.nameClaim', 'The claim jid is read as an XMPP address.', 'emailNames');
  if (sources.some(({ value }) => value['ldap'] !== undefined)) refuse('contradicts ldap', 'Keep one of them.');
  const takenNames = "Turn that off: people could take the names of the application's users.";
  if (registration || openRegistration) refuse('contradicts registration', takenNames);
  if (invitations?.enabled === true) refuse('contradicts invitations.enabled', takenNames);
  if (!auth.mechanisms.includes('PLAIN')) refuse('needs the mechanism PLAIN', 'Remove auth.mechanisms.');
  if (auth.mechanisms.length > 1)
    warn('auth.mechanisms offers SCRAM, which most clients prefer. A client with a JWT must be told to use PLAIN.');
  const { maxTokenBytes = longestToken } = jwt;
  if (limits.maxStanzaBytesUnauthenticated < (maxTokenBytes * 4) / 3 + leastRequestBytes)
    warn(
      `limits.maxStanzaBytesUnauthenticated is too low for a token of ${maxTokenBytes} bytes (jwt.maxTokenBytes). `
        + `Remove it, or set it to ${loginLimitsFor(maxTokenBytes).maxStanzaBytesUnauthenticated}.`,
    );
  return { jwt };
}

function checkKeySource(jwt: JwtSettings, refuse: Refuse): void {
  const [source, second] = keySources.filter((key) => key in jwt);
  if (source === undefined) refuse('has no key', `Set one of ${keySources.join(', ')}.`);
  if (second !== undefined) refuse(`contradicts jwt.${source}`, 'Keep one of them.', second);
  const unfit = jwt.algorithms.find((name) => name.startsWith('HS') !== source.startsWith('secret'));
  if (source !== 'keyFile' && unfit !== undefined) {
    const hint = 'HS256, HS384 and HS512 need a secret, and the others a public key.';
    refuse(`has ${unfit}, which doesn't work with jwt.${source}`, hint, 'algorithms');
  }
  if (jwt.jwksUrl !== undefined && !isProtected(URL.parse(jwt.jwksUrl)))
    refuse('is not an https URL without a user name', 'Plain http is allowed only on loopback.', 'jwksUrl');
}

/** Whoever can change the keys on their way can log in as anybody. */
function isProtected(url: URL | null): boolean {
  if (url === null || url.username !== '' || url.password !== '') return false;
  const host = url.hostname.replace(/^\[|\]$/g, '');
  const isLocal = host === 'localhost' || (isIP(host) !== 0 && isLoopback(host));
  return url.protocol === 'https:' || (url.protocol === 'http:' && isLocal);
}
