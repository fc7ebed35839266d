/** Maps addresses: histories speak of juliet, romeo and nurse at `localhost`, and a server knows accounts of its own.
 *  Each history has resources and messages of its own names, so that nothing of another one is taken for its
 *  own. @module */
import type { Element } from 'ltx';
import { ELSEWHERE, NAMES, VISITED } from '../../random/arbitrary/history.ts';
import { collector } from '../server/play.ts';

/** What the server calls the collector. A bug report shows it. */
const LATER = 'later';

/** An account that plays one of the three. */
export interface VerifyAccount {
  /** The account's localpart. */
  readonly username: string;
  readonly password: string;
}

/** The accounts, by their names in histories. */
export type AccountsByName = Readonly<Record<(typeof NAMES)[number], VerifyAccount>>;

/** The addresses of one history. */
export class Addresses {
  readonly #tag: string;
  readonly #room: string | undefined;
  readonly #bare: ReadonlyMap<string, string>;
  readonly #theirs: RegExp;
  /** Resources that the server has named itself, by their full JID, and the other way round. */
  readonly #renamed = new Map<string, string>();

  /** @param tag of letters and digits, another one for each history
   *  @param other the domain of the other server, where there is one
   *  @param room the bare JID of a room that the history visits */
  constructor(cast: AccountsByName, domain: string, tag: string, other?: string, room?: string) {
    this.#room = room;
    this.#tag = tag;
    this.#bare = new Map([
      ...NAMES.map((name) => [`${cast[name].username}@${domain}`, `${name}@localhost`] as const),
      ...(other === undefined
        ? []
        : [VISITED, 'answers', 'silent', 'dies'].map((name) => [`${name}@${other}`, `${name}@${ELSEWHERE}`] as const)),
    ]);
    this.#theirs = new RegExp(
      `(?<![^"'>\\s])(${[...this.#bare.keys()].map(escaped).join('|')})(?:/(\\w+)-${tag})?(?=["'<])`,
      'g',
    );
  }

  /** The resourcepart that is requested from the server. */
  resource(name: string): string {
    return `${name === collector ? LATER : name}-${this.#tag}`;
  }

  /** The server's address for one of a history.
   *  @param jid bare or full */
  there(jid: string): string {
    const [account = '', resource] = jid.split('/');
    const bare = [...this.#bare].find(([, name]) => name === account)?.[0] ?? account;
    return this.#renamed.get(jid) ?? (resource === undefined ? bare : `${bare}/${this.resource(resource)}`);
  }

  /** Takes note of the address that the server has given. */
  bound(jid: string, given: string): void {
    if (given === this.there(jid)) return;
    this.#renamed.set(jid, given).set(given, jid);
  }

  /** A stanza of a history, as it is sent. */
  sent(xml: string): string {
    const addressed = xml.replace(/\b\w+@(?:localhost|other\.test)(?:\/\w+)?/g, (jid) => this.there(jid));
    return addressed.replace(/^(<message[^>]* id=")/, `$1${this.#tag}-`);
  }

  /** A stanza that was received, as one of the history; undefined when it belongs to none. */
  heard(element: Element): string | undefined {
    const { from, id = '' } = element.attrs;
    if (from !== undefined && element.name !== 'iq' && !this.#isOurs(from)) return undefined;
    if (element.name === 'message' && !id.startsWith(`${this.#tag}-`)) return undefined;
    let xml = String(element).replace(
      this.#theirs,
      (_, bare: string, resource?: string) =>
        (this.#bare.get(bare) ?? bare)
        + (resource === undefined ? '' : `/${resource === LATER ? collector : resource}`),
    );
    for (const [given, jid] of this.#renamed)
      if (jid.includes('@localhost/')) xml = xml.replaceAll(`"${given}"`, `"${jid}"`);
    return element.name === 'message' ? xml.replace(` id="${this.#tag}-`, ' id="') : xml;
  }

  /** Whether a JID is the address of an account, or of a room or resource that this history has. */
  #isOurs(jid: string): boolean {
    const [bare = '', resource] = jid.split('/');
    if (bare === this.#room) return true;
    return (
      this.#renamed.has(jid) || (this.#bare.has(bare) && (resource === undefined || resource.endsWith(`-${this.#tag}`)))
    );
  }
}

const escaped = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&');
