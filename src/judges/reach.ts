/** T1.a: whether a message must be delivered, and to whom it may be. Spec: RFC 6121 §8.5.2.1.1, §8.5.3.1, §8.5.3.2.1,
 *  DESIGN D3. This is the oracle for machines/whether.ts, so it shares no code with it.
 *  Not here: blocking, which the caller knows of. @module */
import { bareOf } from './presence.ts';

/** The address and the `type` attribute of a message. */
export interface Addressed {
  readonly to: string;
  readonly type: string | undefined;
}

/** A resource that is bound and whose session has not begun to end. Whether it is available plays no part. */
export interface Connected {
  readonly jid: string;
  /** Its present priority is negative. */
  readonly hasOptedOut: boolean;
}

/** The full JIDs of which at least one must get the message; none where it may be stored, bounced or dropped.
 *  @param connected may include resources of other accounts */
export function dueTo({ to, type = 'normal' }: Addressed, connected: readonly Connected[]): string[] {
  if (connected.some(({ jid }) => jid === to)) return [to];
  const account = bareOf(to);
  const isForAccount = type === 'chat' || (to === account && type !== 'groupchat' && type !== 'error');
  if (!isForAccount) return [];
  return connected.filter(({ jid, hasOptedOut }) => !hasOptedOut && bareOf(jid) === account).map(({ jid }) => jid);
}

/** Judges who has read a message; returns the fault, or undefined.
 *  @param connected the resources that were connected from the sending of the message until it was judged
 *  @param readers the full JIDs that read the message itself: no carbon copy, and not from the offline store. One that
 *  is not among `connected` may have come or gone meanwhile, and counts as a delivery to the account. */
export function reachFault(
  message: Addressed & { readonly id: string },
  connected: readonly Connected[],
  readers: readonly string[],
): string | undefined {
  const { id, to } = message;
  const [due] = dueTo(message, connected);
  const what = `message ${id} to ${to}`;
  if (due !== undefined && readers.length === 0) return `${what} is read by nobody, though ${due} is connected`;
  const other = due === to ? readers.find((jid) => jid !== to) : undefined;
  if (other !== undefined) return `${what} is read by ${other}, though ${to} is connected`;
  const unwilling = connected.find(({ jid, hasOptedOut }) => hasOptedOut && jid !== to && readers.includes(jid));
  return unwilling === undefined ? undefined : `${what} is read by ${unwilling.jid}, which has opted out`;
}
