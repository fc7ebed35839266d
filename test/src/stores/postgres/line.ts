/** A line to the database that breaks where a test wants. @module */
import type { Socket } from 'node:net';
import { onTestFinished } from 'vitest';
import { startRelay } from '../../../support/relay.ts';
import type { Endpoint, Relay } from '../../../support/relay.ts';
import { password } from './cluster.ts';

export class Line {
  url = '';
  #relay!: Relay;
  #trap:
    | { readonly word: string; readonly loses: 'question' | 'answer'; readonly sprung: (near: Socket) => void }
    | undefined;

  /** It ends with the test. */
  static async to(target: Endpoint): Promise<Line> {
    const line = new Line();
    line.#relay = await startRelay(target, { carry: (near, far) => line.#join(near, far) });
    line.url = `postgres://waystate:${encodeURIComponent(password)}@127.0.0.1:${line.#relay.port}/waystate`;
    onTestFinished(() => line.#relay.stop());
    return line;
  }

  /** The connection falls silent at the next statement with a word in it. The database is never told.
   *  @returns the store's end, once that has happened */
  lose(loses: 'question' | 'answer', word: string): Promise<Socket> {
    return new Promise((sprung) => (this.#trap = { word, loses, sprung }));
  }

  /** Cuts all connections, and every new one until `up`. */
  down(): void {
    this.#relay.block();
  }

  up(): void {
    this.#relay.unblock();
  }

  #join(near: Socket, far: Socket): void {
    let isSilent = false;
    far.on('data', (data) => isSilent || near.write(data)).on('close', () => near.end());
    near
      .on('close', () => isSilent || far.end())
      .on('data', (data) => {
        const trap = this.#trap;
        if (isSilent) return;
        if (trap === undefined || !data.includes(trap.word)) return void far.write(data);
        [isSilent, this.#trap] = [true, undefined];
        if (trap.loses === 'question') trap.sprung(near);
        else far.once('data', () => trap.sprung(near)).write(data);
      });
  }
}
