/** The ways in which the first server of a world ends and starts again, with a store that fails during the recovery.
 *  Spec: docs/explanation/failure-model.md. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { HANDOFF_KEY } from '../../../src/core/store/shards.ts';
import type { Note } from '../../../src/core/store/shards.ts';
import type { Store, StoreRequest } from '../../../src/core/store/store.ts';
import type { Settings } from '../../simulator/generator/settings.ts';
import { Stage } from '../stage.ts';

export interface Restart {
  readonly signal: 'SIGTERM' | 'SIGKILL';
  /** The operation that fails when the recovery asks for it, and how many times. */
  readonly fails?: readonly [(StoreRequest | StoreRequest)['op'], number];
  /** Overwrites fields of what the stop has saved. */
  readonly damage?: object;
  /** The core is told that it has stopped while it still waits for the store, as an embedding program may do. */
  readonly isBusy?: true;
  /** The next process is killed while it waits for its notes. */
  readonly diesAgain?: boolean;
  /** The account that the operator removes while the server is down. */
  readonly removes?: string;
  /** How long the server is down, beside the half second of each restart. */
  readonly downMs?: number;
}

export class Restarts extends Stage {
  #damage: object | undefined;

  override start(settings: Partial<Settings>): Promise<this> {
    return super.start(settings, { wrapStore: this.#wrapStore, pageSize: this.run.random.pick([1, 2, Infinity]) });
  }

  /** The store lists notes in reverse, since it may list them in any order. */
  readonly #wrapStore = (store: Store): Store => {
    const damaged = (note: Note): Note =>
      note.key === HANDOFF_KEY
        ? { ...note, text: JSON.stringify({ ...JSON.parse(note.text), ...this.#damage }) }
        : note;
    const perform = async (request: StoreRequest | StoreRequest): Promise<unknown> => {
      const reply: unknown = await store.perform(request as never);
      return request.op === 'note.list' ? (reply as readonly Note[]).map(damaged).toReversed() : reply;
    };
    return { ...store, perform } as Store;
  };

  /** @param meanwhile is done as soon as the server serves, and takes less than half a second
   *  @returns when the recovery is due: a server tries again after a second, and doubles the pause each time */
  async restart(restart: Restart, meanwhile?: () => Promise<void>): Promise<void> {
    const { signal, fails: [op, count = 0] = [], damage, removes, downMs = 0 } = restart;
    const { world, site } = this;
    const { server } = site;
    this.run.say(`the server restarts: ${JSON.stringify(restart).replaceAll('"', '')}`);
    if (restart.isBusy) await this.#stopBusy();
    site.restart(restart.isBusy ? 'SIGKILL' : signal, () => {});
    while (server.state !== 'ended') await world.loop.pass(50);
    if (restart.diesAgain === true) await this.#killInRecovery();
    site.clockSkewMs += downMs;
    if (removes !== undefined) await site.disk.direct.perform({ op: 'account.remove', account: removes as BareJid });
    this.#damage = damage;
    if (op !== undefined) this.faults.fail(op, { count });
    while (site.server.state !== 'running') await world.loop.pass(50);
    // Clients are served with the other operations.
    if (op !== 'note.list') this.faults.heal();
    await meanwhile?.();
    await world.loop.pass(1_000 * (2 ** count - 1) + 500);
    const reports = world.errors.log.filter((sentence) => sentence.includes("can't be taken to its next home"));
    this.run.expect('the log tells of notes that are unusable', reports.length > 0, damage !== undefined);
    world.errors.log.splice(0, reports.length);
  }

  async #killInRecovery(): Promise<void> {
    this.faults.hold('note.list');
    while (this.site.server.state === 'ended') await this.world.loop.pass(50);
    await this.world.loop.pass(50);
    this.site.restart('SIGKILL', () => {});
    this.faults.heal();
  }

  async #stopBusy(): Promise<void> {
    const [{ loop }, { driver }] = [this.world, this.site.server];
    const address = 'tybalt@verona.test' as BareJid;
    this.faults.hold('account.read', { account: address });
    driver.feed({ type: 'call.made', id: 0, call: { type: 'account.describe', address, withContacts: false } });
    driver.feed({ type: 'server.stopping' });
    await loop.pass(2_000);
    driver.feed({ type: 'server.stopped' } as never);
    await loop.pass(50);
  }
}
