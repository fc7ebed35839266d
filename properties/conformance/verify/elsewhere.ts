/** The other server's entities in one history: rooms, each of which answers a leaving occupant differently, and one
 *  user. A room is as much of XEP-0045 as one occupant sees of it: it answers who enters (§7.2) and who leaves (§7.14).
 *  Not here: how stanzas get there (other-server.ts). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { ELSEWHERE, VISITED } from '../../random/arbitrary/history.ts';
import type { RoomManner } from '../../random/arbitrary/history.ts';
import type { Session } from '../../random/world/run.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { OtherServer } from './other-server.ts';
import type { Transcript } from './transcript.ts';

const manners: readonly RoomManner[] = ['answers', 'silent', 'dies'];

/** The rooms, and the way to the user. */
export class Elsewhere {
  /** The joins and leaves that each room has received. */
  readonly rooms: readonly (Session & { readonly heard: Element[] })[] = manners.map((manner) => ({
    jid: `${manner}@${ELSEWHERE}`,
    heard: [],
  }));
  /** The connections are broken, and nobody has seen to it that there are new ones. */
  isCut = false;
  /** The user is there for messages; otherwise they go back. */
  isHome = false;
  readonly #other: OtherServer;
  readonly #transcript: Transcript;

  /** @param hear is called with each stanza for the user */
  constructor(other: OtherServer, transcript: Transcript, hear: (stanza: Element) => void) {
    this.#other = other;
    this.#transcript = transcript;
    other.hear = (stanza) => {
      const local = String(stanza.attrs.to).split('@')[0];
      const room = manners.findIndex((manner) => manner === local);
      if (local === VISITED && (this.isHome || stanza.name === 'iq')) hear(stanza);
      else if (stanza.name === 'iq') this.#answer(stanza);
      else if (stanza.name === 'message') this.#refuse(stanza);
      else if (stanza.name === 'presence' && room >= 0) this.#receive(stanza, room);
    };
  }

  /** Sends a stanza of the user's.
   *  @param from the user's address on the other server */
  send(xml: string, from: string): void {
    const stanza = parse(xml);
    stanza.attrs.from = from;
    this.#other.send(String(stanza));
  }

  /** Waits until the two servers reach each other again. */
  async meet(): Promise<void> {
    if (!this.isCut) return;
    this.isCut = false;
    await this.#other.meet();
  }

  #receive(presence: Element, room: number): void {
    const {
      attrs: { from = '', to = '', type },
    } = presence;
    const xml = this.#transcript.addresses.heard(presence);
    if (xml === undefined || (type !== undefined && type !== 'unavailable')) return;
    this.rooms[room]?.heard.push(parse(xml));
    const jid = `${manners[room]}@${ELSEWHERE}`;
    this.#transcript.add(jid, 'receives', String(presence));
    const gone = type === 'unavailable';
    if (gone && manners[room] === 'dies') {
      this.isCut = true;
      this.#transcript.add(jid, 'drops its connection');
      this.#other.cut();
    } else if (!gone || manners[room] === 'answers') {
      const answer =
        `<presence from="${to}" to="${from}"${gone ? ' type="unavailable"' : ''}><x xmlns="${NS.mucUser}">`
        + `<item affiliation="none" role="${gone ? 'none' : 'participant'}"/><status code="110"/></x></presence>`;
      this.#transcript.add(jid, 'sends', answer);
      this.#other.send(answer);
    }
  }

  #refuse({ attrs: { id = '', from = '', to = '', type } }: Element): void {
    if (type !== 'error')
      this.#other.send(
        `<message type="error" id="${id}" from="${to}" to="${from}"><error type="cancel">`
          + `<service-unavailable xmlns="${NS.stanzas}"/></error></message>`,
      );
  }

  #answer({ attrs: { id = '', from = '', to = '', type } }: Element): void {
    if (type === 'get' || type === 'set') this.#other.send(`<iq type="result" id="${id}" from="${to}" to="${from}"/>`);
  }
}
