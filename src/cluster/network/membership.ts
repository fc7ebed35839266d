/** A cluster of nodes, as one of them sees it: PostgreSQL holds the membership, NATS carries frames. The node has one
 *  incarnation after the other until it leaves. Not here: what an incarnation does (incarnation.ts). @module */
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster, Member } from '../node/cluster.ts';
import { admit, Refusal } from './admission.ts';
import type { Admitted } from './admission.ts';
import { NatsTransport } from './nats-transport.ts';
import { DatabaseClock } from './clock.ts';
import { Incarnation } from './incarnation.ts';
import type { NodeResources } from './incarnation.ts';
import type { NodeOptions } from './options.ts';
import { nodeStore } from './store.ts';
import type { NodeStore } from './store.ts';

const pauseMs = 200;

/** @internal */
export class Membership implements Cluster {
  readonly shards: number;
  readonly secret: string;
  /** The node's store, usable before `begin`. Closing it ends the membership. */
  readonly store: NodeStore;
  readonly #resources: NodeResources;
  readonly #leaving: AbortController;
  readonly #joined = Promise.withResolvers<undefined>();
  readonly #failed = Promise.withResolvers<Error>();
  #incarnation: Incarnation;
  #left: Promise<void> | undefined;
  #ended: Promise<void> | undefined;

  private constructor(
    options: NodeOptions,
    transport: NatsTransport,
    run: string,
    leaving: AbortController,
    first: Admitted,
  ) {
    this.shards = options.shards;
    this.secret = options.secret;
    this.#leaving = leaving;
    this.#resources = {
      options,
      transport,
      clock: new DatabaseClock(options.log),
      epochs: [],
      joined: () => this.#joined.resolve(undefined),
    };
    this.#incarnation = new Incarnation(first, this.#resources);
    this.store = nodeStore(() => this.#incarnation, { failure: this.#failed.promise, close: () => this.end() });
    void this.#rejoinUntilLeaving(run);
  }

  /** Connects to NATS and the database, and registers the node. It is given no shard before `begin`.
   *  @throws (rejects) Error of one sentence; then nothing is left open */
  static async open(options: NodeOptions): Promise<Membership> {
    const [transport, run, leaving] = [await NatsTransport.open(options), randomUUID(), new AbortController()];
    try {
      return new Membership(options, transport, run, leaving, await admit(options, run, true, leaving.signal));
    } catch (error) {
      await transport.close();
      throw error;
    }
  }

  get aheadMs(): number {
    return Math.max(0, this.#resources.clock.aheadMs);
  }

  hasLease(): boolean {
    return this.#incarnation.hasLease();
  }

  send(to: string, frame: string): void {
    this.#incarnation.send(to, frame);
  }

  async begin(member: Member): Promise<void> {
    this.#resources.member = member;
    this.#incarnation.wake();
    // After this time, a member that keeps this node from joining has left the cluster.
    const waitMs = 2 * this.#resources.options.leaseMs + 5_000;
    const overdue = sleep(waitMs, undefined, { ref: false }).then(
      () =>
        new Error(
          `This node could not join the others in ${Math.round(waitMs / 1000)} s: all must reach the database, `
            + 'and nodes.nats must name servers of one NATS cluster that allow the subjects waystate.*.',
        ),
    );
    const failure = await Promise.race([this.#joined.promise, this.#failed.promise, overdue]);
    if (failure !== undefined) throw failure;
  }

  leave(awaitSiblings?: () => Promise<void>): Promise<void> {
    this.#leaving.abort();
    return (this.#left ??= this.#incarnation.leave(awaitSiblings));
  }

  end(): Promise<void> {
    this.#leaving.abort();
    return (this.#ended ??= this.#incarnation.end().finally(() => this.#resources.transport.close()));
  }

  async #rejoinUntilLeaving(run: string): Promise<void> {
    const [{ options }, { signal }] = [this.#resources, this.#leaving];
    for (let told: string | undefined; ;) {
      await this.#incarnation.ended;
      if (signal.aborted) return;
      const outcome = await admit(options, run, false, signal).catch((error: unknown) => error as Error);
      if (signal.aborted) return outcome instanceof Error ? undefined : new Incarnation(outcome, this.#resources).end();
      if (outcome instanceof Refusal) return this.#failed.resolve(outcome);
      if (outcome instanceof Error) {
        if (outcome.message !== told)
          options.log.warn({ reason: outcome.message }, "this node can't join the cluster yet");
        told = outcome.message;
        await sleep(pauseMs);
      } else [this.#incarnation, told] = [new Incarnation(outcome, this.#resources), undefined];
    }
  }
}
