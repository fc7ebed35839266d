/** The cluster as a worker sees it: it has one shard for all its life, and the primary says who else is there.
 *  Not here: the primary's side (supervisor.ts). @module */
import type { Cluster, Member } from '../node/cluster.ts';
import type { Call } from './channel.ts';
import { Mesh } from './mesh.ts';

/** A worker's identity and shard. */
export interface WorkerSlot {
  readonly name: string;
  readonly shards: number;
  readonly shard: number;
  readonly epoch: number;
  /** The directory with the sockets of all workers. */
  readonly directory: string;
}

/** What a worker asks of its supervisor. */
export interface MemberCalls {
  /** The worker is ready for frames. It is told the members before this call returns. */
  join(): void;
  /** The worker has done one more step of a stop. Settles when all others have, too. */
  awaitOthers(): Promise<void>;
}

export class Membership implements Cluster {
  readonly shards: number;
  readonly secret: string;
  readonly #slot: WorkerSlot;
  readonly #call: Call<MemberCalls>;
  readonly #mesh: Mesh;
  /** Every member that was ever named. */
  readonly #met = new Set<string>();
  /** Frames that have overtaken the news of their sender. */
  readonly #early: (readonly [from: string, frame: string])[] = [];
  #member: Member | undefined;

  constructor(slot: WorkerSlot, secret: string, call: Call<MemberCalls>) {
    this.shards = slot.shards;
    this.secret = secret;
    this.#slot = slot;
    this.#call = call;
    this.#mesh = new Mesh(slot.directory, slot.name, (from, frame) => this.#receive(from, frame));
  }

  /** The lease always holds: a shard gets another home only when this process has ended. */
  hasLease(): boolean {
    return true;
  }

  send(to: string, frame: string): void {
    this.#mesh.send(to, frame);
  }

  async begin(member: Member): Promise<void> {
    const { name, shard, epoch } = this.#slot;
    this.#member = member;
    member.join(name);
    await this.#mesh.open();
    await this.#call('join');
    member.take(shard, epoch);
  }

  /** Takes the list of members from the primary. */
  setMembers(names: readonly string[]): void {
    for (const name of names) this.#met.add(name);
    this.#member?.setMembers(names);
    for (const [from, frame] of this.#early.splice(0)) this.#receive(from, frame);
  }

  async leave(): Promise<void> {
    await this.#member?.drain(this.#slot.shard, false);
    // The last stanzas of other homes' clients may be for this home.
    await this.#call('awaitOthers');
    await this.#member?.close(this.#slot.shard);
  }

  async end(): Promise<void> {
    await this.#call('awaitOthers');
    this.#mesh.close();
  }

  #receive(from: string, frame: string): void {
    if (this.#met.has(from)) this.#member?.receive(from, frame);
    else this.#early.push([from, frame]);
  }
}
