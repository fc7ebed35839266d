/** The simulated world, as a plain property needs it: two real servers with the default configuration, and clients that
 *  send and read stanzas. Nothing fails, and nothing is judged here. @module */
import type { Scheduler } from 'fast-check';
import type { Element } from 'ltx';
import { withOpenfireRoutes } from '../../src/inspector/play/guarantees/openfire.ts';
import { bounds } from '../simulator/bounds.ts';
import { Device } from '../simulator/client/device.ts';
import type { Session } from '../simulator/client/session.ts';
import type { Heard } from '../simulator/client/stream.ts';
import type { CoreWrapper } from '../simulator/environment/server.ts';
import { plainProfile, plainSettings } from '../simulator/generator/settings.ts';
import { startRecording } from '../simulator/trace.ts';
import type { Recording } from '../simulator/trace.ts';
import { World } from '../simulator/world.ts';

export interface ServersOptions {
  /** Decides the order of packets, of the store's answers, and of the acts of different clients. */
  readonly scheduler?: Scheduler;
  /** Makes the servers wrong: each stanza that one sends is replaced by those that this returns. */
  readonly tamper?: (xml: string) => readonly string[];
}

export interface Servers extends AsyncDisposable {
  readonly clients: readonly Client[];
  /** @throws Error for a full JID that {@link startServers} was not given */
  client(jid: string): Client;
  /** Runs until each client has done what it was told, and nothing is under way. Time is simulated.
   *  @throws (rejects) Error if a client can't log in, or its stream doesn't end */
  settle(): Promise<void>;
}

/** A client without stream management, which sends no presence by itself. It acts during {@link Servers.settle}. */
export class Client {
  readonly jid: string;
  /** One for each login: the stanzas that it has brought, and whether the server has ended it. */
  readonly streams: { readonly read: Element[]; hasEnded: boolean }[] = [];
  readonly #world: World;
  readonly #device: Device;
  readonly #acts: ((session: Session) => void)[] = [];

  constructor(world: World, jid: string) {
    const [account = '', resourcepart = ''] = jid.split('/');
    this.jid = jid;
    this.#world = world;
    this.#device = new Device(world, account, resourcepart, plainProfile);
    world.judges = [
      ...world.judges,
      {
        loggedIn: (_, session) => void (session?.jid === jid && this.streams.push({ read: [], hasEnded: false })),
        heard: (session, heard) => void (session.jid === jid && this.#hear(heard)),
      },
    ];
    this.#enqueue(() => this.#finishAct());
  }

  /** All stanzas that it has read, the oldest first. */
  get read(): Element[] {
    return this.streams.flatMap(({ read }) => read);
  }

  get isConnected(): boolean {
    return this.#device.session !== undefined;
  }

  get isBusy(): boolean {
    return this.#acts.length > 0;
  }

  /** Sends a stanza, after a new login if the client has closed its stream. */
  send(xml: string): void {
    this.#enqueue((session) => {
      session.send(xml);
      this.#finishAct();
    });
  }

  /** Sends the closing tag, and reads on until the server has hung up (RFC 6120 §4.4). */
  close(): void {
    this.#enqueue(({ stream }) => stream.close());
  }

  #hear(heard: Heard): void {
    const stream = this.streams.at(-1) as Client['streams'][number];
    if (typeof heard === 'string') stream.hasEnded = true;
    else if (!stream.hasEnded) stream.read.push(heard);
    if (heard === 'disconnected') this.#finishAct();
  }

  #enqueue(act: (session: Session) => void): void {
    if (this.#acts.push(act) === 1) this.#beginAct();
  }

  #beginAct(): void {
    const [act] = this.#acts;
    if (act !== undefined) this.#world.loop.io(1, () => this.#device.online(act));
  }

  #finishAct(): void {
    this.#acts.shift();
    this.#beginAct();
  }
}

/** What the servers did under each scheduler, which fast-check gives back with a counterexample. */
export const recordings = new WeakMap<Scheduler, Recording>();

const tampered =
  (tamper: NonNullable<ServersOptions['tamper']>): CoreWrapper =>
  (core) => ({
    ...core,
    step: (input, at) =>
      core.step(input, at).flatMap((effect): ReturnType<typeof core.step> => {
        const isStanza = effect.type === 'send' && /^<(message|presence|iq)\b/.test(effect.xml);
        return isStanza ? tamper(effect.xml).map((xml) => ({ ...effect, xml })) : [effect];
      }),
  });

/** Starts `verona.test` and `mantua.test`, whose rooms are at `rooms.verona.test` and `rooms.mantua.test`. It makes the
 *  accounts of some full JIDs, and logs a client in for each. The users have no contacts.
 *  @throws (rejects) Error for an address that is not a full JID of one of the two domains
 *  @example
 *  await using servers = await startServers(['juliet@verona.test/phone', 'romeo@mantua.test/desk']);
 *  servers.client('romeo@mantua.test/desk').send('<message to="juliet@verona.test"><body>Hi</body></message>');
 *  await servers.settle();
 *  servers.client('juliet@verona.test/phone').read.map((stanza) => stanza.getChildText('body')); // ['Hi'] */
export async function startServers(
  jids: readonly string[],
  { scheduler, tamper }: ServersOptions = {},
): Promise<Servers> {
  const stray = jids.find((jid) => !/^[a-z\d]+@(verona|mantua)\.test\/\w+$/.test(jid));
  if (stray !== undefined) throw new Error(`${stray} is not like juliet@verona.test/phone or romeo@mantua.test/desk`);
  const wrapCore = tamper ? tampered(tamper) : process.env['WAYSTATE_OPENFIRE'] ? withOpenfireRoutes : undefined;
  // The batched store keeps the order of its requests by itself, so the scheduler may delay any of its answers.
  const settings = { ...plainSettings, seed: 1, servers: 2, store: 'batched', profiles: [] } as const;
  const recording = startRecording(settings.servers, wrapCore);
  if (scheduler !== undefined) recordings.set(scheduler, recording);
  const world = new World(settings, { wrapCore: recording.wrapCore });
  world.hasDefaultRooms = true;
  for (const jid of jids) await world.siteOf(jid)?.addAccount(jid.replace(/\/.*/, ''));
  await world.loop.rest(bounds.restMs.value);
  const clients = jids.map((jid) => new Client(world, jid));
  const settle = async (): Promise<void> => {
    await world.loop.rest(world.config.drainTimeoutMs + bounds.restMs.value);
    const stuck = clients.find(({ isBusy }) => isBusy);
    if (stuck !== undefined) throw new Error(`${stuck.jid} can't log in, or its stream doesn't end`);
  };
  const client = (jid: string): Client => {
    if (!jids.includes(jid)) throw new Error(`${jid} is not among ${jids.join(', ')}`);
    return clients[jids.indexOf(jid)] as Client;
  };
  await settle();
  world.loop.scheduler = scheduler;
  return { clients, client, settle, [Symbol.asyncDispose]: () => world.end() };
}
