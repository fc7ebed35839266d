/** Which server is checked, and whether that may begin. All of it is decided by the text that was typed: nothing here
 *  opens a socket or looks up a name. @module */
import { isIP, isIPv6 } from 'node:net';
import { isLoopback } from '../../../src/runtime/address.ts';
import { isHostname } from '../../../src/config/target.ts';

/** Where a server takes streams of clients. */
export interface VerifyTarget {
  /** An address, or a name. */
  readonly host: string;
  readonly port: number;
  /** The host is this machine, whatever any name server says. */
  readonly isHere: boolean;
  /** Where it takes streams over WebSocket (RFC 7395), if it is reached that way. */
  readonly url?: string;
}

const pattern = /^(?:\[(?<literal>[^\]]+)\]|(?<name>[^:[\]\s]+)):(?<digits>\d{1,5})$/;

/** Reads `localhost:5222`, `127.0.0.1:5222` or `[::1]:5222`; undefined when the text is none. There is no default: a
 *  server is named by whoever runs it. */
export function readVerifyTarget(text: string): VerifyTarget | undefined {
  const { literal, name = '', digits } = pattern.exec(text)?.groups ?? {};
  const port = Number(digits);
  if (!(port >= 1 && port <= 65_535)) return undefined;
  const host = literal ?? name;
  const isValid = literal === undefined ? isIP(name) !== 0 || isHostname(name) : isIPv6(literal);
  return isValid ? { host, port, isHere: isLoopback(host.toLowerCase()) } : undefined;
}

/** Reads the address for clients: a host and a port, or a URL with `ws://` or `wss://`. One with a name or a password
 *  is none, since reports show the address. */
export function readClientTarget(text: string): VerifyTarget | undefined {
  if (!/^wss?:\/\//i.test(text)) return readVerifyTarget(text);
  const url = URL.parse(text);
  if (url === null || `${url.username}${url.password}${url.hash}` !== '') return undefined;
  const target = readVerifyTarget(`${url.hostname}:${url.port || (url.protocol === 'wss:' ? 443 : 80)}`);
  return target && { ...target, url: url.href };
}

/** Why the check may not begin; undefined when it may. The check logs in and writes messages hundreds of times: only
 *  who runs a server may ask for that.
 *  @param isOwned whether whoever asks says that they run the server */
export function refusalOf({ host, isHere }: VerifyTarget, isOwned: boolean): string | undefined {
  if (isHere || isOwned) return undefined;
  return `${host} is not this machine. If you run that server, add --i-run-this-server. Don't check servers of others.`;
}

/** The options for the other server, as they were typed. */
export interface OtherServerText {
  readonly asServer?: string;
  readonly listen?: string;
  readonly s2s?: string;
}

/** Where the other server is, and where it finds the one that is checked. */
export interface OtherTarget {
  readonly domain: string;
  readonly listen: VerifyTarget;
  readonly tested: VerifyTarget;
}

/** The default port of a server without an SRV record (RFC 6120 §3.2.2). */
const serverPort = 5269;
/** An address of this machine that no server uses unless it is told to: one that is checked has the port on
 *  127.0.0.1. */
const otherHost = '127.0.0.2';

/** Reads where the other server is.
 *  @param target the server that is checked, and its domain
 *  @returns a complaint when that may not begin; undefined when there is to be none */
export function readOtherTarget(
  { asServer, listen, s2s }: OtherServerText,
  target: VerifyTarget & { readonly domain: string },
  isOwned: boolean,
): OtherTarget | string | undefined {
  if (asServer === undefined)
    return listen === undefined && s2s === undefined
      ? undefined
      : `${listen === undefined ? '--s2s' : '--listen'} needs --as-server DOMAIN`;
  const domain = asServer.toLowerCase();
  if (!isHostname(domain) || isIP(domain) !== 0) return `--as-server "${asServer}" is not a domain, such as s2.test`;
  if (domain === target.domain)
    return `--as-server ${domain} is the domain of the server that is checked. Choose another, such as s2.test`;
  const listening = readVerifyTarget(listen ?? `${otherHost}:${serverPort}`);
  if (listening === undefined)
    return `--listen "${listen ?? ''}" is not a host and a port, such as ${otherHost}:${serverPort}`;
  if (!listening.isHere && !isOwned)
    return (
      `--listen ${listening.host} can be reached by other machines. `
      + 'If your server needs that, add --i-run-this-server'
    );
  const tested = s2s === undefined ? { ...target, port: serverPort } : readVerifyTarget(s2s);
  if (tested === undefined) return `--s2s "${s2s ?? ''}" is not a host and a port, such as localhost:${serverPort}`;
  return (
    refusalOf(tested, isOwned) ?? {
      domain,
      listen: listening.host.toLowerCase() === 'localhost' ? { ...listening, host: '127.0.0.1' } : listening,
      tested: { host: tested.host, port: tested.port, isHere: tested.isHere },
    }
  );
}
