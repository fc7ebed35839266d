/** The addresses to listen on: names become numbers, so that it is certain which of them can be
 *  reached from elsewhere. @module */
import { isIPv6 } from 'node:net';
import { networkInterfaces } from 'node:os';
import { isLoopback } from '../runtime/address.ts';

interface ClientHosts {
  readonly host: readonly string[];
  readonly httpHost?: readonly string[];
  readonly proxyProtocol?: object;
}

/** The addresses on which `ports.http` listens. */
export const httpHostOf = ({ host, httpHost = host }: ClientHosts): readonly string[] => httpHost;

/** Whether every port for clients listens on loopback only, and no load balancer brings remote clients there. */
export const isLoopbackOnly = (hosts: ClientHosts): boolean =>
  hosts.proxyProtocol === undefined && [...hosts.host, ...httpHostOf(hosts)].every(isLoopback);

/** The addresses behind the key `host`.
 *  @param given what the key holds; undefined when it was left out. */
export function addressesOf(given: string | readonly string[] | undefined, domain: string): readonly string[] {
  const hosts = given === undefined ? [domain === 'localhost' ? 'localhost' : 'any'] : [given].flat();
  const numbers = [...new Set(hosts.flatMap(numbersOf))];
  // What stands for every address of a family has the others of it already: listening there twice would fail.
  return numbers.filter((number) =>
    isWildcard(number) || !numbers.some((other) => isWildcard(other) && isIPv6(other) === isIPv6(number)));
}

/** Whether an address stands for all addresses of its family. */
export const isWildcard = (address: string): boolean => /^[0:.]+$/.test(address);

/** IPv6 counts only where the machine has it: listening would fail. */
function numbersOf(host: string): readonly string[] {
  if (host !== 'localhost' && host !== 'any') return [host];
  const own = Object.values(networkInterfaces()).flatMap((list) => list ?? []).map(({ address }) => address);
  if (host === 'localhost') return own.includes('::1') ? ['127.0.0.1', '::1'] : ['127.0.0.1'];
  return own.some(isIPv6) ? ['::'] : ['0.0.0.0'];
}
