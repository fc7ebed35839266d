/** Judges a server by what its clients have seen: each message is acknowledged and heard, for the first time in its
 *  order, again only with the same stanza-id, and is in both archives once. One between two servers is heard or
 *  returned, and may be archived twice. What a room has acknowledged is in its archive. Everybody sees those who are
 *  there, and nobody else. Spec: THEOREMS T11, T15. The `Ledger` of src/judges does not fit, because across a
 *  fault a message may be read twice, or both read and returned. @module */
import { OrderJudge } from '../../../src/judges/order.ts';

interface Letter {
  readonly from: string;
  readonly to: string;
  readonly isRemote: boolean;
  isAcknowledged: boolean;
  isReturned?: true;
  /** Of its first hearing. */
  stanzaId?: string;
  /** Its stanza-id, by the owner of the archive. */
  readonly archived: Record<string, string>;
}

export class Judge {
  readonly totals = {
    written: 0,
    acknowledged: 0,
    heard: 0,
    heardAgain: 0,
    remote: 0,
    remoteAgain: 0,
    returned: 0,
    inRoom: 0,
  };
  /** What no waiting mends. */
  readonly violations: string[] = [];
  readonly #letters = new Map<string, Letter>();
  /** Since the last verdict. */
  readonly #open = new Map<string, Letter>();
  readonly #order = new OrderJudge();
  /** What was said in the room since the last verdict, by `id`: whether it is acknowledged, and refused or archived. */
  readonly #said = new Map<string, { isAcknowledged?: true; isSettled?: true }>();
  #lastSaid = 0;

  /** @returns the `id` of a new message */
  written(from: string, to: string, isRemote = false): string {
    const letter = { from, to, isRemote, isAcknowledged: false, archived: {} };
    if (isRemote) this.totals.remote += 1;
    const id = `${from}-${to}-${(this.totals.written += 1)}`;
    this.#order.sent(`${from}-${to}`, id);
    for (const letters of [this.#letters, this.#open]) letters.set(id, letter);
    return id;
  }

  /** @returns the `id` of a new message to the room */
  said(): string {
    const id = `room-${(this.#lastSaid += 1)}`;
    this.#said.set(id, {});
    return id;
  }

  /** The room has refused a message, or has it in its archive. */
  settledInRoom(id: string): void {
    Object.assign(this.#said.get(id) ?? {}, { isSettled: true });
  }

  returned(id: string, error: string): void {
    const letter = this.#letters.get(id);
    if (letter?.isRemote !== true) return void this.violations.push(`${id} has come back: ${error}`);
    if (letter.isReturned === undefined && letter.stanzaId === undefined) this.totals.returned += 1;
    letter.isReturned = true;
  }

  acknowledged(id: string): void {
    Object.assign(this.#said.get(id) ?? {}, { isAcknowledged: true });
    const letter = this.#letters.get(id);
    if (letter?.isAcknowledged !== false) return;
    letter.isAcknowledged = true;
    this.totals.acknowledged += 1;
  }

  heard(by: string, id: string, stanzaId = ''): void {
    const letter = this.#letters.get(id);
    if (letter?.to !== by) return void this.violations.push(`${id} has reached ${by}`);
    if (letter.stanzaId !== undefined) {
      // A link repeats what the other server has not acknowledged, also across a stop that saves the sessions.
      this.totals[letter.isRemote ? 'remoteAgain' : 'heardAgain'] += 1;
      if (stanzaId !== letter.stanzaId && !letter.isRemote)
        this.violations.push(`${id} was heard again with another stanza-id`);
      return;
    }
    const fault = this.#order.read(by, id);
    if (fault !== undefined) this.violations.push(fault);
    letter.stanzaId = stanzaId;
    this.totals.heard += 1;
    if (letter.isReturned) this.totals.returned -= 1;
  }

  /** An entry of an archive; the same may be read more than once. */
  archived(owner: string, id: string, stanzaId: string): void {
    const letter = this.#letters.get(id);
    if (letter === undefined || ![letter.from, letter.to].includes(owner))
      this.violations.push(`${id} has strayed into the archive of ${owner}`);
    else if ((letter.archived[owner] ??= stanzaId) !== stanzaId && !(letter.isRemote && owner === letter.to))
      this.violations.push(`${id} is in the archive of ${owner} twice`);
  }

  /** What is still to happen. */
  owed(): readonly string[] {
    return [...this.#open].flatMap(([id, { isAcknowledged, stanzaId, isReturned }]) => {
      if (!isAcknowledged) return `${id} is not acknowledged`;
      return stanzaId === undefined && !isReturned ? `${id} was acknowledged, and is not heard` : [];
    });
  }

  /** All that is wrong, once the server is at rest and the archives are read. */
  verdict(): readonly string[] {
    this.violations.push(...this.owed());
    for (const [id, { from, to, stanzaId, archived, isRemote, isReturned }] of this.#open) {
      for (const owner of isReturned ? [from] : [from, to])
        if (!(owner in archived)) this.violations.push(`${id} is not in the archive of ${owner}`);
      if (stanzaId !== undefined && !isRemote && (archived[to] ?? stanzaId) !== stanzaId)
        this.violations.push(`${id} was heard with another stanza-id than the archive has`);
    }
    for (const [id, { isAcknowledged, isSettled }] of this.#said) {
      if (isAcknowledged && !isSettled)
        this.violations.push(`${id} was acknowledged, and is not in the room's archive`);
      if (isAcknowledged) this.totals.inRoom += 1;
    }
    this.#open.clear();
    this.#said.clear();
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
