/** The messages that a room sends in a user's name to somebody who need not be in it: invitations, and their refusals.
 *  Spec: XEP-0045 §7.8.2, §9.5. Not here: what they have to pass (../../routing/gate.ts). @module */
import type { Element } from 'ltx';
import { sourceOf } from '../../kernel/authority.ts';
import { deliver } from '../../kernel/destination.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import { bounce, settle } from '../../messages/fate.ts';
import { authorOf, passGate, type Withheld } from '../../routing/gate.ts';
import type { Jid } from '../../stanzas/jid.ts';
import { payloadOf } from '../../stanzas/restriction.ts';
import type { Received } from './state/room.ts';

export class GatedMessages {
  readonly #kernel: Kernel;
  /** For each received stanza: how many of the messages that it caused are still at the gate, and whether the room has
   *  finished with it. */
  readonly #open = new WeakMap<Received, { count: number; isFinished: boolean }>();

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  send(message: Element, to: Jid, askedBy: Received): void {
    const { stanza, from } = askedBy;
    const open = this.#open.getOrInsertComputed(askedBy, () => ({ count: 0, isFinished: false }));
    open.count += 1;
    const end = (outcome: Element | Withheld): void => {
      if ('reason' in outcome) this.#withhold(message, to, outcome);
      else deliver(this.#kernel, outcome, to);
      open.count -= 1;
      if (open.isFinished) this.finish(askedBy);
    };
    const passing = passGate(this.#kernel, message, authorOf(from, sourceOf(stanza), payloadOf(stanza)), to);
    this.#kernel.run(passing, end, () => end({ reason: { code: 'store-failed' }, isSilent: false }));
  }

  /** Reports a stanza as handled, but only once its messages have passed the gate. Otherwise its sender could get an
   *  acknowledgement for an invitation that is then lost. */
  finish(received: Received): void {
    const open = this.#open.get(received);
    if (open !== undefined && open.count > 0) open.isFinished = true;
    else received.done?.();
  }

  /** Drops or bounces a message that the gate has stopped. A bounced invitation returns to its room, which tells the
   *  inviter. The condition is always `policy-violation`, since some others would make the room remove an occupant. */
  #withhold(message: Element, to: Jid, { reason, isSilent }: Withheld): void {
    if (isSilent) settle(this.#kernel, message, to, { fate: 'dropped', rule: 'a filter has taken it', reason });
    else bounce(this.#kernel, message, to, reason, 'policy-violation');
  }
}
