/** The XML that the clients of one history have sent and read, with the server's addresses. It begins behind each
 *  login, so it never has a password. @module */
import { collector } from '../server/play.ts';
import type { Addresses } from './addresses.ts';

export interface Entry {
  readonly who: string;
  readonly does: 'sends' | 'receives' | 'logs in and binds' | 'logs in again' | 'drops its connection';
  readonly xml: string | undefined;
  /** A mark is shown only if it is lost. */
  isHidden: boolean;
}

/** The id by which a session is resumed is a secret (XEP-0198 §5). */
const redacted = (xml: string): string =>
  /^<(\w+:)?(enabled|resumed?|failed)\b/.test(xml) ? xml.replace(/ (id|previd)="[^"]*"/g, ' $1="…"') : xml;

export class Transcript {
  readonly addresses: Addresses;
  readonly #entries: Entry[] = [];
  /** Where the history's own acts end. */
  #end: number | undefined;

  constructor(addresses: Addresses) {
    this.addresses = addresses;
  }

  /** @param jid as the history has it */
  add(jid: string, does: Entry['does'], xml?: string, isHidden = false): Entry {
    if (jid.endsWith(`/${collector}`)) this.#end ??= this.#entries.length;
    const entry = { who: this.addresses.there(jid), does, xml: xml && redacted(xml), isHidden };
    this.#entries.push(entry);
    return entry;
  }

  /** The entries of the history's acts, and those of the ending that all histories have. */
  get parts(): readonly [Entry[], Entry[]] {
    const shown = (from: number, to?: number) => this.#entries.slice(from, to).filter(({ isHidden }) => !isHidden);
    return [shown(0, this.#end), shown(this.#end ?? Infinity)];
  }
}
