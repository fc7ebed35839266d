/** Creates the account of an invitee, for a client (registration.ts) and for the landing page (src/server/pages). One
 *  invitation creates one account, however many processes try at once, and wherever one of them stops. Spec: XEP-0445
 *  §4, §5. @module */
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { createAccount, ignoredPassword, registerAccount, reserved } from '../../../accounts/changes.ts';
import type { ChangeHost } from '../../../accounts/changes.ts';
import { credentialsOf } from '../../../accounts/passwords.ts';
import type { AuditedChange } from '../../../kernel/audit.ts';
import type { Host } from '../../../kernel/feature.ts';
import { unanswered } from '../../../kernel/hooks.ts';
import { StanzaError } from '../../../stanzas/error.ts';
import type { Credentials } from '../../../store/store.ts';
import { ask, unlessFailed } from '../../../store/task.ts';
import type { Task } from '../../../store/task.ts';
import { claimsOn, isFulfilled, withdraw, writeClaim } from './claims.ts';
import type { Claim } from './claims.ts';
import { joinGroup } from './group.ts';
import { accountAt, isAuthorized, isReserved, isStored, shortIdOf, spend } from './records.ts';
import type { Invitation } from './records.ts';

/** Why no account was created. `in-use`: a registration of another name is under way, or has just failed.
 *  `unconfirmed-password`: the authenticator of a plugin or a program has not accepted it. */
export type SignUpRefusal =
  'other-name' | 'reserved' | 'taken' | 'unusable-password' | 'unconfirmed-password' | 'in-use' | 'spent';

/** After this time a claim without an account is taken for abandoned. */
const claimMs = 60_000;
/** How often a registration looks whether its rivals have given way. Each of them needs two requests for that. */
const mostReads = 2_000;

/** The server at which an invitee signs up. */
export interface SignUpHost {
  readonly config: Host['config'];
  readonly changes: ChangeHost;
  /** Takes the audit record, whose actor is the new account. */
  audit(by: BareJid, change: AuditedChange): void;
}

/** @param wanted its `username` is a prepared localpart */
export function* signUp(
  host: SignUpHost,
  invitation: Invitation,
  { username: name, password }: { readonly username: string; readonly password: string },
): Task<'created' | SignUpRefusal> {
  const { config, changes } = host;
  const { domain } = config;
  const account = accountAt(domain, name);
  if (invitation.name !== undefined && invitation.name !== name) return 'other-name';
  const isAnothers = invitation.name === undefined && (yield* isReserved(domain, name, changes.now()));
  const earlier = yield* claimsOn(domain, invitation);
  // The claim of an attempt that has failed reserves the name for this very invitation.
  if (isAnothers && !earlier.some((claim) => claim.name === name)) return 'reserved';
  if ((yield* ask({ op: 'account.read', account })).exists) return 'taken';
  if (rivalsAmong(earlier, { name, at: changes.now() }).length > 0) return 'in-use';
  const credentials = yield* credentialsOf(password);
  if (credentials instanceof StanzaError) return 'unusable-password';
  // A stream may have presented the token long before it registers.
  if (!(yield* isAuthorized(config, invitation))) return 'spent';

  // The salt is the only random value at hand.
  const id = `${invitation.id}.${credentials['SCRAM-SHA-256'].salt}`;
  const claim = { id, name, at: changes.now(), expires: invitation.expires };
  yield* writeClaim(domain, claim);
  // If the store fails from here on, the claim stays: the account may have been created all the same.
  const refusal =
    (yield* awaitTurn(domain, invitation, claim)) ?? (yield* create(host, invitation, account, credentials, password));
  yield* unlessFailed(refusal === undefined ? finish(domain, invitation) : withdraw(domain, [claim]));
  return refusal ?? 'created';
}

function* create(
  host: SignUpHost,
  invitation: Invitation,
  account: BareJid,
  credentials: Credentials,
  chosen: string,
): Task<SignUpRefusal | undefined> {
  const outcome = yield* invitation.name === undefined
    ? registerAccount(host.changes, account, credentials, chosen)
    : createAccount(host.changes, account, credentials, { chosen });
  if (outcome === reserved) return 'reserved';
  if (outcome instanceof StanzaError)
    return outcome === ignoredPassword || outcome === unanswered ? 'unconfirmed-password' : 'taken';
  const { group, issuer } = invitation;
  const [id, invitedBy] = [shortIdOf(invitation.id), issuer?.grant?.account];
  // The account exists by now, so the registration succeeds even without the group.
  const joined = group && { group, hasJoined: (yield* unlessFailed(joinGroup(account, group))) ?? false };
  const details = { ...(invitedBy && { invitedBy }), ...(joined || {}) };
  host.audit(account, { action: 'accept-invitation', targets: [id, account], details });
  return undefined;
}

/** Claims for the same name are no rivals: the store creates an account only once. */
const rivalsAmong = (claims: readonly Claim[], own: Pick<Claim, 'name' | 'at'>): readonly Claim[] =>
  claims.filter(({ name, at }) => name !== own.name && at > own.at - claimMs);

/** Burns's mutual exclusion: each has written its claim before it reads the others, so two can't both find no rival.
 *  Of those that see each other, the first name waits and the others give way. The order of the items can't decide,
 *  since PostgreSQL may commit them in another one. */
function* awaitTurn(domain: string, invitation: Invitation, own: Claim): Task<SignUpRefusal | undefined> {
  for (let reads = 0; reads < mostReads; reads += 1) {
    const claims = yield* claimsOn(domain, invitation);
    const rivals = rivalsAmong(claims, own);
    if (rivals.some(({ name }) => name < own.name)) break;
    if (rivals.length > 0) continue;
    const abandoned = claims.filter(({ name }) => name !== own.name);
    // The invitation is read after the claims, because `finish` removes it before them.
    return (yield* isFulfilled(domain, abandoned)) || !(yield* isStored(domain, invitation.id)) ? 'spent' : undefined;
  }
  return 'in-use';
}

function* finish(domain: string, invitation: Invitation): Task {
  yield* spend(domain, invitation.id);
  yield* withdraw(domain, yield* claimsOn(domain, invitation));
}
