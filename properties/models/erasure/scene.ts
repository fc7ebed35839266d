/** A room and a chat in which Romeo writes texts that can be told apart, and who may still read or hold each. The rules
 *  are those of docs/guides/stored-data.md. Not here: the steps (taken-back.ts). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { StoreRequest } from '../../../src/core/store/store.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { serialize } from '../../../src/core/xml/writer.ts';
import type { Device } from '../../simulator/client/device.ts';
import type { Session } from '../../simulator/client/session.ts';
import { JULIET, NURSE, ROMEO, ROOM } from '../cast.ts';
import { State } from '../operations/state.ts';
import { joinXml } from '../stanzas.ts';

/** One version of a message. Its `id` is also in its text. */
export interface Text {
  readonly id: string;
  readonly to: string;
  readonly isSubject: boolean;
  readonly corrects: string | undefined;
  readonly isArchived: boolean;
  stanzaId: string;
  /** The nurse has subscribed to it, and no client of hers has read its event. */
  isOwed: boolean;
  /** Its event was also for the nurse's sleeping phone, which has not read it. */
  awaitsPhone?: boolean;
  /** The room in which it was said has been destroyed. Only these sessions may still have a copy. */
  holders?: readonly Session[];
  /** A request has named it, or another version. */
  isNamed?: true;
  /** Nobody may read it, and no store hold it. */
  isGone?: true;
  /** The account for which it waited has been removed. */
  hasLostRecipient?: true;
}

export const wordsOf = ({ id }: Pick<Text, 'id'>): string => `secret ${id}!`;

export class Scene extends State {
  readonly texts: Text[] = [];
  /** The room's last messages, as far as it certainly has them in its history. */
  history: string[] = [];
  /** The texts that the nurse's sleeping phone is certain to hold. */
  readonly held = new Set<Text>();
  /** The phone's visit has ended since it was last awake, with its session or the room. The phone doesn't know that. */
  hasPhoneLeft = false;
  isArchiving = false;
  isSubscribed = false;
  nick = 'romeo';
  /** Reads all that a store holds, where it can be read otherwise than by its operations. */
  dump: (() => Promise<string>) | undefined;

  /** The phone is about to read all that has waited for it. */
  wakePhone(): void {
    this.held.clear();
    this.hasPhoneLeft = false;
  }

  /** The session of a device, in the room. */
  async inside(device: Device): Promise<Session> {
    const session = await this.online(device);
    const nick = device.account === ROMEO ? this.nick : device.account.replace(/@.*/, '');
    if (session.view.rooms.get(ROOM)?.nick === undefined) await this.send(session, joinXml(`${ROOM}/${nick}`));
    return session;
  }

  /** Sends the room a request, which must succeed. */
  async askRoom(session: Session, payload: string): Promise<void> {
    const answer = this.request(session, ['set', payload, ROOM]);
    await this.settle();
    this.run.expect('the answer of the room', answer(), 'result');
  }

  /** All that the store holds, as text. */
  async stored(): Promise<string> {
    if (this.dump !== undefined) return this.dump();
    const room = ROOM as BareJid;
    const accounts = [JULIET, ROMEO, NURSE];
    const page = { isLast: false, limit: 1_000, maxLength: 2 ** 30 };
    const requests = [
      ...[room, ...accounts].map((owner) => ({ op: 'archive.read', owner, ...page })),
      ...accounts.map((account) => ({ op: 'offline.read', account, after: 0, maxBytes: 2 ** 30 })),
      ...[0, 1, 2].map((shard) => ({ op: 'note.list', shard })),
      { op: 'text.find', room, part: '' },
      { op: 'room.read', room },
    ] as readonly StoreRequest[];
    const { direct } = this.site.disk;
    return JSON.stringify(await Promise.all(requests.map((request) => direct.perform(request as never))));
  }

  /** A request has taken a text back. Its other versions go with it, as far as the server still has what links them.
   *  @param before what the store held before */
  takeBack(named: Text, before: string): void {
    const isKnown = (text: Text): boolean =>
      before.includes(wordsOf(text)) || this.history.includes(text.id) || this.held.has(text);
    const linkedTo = (isLink: (text: Text) => boolean): ReadonlySet<Text> => {
      const versions = new Set([named]);
      for (const text of versions) {
        const links = isLink(text) ? [text.id, text.corrects ?? text.id] : [];
        for (const other of this.texts)
          if (links.includes(other.id) || links.includes(other.corrects ?? '')) versions.add(other);
      }
      return versions;
    };
    for (const text of linkedTo(isKnown)) text.isGone = true;
    for (const text of linkedTo(() => true)) text.isNamed = true;
  }

  /** Judges what the clients have read since the last time.
   *  @returns those stanzas */
  judgeClients(): readonly Element[] {
    const read = this.world.sessions.flatMap((session) =>
      this.stanzas(session, 'message').map((stanza) => ({ session, stanza, xml: serialize(stanza) })),
    );
    for (const text of this.texts) {
      const readings = read.filter(({ xml }) => xml.includes(wordsOf(text)));
      const culprit = readings.find(({ session }) => !mayRead(session, text));
      this.run.check(culprit && `${culprit.session.name} reads ${text.id}, which the model has as gone`);
      if (readings.some(({ stanza }) => stanza.getChild('event', NS.pubsubEvent))) text.isOwed = false;
      if (readings.some(({ session }) => session.jid === `${NURSE}/phone`)) text.awaitsPhone = false;
    }
    return read.map(({ stanza }) => stanza);
  }

  /** What is gone is not in the store, and an archive keeps what nobody has taken back. */
  async judgeStore(): Promise<void> {
    const stored = await this.stored();
    for (const text of this.texts) {
      const { id, isGone, isNamed, isArchived, isSubject, isOwed, holders, hasLostRecipient } = text;
      const hasEnded = holders !== undefined && !isOwed;
      const isHeld = stored.includes(wordsOf(text));
      if (isGone || hasEnded || (hasLostRecipient && !isArchived && !isSubject))
        this.run.expect(`the store holds ${id}`, isHeld, false);
      else if (isArchived && !isNamed && holders === undefined) this.run.expect(`the store holds ${id}`, isHeld, true);
    }
  }
}

function mayRead(session: Session, { to, isGone, isArchived, isOwed, holders, hasLostRecipient }: Text): boolean {
  // Nothing links the carbon for the author's own phone to a message that no archive has.
  if (to === NURSE && session.account === ROMEO && !isArchived) return true;
  if (isGone || (to === NURSE && session.account === NURSE && hasLostRecipient)) return false;
  return holders === undefined || holders.includes(session) || (isOwed && session.account === NURSE);
}
