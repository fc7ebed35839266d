/** Keeps the text of a retracted or erased message out of the push notifications that still wait. These wait in many
 *  places, some at other homes or before they have a notice, so each is checked when it is sent. Spec: XEP-0424 §4. Not
 *  here: which messages are taken back (../../erasure/places.ts). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { meaningOf, namesOf } from '../../../messages/meaning.ts';
import type { Notice } from '../../../state/parcel.ts';
import { Recent } from '../../../support/recent.ts';
import { detached } from '../../../xml/detached.ts';
import { NS } from '../../../xml/namespaces.ts';

/** The most message names that are remembered. They are needed only for seconds: a notification that waits longer loses
 *  its text as soon as the message is taken back. */
const MOST_NAMES = 10_000;

/** A message, by the id that a room or an archive has given it, or by the one that its sender has. */
export type MessageName =
  { readonly by: string; readonly id: string } | { readonly to: BareJid; readonly from: string; readonly id: string };

const keyOf = (name: MessageName): string =>
  detached(JSON.stringify('by' in name ? [name.by, name.id] : [name.to, name.from, name.id]));

/** The sender of a message: the full JID for an occupant, since all occupants share the room's bare JID. */
const senderOf = ({ attrs: { type, from = '' } }: Element): string =>
  type === 'groupchat' ? from : (from.split('/')[0] ?? '');

export class TakenBack {
  /** For each message name that was taken back, the number of the last notice that must lose its text. A sender may
   *  reuse an id, so hers covers only earlier notices; the id of a room or an archive is unique, and covers all. */
  readonly #covered = new Recent<number>(MOST_NAMES);
  readonly #texts = new WeakMap<Notice, { readonly number: number; readonly keys: readonly string[] }>();
  #count = 0;

  /** Remembers which message a notice's text is from, so that {@link clear} can remove the text. */
  watch(notice: Notice, message: Element, to: BareJid): Notice {
    if (notice.text === undefined) return notice;
    const given = message.getChildren('stanza-id', NS.stanzaIds).map(({ attrs: { by = '', id = '' } }) => ({ by, id }));
    const own = namesOf(message).map((id) => ({ to, from: senderOf(message), id }));
    this.#texts.set(notice, { number: (this.#count += 1), keys: [...given, ...own].map(keyOf) });
    return notice;
  }

  add(names: readonly MessageName[]): void {
    for (const name of names) this.#covered.set(keyOf(name), 'by' in name ? Infinity : this.#count);
  }

  /** Takes the text out of a notice, if it has been taken back. */
  clear(notice: Notice): void {
    const { number = Infinity, keys = [] } = this.#texts.get(notice) ?? {};
    if (keys.some((key) => (this.#covered.get(key) ?? 0) >= number)) notice.text = undefined;
  }
}

/** The names of the messages that a retraction for an account retracts. There are none if a room of this server decides
 *  about the retraction.
 *  @param roomsDomain the domain of this server's rooms */
export function retractedBy(message: Element, to: BareJid, roomsDomain: string | undefined): readonly MessageName[] {
  const { kind, target: id = '' } = meaningOf(message);
  const [from, by = ''] = [senderOf(message), message.attrs.from?.split('/')[0]];
  if (kind !== 'retraction') return [];
  if (message.attrs.type !== 'groupchat') return [{ to, from, id }];
  return by.endsWith(`@${roomsDomain}`)
    ? []
    : [
        { to, from, id },
        { by, id },
      ];
}
