/** Records who has received a message that goes to several clients of an account, so that it is decided about again
 *  exactly when none of them has it and none will. Spec: XEP-0198 §4, DESIGN D11. Not here: the decision (deliver.ts),
 *  what a dead socket gives back (congested.ts). @module */
import type { Kernel } from '../kernel/kernel.ts';
import { whenSent } from '../kernel/write.ts';
import type { Notice, OwedMessage, Receipt } from '../state/outbox.ts';
import type { Resource } from '../state/resources.ts';
import { detached } from '../xml/detached.ts';
import type { About } from './fate.ts';
import { reportReturn } from './report.ts';

/** So many records, or characters of them, gather for one socket before the core asks whether they have left. */
const MOST_RECORDS = 64;
const MOST_CHARACTERS = 32_768;

/** What is kept of a message until somebody has received it: no more than it takes to decide again, and to report its
 *  fate. */
export interface UnderWay extends OwedMessage {
  readonly about: About;
}

/** Sets a message aside, unless a client with available presence has received it or still may.
 *  @param by the clients that have received it
 *  @param open those that still may
 *  @returns whether it has */
export type SetAside = (by: readonly Resource[], open: readonly Resource[]) => boolean;

/** What follows from the receipts of one message. */
export interface Outcome {
  /** Its fate is reported when it is written, and not with the first receipt. */
  readonly isReported: boolean;
  /** A client has received it while it had no fate. */
  readonly received: (by: Resource) => void;
  /** Some clients have received it, and none of the others will say so soon: it can be set aside. */
  readonly setAside: SetAside | undefined;
  /** Nobody has received it, and nobody will. */
  readonly lost: () => void;
}

/** The receipt for a route, which also spares its device a push notification when the message is acknowledged. */
export const tracked = <R extends Receipt | undefined>(
  { push }: Resource,
  notice: Notice | undefined,
  receipt: R,
): Receipt | R => (push === undefined || notice === undefined ? receipt : push.track(notice, receipt));

/** The clients that get one message, itself or as a carbon. */
export class Recipients {
  readonly #kernel: Kernel;
  readonly #message: OwedMessage;
  readonly #outcome: Outcome;
  /** Those that may still receive it. */
  readonly #open: Set<Resource>;
  /** Those that have acknowledged it, or don't acknowledge and have it in their socket. */
  #receivers: readonly Resource[] = [];
  #isReported: boolean;
  /** Those that the copy aside names as having had it; undefined while there is no copy. */
  #asideBy: readonly Resource[] | undefined;

  constructor(kernel: Kernel, routes: readonly Resource[], message: OwedMessage, outcome: Outcome) {
    this.#kernel = kernel;
    this.#message = { ...message, isForAside: outcome.setAside !== undefined, isReceived: false };
    this.#outcome = outcome;
    this.#isReported = outcome.isReported;
    this.#open = new Set(routes);
  }

  /** The receipt of one route.
   *  @param xml what that route is sent */
  receiptOf(route: Resource, xml: string): Receipt {
    const receipt: Receipt = (isReceived) => {
      if (isReceived && route.outbox === undefined) this.#noteWritten(route, xml);
      this.#settle(route, isReceived);
    };
    receipt.message = this.#message;
    return tracked(route, this.#message.notice, receipt);
  }

  #settle(route: Resource, isReceived: boolean): void {
    this.#open.delete(route);
    if (isReceived) this.#receivers = [...this.#receivers, route];
    this.#message.isReceived = this.#receivers.length > 0;
    if (this.#receivers.length === 0) return this.#open.size === 0 ? this.#outcome.lost() : undefined;
    if (!this.#isReported) {
      this.#isReported = true;
      this.#outcome.received(route);
    }
    this.#trySetAside();
  }

  #trySetAside(): void {
    const { setAside } = this.#outcome;
    if (setAside === undefined || this.#asideBy !== undefined || this.#receivers.length === 0) return;
    const open = [...this.#open];
    const isDue = open.every(({ isHeldBack, isDetached }) => isHeldBack || isDetached);
    if (isDue && setAside(this.#receivers, open)) this.#asideBy = this.#receivers;
  }

  /** The message has not left the socket of a route after all.
   *  @returns the message, when no other client has it or may get it */
  #revoke(route: Resource): OwedMessage | undefined {
    this.#receivers = this.#receivers.filter((each) => each !== route);
    this.#message.isReceived = this.#receivers.length > 0;
    if (this.#receivers.length + this.#open.size === 0) return this.#message;
    // A message that nobody has waits again, and its next receipt is its fate.
    this.#isReported = this.#message.isReceived;
    reportReturn(this.#kernel, this.#message, route, !this.#isReported);
    // The next session under its name would be spared a copy that names it, so there must be another.
    if (this.#asideBy?.includes(route) === true) this.#asideBy = undefined;
    this.#trySetAside();
    return undefined;
  }

  #noteWritten(route: Resource, xml: string): void {
    const written = (route.written ??= { records: [], length: 0, isConfirming: false });
    written.records.push({ xml: detached(xml), revoke: () => this.#revoke(route) });
    written.length += xml.length;
    if (written.records.length >= MOST_RECORDS || written.length >= MOST_CHARACTERS) confirm(this.#kernel, route);
  }
}

/** Forgets the records of a socket once their messages have left the process. */
function confirm(kernel: Kernel, route: Resource): void {
  const { written } = route;
  if (written === undefined || written.isConfirming) return;
  const count = written.records.length;
  written.isConfirming = true;
  whenSent(kernel, route, (isSent) => {
    written.isConfirming = false;
    if (!isSent) return;
    for (const { xml } of written.records.splice(0, count)) written.length -= xml.length;
    if (written.records.length === 0) route.written = undefined;
  });
}
