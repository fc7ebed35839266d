/** What the specification doesn't say of the messages of a schedule: their reported fates, and T1.b. @module */
import type { Heard } from '../../../random/world/transcript.ts';
import { bareOf } from '../programme.ts';
import type { Script, Deed } from '../programme.ts';
import type { Run, Said, Session } from '../run.ts';
import type { ScheduleTheorem } from './theorem.ts';

/** A message that somebody has sent. */
export interface Sent {
  readonly by: Session;
  readonly said: Said;
  readonly to: string;
  readonly type: string;
}

/** All of them. */
export function* sentIn(run: Run): Generator<Sent> {
  for (const by of run.sessions) {
    for (const said of by.said) if (said.deed.do === 'message') yield { by, said, to: said.deed.to, type: said.deed.type };
  }
}

/** The fates of the message itself, without those of an error that answers it. */
export const fatesOf = (run: Run, { said }: Sent): Run['fates'] => run.fates.filter(({ id, type }) => id === said.id && type !== 'error');

interface Hearing {
  readonly by: Session;
  readonly heard: Heard;
}

/** Who heard a message. */
function hearings(run: Run, { said }: Sent): Hearing[] {
  return run.sessions.flatMap((by) => by.heard.filter(({ name, id, type }) => name === 'message' && id === said.id && type !== 'error').map((heard) => ({ by, heard })));
}

/** Whether a message was heard from the store, and not late because a client that had it has not come back (XEP-0198 §5).
 *  @param fatedAt the step that told its fate */
const isFlushed = ({ isDelayed, at }: Heard, fatedAt: number): boolean => isDelayed && at > fatedAt;

/** Adds to a theorem what observers are told. */
export const withFates = (theorem: ScheduleTheorem): ScheduleTheorem => ({
  ...theorem,
  statement: `${theorem.statement} Each accepted message has one reported fate, and is read if that is "delivered".`,
  fault: (evidence, premise) => theorem.fault(evidence, premise) ?? fateFault(evidence.run),
});

function fateFault(run: Run): string | undefined {
  for (const sent of sentIn(run)) {
    const [{ id }, fates] = [sent.said, fatesOf(run, sent).map(({ fate }) => fate)];
    if (run.accepted.has(id) && fates.length !== 1) return `message ${id} has ${fates.length} fates`;
    if (fates[0] === 'delivered' && hearings(run, sent).length === 0) return `message ${id} is delivered to nobody`;
  }
  return undefined;
}

/** Presence that neither opts out nor back in. */
const isPresence = (deed: Deed): boolean => (deed.do === 'available' && deed.priority >= 0) || deed.do === 'unavailable' || deed.do === 'directed';

/** What became of each message as the world saw it. */
const reachOf = (run: Run): Map<string, string> => new Map([...sentIn(run)].map((sent) => {
  const heard = hearings(run, sent);
  return [sent.said.id, fatesOf(run, sent).map(({ fate, at }) => (fate === 'delivered' && heard.every((each) => isFlushed(each.heard, at)) ? 'lost' : fate)).join()];
}));

/** T1.b, between two runs of one schedule. */
export const presenceDecidesNothing: ScheduleTheorem = {
  name: 'T1.b',
  statement: 'Leave out the presence of the recipient, keep the schedule of the rest, and every message is delivered, stored or bounced as before.',
  formula: '∀ w, u, m : reach(w, m) = reach(erase_u(w), m)',
  spec: ['RFC 6121 §1.3', 'RFC 6121 §8.5', 'DESIGN D2'],
  fault: ({ programme: { erased }, run, without }, premise) => {
    if (erased === undefined) return undefined;
    const isErased = ({ jid }: Script, deed: Deed): boolean => bareOf(jid) === erased && isPresence(deed);
    const after = reachOf(without(isErased));
    const before = reachOf(run);
    for (const { said: { id }, to } of sentIn(run)) {
      const reach = before.get(id);
      if (bareOf(to) === erased) premise();
      if (after.get(id) !== reach) return `message ${id} is ${reach || 'without a fate'}, and ${after.get(id) || 'without a fate'} without the presence of ${erased}`;
    }
    return undefined;
  },
};
