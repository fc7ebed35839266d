/** A request that offers another protocol than WebSocket, as `curl --http2` does, is answered as if it hadn't
 *  (RFC 9110 §7.8). Node's HTTP server makes no response for such a request, and hands out its connection. @module */
import type { IncomingMessage, Server } from 'node:http';
import type { Duplex } from 'node:stream';
import { createServer, ServerResponse } from '../../support/node-http.ts';

/** Answers a request.
 *  @param proceed tells a client that waits for it to send the body; without it, the body is on its way */
export type Answer = (request: IncomingMessage, response: ServerResponse, proceed?: () => void) => boolean;

/** Answers the only request of a connection, with 404 if `answer` doesn't take it. */
function answerOnce(answer: Answer, request: IncomingMessage, response: ServerResponse): void {
  response.shouldKeepAlive = false;
  // What is refused needn't be sent (RFC 9110 §10.1.1).
  const isWaiting = request.httpVersion === '1.1' && /\b100-continue\b/i.test(request.headers.expect ?? '');
  const proceed = isWaiting ? () => response.writeContinue() : undefined;
  if (!answer(request, response, proceed)) response.writeHead(404).end();
}

/** Has a server answer one request on each connection, with 404 if `answer` doesn't take it. */
export function answerRequests(server: Server, answer: Answer): Server {
  server.on('request', (request, response) => answerOnce(answer, request, response));
  server.on('checkContinue', (request, response) => answerOnce(answer, request, response));
  return server;
}

/** Answers the request of an `upgrade` event as an ordinary one.
 *  @param head the bytes that came after the header */
export function declineUpgrade(request: IncomingMessage, stream: Duplex, head: Buffer, answer: Answer): void {
  if (parseInt(process.versions.node) < 26) return parseAgain(request, stream, head, answer);
  // The stream stands in for the socket while the request's body is still coming.
  const { socket } = request;
  const response = new ServerResponse(request);
  stream.on('error', () => socket.destroy());
  try {
    response.assignSocket(socket);
  } catch {
    // The request is pipelined, and an earlier response has the socket. The client may repeat it (RFC 9112 §9.3.2).
    return socket.destroySoon();
  }
  // These listeners do what Node's server does for the connection of an ordinary request.
  stream.on('end', () => socket.end());
  socket.on('drain', () => response.emit('drain'));
  socket.on('close', () => request.destroy(request.complete ? undefined : abortedError()));
  request.on('end', () => stream.resume());
  response.on('finish', () => socket.destroySoon());
  answerOnce(answer, request, response);
}

const abortedError = (): Error => Object.assign(new Error('aborted'), { code: 'ECONNRESET' });

/** Before Node 26 the body stays unread in the socket, so the request is parsed once more, without the offer. */
function parseAgain(request: IncomingMessage, socket: Duplex, head: Buffer, answer: Answer): void {
  const { method, url, httpVersion, rawHeaders } = request;
  const fields = rawHeaders.flatMap((name, index) =>
    index % 2 === 0 && name.toLowerCase() !== 'upgrade' ? [`${name}: ${rawHeaders[index + 1]}\r\n`] : [],
  );
  const header = Buffer.from(`${method} ${url} HTTP/${httpVersion}\r\n${fields.join('')}\r\n`, 'latin1');
  socket.unshift(Buffer.concat([header, head]));
  answerRequests(createServer({ requestTimeout: 0 }), answer).emit('connection', socket);
}
