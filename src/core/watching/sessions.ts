/** The sessions of a core, as an administrator's list has them. Nothing is kept for the list: it is read from the
 *  resources when somebody asks. Not here: what only the process with the socket knows (src/runtime). @module */
import type { BareJid, FullJid } from '../../../machines/vocabulary.ts';
import type { StreamId } from '../input.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { childIn } from '../stanzas/stanza.ts';
import type { Resource } from '../state/resources.ts';
import { NS } from '../xml/namespaces.ts';
import { priorityOf } from './standing.ts';

/** One session, from resource binding until its route has closed. */
export interface SessionStatus {
  readonly jid: FullJid;
  /** `sleeping`: the connection is lost, and the client may resume the session (XEP-0198 §5). */
  readonly state: 'available' | 'connected' | 'sleeping' | 'ending';
  readonly priority: number;
  /** When the connection was opened or, while the session sleeps, lost; in milliseconds since the epoch. */
  readonly since: number;
  /** The present stream, or the last. */
  readonly stream: StreamId;
  /** The network from which that stream came. */
  readonly origin: string;
  /** What the client calls itself (XEP-0388 §2.3), or else the node of its capabilities (XEP-0115 §4). */
  readonly client: string | undefined;
  /** The digest of the client's installation, under which its tokens are kept (XEP-0484). */
  readonly device: string | undefined;
}

/** The sessions of one account, or of all. */
export function* sessionsOf(kernel: Kernel, only?: BareJid): Generator<SessionStatus> {
  for (const account of only === undefined ? kernel.accounts.values() : [kernel.accounts.get(only)])
    for (const resource of account?.resources.values() ?? []) yield statusOf(resource, kernel.at);
}

function statusOf(resource: Resource, now: number): SessionStatus {
  const { jid, stream, outbox, lastPresence, isDetached } = resource;
  return {
    jid,
    state: stateOf(resource),
    priority: priorityOf(resource),
    since: (isDetached ? outbox?.detachedAt : stream.openedAt) ?? now,
    stream: stream.id,
    origin: stream.origin,
    client: stream.clientName ?? (lastPresence && childIn(lastPresence, 'c', NS.caps)?.attrs['node']),
    device: resource.client,
  };
}

function stateOf({ isDetached, isDraining, isAvailable }: Resource): SessionStatus['state'] {
  if (isDetached) return 'sleeping';
  if (isDraining) return 'ending';
  return isAvailable ? 'available' : 'connected';
}
