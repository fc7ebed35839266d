/** How Waystate's own HTTP servers hand on requests. @module */
import type { IncomingMessage, Server, ServerResponse } from 'node:http';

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
