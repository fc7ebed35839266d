/** What must hold of messages in every schedule: T1.a, T1.b, T1.e, T3 and T4. A message counts as accepted from
 *  the step that takes it in to the step that tells its fate; what the store is doing meanwhile is the
 *  schedule's affair. @module */
import { Ledger } from '../../../../src/judges/ledger.ts';
import { OrderJudge } from '../../../../src/judges/order.ts';
import { dueTo, reachFault } from '../../../../src/judges/reach.ts';
import { isAway } from '../../../world/transcript.ts';
import type { Heard } from '../../../world/transcript.ts';
import { bareOf, siteOf } from '../programme.ts';
import type { Script, Deed } from '../programme.ts';
import { isEndedByServer } from '../run.ts';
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

/** Whether the server can know that somebody has heard something: of a client that acknowledges, once it has done so. */
const isKnown = ({ by, heard }: Hearing): boolean => by.acknowledged === undefined || by.heard.indexOf(heard) < by.acknowledged.confirmed;

/** Whether a resource has heard of itself that it is available: its own presence comes back to it. */
const isShowing = ({ jid }: Session, { name, from, type }: Heard): boolean => name === 'presence' && from === jid && type === undefined;

/** Whether it was available when it heard something. */
const wasShown = ({ by, heard }: Hearing): boolean => {
  const last = by.heard.slice(0, by.heard.indexOf(heard)).findLast(({ name, from }) => name === 'presence' && from === by.jid);
  return last !== undefined && isShowing(by, last);
};

const isNegative = (deed: Deed): boolean => deed.do === 'available' && deed.priority < 0;

/** The resources that could have got a message all the time from its acceptance to its fate. */
function eligibleFor(run: Run, { said, to }: Sent, fatedAt: number): Session[] {
  return run.sessions.filter((session) => bareOf(session.jid) === bareOf(to)
    && session.boundAt !== undefined && session.boundAt < said.at && (session.endedAt ?? Infinity) > fatedAt
    && (session.jid === to || !session.said.some(({ at, deed }) => at <= fatedAt && isNegative(deed))));
}

/** The resources that had opted out all the time, as they had heard themselves. */
function optedOut(run: Run, { said, to }: Sent, fatedAt: number): string[] {
  return run.sessions.filter((session) => {
    const last = session.said.findLast(({ at, deed }) => at <= fatedAt && (deed.do === 'available' || deed.do === 'unavailable'));
    return session.jid !== to && last !== undefined && isNegative(last.deed)
      && session.heard.some(({ name, from, at }) => name === 'presence' && from === session.jid && at >= last.at && at < said.at);
  }).map(({ jid }) => jid);
}

/** T1.a: the message reaches who is there. */
export const reachesEligible: ScheduleTheorem = {
  name: 'T1.a',
  statement: 'A chat or normal message to a user with an eligible resource is delivered to one; to the full JID of a connected resource, exactly there; and to the bare JID never to one that has opted out.',
  formula: '□ (in(x, m) ∧ to(m) = u ∧ Elig(u) ≠ ∅ ⇒ ◇ ∃ r ∈ Elig(u) : out(r, m))',
  spec: ['RFC 6121 §8.5.2', 'RFC 6121 §8.5.3', 'DESIGN D3'],
  fault: ({ run }, premise) => {
    for (const sent of sentIn(run)) {
      const [fate] = fatesOf(run, sent);
      const isToBare = !sent.to.includes('/');
      if (fate === undefined || (sent.type !== 'chat' && sent.type !== 'normal')) continue;
      const connected = [
        ...eligibleFor(run, sent, fate.at).map(({ jid }) => ({ jid, hasOptedOut: false })),
        ...(isToBare ? optedOut(run, sent, fate.at) : []).map((jid) => ({ jid, hasOptedOut: true })),
      ];
      const heardBy = hearings(run, sent).filter(({ heard }) => !isFlushed(heard, fate.at)).map(({ by }) => by.jid);
      const [due] = dueTo(sent, connected);
      if (due !== undefined) premise();
      const fault = reachFault({ ...sent, id: sent.said.id }, connected, heardBy);
      if (fault !== undefined) return fault;
      if (due !== undefined && fate.fate !== 'delivered') {
        return `message ${sent.said.id} is ${fate.fate}, though ${due} was there`;
      }
    }
    return undefined;
  },
};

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

/** Whether its recipient has read a message in the archive: it need not have it from the store (XEP-0313 §7). */
const isRead = (run: Run, { said: { id }, to }: Sent): boolean =>
  run.sessions.some(({ jid, heard }) => bareOf(jid) === bareOf(to) && heard.some(({ xml }) => xml.includes('<result ') && xml.includes(` id="${id}"`)));

/** What the clients alone can tell is wrong: one of them hears a message twice, or its sender two errors for it. */
function repetitionFault(run: Run, sent: Sent): string | undefined {
  const { id } = sent.said;
  // A client may have heard what it never acknowledged, and what is bounced for that reason (XEP-0198 §5).
  const [readings, bounces] = [new Ledger(), new Ledger()];
  for (const ledger of [readings, bounces]) ledger.accepted(id);
  const errors = sent.by.heard.filter((heard) => heard.name === 'message' && heard.id === id && heard.type === 'error');
  return [
    ...hearings(run, sent).map(({ by }) => readings.read(`${by.jid} (session ${run.sessions.indexOf(by) + 1})`, id)),
    ...errors.map(() => bounces.bounced(id)),
  ].find((fault) => fault !== undefined);
}

/** What contradicts the fate of a message. */
function ledgerFault(run: Run, sent: Sent, fate: string, fatedAt: number): string | undefined {
  const heard = hearings(run, sent);
  const live = heard.filter((each) => !isFlushed(each.heard, fatedAt));
  const flushed = heard.filter((each) => isFlushed(each.heard, fatedAt));
  const kept = [...run.kept.values()].flat().filter((id) => id === sent.said.id).length;
  if (fate === 'delivered' ? live.length === 0 : live.some(isKnown)) return `is ${fate} and heard live by ${live.length}`;
  const mayBeAside = fate === 'delivered' && kept < 2 && !live.some((hearing) => hearing.by.jid === sent.to || wasShown(hearing));
  if (fate === 'stored' ? (kept + flushed.length === 0 && !isRead(run, sent)) || kept > 1 : kept + flushed.length > 0 && !mayBeAside) return `is ${fate}, flushed to ${flushed.length} and kept ${kept} times`;
  const { unsent, store } = run.failures;
  // What has not left the process, or is not forgotten, is delivered again rather than lost.
  if (store + unsent === 0 && kept > 0 && flushed.some(wasShown)) return 'is flushed, and kept';
  return undefined;
}

/** Whether its client has not heard that it was handled, and does not come back to say it again (XEP-0198 §5). */
const isUnsaid = ({ by, said: { id } }: Sent): boolean => isAway(by) && by.acknowledged?.counts.left.some((xml) => xml.includes(` id="${id}"`)) === true;

function bounceFault(run: Run, { by, said, to }: Sent, fate: string, fatedAt: number): string | undefined {
  const isError = ({ name, id, type }: Heard): boolean => name === 'message' && id === said.id && type === 'error';
  const errors = by.heard.filter(isError).length;
  // An error from another server has to arrive before its recipient goes.
  const dueAt = run.routed.some(({ id }) => id === said.id) && siteOf(by.jid) !== siteOf(to)
    ? run.arrived.find(isError)?.at ?? Infinity
    : fatedAt;
  const isOwed = fate === 'bounced' && (by.endedAt ?? Infinity) > dueAt && !isAway(by);
  if (isOwed && errors !== 1) return `is bounced, and its sender hears ${errors} errors`;
  return fate !== 'bounced' && errors > 0 ? `is ${fate}, and its sender hears an error` : undefined;
}

/** T3: the ledger is balanced. */
export const oneFate: ScheduleTheorem = {
  name: 'T3',
  statement: 'A message that was accepted is delivered, stored, bounced or dropped by a rule: one of these, once, and in truth; what is stored is flushed or kept; so may be what only resources without available presence have had; no error is answered.',
  formula: '□ ∀ m : ◇ (live(m) ⊻ stored(m) ⊻ bounced(m) ⊻ dropped(m)) ∧ #store(m) = #flush(m) + [m in store]',
  spec: ['RFC 6121 §8.5', 'RFC 6120 §8.3.1', 'DESIGN D7'],
  fault: ({ run }, premise) => {
    for (const sent of sentIn(run)) {
      const [fate, ...more] = fatesOf(run, sent);
      const handed = run.routed.filter(({ id, type }) => id === sent.said.id && type !== 'error').length;
      if (handed > 1) return `message ${sent.said.id} is handed over ${handed} times`;
      // What waits on a stream that the server ends was never accepted, nor was what a client could not say.
      const isUnread = fate === undefined && handed === 0 && (isEndedByServer(sent.by) || isUnsaid(sent));
      premise();
      if (!isUnread && (fate === undefined || more.length > 0)) return `message ${sent.said.id} has the fates ${[fate, ...more].map((each) => each?.fate ?? 'none').join(', ')}`;
      const fault = ledgerFault(run, sent, fate?.fate ?? 'not read', fate?.at ?? Infinity) ?? bounceFault(run, sent, fate?.fate ?? 'not read', fate?.at ?? 0);
      if (fault !== undefined) return `message ${sent.said.id} ${fault}`;
      const repetition = repetitionFault(run, sent);
      if (repetition !== undefined) return repetition;
    }
    const answered = run.fates.find(({ type, fate }) => type === 'error' && (fate === 'bounced' || fate === 'stored'));
    return answered === undefined ? undefined : `an error about message ${answered.id} is ${answered.fate}`;
  },
};

/** T3 between two servers. */
export const oneFateAcross: ScheduleTheorem = {
  ...oneFate,
  statement: 'A message for another server is handed over once and has its fate there, or is bounced here: one of these, once, and in truth, though the line breaks under it. No error is answered.',
  formula: '□ ∀ m : ◇ (live(m) ⊻ stored(m) ⊻ bounced(m) ⊻ dropped(m))',
  spec: ['XEP-0198 §5', 'RFC 6120 §8.3.3.16', 'RFC 6120 §8.3.3.17', 'RFC 6120 §10.4', 'DESIGN D7'],
};

/** T3, of what nobody has had who has shown itself. */
export const keptForShown: ScheduleTheorem = {
  name: 'T3.aside',
  statement: 'A message to a user that only resources without available presence have had is kept until one becomes available, which has it then unless it has had it already; and one that comes again under its name does not have it again.',
  formula: '□ (out(r, m) ∧ m ∉ store ⇒ ∃ r′ : ◇ out(r′, m) ∧ ◇ shown(r′))',
  spec: ['DESIGN D10', 'XEP-0160 §2'],
  fault: ({ programme, run }, premise) => {
    if (programme.setsAside !== true || run.failures.store + run.failures.unsent > 0) return undefined;
    for (const sent of sentIn(run)) {
      const [fate] = fatesOf(run, sent);
      const isMeant = (sent.type === 'chat' || sent.type === 'normal') && !sent.to.includes('/') && (fate?.fate === 'delivered' || fate?.fate === 'stored');
      if (!isMeant) continue;
      const heard = hearings(run, sent);
      const isKept = run.kept.get(sent.to)?.includes(sent.said.id) === true;
      // Who comes again under its name counts as the same.
      const hasTaken = ({ by: { jid }, heard: { at } }: Hearing): boolean => run.sessions.some((by) => by.jid === jid && by.heard.some((item) => isShowing(by, item) && item.at >= at));
      if (heard.length > 0 && !heard.some((hearing) => wasShown(hearing) || hasTaken(hearing))) {
        premise();
        if (!isKept) return `message ${sent.said.id} is gone, and only ${heard.map(({ by }) => by.jid).join()} had it, without available presence`;
      }
      const waiting = run.sessions.find((session) => isKept && bareOf(session.jid) === sent.to && isThereAtTheEnd(session));
      if (waiting !== undefined) return `message ${sent.said.id} is kept, though ${waiting.jid} is available`;
      const again = heard.find((hearing) => heard.some(({ by, heard: { at } }) =>
        by !== hearing.by && by.jid === hearing.by.jid && run.restedAt.some((rest) => rest >= at && rest < (hearing.by.boundAt ?? 0))));
      if (again !== undefined) return `message ${sent.said.id} is heard by ${again.by.jid} twice`;
    }
    return undefined;
  },
};

/** The first message behind a session's first presence, if it is stamped and another name has had it without presence
 *  before (DESIGN D19). */
function firstPassedOver(run: Run, session: Session): Heard | undefined {
  const shown = session.heard.findIndex((heard) => isShowing(session, heard));
  const first = shown === -1 ? undefined : session.heard.slice(shown).find(({ name }) => name === 'message');
  const hasKept = (by: Session): boolean =>
    by.jid !== session.jid
    && by.heard.some((heard) => heard.id === first?.id && heard.at < first.at && !wasShown({ by, heard }));
  return first?.isDelayed === true && run.sessions.some(hasKept) ? first : undefined;
}

/** Whether a resource was available for messages when everything had come to an end. */
function isThereAtTheEnd(session: Session): boolean {
  return lastPresenceOf(session)?.do === 'available' && staysEligible(session);
}

const lastPresenceOf = ({ said }: Session): Deed | undefined =>
  said.findLast(({ deed }) => deed.do === 'available' || deed.do === 'unavailable')?.deed;

/** T1.e, where the programme lets time pass. */
export const storedNeedNoPresence: ScheduleTheorem = {
  name: 'T1.e',
  statement: 'A stored message is read if a resource of its recipient stays and takes messages, whatever its presence.',
  formula: '□ (stored(m) ∧ ◇□ eligible(r) ⇒ ◇ ∃ r′ : out(r′, m))',
  spec: ['DESIGN D17', 'RFC 6121 §1.3'],
  fault: ({ programme, run }, premise) => {
    if (programme.mayExpire !== 'wait') return undefined;
    for (const sent of sentIn(run)) {
      const staying = run.sessions.find((session) => bareOf(session.jid) === sent.to && staysEligible(session));
      if (staying === undefined || fatesOf(run, sent)[0]?.fate !== 'stored') continue;
      premise();
      if (hearings(run, sent).length === 0) return `message ${sent.said.id} waits for the presence of ${staying.jid}`;
    }
    return undefined;
  },
};

/** Whether only the end of the programme has closed a session, and it had not opted out then. */
function staysEligible(session: Session): boolean {
  const [presence, last] = [lastPresenceOf(session), session.said.at(-1)];
  return (presence === undefined || !isNegative(presence)) && last?.id === '' && last.deed.do === 'close';
}

/** T4, with the store in play. */
export const inOrder: ScheduleTheorem = {
  name: 'T4',
  statement: 'What one stream sends to one account comes out of each of its streams in that order, stored and live mixed, to the bare and to the full JID; unless the account holds messages back itself by a negative priority, a client that had them does not come back, or the store fails.'
    + ' Kept messages that a client has passed over come with its first presence, and the order begins anew there.',
  formula: '□ ∀ i, u : in(i, s₁) before in(i, s₂) ⇒ out(s₁) before out(s₂)',
  spec: ['RFC 6120 §10.1'],
  fault: ({ run }, premise) => {
    if (run.failures.store > 0) return undefined;
    const order = new OrderJudge();
    for (const { by, said } of sentIn(run)) order.sent(String(run.sessions.indexOf(by)), said.id);
    const opted = new Set(run.sessions.filter(({ said }) => said.some(({ deed }) => isNegative(deed))).map(({ jid }) => bareOf(jid)));
    const left = new Set(run.sessions.filter(isAway).map(({ jid }) => bareOf(jid)));
    for (const session of run.sessions.filter(({ jid }) => !opted.has(bareOf(jid)))) {
      let reader = `${session.jid} (session ${run.sessions.indexOf(session) + 1})`;
      const passedOver = firstPassedOver(run, session);
      for (const heard of session.heard) {
        const { name, type, id, isDelayed } = heard;
        if (heard === passedOver) reader += ', once available,';
        if (name !== 'message' || type === 'error' || (isDelayed && left.has(bareOf(session.jid)))) continue;
        const { premises } = order;
        const fault = order.read(reader, id);
        if (order.premises > premises) premise();
        if (fault !== undefined) return fault;
      }
    }
    return undefined;
  },
};
