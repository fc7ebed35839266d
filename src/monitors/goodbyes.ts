/** T2.b, T2.c and T2.d, judged by what is written to a stream before and after its closing tag.
 *  Not here: the rules themselves (judges/goodbye.ts). @module */
import { parse } from 'ltx';
import type { Effect } from '../core/effect.ts';
import type { AnyOrder, Input } from '../core/input.ts';
import type { Transition } from '../core/kernel/observer.ts';
import { GoodbyeJudge } from '../judges/goodbye.ts';
import { bareOf, presenceOf } from '../judges/presence.ts';
import type { Presence } from '../judges/presence.ts';
import type { Fault, Watch } from './monitor.ts';
import type { Session, Sessions } from './sessions.ts';
import { attributeIn, unescaped } from './written.ts';

/** T2.b, T2.d. */
export class OwnGoodbye implements Watch {
  premises = 0;
  readonly #sessions: Sessions;
  /** By stream that has had its closing tag and is not lost yet. */
  readonly #closed = new Map<string, GoodbyeJudge>();

  constructor(sessions: Sessions) {
    this.#sessions = sessions;
  }

  moved(transition: Transition): void {
    this.#sessions.moved(transition);
  }

  stepped(input: Input | AnyOrder, effects: readonly Effect[]): Fault | undefined {
    this.#sessions.stepped(input, effects);
    if (!this.#sessions.hasGoodbyes && this.#closed.size === 0) return undefined;
    let fault: Fault | undefined;
    for (const effect of effects) {
      if (effect.type !== 'close' && (effect.type !== 'send' || this.#closed.size === 0)) continue;
      const found = this.#judge(effect);
      fault ??= found;
    }
    if (input.type === 'stream.lost') this.#closed.delete(input.stream);
    return fault;
  }

  #judge({ type, stream }: Extract<Effect, { type: 'send' | 'close' }>): Fault | undefined {
    let judge = this.#closed.get(stream);
    let sentence = judge?.readOther();
    if (judge === undefined && type === 'close') {
      judge = this.#sessions.on(stream)?.goodbye ?? new GoodbyeJudge(stream);
      this.#closed.set(stream, judge);
      if (judge.premises > 0) this.premises += 1;
      sentence = judge.closed(() => true);
    }
    return sentence === undefined ? undefined : { sentence, of: judge?.jid ?? stream };
  }
}

interface Visits {
  readonly judge: GoodbyeJudge;
  /** The rooms that this session has asked to enter, and that have not refused it or said goodbye since. A room may
   *  also speak to it of the visit of an earlier session, for which nothing is owed (T2.f). */
  readonly asked: Set<string>;
  /** The number of the step in which a room last had its last word. A full socket gets that word later. */
  readonly settled: Map<string, number>;
}

/** T2.c. */
export class RoomGoodbyes implements Watch {
  premises = 0;
  readonly #sessions: Sessions;
  readonly #visits = new WeakMap<Session, Visits>();
  #step = 0;

  constructor(sessions: Sessions) {
    this.#sessions = sessions;
  }

  moved(transition: Transition): void {
    this.#sessions.moved(transition);
    const { machine, of, effects } = transition;
    if (machine !== 'visit' || !effects.some(({ type }) => type === 'oweAnswer' || type === 'settleAnswer')) return;
    const at = of.lastIndexOf(' ');
    const [session, room] = [this.#sessions.named(of.slice(0, at)), of.slice(at + 1)];
    if (session === undefined) return;
    const known = this.#visits.get(session);
    if (!effects.some(({ type }) => type === 'oweAnswer')) {
      if (known?.asked.has(room) === true) known.settled.set(room, this.#step + 1);
      return;
    }
    // The request has passed the extensions and the limits, which the input alone doesn't say.
    const visits: Visits = known ?? { judge: new GoodbyeJudge(session.jid), asked: new Set(), settled: new Map() };
    this.#visits.set(session, visits);
    visits.asked.add(room);
    visits.judge.asked(room);
  }

  stepped(input: Input | AnyOrder, effects: readonly Effect[]): Fault | undefined {
    this.#sessions.stepped(input, effects);
    this.#step += 1;
    if (!this.#sessions.hasGoodbyes) return undefined;
    let fault: Fault | undefined;
    for (const effect of effects) {
      const isPresence = effect.type === 'send' && effect.xml.startsWith('<presence');
      const found = isPresence
        ? this.#read(effect.stream, effect.xml, input)
        : effect.type === 'close'
          ? this.#close(effect.stream)
          : undefined;
      fault ??= found;
    }
    return fault;
  }

  #read(stream: string, xml: string, input: Input | AnyOrder): Fault | undefined {
    const session = this.#sessions.on(stream);
    const visits = session && this.#visits.get(session);
    if (session === undefined || visits === undefined) return undefined;
    const type = attributeIn(xml, ' type="');
    const isSelf = xml.includes('code="110"');
    if (type === undefined && !isSelf) return undefined;
    const from = unescaped(attributeIn(xml, ' from="') ?? '');
    const room = bareOf(from);
    if (!visits.asked.has(room)) return undefined;
    const presence: Presence = isSelf ? presenceOf(parse(xml)) : { from, to: session.jid, type };
    visits.judge.readPresence(presence);
    const wasHeld = (visits.settled.get(room) ?? Infinity) < this.#step;
    if (type === 'error' || !visits.judge.rooms.includes(room)) {
      visits.asked.delete(room);
      visits.settled.delete(room);
    }
    if (visits.asked.size === 0) {
      this.#visits.delete(session);
      this.premises += 1;
    }
    // With status 333 the server speaks in the room's name, which it may do only after it has waited (DESIGN D5).
    const isHasty =
      !wasHeld && input.type === 'stream.ended' && input.stream === stream && presence.codes?.includes('333') === true;
    return isHasty ? { sentence: `${session.jid} is closed without waiting for ${room}`, of: session.jid } : undefined;
  }

  #close(stream: string): Fault | undefined {
    const session = this.#sessions.on(stream);
    const visits = session && this.#visits.get(session);
    if (session === undefined || visits === undefined) return undefined;
    this.premises += 1;
    // A privacy list may deny the room's presence.
    const isGuarded = this.#sessions.guarded.has(session.account);
    const sentence = visits.judge.closed((room) => isGuarded || !visits.asked.has(room));
    return sentence === undefined ? undefined : { sentence, of: session.jid };
  }
}
