/** T5, T6 and T7 act by act: what clients read of presence and rosters, beside what the oracle says (random/presence/).
 *  Not here: a slow store (presence.property.ts), rooms and other servers (simulator/). @module */
import type { Element } from 'ltx';
import { jidOf } from './random/arbitrary/history.ts';
import type { Act, History } from './random/arbitrary/history.ts';
import { presenceHistories } from './random/arbitrary/presence-histories.ts';
import { seenBy } from './random/presence/contacts.ts';
import { DIRECTED_LIMIT, Model } from './random/presence/model.ts';
import type { Presence, Session } from './random/presence/people.ts';
import { textOf } from './random/presence/subscription.ts';
import type { Theorem } from './random/theorem.ts';
import { parse } from './random/world/parse.ts';
import type { Run } from './random/world/run.ts';

const wordsOf = ({ from, type, priority }: Omit<Presence, 'to'>): string =>
  `${type} of ${from}${type === 'available' && priority !== undefined ? ` with priority ${priority}` : ''}`;

/** Judges what one session reads. */
class Reader {
  readonly #session: Session;
  /** The resources of which the client has last read that they are available. */
  readonly #believed = new Set<string>();
  /** Those of them that have said so to its full JID. */
  readonly #named = new Set<string>();
  readonly #roster = new Map<string, string>();

  constructor(session: Session) {
    this.#session = session;
  }

  presenceFault(act: Act, stanzas: readonly Element[]): string | undefined {
    const deed = act.deed;
    const isNamed = deed.do === 'directed' && deed.to.toLowerCase() === this.#session.jid;
    const allowed = this.#session.allowed.splice(0).map(wordsOf);
    const owed = [...this.#session.owed.splice(0).map(wordsOf), ...allowed];
    const wasKnown = new Set(owed.filter((words) => this.#knows(words)));
    for (const stanza of stanzas.filter(({ name }) => name === 'presence')) {
      const [from, type] = [stanza.attrs.from?.toLowerCase() ?? '', stanza.attrs.type ?? 'available'];
      const priority = stanza.getChildText('priority');
      const words = wordsOf({ from, type, priority: priority === null ? undefined : Number(priority) });
      if (!owed.includes(words)) return `reads ${words}, which it is not owed`;
      owed.splice(owed.indexOf(words), 1);
      if (type === 'available') this.#believed.add(from);
      if (type === 'available' && isNamed) this.#named.add(from);
      for (const set of type === 'unavailable' ? [this.#believed, this.#named] : []) set.delete(from);
    }
    const missed = owed.find((words) => !wasKnown.has(words) && !this.#knows(words) && !allowed.includes(words));
    return missed && `does not read ${missed}`;
  }

  /** A client that reads nothing at its bare JID goes on believing only in those who have told it at its full one. */
  forgetBroadcasts(): void {
    for (const from of this.#session.isListening ? [] : this.#believed)
      if (!this.#named.has(from)) this.#believed.delete(from);
  }

  /** A server may leave out that a resource has gone in which the client doesn't believe. */
  #knows(words: string): boolean {
    const [type, , from = ''] = words.split(' ');
    return type === 'unavailable' && from.includes('/') && from !== this.#session.jid && !this.#believed.has(from);
  }

  rosterFault(stanzas: readonly Element[], contacts: Iterable<string>): string | undefined {
    const items = stanzas.flatMap((stanza) => stanza.getChild('query', 'jabber:iq:roster')?.getChildren('item') ?? []);
    if (!this.#session.isInterested) return items[0] && 'reads a roster item, and has not asked for the roster';
    for (const { attrs } of items) {
      const { jid = '', subscription, ask, approved } = attrs;
      if (subscription === 'remove') this.#roster.delete(jid);
      else this.#roster.set(jid, [subscription, ask, approved].filter(Boolean).join(' '));
    }
    for (const contact of contacts) {
      const item = this.#session.user.item(contact);
      const [seen, owed] = [this.#roster.get(contact) ?? 'no item', item.isListed ? textOf(item) : 'no item'];
      if (seen !== owed) return `has [${seen}] for ${contact}, and is owed [${owed}]`;
    }
    return undefined;
  }
}

/** What is wrong with the parts of stanzas that depend on the act: the `to` that its sender has written (RFC 6120
 *  §8.1.1.1), and the answer about a last activity (XEP-0012 §3). */
function detailFault(model: Model, act: Act, reader: Session, stanzas: readonly Element[]): string | undefined {
  const deed = act.deed;
  if (deed.do === 'directed') {
    const other = stanzas.find(({ attrs: { type, to } }) => type === undefined && to !== deed.to);
    return other && `reads presence to ${other.attrs.to}, which was sent to ${deed.to}`;
  }
  if (deed.do !== 'last' || reader.jid !== jidOf(act.by)) return undefined;
  const [user, asker] = [model.userAt(deed.to), reader.user.jid];
  const answer = stanzas.find(({ attrs }) => attrs.id === 'last');
  if (answer === undefined || !reader.allows('other', user.jid) || !user.allows(asker)) return undefined;
  const isOwed = user === reader.user || (user.item(asker).from && (seenBy(user, asker).length > 0 || user.hasLeft));
  if (isOwed === undefined || isOwed === (answer.attrs.type === 'result')) return undefined;
  return `${isOwed ? 'does not learn' : 'learns'} when ${user.jid} was there last`;
}

function faultOf({ steps }: Run, history: History): string | undefined {
  const model = new Model();
  const readers = new Map<Session, Reader>();
  for (const [index, act] of history.entries()) {
    if (!model.play(act)) return undefined;
    for (const session of model.sessions.values()) {
      const reader = readers.get(session) ?? new Reader(session);
      const stanzas = (steps[index] ?? []).filter(({ to }) => to === session.jid).map(({ what }) => parse(what));
      const fault =
        reader.presenceFault(act, stanzas)
        ?? reader.rosterFault(stanzas, model.users.keys())
        ?? detailFault(model, act, session, stanzas);
      if (fault !== undefined) return `in act ${index + 1}, ${session.jid} ${fault}`;
      reader.forgetBroadcasts();
      readers.set(session, reader);
    }
  }
  return undefined;
}

export const exactPresence: Theorem = {
  name: 'each client reads the presence that it is owed, and no other',
  statement:
    'After each act every client has read exactly the presence and the subscription stanzas that a model of the '
    + 'specifications owes it, and has the model’s roster. It need not read the end of a resource in which it does '
    + 'not believe, nor, when its list changes, presence that no probe of its own would bring.',
  formula: '□ ∀ r : read(r) = owed(r) ∧ (interested(r) ⇒ roster(r) = items(user(r)))',
  spec: ['RFC 6121 §3', 'RFC 6121 §4', 'XEP-0012 §3', 'XEP-0016 §2.10', 'XEP-0186 §3', 'XEP-0191 §3.3'],
  bounds: `3 users, 5 resources, 60 steps, ${DIRECTED_LIMIT} places for directed presence, a prompt store`,
  wanted: { directedLimit: DIRECTED_LIMIT },
  given: presenceHistories,
  fault: faultOf,
  witness: ({ steps }) => steps.flat().filter(({ what }) => what.startsWith('<presence')).length,
};
