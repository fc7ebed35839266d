/** Loopback addresses for servers that must all be sought on port 5269: one for each, and others in each
 *  process of the test runner, so that test files can run at the same time. @module */
import { freeNetwork } from '../../support/free-port.ts';

const network = freeNetwork();
const address = (last: number): string => `${network}.${last}`;

/** The addresses of one process; `link`, `spare` and `third` are for what stands between servers (link.ts), or for one more. */
export const loopback = {
  waystate: address(2),
  prosody: address(3),
  ejabberd: address(4),
  link: address(5),
  spare: address(6),
  third: address(7),
} as const;

/** Where each domain of the tests is, for the look-up of every server. */
export const hosts: Readonly<Record<string, string>> = {
  ...both('waystate.test', loopback.waystate),
  ...both('prosody.test', loopback.prosody),
  ...both('ejabberd.test', loopback.ejabberd),
};

/** A domain and that of its rooms, at one address. */
export function both(domain: string, at: string): Readonly<Record<string, string>> {
  return { [domain]: at, [`rooms.${domain}`]: at };
}
