/** Carries frames from worker to worker, past the primary. Each worker listens on a Unix socket under its name, in a
 *  directory that no other user can enter. A connection goes one way: its first line is the sender's name, each further
 *  line a frame. @module */
import { once } from 'node:events';
import { mkdtemp } from 'node:fs/promises';
import { connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** The bytes that may wait for a worker that doesn't read. Beyond it frames are dropped, and their link sends them
 *  again. */
const maxWaiting = 32 << 20;
/** The path of a socket has about a hundred bytes at most, and the name of a pipe on Windows 256. */
const maxDirectoryBytes = process.platform === 'win32' ? 192 : 64;

/** Makes the directory for the sockets. */
export async function makeMeshDirectory(): Promise<string> {
  const refusal = (reason: string): Error =>
    new Error(
      `The workers can't have their sockets in ${tmpdir()} (${reason}). `
        + `Name another directory in the environment variable ${process.platform === 'win32' ? 'TEMP' : 'TMPDIR'}.`,
    );
  if (Buffer.byteLength(tmpdir()) > maxDirectoryBytes) throw refusal('the path is too long');
  return mkdtemp(join(tmpdir(), 'waystate-')).catch(({ code = 'unknown error' }: NodeJS.ErrnoException) => {
    throw refusal(code);
  });
}

/** The sockets of one worker. */
export class Mesh {
  readonly #directory: string;
  readonly #name: string;
  readonly #receive: (from: string, frame: string) => void;
  readonly #server = createServer((socket) => this.#accept(socket));
  readonly #sockets = new Set<Socket>();
  readonly #outgoing = new Map<string, Socket>();

  constructor(directory: string, name: string, receive: (from: string, frame: string) => void) {
    this.#directory = directory;
    this.#name = name;
    this.#receive = receive;
  }

  async open(): Promise<void> {
    // A connection that can't be accepted is made again by its sender.
    this.#server.on('error', () => {});
    await once(this.#server.listen({ path: this.#pathOf(this.#name), exclusive: true }), 'listening');
  }

  /** Sends a frame at most once: the frames of a broken connection are lost, and the next frame makes a new one. */
  send(to: string, frame: string): void {
    if (!this.#server.listening) return;
    const socket = this.#outgoing.get(to) ?? this.#connect(to);
    if (socket.writableLength < maxWaiting) socket.write(`${frame}\n`);
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #connect(to: string): Socket {
    const socket = this.#keep(connect(this.#pathOf(to))).once('close', () => this.#outgoing.delete(to));
    this.#outgoing.set(to, socket);
    socket.write(`${this.#name}\n`);
    return socket;
  }

  #accept(socket: Socket): void {
    let from: string | undefined;
    let rest = '';
    this.#keep(socket)
      .setEncoding('utf8')
      .on('data', (text: string) => {
        const lines = (rest + text).split('\n');
        rest = lines.pop() ?? '';
        for (const line of lines) {
          if (from === undefined) from = line;
          else this.#receive(from, line);
        }
      });
  }

  #keep(socket: Socket): Socket {
    this.#sockets.add(socket);
    return socket.on('error', () => {}).once('close', () => this.#sockets.delete(socket));
  }

  #pathOf(name: string): string {
    return join(process.platform === 'win32' ? '\\\\.\\pipe' : '', this.#directory, name);
  }
}
