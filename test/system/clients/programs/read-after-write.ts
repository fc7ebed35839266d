/** Loaded by programs that use `@xmpp/client` under TLS. Version 0.14 listens for the server's header only once
 *  the write of its own has called back. On loopback the answer comes first if a busy machine suspends the client for
 *  longer than the server delays it (src/runtime/tls/securing.ts), and the login times out. @module */
import { TLSSocket } from 'node:tls';

type Write = (this: TLSSocket, data: unknown, ...rest: unknown[]) => boolean;

const write = Reflect.get(TLSSocket.prototype, 'write') as Write;

const writeThenRead: Write = function (data, ...rest) {
  const [written] = rest;
  // The client's timer for acknowledgements runs until its socket has closed, and a write after the end is fatal.
  if (this.writableEnded && typeof data === 'string' && data.startsWith('<r ')) return false;
  const isHeader = typeof data === 'string' && data.includes('<stream:stream');
  if (!isHeader || typeof written !== 'function') return write.call(this, data, ...rest);
  this.pause();
  return write.call(this, data, (error?: Error) => {
    (written as (error?: Error) => void)(error);
    setImmediate(() => this.resume());
  });
};

Object.assign(TLSSocket.prototype, { write: writeThenRead });
