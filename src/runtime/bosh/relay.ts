/** Passes a request to the worker that has its session. The workers of a server share their ports, so any of them may
 *  get a request. A session's id begins with its worker's number, and each worker takes such requests on a Unix socket.
 *  @module */
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import { join } from 'node:path';
import { createServer, request as send } from '../../support/node-http.ts';
import { terminalOf } from './body.ts';
import { endResponse, respond, writeHead } from './http.ts';
import type { Timing } from './http.ts';

/** One of several processes that take connections on the same ports.
 *  @public */
export interface WorkerAddress {
  /** A directory that all of them share, and that no other user can enter. */
  readonly directory: string;
  /** Differs from that of every other. A process that replaces another takes its number. */
  readonly number: number;
}

/** Says that the request has come in under TLS, or through a proxy that ends TLS. */
const secureHeader = 'waystate-secure';

export class Relay {
  /** What the ids of this worker's sessions begin with. */
  readonly prefix: string;
  readonly #worker: WorkerAddress;
  readonly #timing: Timing;
  #server: Server | undefined;

  constructor(worker: WorkerAddress, timing: Timing) {
    this.#timing = timing;
    this.#worker = worker;
    this.prefix = `${worker.number}.`;
  }

  /** Takes what other workers pass on. */
  async open(take: (request: IncomingMessage, response: ServerResponse, isSecure: boolean) => void): Promise<void> {
    const path = this.#pathOf(this.#worker.number);
    // A worker that was killed has left its socket behind.
    if (process.platform !== 'win32') rmSync(path, { force: true });
    this.#server = createServer({ requestTimeout: 0 }, (request, response) =>
      take(request, response, request.headers[secureHeader] === 'true'),
    );
    // A connection that can't be accepted fails for its sender, whose client repeats the request.
    this.#server.on('error', () => {});
    await once(this.#server.listen({ path, exclusive: true }), 'listening');
  }

  close(): void {
    this.#server?.close().closeAllConnections();
  }

  /** @param start what has been read of the body
   *  @returns false, with nothing done, unless the id is one of another worker */
  pass(
    { request, response, start }: { request: IncomingMessage; response: ServerResponse; start: Buffer },
    sid: string,
    isSecure: boolean,
  ): boolean {
    const number = /^(\d{1,4})\./.exec(sid)?.[1];
    if (number === undefined || sid.startsWith(this.prefix)) return false;
    const headers = { [secureHeader]: String(isSecure) };
    const passed = send({ socketPath: this.#pathOf(Number(number)), method: 'POST', headers, agent: false });
    passed.on('response', (answer) => {
      answer.on('error', () => response.destroy());
      answer.pipe(writeHead(response, Number(answer.headers['content-length'])), { end: false });
      answer.once('end', () => {
        request.unpipe(passed);
        endResponse(response, this.#timing);
      });
    });
    passed.on('error', ({ code }: NodeJS.ErrnoException) => {
      // The answer to a request that is too large comes early, and reports its own errors.
      if (response.headersSent) return;
      request.unpipe(passed);
      // A worker's sessions end with it. After any other failure the client repeats its request.
      if (code === 'ENOENT' || code === 'ECONNREFUSED') respond(response, terminalOf('item-not-found'), this.#timing);
      else response.destroy();
    });
    response.once('close', () => {
      // A page that is closed sends its last request and doesn't wait for the answer.
      if (passed.writableEnded && !passed.writableFinished) passed.once('finish', () => passed.destroy());
      else passed.destroy();
    });
    passed.write(start);
    request.pipe(passed);
    return true;
  }

  #pathOf(number: number): string {
    return join(process.platform === 'win32' ? '\\\\.\\pipe' : '', this.#worker.directory, `bosh-${number}`);
  }
}
