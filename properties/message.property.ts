/** What holds of messages: T1, T3 and T4 of THEOREMS. @module */
import type { Element } from 'ltx';
import { Ledger } from '../src/judges/ledger.ts';
import { OrderJudge } from '../src/judges/order.ts';
import { bareOf } from '../src/judges/presence.ts';
import { NAMES, conversations, histories, usualHistories } from './random/arbitrary/history.ts';
import type { Act, History } from './random/arbitrary/history.ts';
import { turnsOf } from './random/arbitrary/turns.ts';
import type { Theorem } from './random/theorem.ts';
import { messageIn, refusedIn } from './random/world/copies.ts';
import type { Run } from './random/world/run.ts';

/** The fates of the messages themselves, without those of the errors that they caused, by their number. */
function fatesOf({ fates }: Run): Map<number, string[]> {
  const byId = new Map<number, string[]>();
  for (const { id, type, fate } of fates) if (type !== 'error') byId.getOrInsert(Number(id), []).push(fate);
  return byId;
}

/** T3: the ledger is balanced. */
export const oneFate: Theorem = {
  name: 'every message has one fate',
  statement: 'A message that was accepted is delivered, stored, bounced or dropped by a rule; one of these, and once.',
  formula: '□ ∀ m : ◇ (live(m) ⊻ stored(m) ⊻ bounced(m) ⊻ dropped(m))',
  spec: ['RFC 6121 §8.5', 'DESIGN D7'],
  bounds: '3 users, 2 resources each, 50 steps, a store that may be slow',
  given: usualHistories,
  fault: (run) => {
    const fates = fatesOf(run);
    const refused = refusedIn(run);
    const wrong = run.messages.findIndex((_, index) => fates.get(index + 1)?.length !== 1 && !refused.has(String(index + 1)));
    return wrong < 0 ? undefined : `message ${wrong + 1} has the fates ${fates.get(wrong + 1)?.join(', ') ?? 'none'}`;
  },
  premise: 'A client connects and sends a message.',
  witness: ({ messages }) => messages.length,
};

/** T1.b, between two runs: presence with a priority that is not negative is put in or left out. */
export const presenceDecidesNothing: Theorem = {
  name: 'presence does not decide whether a message is delivered',
  statement: 'Leave out all presence that a user sends, and every message is delivered, stored or bounced as before.',
  formula: '∀ w, u, m : reach(w, m) = reach(erase_u(w), m)',
  spec: ['RFC 6121 §1.3', 'RFC 6121 §8.5', 'DESIGN D2'],
  bounds: '3 users, 2 resources each, 50 steps, a store that answers at once; no negative priorities',
  given: histories({ steps: 50, negative: false, slow: false }),
  beside: (history) => NAMES.map((name) => withoutPresence(name, history)),
  fault: (run, _history, beside) => NAMES.map((name, index) => differenceOf(name, run, beside[index])).find((difference) => difference !== undefined),
  premise: 'A client connects and sends presence, and somebody sends a message.',
  witness: (run, history) => (history.some(isPresence) ? run.messages.length : 0),
};

const isPresence = ({ deed }: Act): boolean => deed.do === 'available' || deed.do === 'unavailable' || deed.do === 'directed';

/** A history in which one user sends no presence. */
function withoutPresence(name: string, history: History): History {
  // Whoever is not connected connects instead of sending presence: that is kept.
  return turnsOf(history)
    .filter(({ act, deed }) => act.by.name !== name || !isPresence(act) || deed.do === 'connect')
    .map(({ act }) => act);
}

function differenceOf(name: string, run: Run, without: Run | undefined): string | undefined {
  if (without === undefined) return undefined;
  const [before, after] = [fatesOf(run), fatesOf(without)];
  const different = [...before.keys()].find((id) => before.get(id)?.join() !== after.get(id)?.join());
  if (different === undefined) return undefined;
  const { by = '', type = '', to = '' } = run.messages[different - 1] ?? {};
  return `message ${different} (${type} from ${by} to ${to}) is ${before.get(different)?.join() ?? 'lost'}, and ${after.get(different)?.join() ?? 'lost'} without the presence of ${name}`;
}

/** T2.a and T1.a, where it hurts most: whoever is connected is reached. */
export const reached: Theorem = {
  name: 'a connected resource is reached at its full JID',
  statement: 'A message to the full JID of a connected resource is delivered to it, whatever presence it has sent, or none.',
  formula: '□ (in(m to r) ∧ connected(r) ⇒ ◇ out(r, m))',
  spec: ['RFC 6121 §8.5.3.1', 'DESIGN D1', 'DESIGN D2'],
  bounds: '3 users, 2 resources each, 50 steps, a store that answers at once; chat, normal messages and headlines',
  given: histories({ steps: 50, slow: false }),
  fault: (run, history) => {
    for (const { id, to, session } of toConnected(run, history)) {
      const isHeard = session.heard.some((item) => item !== 'closed' && item.name === 'message' && item.attrs.id === String(id) && item.attrs.type !== 'error');
      if (!isHeard) return `${to} is connected, and does not hear message ${id}`;
    }
    return undefined;
  },
  premise: 'Two clients are connected, and one sends a message to the full JID of the other.',
  witness: (run, history) => toConnected(run, history).length,
};

/** The messages to full JIDs that are connected, each with the session that it is for. */
function toConnected({ sessions }: Run, history: History): readonly { readonly id: number; readonly to: string; readonly session: Run['sessions'][number] }[] {
  return turnsOf(history).flatMap(({ deed, connected, id }) => {
    if (deed.do !== 'message') return [];
    const session = sessions[connected.get(deed.to) ?? -1];
    return session === undefined ? [] : [{ id, to: deed.to, session }];
  });
}

type Session = Run['sessions'][number];

/** Whether a session reads, with a delay stamp and behind its presence, what another of its user has had. It has passed
 *  that message over while it had no presence, so it may have newer ones (DESIGN D19). */
function isKeptForPresence({ sessions }: Run, session: Session, message: Element): boolean {
  if (message.getChild('delay') === undefined) return false;
  const stanzasOf = ({ heard }: Session): Element[] => heard.filter((item) => item !== 'closed');
  const own = stanzasOf(session);
  const isEcho = ({ name, attrs }: Element): boolean =>
    name === 'presence' && attrs.from === session.jid && attrs.type === undefined;
  const isSame = (stanza: Element): boolean => messageIn(stanza, session.jid)?.message.attrs.id === message.attrs.id;
  const others = sessions.filter((each) => each !== session && bareOf(each.jid) === bareOf(session.jid));
  return own.slice(0, own.indexOf(message) + 1).some(isEcho) && others.flatMap(stanzasOf).some(isSame);
}

/** T4, with the store in play. */
export const inOrder: Theorem = {
  name: 'what one sends to another arrives in order',
  statement:
    'What one stream sends to one account comes out of each of its streams in that order, also when some of it was '
    + 'stored. Only what another client has had may follow a later presence, with a delay stamp.',
  formula: '□ ∀ i, u : in(i, s₁) before in(i, s₂) ⇒ out(s₁) before out(s₂)',
  spec: ['RFC 6120 §10.1'],
  bounds: '3 users, 2 resources each, 50 steps, a store that may be slow; no negative priorities, which say themselves that something is to come later',
  given: histories({ steps: 50, negative: false }),
  fault: (run) => {
    for (const session of run.sessions) {
      const { jid, heard } = session;
      const [order, ledger] = [new OrderJudge(), new Ledger()];
      for (const [index, { by, to }] of run.messages.entries()) {
        order.sent(`${by} ${bareOf(to)}`, String(index + 1));
        ledger.accepted(String(index + 1));
      }
      for (const item of heard) {
        const message = messageIn(item, bareOf(jid));
        // Who reads an archive hears what is past.
        if (message === undefined || message.how === 'archive' || message.message.attrs.type === 'error') continue;
        const { id = '' } = message.message.attrs;
        const isKept = isKeptForPresence(run, session, message.message);
        // The kept messages have an order among themselves, and one that is in time counts for both.
        const late = order.read(jid, id);
        const fault = (isKept ? order.read(`${jid} (kept)`, id) : late) ?? ledger.read(jid, id);
        if (fault !== undefined) return fault;
      }
    }
    return undefined;
  },
  premise: 'The server stores a message for a user who is away, and delivers it after the next log-in.',
  witness: (run) => run.fates.filter(({ fate, type }) => fate === 'stored' && type !== 'error').length,
};

/** T3, where the archive has a part in it. */
export const oneFateArchived: Theorem = {
  ...oneFate,
  name: 'every message has one fate, archived and copied or not',
  bounds: '2 users, 2 resources each, 40 steps, a store that may be slow, blocks; archives, copies, clients that come back, or don\'t',
  wanted: { archive: {} },
  given: conversations({ steps: 40, privacy: 'blocks' }),
};

/** T4, among messages that are archived, copied, or neither. */
export const inOrderArchived: Theorem = {
  ...inOrder,
  name: 'what one sends to another arrives in order, archived and copied or not',
  statement: 'What one stream sends to one account comes out of each of its streams in that order, by itself or as a copy, archived or not.',
  spec: ['RFC 6120 §10.1', 'XEP-0280 §6'],
  bounds: '2 users, 2 resources each, 40 steps, a store that may be slow; no negative priorities; archives and copies',
  wanted: { archive: {} },
  given: conversations({ steps: 40, negative: false, returns: false }),
  premise: 'A client hears a copy of a message.',
  witness: ({ sessions }) => sessions.reduce((sum, { jid, heard }) => sum + heard.filter((item) => /received|sent/.test(messageIn(item, jid)?.how ?? '')).length, 0),
};
