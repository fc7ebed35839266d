/** Password links in the store. An account has at most one, as a document that is removed with the account. The
 *  document has one hash of the token and the account's keys together. So any new password makes the link void, and
 *  the link is used up by the very write that it allows. Not here: the page (../pages). @module */
import { createHash, randomBytes } from 'node:crypto';
import { Element, parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Config } from '../../config/config.ts';
import { isDisabledMark, readDisabled } from '../../core/accounts/disabled.ts';
import { hasAuthority, issuerIn, withIssuer, type Issuer } from '../../core/accounts/issuer.ts';
import { prepareLocalpart } from '../../core/stanzas/jid.ts';
import { scramFamilies } from '../../core/store/keys.ts';
import { runTask } from '../../core/store/run-task.ts';
import { passwordLinkNode, ServerList, unbounded } from '../../core/store/server-list.ts';
import type { Credentials, Store } from '../../core/store/store.ts';
import { serialize } from '../../core/xml/writer.ts';

/** The path of the page, before the account's name and the token. */
export const passwordPath = '/password/';

const document = { space: 'urn:waystate:password-link', key: '' } as const;

const hashOf = (token: string, credentials: Credentials): string =>
  createHash('sha256')
    .update([token, ...scramFamilies.map((family) => credentials[family]?.storedKey)].join(' '))
    .digest('hex');

/** The accounts that may have a link, each with its expiry as the time: a store can't search documents. */
const indexOf = (store: Store, domain: string): ServerList =>
  new ServerList(store, domain, passwordLinkNode, unbounded);

/** Stores a new link, in the place of the account's former one.
 *  @param expires in milliseconds since the epoch
 *  @returns its path; undefined if there is no such account */
export async function issuePasswordLink(
  store: Store,
  account: BareJid,
  expires: number,
  { issuer, by }: { readonly issuer: Issuer | undefined; readonly by: string },
): Promise<string | undefined> {
  const credentials = await store.perform({ op: 'credentials.read', account });
  if (credentials === null) return undefined;
  const token = randomBytes(16).toString('hex');
  const attributes = { xmlns: document.space, hash: hashOf(token, credentials), expires: String(expires) };
  // A list has no token, and recognizes a new password by `keys`.
  const xml = serialize(withIssuer(new Element('link', { ...attributes, keys: hashOf('', credentials), by }), issuer));
  const [localpart = '', domain = ''] = account.split('@');
  await indexOf(store, domain).write({ id: `${account}/${expires}`, at: expires, xml: '' });
  await store.perform({ op: 'document.write', account, ...document, xml });
  // In base64url, since a name may be `..`, or have characters at which a messenger ends a link.
  const name = Buffer.from(localpart).toString('base64url');
  return `${passwordPath}${name}/${token}`;
}

/** A valid link. */
export interface PasswordLink {
  readonly account: BareJid;
  /** The credentials that it may replace. */
  readonly previous: Credentials;
}

/** The link of a path, if it is valid now, its account is not disabled, and its issuer still has the authority. */
export async function findPasswordLink(store: Store, config: Config, path: string): Promise<PasswordLink | undefined> {
  const [, encoded = '', token = ''] = /^([\w-]+)\/([0-9a-f]{32})\b/.exec(path.slice(passwordPath.length)) ?? [];
  const name = prepareLocalpart(Buffer.from(encoded, 'base64url').toString());
  if (name === undefined) return undefined;
  const account = `${name}@${config.domain}` as BareJid;
  const [xml, previous, mark] = await Promise.all([
    store.perform({ op: 'document.read', account, ...document }),
    store.perform({ op: 'credentials.read', account }),
    store.perform(readDisabled(account)),
  ]);
  if (xml === null || previous === null || isDisabledMark(mark)) return undefined;
  const record = parse(xml);
  const { hash, expires } = record.attrs;
  const isValid = hash === hashOf(token, previous) && Date.now() < Number(expires);
  return isValid && (await runTask(store, hasAuthority(config, issuerIn(record)))) ? { account, previous } : undefined;
}

/** A link that works, or will work again when its account is enabled. */
export interface OpenLink {
  readonly account: BareJid;
  /** Who has made it. */
  readonly by: string;
  /** In milliseconds since the epoch. */
  readonly expires: number;
}

async function openLinkOf(store: Store, config: Config, account: BareJid): Promise<OpenLink | undefined> {
  const [xml, credentials] = await Promise.all([
    store.perform({ op: 'document.read', account, ...document }),
    store.perform({ op: 'credentials.read', account }),
  ]);
  if (xml === null || credentials === null) return undefined;
  const record = parse(xml);
  // A stored link may lack `keys`.
  const { keys, by = '', expires } = record.attrs;
  const isOpen = Date.now() < Number(expires) && (keys === undefined || keys === hashOf('', credentials));
  if (!isOpen || !(await runTask(store, hasAuthority(config, issuerIn(record))))) return undefined;
  return { account, by, expires: Number(expires) };
}

/** @param expiryTime by which expired links are forgotten, in milliseconds since the epoch
 *  @param only the one account to look at */
export async function openPasswordLinks(
  store: Store,
  config: Config,
  expiryTime: number,
  only?: BareJid,
): Promise<readonly OpenLink[]> {
  const accounts = only === undefined ? await candidatesIn(store, config.domain, expiryTime) : [only];
  return (await Promise.all(accounts.map((account) => openLinkOf(store, config, account)))).flatMap(
    (link) => link ?? [],
  );
}

async function candidatesIn(store: Store, domain: string, expiryTime: number): Promise<readonly BareJid[]> {
  const index = indexOf(store, domain);
  const { open = [], expired } = Object.groupBy(await index.read(), ({ at }) => (at > expiryTime ? 'open' : 'expired'));
  // A full disk must not prevent the list, and the next one tries again.
  if (expired !== undefined) await index.remove(expired.map(({ id }) => id)).catch(() => {});
  return [...new Set(open.map(({ id }) => id.slice(0, id.indexOf('/')) as BareJid))];
}

/** @returns false if the account has no open link */
export async function revokePasswordLink(store: Store, config: Config, account: BareJid): Promise<boolean> {
  if ((await openLinkOf(store, config, account)) === undefined) return false;
  await store.perform({
    op: 'document.write',
    account,
    ...document,
    xml: `<link xmlns="${document.space}" expires="0"/>`,
  });
  return true;
}
