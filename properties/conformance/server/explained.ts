/** The theorems of the core as a profile has them. The judges are the same. Each counts only the cases in which a
 *  server could have failed, and says which stanza is at fault. @module */
import { Element } from 'ltx';
import { OrderJudge } from '../../../src/judges/order.ts';
import { bareOf } from '../../../src/judges/presence.ts';
import type { History } from '../../random/arbitrary/history.ts';
import { turnsOf } from '../../random/arbitrary/turns.ts';
import * as messages from '../../message.property.ts';
import * as presence from '../../presence.property.ts';
import type { Theorem } from '../../random/theorem.ts';
import type { Run, Session } from '../../random/world/run.ts';
import { afterClosing, leaked, noEcho, notTold, overtaken, repeated, wrongOutcome } from './discrepancy.ts';
import type { ServerTheorem } from './server-theorem.ts';
import { courseOf } from './situation.ts';

export const stanzasOf = ({ heard }: Session, name: 'message' | 'presence'): Element[] =>
  heard.filter((item) => item !== 'closed').filter((item) => item.name === name && item.attrs.type !== 'error');

/** What a session has read up to its first fault, for a theorem that judges each session by itself. */
function untilFault({ fault }: Theorem, run: Run, history: History): Session | undefined {
  return run.sessions
    .flatMap(({ jid, heard }) => heard.map((_, index) => ({ jid, heard: heard.slice(0, index + 1) })))
    .find((session) => fault({ ...run, sessions: [session] }, history, []) !== undefined);
}

export const oneFate: ServerTheorem = {
  ...messages.oneFate,
  key: 'once',
  counts: 'messages that were delivered, stored or returned',
  witness: ({ fates }) => fates.filter(({ fate }) => fate !== 'dropped').length,
  explain(run, history) {
    const isFaultUpTo = (id: number) =>
      messages.oneFate.fault({ ...run, messages: run.messages.slice(0, id) }, history, []);
    const message = courseOf(history).find(({ id }) => isFaultUpTo(id));
    return message && wrongOutcome(run, message);
  },
};

export const inOrder: ServerTheorem = {
  ...messages.inOrder,
  key: 'order',
  counts: 'messages that a client has read behind another of the same sender',
  premise: 'A client reads two messages of one sender.',
  witness(run) {
    const judge = new OrderJudge();
    for (const [index, { by, to }] of run.messages.entries()) judge.sent(`${by} ${bareOf(to)}`, `${index + 1}`);
    for (const [place, session] of run.sessions.entries())
      for (const { attrs } of stanzasOf(session, 'message')) judge.read(`${place}`, attrs.id ?? '');
    return judge.premises;
  },
  explain(run, history) {
    const session = untilFault(messages.inOrder, run, history);
    if (session === undefined) return undefined;
    const [last = 0, ...earlier] = stanzasOf(session, 'message')
      .map(({ attrs }) => Number(attrs.id))
      .reverse();
    const xml = String(session.heard.at(-1));
    if (earlier.includes(last)) return repeated(session.jid, xml);
    const fateOf = (id: number) => run.fates.find((each) => each.id === `${id}`)?.fate;
    const ahead = earlier.filter((id) => id > last && run.messages[id - 1]?.by === run.messages[last - 1]?.by);
    return overtaken(
      session.jid,
      xml,
      ahead.every((id) => fateOf(id) !== fateOf(last)),
    );
  },
};

export const goodbyeFirst: ServerTheorem = {
  ...presence.goodbyeFirst,
  key: 'logout',
  counts: 'streams that were closed after their client had read its own presence',
  explain(run, history) {
    const session = untilFault(presence.goodbyeFirst, run, history);
    if (session === undefined) return undefined;
    return session.heard.slice(0, -1).includes('closed') ? afterClosing : noEcho(session.jid, 'closes its stream');
  },
};

export const noGhosts: ServerTheorem = {
  ...presence.noGhosts,
  key: 'gone',
  counts: 'resources that the last client had seen as available',
  explain({ last }, history) {
    const ghost = last && presence.beliefsOf(last).believed[0];
    if (last === undefined || ghost === undefined) return undefined;
    const isDirected = turnsOf(history).some(
      ({ jid, deed }) => jid === ghost && deed.do === 'directed' && bareOf(deed.to) === bareOf(last.jid),
    );
    const who = bareOf(ghost) === bareOf(last.jid) ? 'Another client of the same user' : 'A contact';
    return notTold(ghost, last.jid, who, isDirected);
  },
};

export const noLeak: ServerTheorem = {
  ...presence.noLeak,
  key: 'leak',
  counts: 'pairs of available users of whom one may not see the other',
  premise: 'Two users are available, and one has no subscription to the other.',
  witness(run, history) {
    // Each of them is available at the end of the history.
    const users = [...new Set(run.sessions.map(({ jid }) => bareOf(jid)))];
    const leaks = users.flatMap((jid) => users.map((from) => ({ jid, heard: [new Element('presence', { from })] })));
    return leaks.filter((leak) => presence.noLeak.fault({ ...run, sessions: [leak] }, history, [])).length;
  },
  explain(run, history) {
    const session = untilFault(presence.noLeak, run, history);
    return session && leaked(session.jid, String(session.heard.at(-1)));
  },
};
