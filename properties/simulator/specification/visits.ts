/** The second guarantee. A client believes what it has read: that it is available, and that it is in some rooms. It is
 *  told when either ends, and before its stream does. Spec: RFC 6121 §4.5.2, XEP-0045 §7.14, RFC 6120 §4.4. @module */
import { citing } from '../excuses.ts';
import type { Excuse } from '../excuses.ts';
import type { Context } from './context.ts';
import type { Connection, Entry, Item, Moment } from './log.ts';
import type { Session } from './sessions.ts';

/** What a session has asked for, and what its client believes. */
class Visitor {
  /** By room: whether it wants to be inside, and since when it has had to do with the room. */
  readonly wishes = new Map<string, { readonly isInside: boolean; readonly since: number }>();
  /** The rooms that it believes to be in, and whether it had asked for that when it was shown in. */
  readonly rooms = new Map<string, boolean>();
  isAvailable = false;
  isInvisible = false;
  wasInvisible = false;
  /** When the server consumed its closing tag, and the first rest after that. */
  closed: Moment | undefined;
  drainingSince: number | undefined;
  hasClosingTag = false;
}

export class Visits {
  readonly #context: Context;
  readonly #visitors = new Map<Session, Visitor>();
  readonly #drained = new Set<Connection>();
  readonly #overrun = new Set<Connection>();

  constructor(context: Context) {
    this.#context = context;
  }

  take(entry: Entry): void {
    const { sessions } = this.#context;
    if (entry.type === 'rest') for (const [session, visitor] of this.#visitors) this.#rest(session, visitor, entry);
    const session = 'connection' in entry ? sessions.on(entry.connection) : undefined;
    if (session === undefined) return;
    const visitor = this.#visitors.getOrInsertComputed(session, () => new Visitor());
    if (entry.type === 'consumed') this.#consumed(visitor, entry.item, entry);
    else if (entry.type === 'read') this.#read(session, visitor, entry.item);
    else if (entry.type === 'overrun') this.#overrun.add(entry.connection);
    else if (entry.type === 'disconnected' && entry.connection === session.connection)
      this.#disconnected(session, visitor, entry);
    else if (entry.type === 'released' || (entry.type === 'written' && entry.item.is === 'closing tag'))
      this.#judgeDrain(session, visitor, entry, entry.connection === session.connection);
  }

  #consumed(visitor: Visitor, item: Item, now: Moment): void {
    const { wishes, rooms } = visitor;
    const wish = (room: string, isInside: boolean): void => {
      const former = rooms.has(room) || wishes.get(room)?.isInside === true ? wishes.get(room) : undefined;
      wishes.set(room, { isInside, since: former?.since ?? now.at });
    };
    if (item.is === 'closing tag') visitor.closed ??= now;
    else if (item.is === 'visit' && (item.isInside || wishes.has(item.room))) wish(item.room, item.isInside);
    else if (item.is === 'presence' && item.priority === undefined) for (const room of wishes.keys()) wish(room, false);
    else if (item.is === 'visibility') {
      for (const room of item.isInvisible && !visitor.isInvisible ? wishes.keys() : []) wish(room, false);
      visitor.isInvisible = item.isInvisible;
      visitor.wasInvisible ||= item.isInvisible;
    }
  }

  #read(session: Session, visitor: Visitor, item: Item): void {
    if (visitor.hasClosingTag)
      this.#context.ledgers.goodbye.check(`${session.name} reads something after the closing tag`);
    else if (item.is === 'presence') visitor.isAvailable = item.priority !== undefined;
    else if (item.is === 'visit' && !item.isInside) visitor.rooms.delete(item.room);
    else if (item.is === 'visit') visitor.rooms.set(item.room, visitor.wishes.get(item.room)?.isInside === true);
    else if (item.is === 'closing tag') {
      visitor.hasClosingTag = true;
      this.#judgeGoodbyes(session, visitor);
    }
  }

  #judgeGoodbyes({ name, jid }: Session, { isAvailable, rooms }: Visitor, excuse?: Excuse): void {
    const { premises, ledgers } = this.#context;
    const [room] = rooms.keys();
    const missing = isAvailable ? 'its own goodbye' : room && `the goodbye of ${room}`;
    ledgers.goodbye.check(missing && `${name} is closed without having heard ${missing}`, () => {
      // A room that has missed the end of a visit may show the full JID in again, unasked.
      const isGhost = !isAvailable && ![...rooms.values()].includes(true);
      const outage = premises.failures.find(['limits'], [jid, ...rooms.keys()], 0);
      return excuse ?? citing('link-down', isGhost ? outage : undefined);
    });
  }

  /** The connection has ended without the closing tag. */
  #disconnected(session: Session, visitor: Visitor, now: Extract<Entry, { type: 'disconnected' }>): void {
    const { premises, sessions, ledgers } = this.#context;
    const { connection, counting, name, jid } = session;
    const { at: releasedAt } = session.released ?? now;
    const isResumable = counting?.token !== undefined;
    const isSuspended = isResumable && session.stopped?.connection === connection;
    const goesOn = isSuspended ? premises.savesSessions : isResumable && visitor.closed === undefined;
    if (visitor.hasClosingTag) return;
    if (goesOn) return ledgers.goodbye.allow('may-resume');
    const pace = sessions.paceOf(connection);
    if (now.isCut === true) return ledgers.goodbye.skip('dead-connection');
    if (pace === 'stopped') return ledgers.goodbye.skip('not-reading');
    // A rest waits for a slow reader, so the server began to end this stream after the last one.
    const isTooSlow =
      this.#overrun.has(connection) || (pace === 'slow' && now.at - sessions.rest.at >= premises.lingerMs);
    const excuse = isTooSlow
      ? citing('slow-reader', { kind: 'connection', at: name, from: sessions.rest.at, until: releasedAt })
      : citing('in-memory', premises.failures.find(['crash'], [jid], releasedAt, now.at + 1));
    // At a stop a client that may resume gets no closing tag, at which it would forget its session.
    if (isSuspended) ledgers.goodbye.allow('may-resume');
    if (isSuspended) this.#judgeGoodbyes(session, visitor, excuse);
    else ledgers.goodbye.check(`${name} keeps reading, and its connection ends without the closing tag`, () => excuse);
  }

  #judgeDrain(session: Session, visitor: Visitor, now: Moment, isOver: boolean): void {
    const { premises, ledgers } = this.#context;
    const { at: until } = session.released ?? now;
    const waitedMs = until - (visitor.drainingSince ?? until);
    const isLate = waitedMs > premises.drainTimeoutMs;
    if (this.#drained.has(session.connection) || !(isOver || isLate)) return;
    this.#drained.add(session.connection);
    if (visitor.closed === undefined && !session.isDismissed) return;
    ledgers.drain.check(isLate && `${session.name} has waited more than ${waitedMs} ms for the closing tag`);
  }

  #rest(session: Session, visitor: Visitor, now: Moment): void {
    const { premises, sessions, ledgers } = this.#context;
    const { name, jid, latest, presence, isPresenceRefused } = session;
    if (visitor.closed !== undefined || session.isDismissed) visitor.drainingSince ??= now.at;
    this.#judgeDrain(session, visitor, now, session.released !== undefined);
    if (latest.route === 'ended') return;
    if (!sessions.isResponsive(session)) return ledgers.echo.allow('connection-lost');
    const state = latest.priority === undefined ? 'unavailable' : 'available';
    if (presence !== undefined && visitor.wasInvisible) ledgers.echo.skip('invisible');
    else if (presence !== undefined) {
      const refusal = isPresenceRefused ? premises.failures.find(['store'], [jid], presence.at) : undefined;
      const fault = visitor.isAvailable !== (state === 'available') && `${name} is not told that it is ${state}`;
      ledgers.echo.expect({ key: name, parties: [jid], fault, excuse: () => citing('store-refused', refusal) });
    }
    for (const [room, { isInside, since }] of visitor.wishes) {
      if (isInside) continue;
      const parties = [jid, room];
      ledgers.echo.expect({
        key: `${name} ${room}`,
        parties,
        fault: visitor.rooms.has(room) && `${name} is not told that it has left ${room}`,
        excuse: () =>
          citing('link-down', premises.failures.find(['limits'], parties, since))
          ?? citing('store-refused', premises.failures.find(['store'], parties, since)),
      });
    }
  }
}
