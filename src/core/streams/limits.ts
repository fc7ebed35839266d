/** The limits that this server announces on a stream. Spec: XEP-0478 §3. Not here: those of another server
 *  (modules/federation/link/peer-limits.ts). @module */
import type { CoreConfig } from '../config/config.ts';
import { NS } from '../xml/namespaces.ts';

/** Who is at the other end of a stream when the limits apply. */
export type Sender = 'stranger' | 'client' | 'server';

/** The `<limits/>` for a sender; empty for a core that isn't told what its streams take. XEP-0478 has no elements for
 *  depth and attributes, so other servers read these in a namespace of Waystate. */
export function limitsXml({ streamLimits: limits }: CoreConfig, sender: Sender): string {
  if (limits === undefined) return '';
  const { maxStanzaBytesUnauthenticated: stranger, maxStanzaBytes: client, maxStanzaBytesOfServers: server } = limits;
  const shape = `<shape xmlns="${NS.shapeLimits}" depth="${limits.maxDepth}" attributes="${limits.maxAttributes}"/>`;
  const bytes = `<max-bytes>${{ stranger, client, server }[sender]}</max-bytes>`;
  return `<limits xmlns="${NS.streamLimits}">${bytes}${sender === 'server' ? shape : ''}</limits>`;
}
