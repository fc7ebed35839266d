/** What has been said in a room of late, and how much of it a newcomer is sent. Spec: XEP-0045 §7.2.13, §7.2.14.
 *  Not here: how it is stamped (messages.ts). @module */
import { Element } from 'ltx';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { stampOf, timeOf } from '../../../stanzas/time.ts';
import { detached } from '../../../xml/detached.ts';
import { NS } from '../../../xml/namespaces.ts';
import { serialize } from '../../../xml/writer.ts';

/** A message as it was sent to everybody, with its time. */
export interface Said {
  readonly at: number;
  /** Under which identifier it was said. */
  readonly id?: string;
  readonly xml: string;
}

/** How much a newcomer wants (XEP-0045 §7.2.14); what is undefined limits nothing. */
export interface HistoryLimits {
  readonly maxCharacters: number | undefined;
  readonly maxStanzas: number | undefined;
  /** The time since which, in milliseconds since the epoch. */
  readonly since: number | undefined;
}

/** The last messages of a room, bounded by their number and by their characters together. */
export class History {
  readonly #most: number;
  readonly #mostCharacters: number;
  #said: Said[] = [];
  #characters = 0;
  /** Set while the archive is known to have no older message for the history. */
  isComplete = false;

  constructor(most: number, mostCharacters: number) {
    this.#most = most;
    this.#mostCharacters = mostCharacters;
  }

  /** Oldest first. */
  get all(): readonly Said[] {
    return this.#said;
  }

  add(said: Said): void {
    this.#said.push(said);
    this.#characters += said.xml.length;
    while (this.#said.length > this.#most || this.#characters > this.#mostCharacters) {
      this.#characters -= this.#said.shift()?.xml.length ?? 0;
      this.isComplete = false;
    }
  }

  /** Adds a message that is older than all others, if it fits.
   *  @returns whether it fits */
  prepend(said: Said): boolean {
    if (this.#said.length >= this.#most || this.#characters + said.xml.length > this.#mostCharacters) return false;
    this.#said.unshift(said);
    this.#characters += said.xml.length;
    return true;
  }

  /** Somebody has taken a message back. */
  forget(id: string): void {
    const said = this.#said.find((each) => each.id === id);
    if (said === undefined) return;
    this.#said = this.#said.filter((each) => each !== said);
    this.#characters -= said.xml.length;
  }

  /** The newest messages that every limit permits, oldest first; none of them cut short.
   *  @param most the room's own limit
   *  @param addressed how many characters each has more once it is addressed: complete stanzas are counted (§7.2.14) */
  select({ maxCharacters = Infinity, maxStanzas = Infinity, since = -Infinity }: HistoryLimits, most: number, addressed = 0): readonly Said[] {
    const selected: Said[] = [];
    let left = maxCharacters;
    for (const said of this.#said.toReversed()) {
      left -= said.xml.length + addressed;
      if (selected.length >= Math.min(maxStanzas, most) || left < 0 || said.at < since) break;
      selected.unshift(said);
    }
    return selected;
  }
}

/** A message as it was sent to everybody, with the time.
 *  @param by the room */
export function saidOf(message: Element, { by, at, id }: { by: BareJid; at: number; id: string }): Said {
  const copy = new Element(message.name, message.attrs);
  copy.children = [...message.children, new Element('delay', { xmlns: NS.delay, from: by, stamp: stampOf(at) })];
  return { at, id, xml: detached(serialize(copy)) };
}

/** Reads `<history/>`; an attribute that makes no sense limits nothing.
 *  @param at the time of the join */
export function historyLimitsOf(history: Element | undefined, at: number): HistoryLimits {
  const { maxchars, maxstanzas, seconds, since } = history?.attrs ?? {};
  const ago = countOf(seconds);
  const times = [ago === undefined ? undefined : at - 1000 * ago, timeOf(since)].filter((time) => time !== undefined);
  return { maxCharacters: countOf(maxchars), maxStanzas: countOf(maxstanzas), since: times.length === 0 ? undefined : Math.max(...times) };
}

function countOf(text: string | undefined): number | undefined {
  return text !== undefined && /^\d{1,15}$/.test(text) ? Number(text) : undefined;
}
