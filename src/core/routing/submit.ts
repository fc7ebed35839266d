/** Stanzas that no peer has sent, but an extension or the program around the core. Not here: those that peers send
 *  (streams/receive.ts, federation/). @module */
import type { Element } from 'ltx';
import { accept } from '../messages/accept.ts';
import { invariant } from '../support/invariant.ts';
import { parseJid } from '../stanzas/jid.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { NS } from '../xml/namespaces.ts';
import { maySpeakFor, withSource } from '../kernel/authority.ts';
import { deliver, isLocal } from '../kernel/destination.ts';
import { pack } from '../xml/packed.ts';

/** Sends one on its way, as if somebody at `from` had.
 *  @param stanza with `to`; `from` is the domain unless given
 *  @throws InvariantViolation when it is none, or an address is malformed or somebody else's */
export function submit(kernel: Kernel, stanza: Element): void {
  const { name, attrs } = stanza;
  const from = parseJid(attrs.from ?? kernel.config.domain);
  const to = parseJid(attrs.to ?? '');
  if (attrs.xmlns === NS.client) delete attrs.xmlns;
  invariant(name === 'message' || name === 'presence' || name === 'iq', `<${name}/> is not a stanza`);
  invariant(attrs.xmlns === undefined, `<${name}/> is of ${attrs.xmlns}, not of ${NS.client}`);
  invariant(to !== undefined, `'${attrs.to ?? ''}' is no address to send to`);
  const isOurs = from !== undefined && maySpeakFor(kernel, { source: 'program' }, from);
  invariant(isOurs, `'${attrs.from}' is not an address of this server`);
  withSource(stanza, 'program');
  attrs.from = from.full ?? from.bare;
  attrs.to = to.full ?? to.bare;
  if (kernel.steps.account !== undefined) return kernel.steps.defer(() => submit(kernel, stanza));
  if (name !== 'message' || (isLocal(kernel, to) && to.local === undefined)) return deliver(kernel, stanza, to);
  // What is said in a user's name concerns his clients, and his archive.
  if (kernel.home?.isNeighbour(from) === true) return kernel.home.send(kernel.home.shardOf(from), { type: 'stanza.submit', stanza: pack(stanza) });
  const task = accept(kernel, stanza, to, isLocal(kernel, from) && from.local !== undefined ? { account: from.bare } : undefined);
  if (task !== undefined) kernel.run(task);
}
