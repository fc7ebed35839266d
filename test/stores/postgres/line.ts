/** A line to the database that breaks where a test wants. @module */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { onTestFinished } from 'vitest';
import { password } from './cluster.ts';

export class Line {
  url = '';
  /** New connections are cut at once. */
  isDown = false;
  readonly #sockets: Socket[] = [];
  #trap: { readonly word: string; readonly loses: 'question' | 'answer'; readonly sprung: (near: Socket) => void } | undefined;

  /** It ends with the test. */
  static async to({ host, port }: { readonly host: string; readonly port: number }): Promise<Line> {
    const line = new Line();
    const server = createServer({ noDelay: true }, (near) => (line.isDown ? near.destroy() : line.#join(near, connect({ host, port, noDelay: true }))));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    line.url = `postgres://waystate:${encodeURIComponent(password)}@127.0.0.1:${(server.address() as AddressInfo).port}/waystate`;
    onTestFinished(() => {
      line.down();
      server.close();
    });
    return line;
  }

  /** The connection falls silent at the next statement with a word in it. The database is never told.
   *  @returns the store's end, once that has happened */
  lose(loses: 'question' | 'answer', word: string): Promise<Socket> {
    return new Promise((sprung) => (this.#trap = { word, loses, sprung }));
  }

  down(): void {
    this.isDown = true;
    for (const socket of this.#sockets.splice(0)) socket.destroy();
  }

  #join(near: Socket, far: Socket): void {
    this.#sockets.push(near.on('error', () => {}), far.on('error', () => {}));
    let isSilent = false;
    far.on('data', (data) => isSilent || near.write(data)).on('close', () => near.end());
    near.on('close', () => isSilent || far.end()).on('data', (data) => {
      const trap = this.#trap;
      if (isSilent) return;
      if (trap === undefined || !data.includes(trap.word)) return void far.write(data);
      [isSilent, this.#trap] = [true, undefined];
      if (trap.loses === 'question') trap.sprung(near);
      else far.once('data', () => trap.sprung(near)).write(data);
    });
  }
}
