/** Judges a cluster by what its clients have seen: each message is acknowledged and heard, for the first time in its
 *  order, again only with the same stanza-id, and is in both archives once; everybody sees those who are there, and
 *  nobody else. @module */

interface Letter {
  readonly from: string;
  readonly to: string;
  /** Among all that were written. */
  readonly number: number;
  isAcknowledged: boolean;
  /** Of its first hearing. */
  stanzaId?: string;
  /** Its stanza-id, by the owner of the archive. */
  readonly archived: Record<string, string>;
}

export class Judge {
  readonly totals = { written: 0, acknowledged: 0, heard: 0, heardAgain: 0 };
  /** What no waiting mends. */
  readonly violations: string[] = [];
  readonly #letters = new Map<string, Letter>();
  /** Since the last verdict. */
  readonly #open = new Map<string, Letter>();
  readonly #lastHeard = new Map<string, number>();

  /** @returns the `id` of a new message */
  written(from: string, to: string): string {
    const letter = { from, to, number: (this.totals.written += 1), isAcknowledged: false, archived: {} };
    const id = `${from}-${to}-${letter.number}`;
    for (const letters of [this.#letters, this.#open]) letters.set(id, letter);
    return id;
  }

  acknowledged(id: string): void {
    const letter = this.#letters.get(id);
    if (letter?.isAcknowledged !== false) return;
    letter.isAcknowledged = true;
    this.totals.acknowledged += 1;
  }

  heard(by: string, id: string, stanzaId = ''): void {
    const letter = this.#letters.get(id);
    if (letter?.to !== by) return void this.violations.push(`${id} has reached ${by}`);
    if (letter.stanzaId !== undefined) {
      this.totals.heardAgain += 1;
      if (stanzaId !== letter.stanzaId) this.violations.push(`${id} was heard again with another stanza-id`);
      return;
    }
    const pair = `${letter.from}-${by}`;
    const last = this.#lastHeard.get(pair) ?? 0;
    if (letter.number < last) this.violations.push(`${id} was first heard after ${pair}-${last}`);
    else this.#lastHeard.set(pair, letter.number);
    letter.stanzaId = stanzaId;
    this.totals.heard += 1;
  }

  /** An entry of an archive; the same may be read more than once. */
  archived(owner: string, id: string, stanzaId: string): void {
    const letter = this.#letters.get(id);
    if (letter === undefined || ![letter.from, letter.to].includes(owner))
      this.violations.push(`${id} has strayed into the archive of ${owner}`);
    else if ((letter.archived[owner] ??= stanzaId) !== stanzaId)
      this.violations.push(`${id} is in the archive of ${owner} twice`);
  }

  /** What is still to happen. */
  owed(): readonly string[] {
    return [...this.#open].flatMap(([id, { isAcknowledged, stanzaId }]) => {
      if (!isAcknowledged) return `${id} is not acknowledged`;
      return stanzaId === undefined ? `${id} was acknowledged, and is not heard` : [];
    });
  }

  /** All that is wrong, once the cluster is at rest and the archives are read. */
  verdict(): readonly string[] {
    this.violations.push(...this.owed());
    for (const [id, { from, to, stanzaId, archived }] of this.#open) {
      for (const owner of [from, to])
        if (!(owner in archived)) this.violations.push(`${id} is not in the archive of ${owner}`);
      if (stanzaId !== undefined && (archived[to] ?? stanzaId) !== stanzaId)
        this.violations.push(`${id} was heard with another stanza-id than the archive has`);
    }
    this.#open.clear();
    return this.violations;
  }
}

/** What a client believes. */
export interface View {
  readonly name: string;
  /** Its full JID and its occupant JID. */
  readonly addresses: readonly string[];
  /** Those whose last presence was available. */
  readonly sees: ReadonlySet<string>;
}

/** Where people err who are all contacts, and all in one room. */
export function illusions(views: readonly View[]): readonly string[] {
  const present = views.flatMap(({ addresses }) => addresses);
  return views.flatMap(({ name, sees }) => [
    ...[...sees].filter((address) => !present.includes(address)).map((ghost) => `${name} sees ${ghost}, who is gone`),
    ...present.filter((address) => !sees.has(address)).map((unseen) => `${name} does not see ${unseen}`),
  ]);
}
