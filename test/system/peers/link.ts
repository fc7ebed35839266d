/** The wire between two servers, where a test can cut it: a relay at an address of its own. Whoever finds a
 *  domain there (PeerOptions, `hosts`) is carried on to the server itself. @module */
import { startRelay } from '../../support/relay.ts';
import type { Endpoint, Relay } from '../../support/relay.ts';
import { serverPort } from './peer.ts';

export type Link = Relay;

/** Carries connections to `address`, port 5269, on to `target`. */
export const startLink = (address: string, target: Endpoint): Promise<Link> =>
  startRelay(target, { listen: { host: address, port: serverPort }, resets: true });
