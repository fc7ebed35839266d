/** The core in this process, with a clock and a store that a scenario controls. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { AnyOrder, Input } from '../../../src/core/input.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { InProcess } from './in-process.ts';
import { SteppedClock } from './stepped-clock.ts';
import type { Controls } from './world.ts';

export class ControlledCore extends InProcess implements Controls {
  readonly controls = this;
  readonly #clock = new SteppedClock();
  readonly #started = new Map<string, unknown>();
  #seen = 0;

  constructor() {
    super({ store: { ...memoryStore() } });
  }

  override feed(input: Input | AnyOrder): void {
    this.now = this.#clock.now();
    super.feed(input);
    for (; this.#seen < this.effects.length; this.#seen += 1) {
      const effect = this.effects[this.#seen];
      if (effect?.type !== 'startTimer') continue;
      const { timer, delayMs } = effect;
      this.#clock.clearTimeout(this.#started.get(timer));
      const expire = () => this.timers.has(timer) && this.fire(timer);
      this.#started.set(timer, this.#clock.setTimeout(expire, delayMs));
    }
  }

  pass(ms: number): Promise<void> {
    return this.#clock.pass(ms, () => this.settle());
  }

  /** The core gives no call of its store up, so no later one passes a deletion that `is late`. */
  async setStore(state: Parameters<Controls['setStore']>[0]): Promise<void> {
    await this.settle();
    if (state === 'hangs') this.isStoreHeld = true;
    if (state === 'answers') await this.releaseStore();
    if (state === 'is taken') this.store.perform = () => Promise.reject(new Error('Another process has the store.'));
  }

  stop(): void {
    this.feed({ type: 'server.stopping' });
  }

  async remove(name: string): Promise<void> {
    const account = `${name}@${this.domain}` as BareJid;
    await this.settle();
    this.feed({ type: 'account.removing', account });
    await this.settle();
    await this.store.perform({ op: 'account.remove', account });
  }
}
