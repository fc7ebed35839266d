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
import { perCore } from '../kernel/per-core.ts';
import { isForArchive } from '../messages/reach.ts';
import { OrderedQueue } from '../support/ordered-queue.ts';
import type { QueueState } from '../support/ordered-queue.ts';
import type { Jid } from '../stanzas/jid.ts';

/** A message in a user's name for another server or home. */
interface Outgoing {
  readonly message: Element;
  readonly from: Jid;
  readonly to: Jid;
}

/** By sender and recipient, the messages that are being written to the sender's archive, and those behind them. */
const conversationsOf = perCore(() => new Map<string, QueueState<Outgoing>>());
const keyOf = ({ from, to }: Outgoing): string => `${from.bare} ${to.bare}`;

/** Keeps the order of outgoing messages (RFC 6120 §10.1). They pass no inbox here, so a message that is not archived
 *  would otherwise overtake one that waits for the archive. */
const outgoing = new OrderedQueue<Kernel, QueueState<Outgoing>, Outgoing>({
  mayBegin: (kernel, { tasks }, { message }) => tasks === 0 || isForArchive(kernel, message),
  begin(kernel, state, item) {
    const isArchived = isForArchive(kernel, item.message);
    const task = accept(kernel, item.message, item.to, { account: item.from.bare });
    if (task === undefined) return;
    if (!isArchived) return kernel.run(task);
    const conversations = conversationsOf(kernel).set(keyOf(item), state);
    const done = (): void => {
      state.tasks -= 1;
      outgoing.drain(kernel, state);
      if (state.tasks === 0) conversations.delete(keyOf(item));
    };
    state.tasks += 1;
    kernel.run(task, done, done);
  },
});

function sendInOrder(kernel: Kernel, item: Outgoing): void {
  const state = conversationsOf(kernel).get(keyOf(item));
  outgoing.add(kernel, state ?? { queue: [], tasks: 0, isStoring: false, isProceeding: false, isPaused: false }, item);
}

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
  const isOfUser = isLocal(kernel, from) && from.local !== undefined;
  if (isOfUser && !isLocal(kernel, to)) return sendInOrder(kernel, { message: stanza, from, to });
  const task = accept(kernel, stanza, to, isOfUser ? { account: from.bare } : undefined);
  if (task !== undefined) kernel.run(task);
}
