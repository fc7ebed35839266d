/** The side of a client that acknowledges: it counts what it hears, and keeps what it has said until the server has
 *  handled it. Spec: XEP-0198 §4, §5. Not here: its streams; when it says what (resumption.ts). @module */

/** `<enable/>`, by a client that wants to come back. */
export const enableXml = '<enable xmlns="urn:xmpp:sm:3" resume="true"/>';

/** Whether a first-level element is counted. */
export const isStanza = (name: string): boolean => name === 'message' || name === 'presence' || name === 'iq';

/** What a client knows of one session, from `<enable/>` on. */
export class Acknowledging {
  /** The name of the session, once the server has told it; undefined where it can't be resumed. */
  id: string | undefined;
  /** `<enabled/>` has come: what the server says is counted from there. */
  isEnabled = false;
  /** Stanzas of the server that were heard since. */
  heard = 0;
  /** What was said since `<enable/>` and is not acknowledged, in its order. */
  left: string[] = [];
  #acked = 0;

  /** How many stanzas were said since `<enable/>`. */
  get sent(): number {
    return this.#acked + this.left.length;
  }

  /** Takes the server's word for how many of the stanzas it has handled.
   *  @returns what is wrong with the number, if anything is */
  handled(h: number): string | undefined {
    const count = h - this.#acked;
    if (count < 0 || count > this.left.length)
      return (
        `the server says that it has handled ${h} stanzas, ` + `of ${this.sent}, and has said ${this.#acked} before`
      );
    this.left = this.left.slice(count);
    this.#acked = h;
    return undefined;
  }

  /** `<a/>` */
  get ackXml(): string {
    return `<a xmlns="urn:xmpp:sm:3" h="${this.heard}"/>`;
  }

  /** `<resume/>` */
  get resumeXml(): string {
    return `<resume xmlns="urn:xmpp:sm:3" previd="${this.id ?? ''}" h="${this.heard}"/>`;
  }
}
