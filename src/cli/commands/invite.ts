/** `waystate invite`: makes a link with which one person can create an account, or revokes one. The token is made here,
 *  and only its hash reaches the server. Spec: XEP-0445. @module */
import { encode } from 'uqr';
import { landingUrlOf, tokenIn, uriOf } from '../../core/modules/features/invitations/link.ts';
import { idOf } from '../../core/modules/features/invitations/records.ts';
import { draftInvitation, type Invitations } from '../../server/changes/invitations.ts';
import type { StoppedSiblings } from '../../server/control/offline-removal.ts';
import { pagesOriginOf } from '../../server/network/pages-origin.ts';
import { ownerOf } from '../../stores/sqlite/owner.ts';
import type { Config } from '../../config/config.ts';
import { withConsent } from '../terminal/consent.ts';
import { done, failed, misused, type Outcome } from '../terminal/outcome.ts';
import { existing, within } from './account.ts';

/** The options of the command. */
export interface InviteOptions {
  readonly contact?: string;
  readonly group?: string;
  readonly days?: number;
  readonly revoke?: string;
  readonly yes?: true;
  readonly qr: boolean;
  /** Whether the output goes to a terminal that shows colours. */
  readonly colours: boolean;
  /** Whether the command line or a file names the domain; otherwise it is that of the running server. */
  readonly hasDomain: boolean;
  readonly siblings?: StoppedSiblings;
}

/** Runs the command.
 *  @param wanted the name or address of the new account; the invitee chooses unless it is given */
export async function invite(config: Config, wanted: string | undefined, options: InviteOptions): Promise<Outcome> {
  const owner = ownerOf(config.data);
  const domain = (options.hasDomain ? undefined : owner?.domain) ?? config.domain;
  const draft = draftInvitation({ ...config, domain }, { ...options, name: wanted });
  if (typeof draft === 'string') return misused(draft);
  const missing = existing(config);
  if (missing !== undefined) return missing;
  if (options.revoke !== undefined)
    return wanted === undefined ? revoke(config, domain, options.revoke) : misused('--revoke takes no name.');

  const { token, invitation } = draft;
  const { name, expires } = invitation;
  // A running server may have been started with other ports than this command's configuration has.
  const origin = owner?.control === undefined ? pagesOriginOf(config) : owner.pages;
  const sources = { stdin: process.stdin, terminal: { input: process.stdin, output: process.stderr } };
  const make = async (accounts: Invitations, mayReplace: boolean): Promise<Outcome> => {
    const { warning } = await accounts.invite(domain, { ...invitation, mayReplace });
    const uri = uriOf(domain, token, invitation);
    const url = landingUrlOf({ ...config.invitations, origin }, token, uri);
    const until = new Date(expires).toISOString().slice(0, 16).replace('T', ' ');
    const invitee = name === undefined ? domain : `${name}@${domain}`;
    const note = `The invitation to ${invitee} works once, until ${until} UTC.${warning ? ` ${warning}` : ''}`;
    // Scripts take the output for the link, and expect a second one only with the key invitations.landingPage.
    const isInOutput = url !== undefined && config.invitations?.landingPage !== undefined;
    return done(
      [uri, ...(isInOutput ? [url] : []), ...(options.qr ? ['', qrCode(uri, options.colours)] : [])].join('\n'),
      url === undefined || isInOutput ? note : `${note} For a person without a client: ${url}`,
    );
  };
  const ask = (accounts: Invitations): Promise<Outcome> =>
    withConsent(sources, options.yes === true, (yes) => make(accounts, yes));
  return within(config, ask, options.siblings);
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

/** A QR code, two rows of modules to a line. It is black on white whatever the terminal's theme, since many scanners
 *  don't read an inverted code. */
function qrCode(text: string, colours: boolean): string {
  const { data: rows } = encode(text, { ecc: 'L', border: 4 });
  const lines = rows
    .filter((_, y) => y % 2 === 0)
    .map((row, n) => row.map((top, x) => ' ▀▄█'[Number(top) + 2 * Number(rows[2 * n + 1]?.[x] ?? false)]).join(''));
  return lines.map((line) => (colours ? `\x1b[30;107m${line}\x1b[0m` : line)).join('\n');
}
