/** Keeps a text that has been taken back out of the notifications that still wait. These wait in many places, some at
 *  other homes and before they have a notice, so each is checked when it goes out. Spec: XEP-0424 §4. Not here: what is
 *  taken back (../../erasure/places.ts). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { meaningOf, namesOf } from '../../../messages/meaning.ts';
import type { Notice } from '../../../state/parcel.ts';
import { Recent } from '../../../support/recent.ts';
import { detached } from '../../../xml/detached.ts';
import { NS } from '../../../xml/namespaces.ts';

/** Names that are remembered. A notification that waits longer than seconds is cleared at once. */
const MOST_NAMES = 10_000;

/** A message, by the id that a room or an archive has given it, or by the one that its sender has. */
export type MessageName =
  { readonly by: string; readonly id: string } | { readonly to: BareJid; readonly from: string; readonly id: string };

const keyOf = (name: MessageName): string =>
  detached(JSON.stringify('by' in name ? [name.by, name.id] : [name.to, name.from, name.id]));

/** An occupant is known by the full JID. */
const senderOf = ({ attrs: { type, from = '' } }: Element): string =>
  type === 'groupchat' ? from : (from.split('/')[0] ?? '');

export class TakenBack {
  /** By name, the number of the last notice that it covers. Senders use their ids again, and rooms don't. */
  readonly #covered = new Recent<number>(MOST_NAMES);
  readonly #texts = new WeakMap<Notice, { readonly number: number; readonly keys: readonly string[] }>();
  #count = 0;

  /** Notes whose text a notice has. */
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

/** The names that a message for an account retracts, where no room of this server decides about that.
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
