/** What a server may and must take back of the messages that only a socket has confirmed, when that socket's line
 *  dies. Spec: DESIGN D22, D33. Not here: the verdicts on a loss (custody.ts) and on a repetition (order.ts).
 *  @module */
import type { Message, Moment, Premises } from './log.ts';
import type { Session } from './sessions.ts';

/** A sign of life may have crossed what is younger than this. It covers what is twice as old. */
const MARGIN_MS = 5_000;
/** A login without presence is in doubt for at most so long: the sum of its timers. */
const LOGIN_MS = 63_000;

/** A stanza that was written to a client. */
interface Written {
  readonly item: { readonly message: Message; readonly isError: boolean };
  readonly session: Session;
  /** When it has left the process, towards a client without acknowledgements. */
  readonly flushed?: Moment;
}

/** The last time at which a line that has died may have worked. A dead line may answer a message with a reset, and an
 *  older message would have caused that sooner.
 *  @returns undefined if the line works, or has ended in order */
function lastSignOf({ lineEnd, released, heard, begun }: Session): Moment | undefined {
  if (lineEnd === 'reset') return released;
  return lineEnd === 'silence' ? (heard ?? begun) : undefined;
}

/** Whether the end of a line may have taken the receipt of a copy back. */
export function mayBeReopened({ hasArchive, timerLatenessMs }: Premises, { item, session, flushed }: Written): boolean {
  const [sign, { begun, firstPresence }] = [lastSignOf(session), session];
  if (sign === undefined || flushed === undefined) return false;
  const isInLogin = ({ step, at }: Moment): boolean =>
    step <= (firstPresence?.step ?? Infinity) && at - begun.at <= LOGIN_MS + 3 * timerLatenessMs;
  if (!item.message.isLasting || !hasArchive) return isInLogin(session.released ?? sign);
  return isInLogin(sign) || sign.at - flushed.at <= 2 * (MARGIN_MS + timerLatenessMs);
}

/** Whether it has surely done so, and no failure can have undone that.
 *  @param way the failures that have touched the message */
export function mustBeReopened(
  { hasArchive, failures }: Premises,
  way: { failureOf(kind: 'store'): unknown },
  { item: { message, isError }, session, flushed }: Written,
): boolean {
  const sign = lastSignOf(session);
  if (sign === undefined || flushed === undefined || isError || !message.isLasting || !hasArchive) return false;
  const failure = way.failureOf('store') ?? failures.find(['crash', 'store', 'clock'], [message.to], flushed.at);
  return failure === undefined && sign.at - flushed.at < MARGIN_MS;
}
