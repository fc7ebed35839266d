/** Joins a socket of the `ws` package to a hub. The tests run `checkChat` on this function. @module */
import type { Hub, HubSocket } from 'waystate/hub';

/** What is used of a `WebSocket` of `ws`. */
export interface Socket extends HubSocket {
  on(event: 'message' | 'close' | 'error', listener: (data: unknown) => void): unknown;
}

export function attach<Message, Status>(hub: Hub<Message, Status>, user: string, socket: Socket): void {
  const link = hub.accept(user, socket);
  socket.on('message', (data) => link.receive(String(data)));
  socket.on('close', link.closed);
  socket.on('error', link.closed);
}
