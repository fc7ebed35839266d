/** Who has made an invitation or a password link. The link is stored with its issuer, and ends with the issuer's
 *  authority. A link without an issuer counts as the operator's. Not here: what ends
 *  the authority of an account (grant.ts). @module */
import { Element, parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { ItemRecord } from '../store/node-operations.ts';
import { ask, type Task } from '../store/task.ts';
import { serialize } from '../xml/writer.ts';
import { isCurrent, type Grant } from './grant.ts';

/** An `id` names an item of {@link issuerNodes}, whose removal revokes all links of the issuer. */
export type Issuer =
  | { readonly type: 'user'; readonly grant: Grant; readonly id?: undefined }
  | { readonly type: 'admin'; readonly grant: Grant; readonly id?: string | undefined }
  | { readonly type: 'token'; readonly grant: Grant | undefined; readonly id: string };

/** The domain's nodes that list the API tokens, and the administrators who have made links. */
export const issuerNodes = { token: 'urn:waystate:api-tokens', admin: 'urn:waystate:issuers' } as const;

/** Far more than a server has administrators, since the store would drop the oldest. */
const most = 100_000;

/** Lists an administrator as an issuer. One who has left `admins` and returned gets another id.
 *  @param at in milliseconds since the epoch */
export function* registerAdmin(domain: string, grant: Grant, at: number): Task<Issuer> {
  const known = (yield* itemsOf(domain, 'admin')).find((item) => accountIn(item) === grant.account);
  if (known !== undefined) return { type: 'admin', grant, id: known.id };
  const [owner, node, id] = [domain as BareJid, issuerNodes.admin, `${at} ${grant.account}`];
  const xml = serialize(new Element('admin', { xmlns: node, jid: grant.account }));
  yield* ask({ op: 'node.write', owner, node, record: { options: { access_model: ['whitelist'] } }, most });
  yield* ask({ op: 'item.write', owner, node, most, item: { id, at, publisher: owner, xml } });
  return { type: 'admin', grant, id };
}

/** Revokes the links of all administrators but these. */
export function* revokeAdminsExcept(domain: string, admins: readonly string[]): Task {
  const ids = (yield* itemsOf(domain, 'admin')).filter((item) => !admins.includes(accountIn(item))).map(({ id }) => id);
  if (ids.length > 0) yield* ask({ op: 'item.remove', owner: domain as BareJid, node: issuerNodes.admin, ids });
}

/** Whether the links of an issuer have ended for good. */
export function* isRevoked(domain: string, issuer: Issuer | undefined): Task<boolean> {
  if (issuer?.id !== undefined && (yield* itemsOf(domain, issuer.type, [issuer.id])).length === 0) return true;
  return issuer?.grant !== undefined && !(yield* isCurrent(issuer.grant));
}

/** Whether the links of an issuer work now. */
export function* hasAuthority(
  { domain, admins = [] }: { readonly domain: string; readonly admins?: readonly string[] },
  issuer: Issuer | undefined,
): Task<boolean> {
  if (issuer?.grant !== undefined && issuer.type !== 'user' && !admins.includes(issuer.grant.account)) return false;
  return !(yield* isRevoked(domain, issuer));
}

/** Adds the issuer to the record of a link. A change of the domain rewrites attributes that are named `jid`. */
export function withIssuer(record: Element, issuer: Issuer | undefined): Element {
  if (issuer === undefined) return record;
  const { account: jid, ...fingerprints } = issuer.grant ?? {};
  record.c('issuer', { type: issuer.type, id: issuer.id, jid, ...fingerprints });
  return record;
}

/** The issuer in the record of a link. */
export function issuerIn(record: Element): Issuer | undefined {
  const element = record.getChild('issuer');
  if (element === undefined) return undefined;
  const { type, id, jid: account, ...fingerprints } = element.attrs;
  return { type, id, grant: account === undefined ? undefined : { account, ...fingerprints } } as Issuer;
}

const accountIn = ({ xml }: ItemRecord): string => parse(xml).attrs.jid ?? '';

function* itemsOf(domain: string, type: keyof typeof issuerNodes, ids?: string[]): Task<readonly ItemRecord[]> {
  const range = { isLast: false, limit: most, maxLength: Number.MAX_SAFE_INTEGER, ...(ids && { ids }) };
  return (yield* ask({ op: 'item.read', owner: domain as BareJid, node: issuerNodes[type], ...range }))?.items ?? [];
}
