/** Claims: notes in the store that a registration is about to create an account with an invitation. A store can't
 *  create the account and remove the invitation in one transaction, and a crash between the two must neither lose the
 *  invitation nor leave it usable. So the invitation goes last, and counts as used once the account of a claim exists.
 *  Not here: the order of the steps (sign-up.ts). @module */
import { Element, parse } from 'ltx';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { ask } from '../../../store/task.ts';
import type { Task } from '../../../store/task.ts';
import { NS } from '../../../xml/namespaces.ts';
import { serialize } from '../../../xml/writer.ts';

/** A claim on an invitation. Times are in milliseconds since the epoch. */
export interface Claim {
  /** The id of the invitation, followed by something that no other attempt has. */
  readonly id: string;
  /** The localpart of the account. */
  readonly name: string;
  readonly at: number;
  /** When the invitation expires. */
  readonly expires: number;
}

type Claimed = { readonly id: string; readonly expires: number };

const node = `${NS.invite}#claims`;
/** The store must drop no claim. Only attempts under way and failed ones have any. */
const most = 1_000_000;

/** The ids in a trace are redacted, so a replay tells invitations apart by their times. */
export const isClaimOn = (claim: Claim, { id, expires }: Claimed): boolean =>
  claim.id.startsWith(id) && claim.expires === expires;

export function* writeClaim(domain: string, { id, name, at, expires }: Claim): Task {
  const owner = domain as BareJid;
  const xml = serialize(new Element('claim', { xmlns: NS.invite, name, expires: String(expires) }));
  yield* ask({ op: 'node.write', owner, node, record: { options: { access_model: ['whitelist'] } }, most });
  yield* ask({ op: 'item.write', owner, node, most, item: { id, at, publisher: owner, xml } });
}

export function* withdraw(domain: string, claims: readonly Claim[]): Task {
  if (claims.length > 0)
    yield* ask({ op: 'item.remove', owner: domain as BareJid, node, ids: claims.map(({ id }) => id) });
}

export function* allClaims(domain: string): Task<readonly Claim[]> {
  const bounds = { isLast: false, limit: most, maxLength: Number.MAX_SAFE_INTEGER };
  const page = yield* ask({ op: 'item.read', owner: domain as BareJid, node, ...bounds });
  return (page?.items ?? []).map(({ id, at, xml }) => {
    const { name = '', expires } = parse(xml).attrs;
    return { id, at, name, expires: Number(expires) };
  });
}

export function* claimsOn(domain: string, invitation: Claimed): Task<readonly Claim[]> {
  return (yield* allClaims(domain)).filter((claim) => isClaimOn(claim, invitation));
}

/** Whether the account of one of these claims exists. */
export function* isFulfilled(domain: string, claims: readonly Claim[]): Task<boolean> {
  for (const { name } of claims)
    if ((yield* ask({ op: 'account.read', account: `${name}@${domain}` as BareJid })).exists) return true;
  return false;
}
