/** The proxies that are believed, and the client's address that follows from their `X-Forwarded-For`. Not here: the
 *  PROXY header (proxy-protocol.ts). @module */
import type { IncomingMessage } from 'node:http';
import { BlockList, isIP } from 'node:net';
import { plainAddress } from '../address.ts';

interface Subnet {
  readonly address: string;
  readonly prefix: number;
  readonly family: 'ipv4' | 'ipv6';
}

/** Reads an IP address, or a network such as `10.0.0.0/8`; undefined when the text is neither. */
export function readSubnet(text: string): Subnet | undefined {
  const [, address = '', digits] = /^([^/%]+)(?:\/(\d{1,3}))?$/.exec(text) ?? [];
  const version = isIP(address);
  const bits = version === 4 ? 32 : 128;
  const prefix = Number(digits ?? bits);
  return version === 0 || prefix > bits ? undefined : { address, prefix, family: version === 4 ? 'ipv4' : 'ipv6' };
}

/** Whether a kind of listener expects a PROXY header from the trusted proxies. */
export function readsProxyHeader(options: { readonly ports?: readonly string[] } | undefined, kind: string): boolean {
  return options !== undefined && (options.ports?.includes(kind) ?? kind !== 'component');
}

export class TrustedProxies {
  /** Absent without proxies: a check costs microseconds for each connection. */
  readonly #subnets: BlockList | undefined;

  /** @throws TypeError for an entry that is neither an IP address nor a network */
  constructor(entries: readonly string[] = []) {
    for (const entry of entries) {
      const subnet = readSubnet(entry);
      if (subnet === undefined) throw new TypeError(`'${entry}' (trustedProxies) is no IP address or network`);
      (this.#subnets ??= new BlockList()).addSubnet(subnet.address, subnet.prefix, subnet.family);
    }
  }

  has(address: string): boolean {
    return this.#subnets?.check(address, address.includes(':') ? 'ipv6' : 'ipv4') === true;
  }

  /** The address of a request's client. Each proxy appends the address of its own peer, and the client can write
   *  anything before that. So the list is read from its end, up to the first address that is no trusted proxy. */
  clientOf({ socket, headers }: Pick<IncomingMessage, 'socket' | 'headers'>): string {
    const hops = String(headers['x-forwarded-for'] ?? '').split(',');
    let address = plainAddress(socket.remoteAddress ?? '');
    while (this.has(address)) {
      const hop = withoutPort(hops.pop()?.trim() ?? '');
      if (isIP(hop) === 0) break;
      address = plainAddress(hop);
    }
    return address;
  }
}

/** Some proxies write `192.0.2.1:4711` or `[2001:db8::1]:4711`. */
const withoutPort = (hop: string): string => hop.replace(/^\[(.*)\](?::\d+)?$|^([\d.]+):\d+$/, '$1$2');
