/** Sessions that end because of what has become of their account: it was removed, or has another password. Spec: XEP-0077 §3.2, RFC 6120
 *  §4.9.3.12, §4.9.3.16. Not here: the removal (removal.ts), the end of one session (end.ts). @module */
import type { BareJid, StreamErrorContent } from '../../../machines/vocabulary.ts';
import type { Kernel } from '../kernel.ts';
import { endDirected } from '../presence/directed.ts';
import type { Stream } from '../resources.ts';
import { PRE_AUTH } from '../shards.ts';
import { parseJid } from '../stanzas/jid.ts';
import type { Removal } from '../observer.ts';

/** What is said to the sessions of an account that is no more. */
export const removed: StreamErrorContent = { condition: 'not-authorized', text: 'The account is no more.' };

/** What is said to those that got in with a password that opens nothing any more. */
export const outdated: StreamErrorContent = { condition: 'reset', text: 'The password has been changed.' };

/** Ends every session of an account, and what is about to become one.
 *  @param spared the stream of a session that goes on */
export function endSessions(kernel: Kernel, account: BareJid, error: StreamErrorContent, spared?: Stream): void {
  if (kernel.home !== undefined && kernel.home.config.shard !== PRE_AUTH) kernel.home.tell({ op: 'home.bar', account });
  endDetached(kernel, account, error);
  for (const stream of [...kernel.streams.values()]) {
    if (stream.account === account && stream !== spared) kernel.wiring.stream(stream, { type: 'stream.failed', ...error });
    // SASL may have looked at what was true when the exchange began.
    else if (stream.state.matches({ negotiating: 'authenticating' })) (stream.barred ??= new Set()).add(account);
  }
}

/** Sessions that have no stream at the moment can't be had again. */
function endDetached(kernel: Kernel, account: BareJid, error: StreamErrorContent): void {
  for (const resource of [...(kernel.accounts.get(account)?.resources.values() ?? [])]) if (resource.isDetached) kernel.dismiss(resource, error);
}

/** Whether an account can be had by a log-in that has just succeeded. */
export function isBarred(kernel: Kernel, { barred }: Stream, account: BareJid): boolean {
  return barred?.has(account) === true || kernel.accounts.get(account)?.isLeaving === true;
}

/** An account is no more: its sessions end at once, and whoever takes its name finds nothing of it in memory. */
export function expel(kernel: Kernel, account: BareJid): void {
  const { home } = kernel;
  if (home?.owns(account) === false) return kernel.run(home.askAt(account, { type: 'account.expel', account }));
  endSessions(kernel, account, removed);
  // Rooms elsewhere have no time left to say goodbye: the server does, before the name is somebody else's.
  for (const { resource } of [...kernel.streams.values()]) if (resource?.account.jid === account) kernel.wiring.route(resource, { type: 'route.displaced' });
  kernel.accounts.delete(account);
  for (const times of [kernel.lastLogin, kernel.lastUnavailable]) times.take(account);
  kernel.noteDeparture(account);
  partFrom(kernel, account);
  home?.sendToOthers({ type: 'account.gone', account });
  reportRemoval(kernel, { account, outcome: 'removed' });
}

/** Tells whoever watches; in a cluster at every node, since any may have asked for it, or be taking a file of the account. */
export function reportRemoval(kernel: Kernel, removal: Removal): void {
  if (kernel.home === undefined) kernel.onRemoval?.(removal);
  else kernel.home.tell({ op: 'home.bar', ...removal });
}

/** Ends what other users and extensions have of an account that is no more. */
export function partFrom(kernel: Kernel, account: BareJid): void {
  for (const { resources } of kernel.accounts.values()) {
    for (const resource of resources.values()) {
      for (const peer of [...(resource.directed?.keys() ?? [])]) if (parseJid(peer)?.bare === account) endDirected(kernel, resource, peer);
    }
  }
  kernel.extensions.wasRemoved(account);
}
