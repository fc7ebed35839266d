/** What must hold in every schedule of sessions that outlive their streams: T9. The other theorems hold of them as
 *  well. Spec: XEP-0198 §4, §5. @module */
import { isStanza } from '../../../random/world/acknowledging.ts';
import { isAway } from '../../../random/world/transcript.ts';
import type { Acknowledged, Heard } from '../../../random/world/transcript.ts';
import { bareOf } from '../programme.ts';
import type { Run, Session } from '../run.ts';
import type { ScheduleTheorem } from './theorem.ts';

/** The sessions whose clients acknowledge. */
const acknowledgedIn = ({ sessions }: Run): (Session & Acknowledged)[] =>
  sessions.flatMap((session) => (session.acknowledged === undefined ? [] : { ...session, ...session.acknowledged }));

const isGoodbyeOf = (jid: string, { name, from, type }: Heard): boolean =>
  name === 'presence' && from === jid && type === 'unavailable';

const hasHeard = ({ heard }: Session, id: string | undefined, until: number): boolean =>
  heard.some((each) => each.name === 'message' && each.id === id && each.at <= until);

/** T9.a, in both directions. */
export const acknowledgedIsReceived: ScheduleTheorem = {
  name: 'T9.a',
  statement:
    'What counts as received has been heard; what the server says that it has handled has been said, '
    + 'and kept where it is to be kept; neither end refuses an honest count.',
  formula: '□ (acked(s) ⇒ O heard(s)) ∧ □ (h(a) ≤ |said|)',
  spec: ['XEP-0198 §4', 'XEP-0198 §6'],
  fault: ({ run }, premise) => {
    const acknowledging = new Map(acknowledgedIn(run).map((session) => [session.jid, session]));
    for (const { id, fate, routes = [], at } of run.fates) {
      const holders = run.sessions.filter(({ jid }) => routes.includes(jid));
      if (fate !== 'delivered' || !holders.every(({ jid }) => acknowledging.has(jid))) continue;
      premise();
      if (!holders.some((session) => hasHeard(session, id, at)))
        return `message ${id} counts as delivered, and none of ${routes.join()} has heard it`;
    }
    for (const { jid, heard, fault, told } of acknowledging.values()) {
      if (fault !== undefined) return `${jid}: ${fault}`;
      for (const { at, handled } of told) {
        const early = run.fates.find(
          ({ id, fate, to, at: keptAt }) =>
            fate === 'stored'
            && keptAt > at
            && handled.some((xml) => xml.includes(` id="${id}"`))
            && !run.sessions.some(
              ({ jid: other, boundAt = 0, endedAt = Infinity }) =>
                bareOf(other) === bareOf(to) && boundAt <= keptAt && endedAt > at,
            ),
        );
        if (early !== undefined)
          return `the server says that it has handled message ${early.id} of ${jid}, and has not kept it yet`;
      }
      if (heard.some(({ name, xml }) => name === 'error' && xml.includes('handled-count-too-high')))
        return `${jid} has counted right, and is refused`;
    }
    return undefined;
  },
};

/** What the server may put in the place of a stanza that has a number and is not to be heard any more
 *  (XEP-0191 §3.3). */
const isBlank = (xml: string): boolean => /^<message from="[^"@]*"\/>$/.test(xml);

/** T9.b, seen at the server's end; what the client has said goes on in T3 and T4. */
export const goesOn: ScheduleTheorem = {
  name: 'T9.b',
  statement:
    'Over another stream a client hears what it had not, from the first stanza on that is missing, '
    + 'without a gap, a stanza twice or another order, and only then what is new.',
  formula: '□ (resumed(h) ⇒ out = out[0, h) · again(out[h, n)) · new)',
  spec: ['XEP-0198 §5'],
  fault: ({ run }, premise) => {
    for (const { jid, written, returns } of acknowledgedIn(run)) {
      /** In the order of their numbers. */
      let numbered = written.filter(({ at }) => at < (returns[0]?.at ?? Infinity)).map(({ xml }) => xml);
      for (const [place, { at, stream, h }] of returns.entries()) {
        const until = returns[place + 1]?.at ?? Infinity;
        const since = written
          .filter((each) => each.stream === stream && each.at >= at && each.at < until)
          .map(({ xml }) => xml);
        const missing = numbered.slice(h);
        if (missing.length > 0) premise();
        const wrong = missing.findIndex((xml, index) => since[index] !== xml && !isBlank(since[index] ?? ''));
        if (wrong >= 0)
          return (
            `${jid} comes back with ${h} stanzas, `
            + `and has ${since[wrong] ?? 'nothing'} instead of ${missing[wrong]}`
          );
        // Other stanzas may be said again, word for word.
        const again = since
          .slice(missing.length)
          .find((xml) => xml.startsWith('<message') && !isBlank(xml) && numbered.includes(xml));
        if (again !== undefined) return `${jid} comes back, and has ${again} a second time`;
        numbered = [...numbered.slice(0, h), ...since];
      }
    }
    return undefined;
  },
};

/** T9.c: for others it is as if nothing had happened. */
export const nobodyIsTold: ScheduleTheorem = {
  name: 'T9.c',
  statement:
    "While a client is away, it can come back until its time is over or its name is another's, "
    + 'and nobody hears that it has gone.',
  formula: '□ (away(r) ∧ ¬ended(r) ⇒ ¬∃ e : out(e, unavailable(r)))',
  spec: ['XEP-0198 §5', 'DESIGN D6'],
  fault: ({ run }, premise) => {
    for (const session of acknowledgedIn(run)) {
      const { jid, said, endedAt = Infinity, away } = session;
      const isDue =
        run.ranOutAt.includes(endedAt) || run.sessions.some((other) => other.jid === jid && other.boundAt === endedAt);
      if (isAway(session) && endedAt !== Infinity && !isDue)
        return `${jid} is away, and its session ends before its time is over`;
      const isMissed = (at: number): boolean =>
        at < endedAt && away.some(({ from, until }) => from <= at && at < until);
      const isOwn = (at: number): boolean =>
        said.some(
          ({ deed, at: when }) =>
            when <= at && (deed.do === 'unavailable' || (deed.do === 'directed' && !deed.isAvailable)),
        );
      for (const other of run.sessions) {
        if (other.jid === jid) continue;
        if (
          away.some(
            ({ from }) =>
              other.heard.findLast((heard) => heard.from === jid && heard.name === 'presence' && heard.at < from)?.type
              === undefined,
          )
        )
          premise();
        const goodbye = other.heard.find((heard) => isGoodbyeOf(jid, heard) && isMissed(heard.at) && !isOwn(heard.at));
        if (goodbye !== undefined) return `${other.jid} hears that ${jid} has gone, which may come back`;
      }
    }
    return undefined;
  },
};

/** T9.d; that each has one fate is T3. */
export const fatesFirst: ScheduleTheorem = {
  name: 'T9.d',
  statement:
    'When nobody comes back, the messages that were not received '
    + 'go to others before these hear that the resource has gone.',
  formula: '□ (expired(r) ⇒ ∀ m ∈ queue(r) : fate(m) before unavailable(r))',
  spec: ['XEP-0198 §5', 'DESIGN D6'],
  fault: ({ run }, premise) => {
    for (const { jid, endedAt, written, away } of acknowledgedIn(run)) {
      if (away.at(-1)?.until !== Infinity) continue;
      const queued = (heard: Heard): boolean =>
        heard.name === 'message' && written.some(({ xml }) => xml.includes(` id="${heard.id}"`));
      for (const other of run.sessions.filter((each) => each.jid !== jid && bareOf(each.jid) === bareOf(jid))) {
        const then = other.heard.filter(({ at }) => at === endedAt);
        const goodbye = then.findIndex((heard) => isGoodbyeOf(jid, heard));
        if (goodbye < 0 || !then.some(queued)) continue;
        premise();
        if (then.slice(goodbye).some(queued))
          return `${other.jid} hears that ${jid} has gone, and then what was meant for it`;
      }
    }
    return undefined;
  },
};

/** T9.e, for sessions that are resumed and for full JIDs that are bound anew. */
export const oneOwner: ScheduleTheorem = {
  name: 'T9.e',
  statement:
    'One stream has a session, and one session a full JID: '
    + "whoever had it before hears no stanza any more, and can't have it back.",
  formula: '□ ∀ r : |{stream(r)}| ≤ 1',
  spec: ['XEP-0198 §5', 'RFC 6120 §7.7.2.2'],
  fault: ({ run }, premise) => {
    for (const { jid, boundAt = Infinity, heard, strays, returns } of acknowledgedIn(run)) {
      if (returns.length > 0) premise();
      const stray = strays.find(({ name }) => isStanza(name));
      if (stray !== undefined) return `${jid} has another stream, and the old one still gets ${stray.xml}`;
      const successor = run.sessions.find((other) => other.jid === jid && (other.boundAt ?? 0) > boundAt);
      if (successor?.boundAt === undefined) continue;
      premise();
      const late =
        heard.find(({ at, name }) => isStanza(name) && at > (successor.boundAt ?? 0))
        ?? returns.find(({ at }) => at > (successor.boundAt ?? 0));
      if (late !== undefined) return `${jid} is bound anew, and the session before goes on`;
    }
    return undefined;
  },
};
