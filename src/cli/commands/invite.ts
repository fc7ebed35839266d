/** `waystate invite`: makes a link with which one person can create an account, or revokes one. The token is made here,
 *  and only its hash reaches the server. Spec: XEP-0445. @module */
import { randomBytes } from 'node:crypto';
import { encode } from 'uqr';
import { landingUrlOf, tokenIn, uriOf } from '../../core/features/invitations/link.ts';
import { idOf } from '../../core/features/invitations/records.ts';
import { parseBare, prepareLocalpart } from '../../core/stanzas/jid.ts';
import { storedSpellingOf } from '../../server/start-nodeprep.ts';
import { ownerOf } from '../../stores/sqlite/owner.ts';
import type { Config } from '../../config/config.ts';
import { done, failed, misused, type Outcome } from '../terminal/outcome.ts';
import { existing, within } from './account.ts';

/** The options of the command. */
export interface InviteOptions {
  readonly contact?: string;
  readonly days?: number;
  readonly revoke?: string;
  readonly qr: boolean;
  /** Whether the output goes to a terminal that shows colours. */
  readonly colours: boolean;
  /** Whether the command line or a file names the domain; otherwise it is that of the running server. */
  readonly hasDomain: boolean;
}

/** Runs the command.
 *  @param wanted the name or address of the new account; the invitee chooses unless it is given */
export async function invite(config: Config, wanted: string | undefined, options: InviteOptions): Promise<Outcome> {
  const { invitations, data } = config;
  if (invitations?.enabled !== true)
    return misused(`Invitations are off: see the key ${config.ldap === undefined ? 'invitations.enabled' : 'ldap'}.`);
  const missing = existing(config);
  if (missing !== undefined) return missing;
  const domain = (options.hasDomain ? undefined : ownerOf(data)?.domain) ?? config.domain;
  if (options.revoke !== undefined)
    return wanted === undefined ? revoke(config, domain, options.revoke) : misused('--revoke takes no name.');

  const wrong = [wanted, options.contact].find((text) => text !== undefined && nameIn(text, domain) === undefined);
  if (wrong !== undefined) return misused(`${JSON.stringify(wrong)} is not the name of an account at ${domain}.`);
  const [name, contact] = [wanted, options.contact].map((text) => text && nameIn(text, domain));
  const folded = name && storedSpellingOf({ ...config, domain }, `${name}@${domain}`);
  if (folded && folded !== `${name}@${domain}`)
    return misused(`With the key nodeprep, ${name}@${domain} means ${folded}. Invite that name instead.`);
  const token = randomBytes(16).toString('hex');
  const at = Date.now();
  const expires = at + (options.days ?? invitations.days) * 86_400_000;
  const invitation = { id: idOf(token), at, expires, mayRegister: true, name, contact };
  return within(config, async (accounts) => {
    await accounts.invite(domain, invitation);
    const uri = uriOf(domain, token, invitation);
    const links = invitations.landingPage === undefined ? [uri] : [uri, landingUrlOf(invitations.landingPage, uri)];
    const until = new Date(expires).toISOString().slice(0, 16).replace('T', ' ');
    return done(
      [...links, ...(options.qr ? ['', qrCode(uri, options.colours)] : [])].join('\n'),
      `The invitation to ${name === undefined ? domain : `${name}@${domain}`} works once, until ${until} UTC.`,
    );
  });
}

async function revoke(config: Config, domain: string, link: string): Promise<Outcome> {
  const token = tokenIn(link);
  if (token === undefined) return misused('This is not the link of an invitation. Put the whole link in quotes.');
  return within(config, async (accounts) =>
    (await accounts.revoke(domain, idOf(token)))
      ? done('Revoked the invitation.')
      : failed(`${domain} has no such invitation. It may have been used, replaced or revoked.`),
  );
}

/** The localpart of a name or of an address at the domain. */
function nameIn(text: string, domain: string): string | undefined {
  if (!text.includes('@')) return prepareLocalpart(text);
  const account = parseBare(text);
  return account?.endsWith(`@${domain}`) === true ? account.slice(0, account.indexOf('@')) : undefined;
}

/** A QR code, two rows of modules to a line. It is black on white whatever the terminal's theme, since many scanners
 *  don't read an inverted code. */
function qrCode(text: string, colours: boolean): string {
  const { data: rows } = encode(text, { ecc: 'L', border: 4 });
  const lines = rows
    .filter((_, y) => y % 2 === 0)
    .map((row, n) => row.map((top, x) => ' ▀▄█'[Number(top) + 2 * Number(rows[2 * n + 1]?.[x] ?? false)]).join(''));
  return lines.map((line) => (colours ? `\x1b[30;107m${line}\x1b[0m` : line)).join('\n');
}
