/** The subjects that are open, by key, and on how many pages. For an open session the stanzas are kept too. @module */

export class Opened {
  readonly #pages = new Map<string, number>();
  /** The streams of the open sessions. */
  streams: ReadonlySet<string> = new Set();
  /** The bare JIDs of the open accounts. */
  accounts: ReadonlySet<string> = new Set();

  get keys(): readonly string[] {
    return [...this.#pages.keys()];
  }

  /** Opens a subject, until the returned function is called. */
  open(key: string): () => void {
    this.#change(key, 1);
    return () => this.#change(key, -1);
  }

  #change(key: string, by: number): void {
    const pages = (this.#pages.get(key) ?? 0) + by;
    if (pages > 0) this.#pages.set(key, pages);
    else this.#pages.delete(key);
    this.streams = this.#namesOf('session');
    this.accounts = this.#namesOf('account');
  }

  #namesOf(kind: string): ReadonlySet<string> {
    return new Set(this.keys.flatMap((key) => (key.startsWith(`${kind} `) ? key.slice(kind.length + 1) : [])));
  }
}
