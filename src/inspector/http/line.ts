/** The line to a page that is told what happens: a WebSocket, of which a browser opens one for each of its tabs; or an event stream, of
 *  which it opens six for all of them, where the HTTP server around the inspector passes no WebSocket on. Not here: what is told
 *  (feed.ts), who may hear it (door.ts). @module */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { WebSocketServer } from 'ws';

/** One page, at the other end. */
export interface Line {
  /** Whether it has not read yet what it was told. */
  readonly isBehind: boolean;
  /** @param text in one line */
  tell(text: string): void;
  /** Shows that there is somebody, and finds out whether there still is a page. */
  breathe(): void;
  whenLeft(left: () => void): void;
  end(): void;
}

/** Server-sent events. Their headers are sent. */
export const eventLine = (response: Pick<ServerResponse, 'writableNeedDrain' | 'write' | 'once' | 'end'>): Line => ({
  get isBehind() {
    return response.writableNeedDrain;
  },
  tell: (text) => void response.write(`data: ${text}\n\n`),
  breathe: () => void response.write(':\n\n'),
  whenLeft: (left) => void response.once('close', left),
  end: () => void response.end(),
});

const webSockets = new WebSocketServer({ noServer: true, clientTracking: false, perMessageDeflate: false, maxPayload: 1_024 });

/** Takes a WebSocket; what a page says is not listened to.
 *  @param begin is handed the line, unless the request is none for a WebSocket */
export function webSocketLine(request: IncomingMessage, socket: Duplex, head: Buffer, begin: (line: Line) => void): void {
  webSockets.handleUpgrade(request, socket, head, (webSocket) => {
    webSocket.on('error', () => webSocket.terminate());
    begin({
      get isBehind() {
        return webSocket.bufferedAmount > 0;
      },
      tell: (text) => webSocket.send(text),
      breathe: () => webSocket.ping(),
      whenLeft: (left) => void webSocket.once('close', left),
      end: () => webSocket.terminate(),
    });
  });
}
