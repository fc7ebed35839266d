/** The texts that the subscribers of a room share, in memory. Not here: their messages (memory-offline.ts), what the
 *  operations mean (core/store/shared-operations.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { SharedText } from '../../core/store/shared-operations.ts';
import type { OperationsOf } from '../operations.ts';

/** @internal */
export interface Text extends Omit<SharedText, 'xml'> {
  readonly at: number;
  xml: string;
  /** Its room has gone, or it has expired, so its messages are not set aside. */
  hasEnded: boolean;
  /** The accounts that have messages with it, each with their number. */
  readonly holders: Map<BareJid, number>;
}

/** @internal */
export class Texts {
  readonly #byRoom = new Map<BareJid, Map<string, Text>>();

  readonly operations: OperationsOf<'text'> = {
    'text.find': ({ room, part }) =>
      this.of(room).flatMap(({ name, at, xml }) => (xml.includes(part) ? { name, at, xml } : [])),
    'text.replace': ({ room, name, xml }) => {
      const text = this.#byRoom.get(room)?.get(name);
      if (text !== undefined) text.xml = xml;
      return text !== undefined;
    },
  };

  /** The texts of one room, or of all. */
  of(room?: BareJid): readonly Text[] {
    const rooms = room === undefined ? [...this.#byRoom.values()] : [this.#byRoom.get(room)];
    return rooms.flatMap((texts) => [...(texts?.values() ?? [])]);
  }

  /** The text of a new message of an account.
   *  @param hasEnded holds if the text is new */
  hold(account: BareJid, { room, name, at, xml }: SharedText & { readonly at: number }, hasEnded: boolean): Text {
    const texts = this.#byRoom.get(room) ?? new Map<string, Text>();
    const text = texts.get(name) ?? { room, name, at, xml, hasEnded, holders: new Map<BareJid, number>() };
    this.#byRoom.set(room, texts.set(name, text));
    text.holders.set(account, (text.holders.get(account) ?? 0) + 1);
    return text;
  }

  /** A message of an account has gone. */
  release(account: BareJid, { room, name, holders }: Text): void {
    const left = (holders.get(account) ?? 1) - 1;
    if (left > 0) return void holders.set(account, left);
    holders.delete(account);
    const texts = this.#byRoom.get(room);
    if (holders.size === 0 && texts?.delete(name) === true && texts.size === 0) this.#byRoom.delete(room);
  }
}
