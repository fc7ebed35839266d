/** The part of SOCKS5 by which a client names its transfer. The proxy never connects anywhere: the "host" of the
 *  request is only a name. Spec: XEP-0065 §6.3.2, §10.2, RFC 1928. @module */

const VERSION = 5;
const NO_AUTHENTICATION = 0;
const NO_ACCEPTABLE_METHOD = 0xff;
const CONNECT = 1;
const DOMAIN_NAME = 3;
/** A SHA-1 in hexadecimal digits. */
const HASH_LENGTH = 40;

/** The codes of a reply. */
export const replies = { succeeded: 0, notAllowed: 2, commandNotSupported: 7, addressNotSupported: 8 } as const;

/** What the first bytes of a message say; undefined while it is incomplete. */
export type Reading =
  | { readonly refusal: Uint8Array }
  | { readonly length: number; readonly reply: Uint8Array; readonly hash?: string }
  | undefined;

/** The reply to a request, which repeats its name. */
export const replyOf = (code: number, name = ''): Uint8Array =>
  Uint8Array.of(VERSION, code, 0, DOMAIN_NAME, name.length, ...Buffer.from(name, 'latin1'), 0, 0);

/** Reads a client's first message, its methods of authentication. */
export function readGreeting(bytes: Buffer): Reading {
  const [version = VERSION, count = Infinity] = bytes;
  if (version === VERSION && bytes.length < 2 + count) return undefined;
  if (version !== VERSION || !bytes.subarray(2, 2 + count).includes(NO_AUTHENTICATION))
    return { refusal: Uint8Array.of(VERSION, NO_ACCEPTABLE_METHOD) };
  return { length: 2 + count, reply: Uint8Array.of(VERSION, NO_AUTHENTICATION) };
}

/** Reads a client's second message, the request to connect. */
export function readRequest(bytes: Buffer): Reading {
  if (bytes.length < 5) return undefined;
  const [version, command, , type, nameLength] = bytes;
  if (version !== VERSION || command !== CONNECT) return { refusal: replyOf(replies.commandNotSupported) };
  if (type !== DOMAIN_NAME || nameLength !== HASH_LENGTH) return { refusal: replyOf(replies.addressNotSupported) };
  const length = 5 + HASH_LENGTH + 2;
  if (bytes.length < length) return undefined;
  const name = bytes.toString('latin1', 5, 5 + HASH_LENGTH);
  if (!/^[\da-f]+$/i.test(name)) return { refusal: replyOf(replies.addressNotSupported) };
  return { length, reply: replyOf(replies.succeeded, name), hash: name.toLowerCase() };
}
