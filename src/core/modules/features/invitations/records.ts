/** Open invitations in the store: items of a node that the server's domain owns. The store has a hash of each token and
 *  never the token. Not here: how a registration gets an invitation to itself (claims.ts). @module */
import { sha256 } from '@noble/hashes/sha2.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';
import { Element, parse } from 'ltx';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { isDisabledMark, readDisabled } from '../../../accounts/disabled.ts';
import { hasAuthority, isRevoked, issuerIn, withIssuer, type Issuer } from '../../../accounts/issuer.ts';
import { readRemovals } from '../../../accounts/predecessors.ts';
import type { CoreConfig } from '../../../config/config.ts';
import type { AuditedChange } from '../../../kernel/audit.ts';
import { needsConsent } from '../../../stanzas/consent.ts';
import { StanzaError } from '../../../stanzas/error.ts';
import type { ItemRecord } from '../../../store/node-operations.ts';
import { ask } from '../../../store/task.ts';
import type { Task } from '../../../store/task.ts';
import { NS } from '../../../xml/namespaces.ts';
import { serialize } from '../../../xml/writer.ts';
import { allClaims, claimsOn, isClaimOn, isFulfilled, withdraw } from './claims.ts';

/** An invitation. Names are localparts, so that it survives a change of the domain. */
export interface Invitation {
  /** What {@link idOf} makes of its token. */
  readonly id: string;
  /** When it was made and when it expires, in milliseconds since the epoch. */
  readonly at: number;
  readonly expires: number;
  /** Whether the invitee may create an account. */
  readonly mayRegister: boolean;
  /** The only name that the invitee may register; nobody else can register it meanwhile. */
  readonly name?: string | undefined;
  /** The account that becomes the invitee's contact. */
  readonly contact?: string | undefined;
  /** The group that the new account joins. */
  readonly group?: string | undefined;
  /** Who has made it, unless the operator has. */
  readonly issuer?: Issuer | undefined;
  /** The issuer has confirmed that this invitation replaces an open one for the same name. This flag is not stored. */
  readonly mayReplace?: boolean | undefined;
}

/** The part of the configuration that says who may invite. */
interface Policy extends Pick<CoreConfig, 'domain' | 'admins'> {
  readonly invitations?: Pick<NonNullable<CoreConfig['invitations']>, 'users'>;
}

/** The most invitations that may be open, in all and of one user who is no administrator. */
export const invitationLimits = { total: 2_000, perUser: 20 } as const;

/** A stream that has presented a token in time may register after the expiry, so claims are kept this much longer. */
const claimGraceMs = 86_400_000;

const node = NS.invite;
/** Writes may overlap, so the node has room beyond the limit: the store would drop the oldest invitation. */
const most = 2 * invitationLimits.total;

/** The name under which the invitation of a token is stored. */
export const idOf = (token: string): string => `invitation-${sha256(utf8ToBytes(token)).toHex()}`;

/** What lists and audit records call an invitation: the beginning of its token's hash. */
export const shortIdOf = (id: string): string => id.replace('invitation-', '').slice(0, 16);

const targetsOf = ({ id, name }: Invitation): readonly string[] => [
  shortIdOf(id),
  ...(name === undefined ? [] : [name]),
];

/** The audit record of a new invitation. */
export function creationOf(invitation: Invitation): AuditedChange {
  const { contact, group, expires } = invitation;
  const details = { ...(contact && { contact }), ...(group && { group }), expires: new Date(expires).toISOString() };
  return { action: 'create-invitation', targets: targetsOf(invitation), details };
}

/** The account of a localpart. */
export const accountAt = (domain: string, name: string): BareJid => `${name}@${domain}` as BareJid;

/** Stores an invitation. With `mayReplace` it replaces one for the same name. Expired invitations are deleted each
 *  time; revoked ones only when a limit is reached, since it takes several requests to recognize them.
 *  @param limit how many open invitations may name its contact
 *  @param expiryTime the time by which expiry is judged, in milliseconds since the epoch */
export function* issue(
  domain: string,
  invitation: Invitation,
  limit = Infinity,
  expiryTime = invitation.at,
): Task<StanzaError | undefined> {
  const { at, name, contact } = invitation;
  const owner = domain as BareJid;
  if (name !== undefined && (yield* ask({ op: 'account.read', account: accountAt(domain, name) })).exists)
    return new StanzaError('conflict', `The account ${name}@${domain} already exists.`);
  if (contact !== undefined && !(yield* markInviter(accountAt(domain, contact), at)))
    return new StanzaError('item-not-found', `There is no account ${contact}@${domain}.`);
  const isReplaced = (other: Invitation): boolean => name !== undefined && other.name === name;
  const isOver = (other: Invitation): boolean => other.expires <= at || isReplaced(other);
  const all = yield* read(domain);
  const rivals = all.filter((other) => other.expires > at && isOver(other));
  if (invitation.mayReplace !== true && (yield* revokedAmong(domain, rivals)).length < rivals.length)
    return needsConsent(`${name}@${domain} has an open invitation. Its link stops working when a new one is made.`);
  const current = all.filter((other) => !isOver(other));
  const own = current.filter((other) => other.contact === contact);
  const atLimit = current.length >= invitationLimits.total ? current : own.length >= limit ? own : [];
  const gone = all.filter((other) => other.expires <= expiryTime || isReplaced(other));
  const ended = new Set([...gone, ...(yield* revokedAmong(domain, atLimit))]);
  const open = current.filter((other) => !ended.has(other));
  if (open.length >= invitationLimits.total)
    return new StanzaError('resource-constraint', `The server has ${invitationLimits.total} open invitations already.`);
  if (open.filter((other) => other.contact === contact).length >= limit)
    return new StanzaError('resource-constraint', `You have ${limit} open invitations already.`);
  yield* ask({ op: 'node.write', owner, node, record: { options: { access_model: ['whitelist'] } }, most });
  yield* keep(domain, invitation);
  if (ended.size > 0) yield* ask({ op: 'item.remove', owner, node, ids: [...ended].map(({ id }) => id) });
  yield* withdraw(
    domain,
    (yield* allClaims(domain)).filter(({ expires }) => expires + claimGraceMs <= expiryTime),
  );
  return undefined;
}

/** The invitation of a token, if it is open at this time and still authorized. */
export function* find(policy: Policy, token: string, at: number): Task<Invitation | undefined> {
  const { domain } = policy;
  const [invitation] = yield* read(domain, idOf(token));
  if (invitation === undefined || invitation.expires <= at) return undefined;
  if (yield* isFulfilled(domain, yield* claimsOn(domain, invitation))) return undefined;
  return (yield* isAuthorized(policy, invitation)) ? invitation : undefined;
}

/** Whether the issuer could still make this invitation, it is not obsolete, and its contact is not disabled. */
export function* isAuthorized(policy: Policy, invitation: Invitation): Task<boolean> {
  const { issuer, mayRegister, contact } = invitation;
  const users = policy.invitations?.users;
  const isOpenToUsers = users === 'accounts' || (users === 'contacts' && !mayRegister);
  if ((issuer?.type === 'user' && !isOpenToUsers) || !(yield* hasAuthority(policy, issuer))) return false;
  if (yield* isObsolete(policy.domain, invitation)) return false;
  return contact === undefined || !isDisabledMark(yield* ask(readDisabled(accountAt(policy.domain, contact))));
}

/** Whether an invitation's contact has been removed since it was made, or an account of its name has been created in
 *  another way. The invitation stays obsolete when that account is removed, so that its link doesn't work again. */
function* isObsolete(domain: string, { name, contact, at }: Invitation): Task<boolean> {
  if (contact !== undefined && ((yield* inviterSince(accountAt(domain, contact))) ?? Infinity) > at) return true;
  if (name === undefined) return false;
  const account = accountAt(domain, name);
  if ((yield* ask({ op: 'account.read', account })).exists) return true;
  return (yield* readRemovals(account)).some((removedAt) => removedAt > at);
}

/** The invitations that have not expired at this time, and are neither revoked with their issuer nor obsolete. */
export function* listOpen(domain: string, at: number): Task<readonly Invitation[]> {
  const current = yield* unexpired(domain, at);
  const revoked = new Set(yield* revokedAmong(domain, current));
  return current.filter((invitation) => !revoked.has(invitation));
}

/** The invitations that are obsolete, or whose issuers are revoked. The store is asked once for each issuer. */
function* revokedAmong(domain: string, invitations: readonly Invitation[]): Task<readonly Invitation[]> {
  const revoked: Invitation[] = [];
  const verdicts = new Map<string, boolean>();
  for (const invitation of invitations) {
    const key = JSON.stringify(invitation.issuer);
    if (!verdicts.has(key)) verdicts.set(key, yield* isRevoked(domain, invitation.issuer));
    if (verdicts.get(key) === true || (yield* isObsolete(domain, invitation))) revoked.push(invitation);
  }
  return revoked;
}

function* unexpired(domain: string, at: number): Task<readonly Invitation[]> {
  return (yield* read(domain)).filter(({ expires }) => expires > at);
}

/** Whether the store still has an invitation. */
export function* isStored(domain: string, id: string): Task<boolean> {
  return (yield* read(domain, id)).length > 0;
}

/** Removes an invitation; false if somebody else has done so first. */
export function* spend(domain: string, id: string): Task<boolean> {
  return (yield* ask({ op: 'item.remove', owner: domain as BareJid, node, ids: [id] })) > 0;
}

/** Removes an invitation for an administrator.
 *  @returns the audit record; undefined if there is no such invitation */
export function* revoke(domain: string, id: string): Task<AuditedChange | undefined> {
  const [invitation] = yield* read(domain, id);
  if (invitation === undefined || !(yield* spend(domain, id))) return undefined;
  return { action: 'revoke-invitation', targets: targetsOf(invitation) };
}

function* keep(domain: string, { id, at, expires, mayRegister, name, contact, group, issuer }: Invitation): Task {
  const owner = domain as BareJid;
  const attributes = {
    xmlns: NS.invite,
    expires: String(expires),
    register: String(mayRegister),
    ...(group && { group }),
  };
  const element = new Element('invitation', { ...attributes, ...(name && { name }), ...(contact && { contact }) });
  const xml = serialize(withIssuer(element, issuer));
  yield* ask({ op: 'item.write', owner, node, most, item: { id, at, publisher: owner, xml } });
}

/** Whether an open invitation is for this name (XEP-0445 §5), or is claimed for it. */
export function* isReserved(domain: string, name: string, at: number): Task<boolean> {
  const open = yield* unexpired(domain, at);
  if (open.length === 0) return false;
  const claims = (yield* allClaims(domain)).filter((claim) => claim.name === name);
  const holders = open.filter((each) => each.name === name || claims.some((claim) => isClaimOn(claim, each)));
  return (yield* revokedAmong(domain, holders)).length < holders.length;
}

function* read(domain: string, id?: string): Task<readonly Invitation[]> {
  const page = yield* ask({
    op: 'item.read',
    owner: domain as BareJid,
    node,
    ...(id !== undefined && { ids: [id] }),
    isLast: false,
    limit: most,
    maxLength: Number.MAX_SAFE_INTEGER,
  });
  return page?.items.map(invitationIn) ?? [];
}

function invitationIn({ id, at, xml }: ItemRecord): Invitation {
  const record = parse(xml);
  const { expires, register, name, contact, group } = record.attrs;
  return {
    id,
    at,
    expires: Number(expires),
    mayRegister: register === 'true',
    name,
    contact,
    group,
    issuer: issuerIn(record),
  };
}

/** Notes in an account when its first invitation was made. The note is deleted with the account, so that its
 *  invitations are void for a later account of the same name.
 *  @returns false if there is no such account */
function* markInviter(account: BareJid, at: number): Task<boolean> {
  if (((yield* inviterSince(account)) ?? Infinity) <= at) return true;
  if (!(yield* ask({ op: 'account.read', account })).exists) return false;
  const xml = serialize(new Element('inviter', { xmlns: NS.invite, since: String(at) }));
  yield* ask({ op: 'document.write', account, space: NS.invite, key: '', xml });
  return true;
}

function* inviterSince(account: BareJid): Task<number | undefined> {
  const xml = yield* ask({ op: 'document.read', account, space: NS.invite, key: '' });
  return xml === null ? undefined : Number(parse(xml).attrs.since);
}
