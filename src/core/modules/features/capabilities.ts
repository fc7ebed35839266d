/** The server says what it can do as a hash, so that a client that knows the hash need not ask. Spec: XEP-0115 §6.3,
 *  XEP-0390. Not here: what it can do (disco.ts), how a hash is made (caps/hash.ts), the hashes of clients
 *  (caps/capabilities.ts). @module */
import { Element } from 'ltx';
import { capabilityHashOf, verificationOf } from '../caps/hash.ts';
import type { Feature, Host } from '../../kernel/feature.ts';
import { NS } from '../../xml/namespaces.ts';
import { serialize } from '../../xml/writer.ts';
import { serverInfo } from './disco.ts';

/** The stream features with the hashes, and the disco#info nodes that belong to them. */
interface Announced {
  readonly offer: string;
  readonly nodes: readonly string[];
}

/** The hashes of each core, whose capabilities never change. */
const announced = new WeakMap<Host['features'], Announced>();
/** The hashes by domain and disco#info text. Checks create thousands of cores, and hashing would be their greatest
 *  cost. */
const hashed = new Map<string, Announced>();
const MOST_HASHED = 16;

/** XEP-0115, and its successor. */
export const capabilities: Feature = {
  name: 'capabilities',
  serverFeatures: [NS.caps, NS.caps2],
  offer: (host) => announcedBy(host).offer,
  discover(host, { account, about, node }) {
    if (account !== undefined || about !== 'info' || node === undefined || !announcedBy(host).nodes.includes(node))
      return undefined;
    return ofNode(serverInfo(host), node);
  },
};

/** Clients drop an answer for another node than the one that they have asked about. */
function ofNode(info: Element, node: string): Element {
  info.attrs.node = node;
  return info;
}

function announcedBy(host: Host): Announced {
  return announced.getOrInsertComputed(host.features, () => announce(host));
}

function announce(host: Host): Announced {
  const info = serverInfo(host);
  // The address of the server tells it from others, where the hash does not do so already.
  const node = `xmpp:${host.config.domain}`;
  const key = `${node} ${serialize(info)}`;
  const known = hashed.get(key) ?? hashesOf(info, node);
  if (hashed.size === MOST_HASHED) hashed.clear();
  hashed.set(key, known);
  return known;
}

function hashesOf(info: Element, node: string): Announced {
  const [ver, hash] = [verificationOf(info, 'sha-1'), capabilityHashOf(info, 'sha-256')];
  const older = ver === undefined ? '' : serialize(new Element('c', { xmlns: NS.caps, hash: 'sha-1', node, ver }));
  return {
    offer: `${older}<c xmlns="${NS.caps2}"><hash xmlns="${NS.hashes}" algo="sha-256">${hash}</hash></c>`,
    nodes: [`${node}#${ver}`, `${NS.caps2}#sha-256.${hash}`],
  };
}
