/** T2.b, T2.c and T2.d for one session: before the closing tag its client reads that it is unavailable and that it has
 *  left each of its rooms, and it reads nothing after the tag. Spec: RFC 6121 §4.5.2, XEP-0045 §7.14, RFC 6120 §4.4.
 *  Not here: how long the server may take (T2.e). @module */
import type { Element } from 'ltx';
import { bareOf, presenceOf } from './presence.ts';
import type { Presence } from './presence.ts';

/** Judges what the client of one session reads. A resumed session keeps its judge; the closing tag of the stream that
 *  it has left is not given to the judge (XEP-0198 §5). Each method returns the fault, or undefined. */
export class GoodbyeJudge {
  /** The full JID of the session; `read` takes it from the result of resource binding or of Bind 2. */
  jid: string | undefined;
  /** How many goodbyes were due in all: one each time the client became available or entered a room. */
  premises = 0;
  /** The client has read its own broadcast presence. */
  #isAvailable = false;
  /** The client has read presence that it directed to its own full JID. */
  #isDirected = false;
  /** The occupant JID by room; undefined while the room has not answered the request to enter. */
  #rooms: Map<string, string | undefined> | undefined;
  #isClosed = false;

  constructor(jid?: string) {
    this.jid = jid;
  }

  /** Whether the last that the client read of itself is available presence. */
  get isAvailable(): boolean {
    return this.#isAvailable || this.#isDirected;
  }

  /** The bare JIDs of the rooms that owe the client a goodbye. */
  get rooms(): string[] {
    return [...(this.#rooms?.keys() ?? [])];
  }

  /** Optional: the server has accepted a request to enter a room, which then owes a goodbye or a refusal. */
  asked(room: string): void {
    if (this.#rooms?.has(room) !== true) this.#enter(room, undefined);
  }

  /** The client has read a first-level element. */
  read(element: Element): string | undefined {
    if (element.name === 'presence') return this.readPresence(presenceOf(element));
    this.jid ??= boundIn(element);
    return this.readOther();
  }

  /** The client has read something whose content doesn't matter here. */
  readOther(): string | undefined {
    return this.#isClosed ? `${this.jid ?? 'a client'} reads something after the closing tag` : undefined;
  }

  /** The client has read a presence stanza. */
  readPresence(presence: Presence): string | undefined {
    if (presence.from === this.jid) this.#noteOwn(presence);
    else this.#noteRoom(presence);
    return this.readOther();
  }

  /** The client has read the closing tag.
   *  @param isExcused whether a room owes no goodbye after all, for a reason that the client can't read */
  closed(isExcused: (room: string) => boolean = () => false): string | undefined {
    if (this.#isClosed) return this.readOther();
    this.#isClosed = true;
    if (this.isAvailable) return `${this.jid} is closed without having heard its own goodbye`;
    const room = this.rooms.find((each) => !isExcused(each));
    return room === undefined ? undefined : `${this.jid} is closed without having heard the goodbye of ${room}`;
  }

  #noteOwn({ from, to, type }: Presence): void {
    const isDirected = to === from;
    if (!isDirected && to !== '' && to !== bareOf(from)) return;
    if (type === undefined) {
      if (!this.isAvailable) this.premises += 1;
      if (isDirected) this.#isDirected = true;
      else this.#isAvailable = true;
    } else if (type === 'unavailable') {
      this.#isDirected = false;
      if (!isDirected) this.#isAvailable = false;
    }
  }

  #noteRoom({ from, type, codes = [] }: Presence): void {
    const room = bareOf(from);
    const isSelf = codes.includes('110');
    if (type === undefined) return isSelf ? this.#enter(room, from) : undefined;
    const occupant = this.#rooms?.get(room);
    // An occupant whose new nick is refused stays in the room, and so does one whose nick changes (XEP-0045 §7.6).
    const isRefused = type === 'error' && occupant === undefined;
    const hasLeft = type === 'unavailable' && (isSelf || from === occupant) && !codes.includes('303');
    if (isRefused || hasLeft) this.#rooms?.delete(room);
  }

  #enter(room: string, occupant: string | undefined): void {
    this.#rooms ??= new Map();
    if (!this.#rooms.has(room)) this.premises += 1;
    this.#rooms.set(room, occupant);
  }
}

/** The full JID that an element binds (RFC 6120 §7.6.1, XEP-0386 §3.2), if it binds one. */
function boundIn(element: Element): string | undefined {
  if (element.name === 'iq') return element.getChild('bind')?.getChildText('jid') ?? undefined;
  const jid = element.name === 'success' ? element.getChildText('authorization-identifier') : null;
  return jid?.includes('/') === true ? jid : undefined;
}
