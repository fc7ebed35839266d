/** What holds of archives and of copies for all clients: T13 of THEOREMS. Not here: that the other theorems hold with
 *  them, too (message.property.ts, blocking.property.ts), archives of rooms. @module */
import * as fc from 'fast-check';
import { bareOf } from '../src/judges/presence.ts';
import { conversations } from './random/arbitrary/history.ts';
import type { Theorem } from './random/theorem.ts';
import { messageIn, refusedIn } from './random/world/copies.ts';
import type { Heard } from './random/world/copies.ts';
import type { Run, SentMessage, Session } from './random/world/run.ts';

/** Whether a message is for archives: it has words, and is for a person. */
const isLasting = ({ type, isTyping }: SentMessage): boolean => isTyping !== true && type !== 'headline';

/** The ids of the messages that an archive ought to have, in the order in which they were sent. */
function dueTo(owner: string, run: Run): readonly string[] {
  const arrived = new Set(
    run.fates
      .filter(({ type, fate }) => type !== 'error' && (fate === 'delivered' || fate === 'stored'))
      .map(({ id }) => id),
  );
  const refused = refusedIn(run);
  return run.messages.flatMap((message, index) => {
    const id = String(index + 1);
    const isFor = bareOf(message.to) === owner ? arrived.has(id) : bareOf(message.by) === owner && !refused.has(id);
    return isLasting(message) && isFor ? [id] : [];
  });
}

const idOf = ({ message }: Heard): string => message.attrs.id ?? '';
const listed = (ids: readonly string[]): string => (ids.length === 0 ? 'none' : ids.join(', '));

/** What a session has heard of messages, errors aside; of all, or of a part. */
const messagesOf = ({ jid, heard }: Session, from = 0, until = Infinity): readonly Heard[] =>
  heard
    .slice(from, until)
    .flatMap((item) => messageIn(item, bareOf(jid)) ?? [])
    .filter(({ message }) => message.attrs.type !== 'error');

/** What is wrong with what a client has found in its archive at the end, and with what it has known before. */
function faultOfReader(reader: Session, run: Run): string | undefined {
  const { jid, heard, readings = [] } = reader;
  const last = readings.at(-1);
  if (last?.until === undefined) return `${jid} can't read its archive`;
  const due = dueTo(bareOf(jid), run);
  const found = messagesOf(reader, last.from, last.until)
    .filter(({ how }) => how === 'archive')
    .map(idOf);
  if (found.toSorted((a, b) => Number(a) - Number(b)).join() !== due.join())
    return `${jid} finds these messages in its archive: ${listed(found)}; and not these: ${listed(due)}`;
  const copiesFrom = heard.findIndex(
    (item) => item !== 'closed' && item.attrs.id === 'carbons' && item.attrs.type === 'result',
  );
  const isUpToDate =
    copiesFrom >= 0 && readings.slice(0, -1).some(({ from, until }) => from > copiesFrom && until !== undefined);
  const known = new Set(messagesOf(reader, 0, last.from).map(idOf));
  const missing = isUpToDate ? due.find((id) => !known.has(id) && run.messages[Number(id) - 1]?.by !== jid) : undefined;
  return missing === undefined
    ? undefined
    : `${jid} has copies, and has read its archive since, and has not heard of message ${missing}`;
}

/** What comes with the identifier of the archive is known again; what is in no archive comes once.
 *  @param idsOf the identifiers in the archives, by owner and message */
function faultOfSession(
  session: Session,
  { messages }: Run,
  idsOf: ReadonlyMap<string, string | undefined>,
): string | undefined {
  const once = new Set<string>();
  for (const heard of messagesOf(session)) {
    const id = idOf(heard);
    const sent = messages[Number(id) - 1];
    const archiveId = idsOf.get(`${bareOf(session.jid)} ${id}`);
    if (sent === undefined) return `${session.jid} hears ${String(heard.message)}, which nobody has sent`;
    if (isLasting(sent) && (archiveId === undefined || heard.archiveId !== archiveId))
      return (
        `${session.jid} hears message ${id} (${heard.how}) with the identifier `
        + `${heard.archiveId ?? 'of nothing'}, which is ${archiveId ?? 'nowhere'} in the archive`
      );
    if (!isLasting(sent) && once.has(id)) return `${session.jid} hears message ${id} twice, and can't tell`;
    once.add(id);
  }
  return undefined;
}

/** T13. */
export const everyDevice: Theorem = {
  name: 'every device has every message',
  statement:
    'A message that was accepted is in the archives of both sides, each once. '
    + 'Every copy that a client hears says under which identifier, and none says so before the archive has it. '
    + 'A client that wants copies and has read its archive since has heard all there is, '
    + 'also what its user has sent from elsewhere.',
  formula:
    '□ ∀ m, u ∈ sides(m) : |{e ∈ archive(u) : e = m}| = 1 ∧ ∀ r ∈ u : '
    + 'out(r, m) ⇒ id(out(r, m)) = id(m, archive(u)) ∧ ◇ (heard(r) ∪ archive(u) = archive(u))',
  spec: ['XEP-0313 §3.5', 'XEP-0313 §6.1', 'XEP-0280 §6', 'XEP-0359 §3'],
  bounds:
    '2 users, 2 resources each, 40 steps, a store that may be slow; '
    + "clients that are cut off and come back, or don't; or blocks instead of both",
  wanted: { archive: {} },
  given: fc.oneof(
    conversations({ steps: 40 }),
    conversations({ steps: 40, slow: false, returns: false, privacy: 'blocks' }),
  ),
  fault: (run) => {
    const { readers = [], tooEarly = [] } = run.archived ?? {};
    if (tooEarly[0] !== undefined) return `a client is told ${tooEarly[0]} before the archive has the message`;
    const idsOf = new Map(
      readers.flatMap((reader) =>
        messagesOf(reader)
          .filter(({ how }) => how === 'archive')
          .map((heard) => [`${bareOf(reader.jid)} ${idOf(heard)}`, heard.archiveId]),
      ),
    );
    return [
      ...readers.map((reader) => faultOfReader(reader, run)),
      ...run.sessions.map((session) => faultOfSession(session, run, idsOf)),
    ].find((fault) => fault !== undefined);
  },
  premise: 'A client hears a message that is in its archive, by itself or as a copy.',
  witness: (run) =>
    run.sessions.reduce(
      (sum, session) =>
        sum + messagesOf(session).filter(({ how, archiveId }) => how !== 'archive' && archiveId !== undefined).length,
      0,
    ),
};
