/** The settings that the nodes of a cluster must share, and the error for a node that differs. Other releases read them
 *  too, from the column `terms`: a field is never given another meaning. Not here: when they are compared
 *  (admission.ts). @module */
import { createHmac } from 'node:crypto';
import type { NodeOptions } from './options.ts';

/** @internal */
export interface SharedSettings extends Pick<NodeOptions, 'domain' | 'shards' | 'files'> {
  /** Tells secrets apart without giving them away. */
  readonly fingerprint: string;
  /** The release that the node runs. A node's row may lack it, so a reader must not rely on it. */
  readonly release?: string;
}

/** @internal */
export function sharedSettingsOf({
  release,
  domain,
  shards,
  secret,
  files,
}: Pick<NodeOptions, 'release' | 'domain' | 'shards' | 'secret' | 'files'>): SharedSettings {
  const fingerprint = createHmac('sha256', secret).update('waystate nodes fingerprint').digest('base64url');
  return { domain, shards, fingerprint, release, ...(files && { files }) };
}

/** Why this node can't run beside another; undefined where it can.
 *  @internal */
export function incompatibilityWith(node: string, theirs: SharedSettings, own: SharedSettings): string | undefined {
  const other = `The running node ${node}`;
  if (theirs.release !== own.release) {
    const release = theirs.release === undefined ? 'an earlier release' : `release ${theirs.release}`;
    return (
      `${other} has ${release}, and this node has ${own.release}. All nodes must run the same release: `
      + 'stop all of them, then start them with the new one.'
    );
  }
  if (theirs.domain !== own.domain)
    return `${other} serves ${theirs.domain}, not ${own.domain}: the key domain must be the same on all nodes.`;
  if (theirs.fingerprint !== own.fingerprint)
    return (
      `${other} has another secret: nodes.secretFile or nodes.secret must give all nodes the same one. `
      + "A further domain's file secret must be on all nodes, or on none."
    );
  if (theirs.shards !== own.shards)
    return (
      `${other} has ${theirs.shards} shards, not ${own.shards}: `
      + 'nodes.shards can change only while all nodes are stopped.'
    );
  if (
    own.files !== undefined
    && theirs.files?.address === own.files.address
    && theirs.files.directory !== own.files.directory
  ) {
    return (
      `${other} serves ${own.files.address} from another directory: share the folder files of the data `
      + 'directory between all nodes, give each node its own files.url, or set files.enabled to false.'
    );
  }
  return undefined;
}
