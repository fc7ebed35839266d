/** T1.a and T3 for one message: it is missed once the core waits for nothing more, neither for the store nor for a
 *  session of the recipient. Not here: what has become of it (messages.ts). @module */
import { dueTo, reachFault } from '../judges/reach.ts';
import { MOST_WAITING, note } from './message-memory.ts';
import type { Memory, Message, Verdict } from './message-memory.ts';
import type { Sessions } from './sessions.ts';

type Verdicts = Readonly<Record<'reach' | 'fate', Verdict>>;

/** Judges a message while the core is at rest, or leaves it for a session that is awaited. */
export function judgeReach(message: Message, sessions: Sessions, memory: Memory, { reach, fate }: Verdicts): void {
  if (message.isExcused) return;
  const { name, from, account, since } = message;
  // The usual case, which needs no list of resources: only the addressed one has read it.
  if (message.readers.length === 1 && message.readers[0]?.session?.jid === message.to) {
    return void (reach.premises += 1);
  }
  const connected = sessions
    .of(account)
    .filter(({ jid, connectedAt, optedInAt }) => connectedAt < since && (jid === message.to || optedInAt < since))
    .map(({ jid }) => ({ jid, hasOptedOut: false }));
  // Others may get what names a blocked session (decision 0045), but that is no delivery to it.
  const named = sessions.of(account).find(({ jid, connectedAt }) => jid === message.to && connectedAt < since);
  const wasBlocked = named !== undefined && (named.isCongested || named.blockedUntil >= since);
  const readers = message.readers
    .map(({ session }) => session?.jid ?? message.to)
    .filter((jid) => !wasBlocked || jid === message.to);
  if (readers.length === 0 && mayWait(message, sessions, memory)) return;
  if (!message.isAccepted) return;
  const isDue = dueTo(message, connected).length > 0;
  if (isDue) reach.premises += 1;
  const fault = isDue ? reachFault(message, connected, readers) : lossOf(message, sessions, memory);
  if (fault === undefined) return;
  sessions.adopt();
  if (readers.length === 0 && mayWait(message, sessions, memory)) return;
  // The socket of an ended session may still confirm the message, and the next save may store it.
  if (!isDue && (sessions.isSocketAwaited(account) || sessions.unsaved.has(account)))
    return judgeLater(message, memory);
  message.isExcused = true;
  if (isDue) note(reach, fault, message.to);
  else note(fate, `message ${name} ${fault}`, from);
}

/** Whether a session of the recipient is awaited; the message is then judged when that session changes. */
function mayWait(message: Message, sessions: Sessions, memory: Memory): boolean {
  if (!sessions.of(message.account).some(({ isAwaited }) => isAwaited)) return false;
  judgeLater(message, memory);
  return true;
}

function judgeLater(message: Message, { waiting }: Memory): void {
  const list = waiting.get(message.account) ?? [];
  if (list.length < MOST_WAITING) list.push(message);
  waiting.set(message.account, list);
}

/** A message that nobody had to read is stored or bounced. Only a sender who is still here shows a bounce. */
function lossOf(message: Message, sessions: Sessions, memory: Memory): string | undefined {
  const { readers, bouncedOn, isStorable, account, since, sender } = message;
  const isStored =
    (memory.storedAt.get(account) ?? 0) >= since || (memory.loggedAt.get(account) ?? 0) >= message.arrival;
  const isBounced = bouncedOn !== undefined;
  if (readers.length > 0 || isBounced || isStored || !isStorable || sender === undefined) return undefined;
  const isListening =
    sender.connectedAt < since
    && !sessions.guarded.has(sender.account)
    && !sessions.of(sender.account).some(({ isAwaited }) => isAwaited);
  return isListening ? 'is neither written to a client, nor stored, nor bounced' : undefined;
}
