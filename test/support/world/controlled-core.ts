/** The core in this process, with a store that a scenario controls. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { InProcess } from './in-process.ts';
import type { Controls } from './world.ts';

export class ControlledCore extends InProcess implements Controls {
  readonly controls = this;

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
