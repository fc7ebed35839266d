/** Why a link to another server could not be brought up, in an operator's words. The log, the inspector and the
 *  sender's error all use these. Not here: which cause a failure has (federation/link/diagnosis.ts). @module */

const sentences = {
  dns: 'the DNS has no address for it',
  refused: 'it refuses connections',
  unreachable: 'no connection to its address could be made in time',
  'not-xmpp': 'what answers at its address is not the XMPP server of this domain',
  'no-tls': 'it offers no TLS, which this server requires',
  'tls-failed': 'the TLS handshake with it has failed',
  'certificate-expired': 'its certificate has expired',
  'certificate-not-yet-valid': 'its certificate is not valid yet',
  'certificate-self-signed': 'its certificate is self-signed',
  'certificate-untrusted': 'its certificate is not from a trusted authority, or its chain is incomplete',
  'certificate-name': 'its certificate is for another name',
  'own-certificate-refused': 'it does not accept the certificate of this server, and dialback is not available',
  'dialback-refused': 'it has refused the dialback key of this server',
  'dialback-failed': 'it has answered the dialback key of this server with an error',
  'stream-error': 'it has ended the stream with an error',
  closed: 'it has closed the connection before the link was up',
  silent: 'it has stopped answering before the link was up',
  stopping: 'this server is stopping',
};

const unreached = 'it could not reach this server to check the dialback key';

/** What `dialback-failed` means, by its condition (XEP-0220 §2.5). */
const dialbackErrors: ReadonlyMap<string | undefined, string> = new Map([
  ['remote-connection-failed', unreached],
  ['remote-server-not-found', unreached],
  ['remote-server-timeout', unreached],
  ['item-not-found', 'the server at its address does not serve this domain'],
  ['not-allowed', 'it does not allow links from this server'],
  ['forbidden', sentences['dialback-refused']],
]);

/** Why a link failed. Later releases may add codes. */
export interface LinkCause {
  readonly code: keyof typeof sentences;
  /** The condition of the other server's stream error or dialback error. */
  readonly condition?: string;
}

/** The whole sentence, such as "No link to example.org: its certificate has expired." */
export function linkFailureText(domain: string, { code, condition }: LinkCause): string {
  const sentence = (code === 'dialback-failed' ? dialbackErrors.get(condition) : undefined) ?? sentences[code];
  return `No link to ${domain}: ${sentence}${condition === undefined ? '' : ` (${condition})`}.`;
}

/** Why a stanza is kept from a server that can't read it, in words for its sender. */
export const unreadableText = (domain: string, why: { bytes: number; depth: number } | 'refused'): string =>
  why === 'refused'
    ? `${domain} ends its streams at this stanza.`
    : `The stanza is too large or too complex for ${domain}, which reads ${why.bytes} bytes and ${why.depth} levels.`;
