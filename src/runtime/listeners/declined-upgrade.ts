/** A request that offers another protocol than WebSocket, as `curl --http2` does, is answered as if it hadn't
 *  (RFC 9110 §7.8). Node's HTTP server stops parsing at such an offer and hands out the socket with the body unread,
 *  so the request is parsed once more, without the offer. @module */
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { createServer } from '../../support/node-http.ts';

/** Answers a request.
 *  @param proceed tells a client that waits for it to send the body; without it, the body is on its way */
export type Answer = (request: IncomingMessage, response: ServerResponse, proceed?: () => void) => boolean;

/** Has a server answer one request on each connection, with 404 if `answer` doesn't take it. */
export function answerRequests(server: Server, answer: Answer): Server {
  const answerOnce = (request: IncomingMessage, response: ServerResponse, proceed?: () => void): void => {
    response.shouldKeepAlive = false;
    if (!answer(request, response, proceed)) response.writeHead(404).end();
  };
  server.on('request', (request, response) => answerOnce(request, response));
  // What is refused needn't be sent (RFC 9110 §10.1.1).
  server.on('checkContinue', (request, response) => answerOnce(request, response, () => response.writeContinue()));
  return server;
}

/** Answers the request of an `upgrade` event as an ordinary one.
 *  @param head the bytes that came after the header */
export function declineUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer, answer: Answer): void {
  const { method, url, httpVersion, rawHeaders } = request;
  const fields = rawHeaders.flatMap((name, index) =>
    index % 2 === 0 && name.toLowerCase() !== 'upgrade' ? [`${name}: ${rawHeaders[index + 1]}\r\n`] : [],
  );
  const header = Buffer.from(`${method} ${url} HTTP/${httpVersion}\r\n${fields.join('')}\r\n`, 'latin1');
  socket.unshift(Buffer.concat([header, head]));
  answerRequests(createServer({ requestTimeout: 0 }), answer).emit('connection', socket);
}
