/** What a connection knows of whether its client has read the messages that the kernel has taken. Spec: DESIGN D33. Not
 *  here: what follows for those messages (machines/inbox/receipts.ts). @module */
import type { LineEnd } from '../../../machines/account/session-base.ts';

/** A flood of white space must not become a flood of inputs. */
const REPORT_PAUSE_MS = 1_000;

export class LineState {
  /** The first sign of how the line has ended. */
  end: LineEnd | undefined;
  /** The client was sent messages, and doesn't acknowledge them. */
  isInDoubt = false;
  #reportedAt = -Infinity;

  /** Whether the core is to hear of a sign of life, which then counts as reported.
   *  @param now in milliseconds */
  isReportDue(now: number): boolean {
    if (!this.isInDoubt || now - this.#reportedAt < REPORT_PAUSE_MS) return false;
    this.#reportedAt = now;
    return true;
  }
}
