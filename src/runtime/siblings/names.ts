/** Which domain of a process serves which name. Spec: DESIGN D27. @module */

export class ServedNames {
  readonly #configured: ReadonlyMap<string, readonly string[]>;
  /** By domain, all that its core serves. */
  readonly #claimed: Map<string, ReadonlySet<string>>;
  readonly #owners = new Map<string, string>();
  readonly #beside = new Map<string, Record<string, string>>();

  /** @param configured the names in the configuration of each domain, the first domain first */
  constructor(configured: ReadonlyMap<string, readonly string[]>) {
    this.#configured = configured;
    this.#claimed = new Map([...configured.keys()].map((domain) => [domain, new Set()]));
    for (const domain of configured.keys()) this.#beside.set(domain, {});
    this.#share();
  }

  ownerOf(name: string): string | undefined {
    return this.#owners.get(name);
  }

  /** The names that a domain finds at the others. A later claim changes this very object, which its cores have. */
  beside(domain: string): Readonly<Record<string, string>> {
    return this.#beside.get(domain) ?? {};
  }

  /** Several may claim a name, as with one plugin in two domains. Each then keeps its own service, and for the rest the
   *  name is that of the configuration, or else of the earliest domain. */
  claim(domain: string, names: Iterable<string>): void {
    const own = [...names].filter((name) => this.#configured.get(domain)?.includes(name) !== true);
    if (own.length === 0) return;
    this.#claimed.set(domain, new Set(own));
    this.#share();
  }

  #share(): void {
    this.#owners.clear();
    for (const [domain, names] of [...this.#configured, ...this.#claimed])
      for (const name of names) if (!this.#owners.has(name)) this.#owners.set(name, domain);
    for (const [domain, beside] of this.#beside) {
      for (const [name, owner] of this.#owners) {
        if (owner === domain || this.#claimed.get(domain)?.has(name) === true) delete beside[name];
        else beside[name] = owner;
      }
    }
  }
}
