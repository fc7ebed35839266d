/** The stanzas that wait for a link to another server, in their order.
 *  Spec: RFC 6120 §10.1. Not here: when they go out (link.ts), what becomes of those that were on their way when a stream was lost
 *  (repetition.ts). @module */
import type { StanzaErrorCondition } from '../../../../../machines/vocabulary.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import type { FateReason } from '../../../kernel/reason.ts';
import { StanzaError } from '../../../stanzas/error.ts';
import { serialize } from '../../../xml/writer.ts';
import { unacknowledgedLimitOf } from '../acknowledgements.ts';
import { isRequest } from '../answers.ts';
import type { Answers } from '../answers.ts';
import { refuse } from '../outbound-stanza.ts';
import type { OutboundStanza, Sender } from '../outbound-stanza.ts';
import { SAFE_BYTES } from './peer-limits.ts';
import { sortLost } from './repetition.ts';
import { errorInPlaceOf } from './substitute.ts';

const byNumber = (a: OutboundStanza, b: OutboundStanza): number => a.number - b.number;

/** What waits for one link, and where it goes. */
export class LinkQueue implements Sender {
  readonly #kernel: Kernel;
  readonly #limit: number;
  readonly #isToSibling: boolean;
  readonly #answers: Answers;
  readonly proceed: () => void;
  #waiting: OutboundStanza[] = [];
  /** What was on its way over a stream that is gone. */
  #returned: OutboundStanza[] = [];
  /** The waiting stanzas that came while the other server was reading earlier ones, each with its characters. */
  readonly #backlog = new Map<OutboundStanza, number>();
  #backlogLength = 0;

  /** @param limit how many stanzas may wait, unless they are for a sibling */
  constructor(kernel: Kernel, limit: number, isToSibling: boolean, answers: Answers, proceed: () => void) {
    this.proceed = proceed;
    this.#kernel = kernel;
    this.#answers = answers;
    this.#limit = isToSibling ? Infinity : limit;
    this.#isToSibling = isToSibling;
  }

  /** How much waits. */
  get length(): number {
    return this.#waiting.length;
  }

  /** All that waits, in its order. */
  get stanzas(): readonly OutboundStanza[] {
    return [...this.#returned, ...this.#waiting];
  }

  /** Keeps a stanza behind the others; one too many goes back.
   *  @returns whether it waits */
  add(outbound: OutboundStanza): boolean {
    const hasRoom = this.#waiting.length - this.#backlog.size < this.#limit;
    if (hasRoom) this.#waiting.push(outbound);
    else this.#refuseExcess(outbound, this.#limit);
    return hasRoom;
  }

  /** Queues a stanza for a server that reads slowly. One message in a large room makes thousands of stanzas, so the
   *  limit counts characters. Large stanzas may fill only half of it, so that a flood of pictures leaves room for
   *  chat. */
  addToBacklog(outbound: OutboundStanza): void {
    const { stanza } = outbound;
    const { length } = serialize(stanza);
    const limit = unacknowledgedLimitOf(this.#kernel.config);
    if (this.#backlogLength < (length > SAFE_BYTES ? limit / 2 : limit)) {
      this.#waiting.push(outbound);
      this.#backlog.set(outbound, length);
      this.#backlogLength += length;
    } else if (stanza.name === 'iq' && stanza.attrs.type === 'result' && length > SAFE_BYTES) {
      const error = new StanzaError('resource-constraint', 'Too much waits for your server to read it.');
      this.addToBacklog({ ...outbound, stanza: errorInPlaceOf(stanza, error) });
    } else this.#refuseExcess(outbound, limit);
  }

  #refuseExcess(outbound: OutboundStanza, limit: number): void {
    const reason = { code: 'link-queue-full', domain: outbound.to.domain, limit } as const;
    refuse(this.#kernel, outbound, 'resource-constraint', reason);
  }

  #removeFromBacklog(outbound: OutboundStanza): void {
    this.#backlogLength -= this.#backlog.get(outbound) ?? 0;
    this.#backlog.delete(outbound);
  }

  takeBack(stanzas: readonly OutboundStanza[]): void {
    this.#returned = [...this.#returned, ...stanzas];
  }

  /** Puts what was taken back in front of what waits; what does not go out once more goes back to who has sent it.
   *  @param isRefused the other server has ended the stream because of something that it has read */
  restore(isRefused = false): void {
    const { again, failed } = sortLost(this.#returned.sort(byNumber), isRefused, this.#isToSibling);
    this.#returned = [];
    this.#waiting = [...again, ...this.#waiting];
    for (const outbound of failed) this.giveUp(outbound);
  }

  giveUp(outbound: OutboundStanza): void {
    if (isRequest(outbound.stanza) && !this.#answers.giveUp(outbound.stanza)) return;
    refuse(this.#kernel, outbound, 'remote-server-timeout', { code: 'link-lost', domain: outbound.to.domain });
  }

  /** Puts goodbyes that were kept among what waits, each in its former place. They don't count against the limit. */
  merge(goodbyes: readonly OutboundStanza[]): void {
    if (goodbyes.length > 0) this.#waiting = [...goodbyes, ...this.#waiting].sort(byNumber);
  }

  /** Passes the waiting stanzas to `take`, including those that are added meanwhile, until it refuses one. */
  drain(take: (outbound: OutboundStanza) => boolean): void {
    while (this.#waiting.length > 0) {
      const waiting = this.#waiting.splice(0);
      for (const [index, outbound] of waiting.entries()) {
        if (!take(outbound)) return void (this.#waiting = waiting.slice(index).concat(this.#waiting));
        this.#removeFromBacklog(outbound);
      }
    }
  }

  /** Sends back all that waits. What is added meanwhile waits for the next time. */
  refuse(condition: StanzaErrorCondition, reason: FateReason): void {
    this.#backlog.clear();
    this.#backlogLength = 0;
    for (const outbound of this.#waiting.splice(0)) refuse(this.#kernel, outbound, condition, reason);
  }
}
