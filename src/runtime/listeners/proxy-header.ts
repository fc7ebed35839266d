/** Parses the header with which a proxy begins a connection. Spec: HAProxy's "The PROXY protocol", §2.1 (version 1) and
 *  §2.2 (version 2). Not here: who may send one, and the socket (proxy-protocol.ts). @module */
import { isIP, SocketAddress } from 'node:net';
import { plainAddress } from '../address.ts';

/** What the first bytes of a connection are. */
export type ProxyHeader =
  | { readonly status: 'incomplete' }
  | { readonly status: 'invalid'; readonly reason: string }
  | {
      readonly status: 'complete';
      /** The bytes of the header; the client's own follow. */
      readonly length: number;
      /** The client's IP address; undefined if the proxy names none, as in a health check. */
      readonly address: string | undefined;
    };

/** The limit for version 2, with all TLVs. Senders keep a header within one TCP segment. */
export const maxHeaderBytes = 4_096;
/** The limit for version 1, which the specification sets. */
const maxLineBytes = 107;

const lineSignature = Buffer.from('PROXY ');
const binarySignature = Buffer.from('\r\n\r\n\0\r\nQUIT\n');
/** The signature, the version and command, the family and transport, and the length of the rest. */
const fixedBytes = 16;
const commands = { local: 0x20, proxy: 0x21 };
/** The families with TCP as their transport, and the bytes of one address. */
const tcpAddressBytes: Partial<Record<number, number>> = { 0x11: 4, 0x21: 16 };

const incomplete: ProxyHeader = { status: 'incomplete' };
const invalid = (reason: string): ProxyHeader => ({ status: 'invalid', reason });

/** Parses all bytes that have arrived. Only `incomplete` changes when more are added. */
export function parseProxyHeader(bytes: Buffer): ProxyHeader {
  if (lacksProxyHeader(bytes)) return invalid('it has sent no header');
  return mayBeginWith(bytes, lineSignature) ? parseLine(bytes) : parseBinary(bytes);
}

/** Whether the bytes that have arrived are those of another protocol. */
export const lacksProxyHeader = (bytes: Buffer): boolean =>
  !mayBeginWith(bytes, lineSignature) && !mayBeginWith(bytes, binarySignature);

const mayBeginWith = (bytes: Buffer, signature: Buffer): boolean =>
  bytes.subarray(0, signature.length).equals(signature.subarray(0, bytes.length));

function parseLine(bytes: Buffer): ProxyHeader {
  const end = bytes.subarray(0, maxLineBytes).indexOf('\r\n');
  if (end < 0) return bytes.length < maxLineBytes ? incomplete : invalid(`the line has over ${maxLineBytes} bytes`);
  const length = end + 2;
  const [, protocol, source = '', destination = '', ...ports] = bytes.toString('latin1', 0, end).split(' ');
  if (protocol === 'UNKNOWN') return { status: 'complete', length, address: undefined };
  if (protocol !== 'TCP4' && protocol !== 'TCP6') return invalid('the protocol is unknown');
  const isAddress = (text: string): boolean => protocol === `TCP${isIP(text)}` && !text.includes('%');
  if (!isAddress(source) || !isAddress(destination)) return invalid('an address is malformed');
  if (ports.length !== 2 || !ports.every(isPort)) return invalid('a port is malformed');
  return { status: 'complete', length, address: protocol === 'TCP4' ? source : canonical(source) };
}

const isPort = (text: string): boolean => /^(0|[1-9]\d{0,4})$/.test(text) && Number(text) <= 65_535;

/** TLVs follow the addresses, and are skipped: nothing that a proxy says of TLS makes a connection secure. */
function parseBinary(bytes: Buffer): ProxyHeader {
  if (bytes.length < fixedBytes) return incomplete;
  const [command, family, length] = [bytes.readUInt8(12), bytes.readUInt8(13), fixedBytes + bytes.readUInt16BE(14)];
  if (command !== commands.local && command !== commands.proxy) return invalid('the version or command is unknown');
  if (length > maxHeaderBytes) return invalid(`the header has over ${maxHeaderBytes} bytes`);
  if (bytes.length < length) return incomplete;
  if (command === commands.local) return { status: 'complete', length, address: undefined };
  if (family >> 4 > 3 || (family & 0xf) > 2) return invalid('the protocol is unknown');
  const size = tcpAddressBytes[family];
  if (size === undefined) return { status: 'complete', length, address: undefined };
  // Two addresses and two ports.
  if (length < fixedBytes + 2 * size + 4) return invalid('the addresses are cut short');
  const source = bytes.subarray(fixedBytes, fixedBytes + size);
  const address = size === 4 ? source.join('.') : canonical(source.toString('hex').replace(/.{4}(?!$)/g, '$&:'));
  return { status: 'complete', length, address };
}

/** An IPv6 address as a socket reports it, so that each client has one spelling in counts and in the log. */
const canonical = (address: string): string => plainAddress(new SocketAddress({ address, family: 'ipv6' }).address);
