/** The example in the simulated world of the two guarantees, in place of both servers. The real `ws` runs over the
 *  simulated lines, and the scheduler decides when the example's store answers. @module */
import { WebSocketServer } from 'ws';
import type { WebSocket } from 'ws';
import { initialAccount } from '../../../../machines/index.ts';
import type { Trait } from '../../../../properties/guarantees/client.ts';
import { ROOMS, USERS } from '../../../../properties/guarantees/history.ts';
import { logInClients } from '../../../../properties/guarantees/servers.ts';
import type { ServersOptions } from '../../../../properties/guarantees/servers.ts';
import { PASSWORD } from '../../../../properties/simulator/client/login.ts';
import { ClientStream } from '../../../../properties/simulator/client/stream.ts';
import { Line } from '../../../../properties/simulator/environment/line.ts';
import type { End } from '../../../../properties/simulator/environment/line.ts';
import { EPOCH, upgrade } from '../../../../properties/simulator/environment/server.ts';
import type { Peer, Server } from '../../../../properties/simulator/environment/server.ts';
import { SimulatedSocket } from '../../../../properties/simulator/environment/socket.ts';
import { plainSettings } from '../../../../properties/simulator/generator/settings.ts';
import { World } from '../../../../properties/simulator/world.ts';
import { Random } from '../../../../properties/random/world/random.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { compile, variant } from './source.ts';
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

class ExampleWorld extends World {
  readonly #clock = this.loop.clock(() => 0);
  readonly #random = new Random(1);
  readonly #webSockets = new WebSocketServer({ noServer: true });
  readonly #sockets: SimulatedSocket[] = [];
  readonly #accept: (socket: Socket) => void;

  constructor(start: ReturnType<typeof compile>) {
    // A world of histories has one or two of Waystate's servers. This one needs only their clients.
    super({ ...plainSettings, seed: 1, servers: 0 as never, profiles: [] }, {});
    this.#accept = start({
      setTimeout: (run, delayMs) => this.#clock.setTimeout(run, delayMs),
      clearTimeout: (timeout) => this.#clock.clearTimeout(timeout),
      later: (run) => this.loop.io(1, run),
      now: () => EPOCH + this.loop.now,
    });
  }

  override connect(_domain: string, peer: Peer): ClientStream {
    const accept = (end: End): SimulatedSocket => {
      const socket = new SimulatedSocket(end);
      this.#sockets.push(socket);
      this.#webSockets.handleUpgrade(upgrade, socket, Buffer.alloc(0), (each) => this.#accept(translated(each)));
      return socket;
    };
    const line = new Line(this.loop, this.#random, this.settings, true);
    return new ClientStream(line, { accept } as unknown as Server, peer, (fault) => {
      throw new Error(fault);
    });
  }

  override async end(): Promise<void> {
    await super.end();
    this.#clock.stop();
    for (const socket of this.#sockets) socket.destroy();
  }
}

/** The example has only WebSockets, and neither carbons nor SASL2. */
const traitsOf = (traits: readonly Trait[] = []): Trait[] => [
  ...traits.filter((trait) => trait !== 'carbons' && trait !== 'sasl2'),
  'websocket',
];

/** The option `start` of the two guarantees, for the example's source or a variant of it. */
export function asServers(text: string): NonNullable<ServersOptions['start']> {
  const start = compile(variant("'secret'", `'${PASSWORD}'`, text));
  return (jids, options) => {
    const traits = Object.fromEntries(jids.map((jid) => [jid, traitsOf(options.traits?.[jid])]));
    return logInClients(new ExampleWorld(start), jids, { ...options, traits }, initialAccount().settings.drainTimeout);
  };
}
