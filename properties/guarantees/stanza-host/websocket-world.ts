/** The simulated world of the two guarantees, for servers on a stanza host. The real `ws` runs over its lines.
 *  @module */
import { WebSocketServer } from 'ws';
import type { WebSocket } from 'ws';
import { initialAccount } from '../../../machines/index.ts';
import type { Trait } from '../client.ts';
import { logInClients } from '../servers.ts';
import type { Servers, ServersOptions } from '../servers.ts';
import type { Narrator } from '../../random/story/narrator.ts';
import { Random } from '../../random/world/random.ts';
import { ClientStream } from '../../simulator/client/stream.ts';
import { Line } from '../../simulator/environment/line.ts';
import type { End } from '../../simulator/environment/line.ts';
import { EPOCH, upgrade } from '../../simulator/environment/server.ts';
import type { Peer, Server } from '../../simulator/environment/server.ts';
import { SimulatedSocket } from '../../simulator/environment/socket.ts';
import { plainSettings } from '../../simulator/generator/settings.ts';
import { World } from '../../simulator/world.ts';
import type { HubClock } from '../../../src/hub/platform.ts';

/** These servers have only WebSockets, and neither carbons nor SASL2. */
const traitsOf = (traits: readonly Trait[] = []): Trait[] => [
  ...traits.filter((trait) => trait !== 'carbons' && trait !== 'sasl2'),
  'websocket',
];

/** A stop waits for acknowledgements, for the rooms, and for the sockets. */
const LONGEST_WAIT_MS = initialAccount().settings.drainTimeout + 4_000;

export abstract class WebSocketWorld extends World {
  readonly #clock = this.loop.clock(() => 0);
  readonly #random = new Random(1);
  readonly #webSockets = new WebSocketServer({ noServer: true });
  readonly #sockets: SimulatedSocket[] = [];
  /** When the latest timer that has fired was due. A short one races with the packets, and lets no time pass. The host
   *  must still see its delay go by (THEOREMS A6), or it would set a timer for the same deadline for ever. */
  #firedUpTo = 0;
  protected readonly hostClock: HubClock = {
    setTimeout: (run, delayMs) => {
      const dueAt = Math.max(this.loop.now, this.#firedUpTo) + delayMs;
      return this.#clock.setTimeout(() => {
        this.#firedUpTo = Math.max(this.#firedUpTo, dueAt);
        run();
      }, delayMs);
    },
    clearTimeout: this.#clock.clearTimeout as never,
    now: () => EPOCH + Math.max(this.loop.now, this.#firedUpTo),
  };

  constructor() {
    // A world of histories has one or two of Waystate's servers. This one needs only their clients.
    super({ ...plainSettings, seed: 1, servers: 0 as never, profiles: [] }, {});
  }

  protected abstract accept(socket: WebSocket, domain: string): void;

  logIn(jids: readonly string[], options: ServersOptions, narrator?: Narrator): Promise<Servers> {
    const traits = Object.fromEntries(jids.map((jid) => [jid, traitsOf(options.traits?.[jid])]));
    return logInClients(this, jids, { ...options, traits }, LONGEST_WAIT_MS, narrator);
  }

  override connect(domain: string, peer: Peer): ClientStream {
    const accept = (end: End): SimulatedSocket => {
      const socket = new SimulatedSocket(end);
      this.#sockets.push(socket);
      this.#webSockets.handleUpgrade(upgrade, socket, Buffer.alloc(0), (each) => this.accept(each, domain));
      return socket;
    };
    const line = new Line(this.loop, this.#random, this.settings, true);
    return new ClientStream(line, { accept } as unknown as Server, peer, (fault) => this.errors.log.push(fault));
  }

  /** @throws Error if a host or a client has reported one */
  override async end(): Promise<void> {
    await super.end();
    this.#clock.stop();
    const [error] = [...this.errors.log, ...this.errors.count];
    for (const socket of this.#sockets) socket.destroy();
    if (error !== undefined) throw new Error(error);
  }
}
