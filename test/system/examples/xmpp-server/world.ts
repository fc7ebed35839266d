/** The example in the simulated world of the two guarantees, in place of both servers. The scheduler decides when its
 *  store answers. @module */
import type { WebSocket } from 'ws';
import { ROOMS, USERS } from '../../../../properties/guarantees/history.ts';
import type { ServersOptions } from '../../../../properties/guarantees/servers.ts';
import { PASSWORD } from '../../../../properties/simulator/client/login.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import type { MakeAccounts } from '../../../src/account-host/stanzas/faults.ts';
import { WebSocketWorld } from '../../../../properties/guarantees/stanza-host/websocket-world.ts';
import { compile, source, variant } from './source.ts';
import type { Socket } from './source.ts';

/** The example has one domain. These are the addresses of the histories, each with the example's. */
const addresses = [
  ...USERS.map((user) => [user, user.replace(/@.*/, '@localhost')] as const),
  ...ROOMS.map((room) => [room, room.replace(/@.*/, '@rooms.localhost')] as const),
];

/** A socket as the example has it. It gets no client state (XEP-0352), which it does not offer. */
const translated = (socket: WebSocket): Socket => ({
  send: (xml) => socket.send(addresses.reduce((text, [theirs, own]) => text.replaceAll(own, theirs), xml)),
  close: () => socket.close(),
  terminate: () => socket.terminate(),
  on: (event, listener) =>
    socket.on(event, (data) => {
      const xml = addresses.reduce((text, [theirs, own]) => text.replaceAll(theirs, own), String(data));
      if (!xml.includes(NS.clientState)) listener(xml);
    }),
});

class ExampleWorld extends WebSocketWorld {
  readonly #accept: (socket: Socket) => void;

  constructor(start: ReturnType<typeof compile>) {
    super();
    this.#accept = start({ ...this.hostClock, later: (run) => this.loop.io(1, run) });
  }

  protected accept(socket: WebSocket): void {
    this.#accept(translated(socket));
  }
}

/** The option `start` of the two guarantees.
 *  @param makeAccounts gives the example's host its accounts */
export function onExample(makeAccounts?: MakeAccounts): NonNullable<ServersOptions['start']> {
  const start = compile(variant("'secret'", `'${PASSWORD}'`, source), makeAccounts);
  return (jids, options) => new ExampleWorld(start).logIn(jids, options);
}
