/** What the real runtime holds in place of a `net.Socket`. Buffering, corking and back pressure are Node's own
 *  (`stream.Duplex`); only the kernel below is simulated (line.ts). @module */
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { attach, close } from './line.ts';
import type { End } from './line.ts';

type Callback = (error?: Error | null) => void;

export class SimulatedSocket extends Duplex {
  readonly remoteAddress = '192.0.2.1';
  readonly #end: End;
  /** The write that the kernel has not accepted in full. */
  #partial: { rest: Buffer; readonly done: Callback } | undefined;

  constructor(end: End) {
    super({ allowHalfOpen: true, decodeStrings: false });
    this.#end = end;
    attach(end, {
      data: (bytes) => void (this.push(bytes) || end.input.pause()),
      end: () => void this.push(null),
      reset: () => void this.destroy(new Error('read ECONNRESET')),
      writable: () => this.#flush(),
    });
    // As with a real socket, an error can come before or after anybody listens.
    this.on('error', () => {});
  }

  /** The runtime uses nothing of a socket that this class lacks. */
  get asSocket(): Socket {
    return this as unknown as Socket;
  }

  override _read(): void {
    this.#end.input.resume();
  }

  override _writev(chunks: readonly { readonly chunk: Buffer | string }[], done: Callback): void {
    const parts = chunks.map(({ chunk }) => (typeof chunk === 'string' ? Buffer.from(chunk) : chunk));
    this.#partial = { rest: parts.length === 1 ? (parts[0] as Buffer) : Buffer.concat(parts), done };
    this.#flush();
  }

  override _final(done: Callback): void {
    this.#end.output.end();
    done();
  }

  override _destroy(error: Error | null, done: Callback): void {
    const partial = this.#partial;
    this.#partial = undefined;
    close(this.#end);
    partial?.done(new Error('write ECANCELED'));
    done(error);
  }

  #flush(): void {
    const partial = this.#partial;
    if (partial === undefined) return;
    partial.rest = partial.rest.subarray(this.#end.output.write(partial.rest));
    if (partial.rest.length > 0) return;
    this.#partial = undefined;
    partial.done();
  }
}
