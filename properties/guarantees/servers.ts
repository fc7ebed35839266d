/** The simulated world, as a plain property needs it: two real servers with the default configuration, and clients that
 *  send and read stanzas. Nothing fails, and nothing is judged here. @module */
import { AsyncLocalStorage } from 'node:async_hooks';
import { openfireWires } from '../../machines/openfire-wires.ts';
import type { BareJid } from '../../machines/vocabulary.ts';
import { rewire } from '../../src/core/server.ts';
import { bounds } from '../simulator/bounds.ts';
import type { CoreWrapper } from '../simulator/environment/server.ts';
import { plainSettings } from '../simulator/generator/settings.ts';
import { startRecording } from '../simulator/recording.ts';
import type { Recording } from '../simulator/recording.ts';
import { World } from '../simulator/world.ts';
import type { Narrator } from '../random/story/narrator.ts';
import { writeContact, writeRoom } from '../random/world/contents.ts';
import type { SimulatedServers, SimulatedServersOptions } from './api.ts';
import { Client } from './client.ts';
import type { Contact } from './history.ts';
import { extensionsOf, openStores } from './own-parts.ts';
import { SILENT_ROOM, connectSilentRoom } from './silent-room.ts';

export { Client };

/** `SILENT_ROOM` may be among the `rooms`. */
export interface ServersOptions extends SimulatedServersOptions {
  /** By room, the bare JIDs of the users who are subscribed to its messages from the start. */
  readonly subscribers?: Readonly<Record<string, readonly string[]>>;
  /** The subscriptions to presence that exist from the start. */
  readonly contacts?: readonly Contact[];
  /** Starts another server for a history, in place of {@link startServers}. */
  readonly start?: (jids: readonly string[], options: ServersOptions) => Promise<Servers>;
}

export interface Servers extends SimulatedServers {
  readonly clients: readonly Client[];
  client(jid: string): Client;
  /** Stops the server of a domain in order, and starts it again, while the servers settle. */
  readonly stop?: (domain: string) => void;
}

/** With the errors that the servers have logged, such as those that an extension throws. */
type Recorded = Recording & { readonly logged: readonly string[] };

const recordings = new AsyncLocalStorage<Recorded[]>();

/** Runs a play, and gives the recording of the last servers that it has started. */
export async function recordLast<Result>(play: () => Promise<Result>) {
  const made: Recorded[] = [];
  const result = await recordings.run(made, play);
  return { result, recording: made.at(-1) };
}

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

const asOpenfire: CoreWrapper = (core) => rewire(core, openfireWires);

/** Puts each subscription into the rosters of both users. */
async function writeContacts(world: World, contacts: readonly Contact[]): Promise<void> {
  for (const [subscriber, user] of contacts) {
    const isMutual = contacts.some(([one, other]) => one === user && other === subscriber);
    await world.siteOf(subscriber)?.disk.direct.perform(writeContact(subscriber, user, isMutual ? 'both' : 'to'));
    if (!isMutual) await world.siteOf(user)?.disk.direct.perform(writeContact(user, subscriber, 'from'));
  }
}

/** `startServers` of index.ts, with all that the clients and servers can do. */
export async function startServers(
  jids: readonly string[],
  {
    scheduler,
    tamper,
    traits = {},
    rooms = [],
    subscribers = {},
    contacts = [],
    extensions,
    store,
  }: ServersOptions = {},
): Promise<Servers> {
  const stray = jids.find((jid) => !/^[a-z\d]+@(verona|mantua)\.test\/\w+$/.test(jid));
  if (stray !== undefined) throw new Error(`${stray} is not like juliet@verona.test/phone or romeo@mantua.test/desk`);
  const wrapCore = tamper ? tampered(tamper) : process.env['WAYSTATE_OPENFIRE'] ? asOpenfire : undefined;
  // The batched store keeps the order of its requests by itself, so the scheduler may delay any of its answers.
  const settings = { ...plainSettings, seed: 1, servers: 2, store: 'batched', profiles: [] } as const;
  const recording = recordings.getStore() && startRecording(settings.servers, wrapCore);
  const world: World = new World(settings, {
    ...(recording ?? (wrapCore && { wrapCore })),
    ...(store && { stores: await openStores(store) }),
    extensions: () => extensionsOf(extensions, () => world.loop),
  });
  if (recording) recordings.getStore()?.push({ ...recording, logged: world.errors.log });
  world.hasDefaultRooms = true;
  for (const jid of jids) await world.siteOf(jid)?.addAccount(jid.replace(/\/.*/, ''));
  await writeContacts(world, contacts);
  for (const room of rooms.filter((each) => each !== SILENT_ROOM))
    await world
      .siteOf(room)
      ?.disk.direct.perform(writeRoom(room, 'prince@verona.test' as BareJid, undefined, subscribers[room]));
  await world.loop.rest(bounds.restMs.value);
  if (rooms.includes(SILENT_ROOM)) connectSilentRoom(world);
  const options = { traits, ...(scheduler && { scheduler }) };
  // A drain is the longest wait without I/O; that for stored messages is shorter.
  const servers = await logInClients(world, jids, options, world.config.drainTimeoutMs, recording?.narrator).catch(
    async (error: unknown) => {
      await world.end();
      throw error;
    },
  );
  const stop = (domain: string): void => {
    const site = world.siteOf(domain);
    if (site === undefined) throw new Error(`${domain} is neither verona.test nor mantua.test`);
    site.restart('SIGTERM', () => recording?.narrator.begin(`The server of ${domain} stops, and starts again`));
  };
  return { ...servers, stop };
}

/** Logs a client in for each full JID, and gives the world to the scheduler.
 *  @param longestWaitMs how long the servers may be busy without I/O */
export async function logInClients(
  world: World,
  jids: readonly string[],
  { scheduler, traits = {} }: ServersOptions,
  longestWaitMs: number,
  narrator?: Narrator,
): Promise<Servers> {
  const clients = jids.map((jid) => new Client(world, jid, traits[jid], narrator));
  const settle = async (): Promise<void> => {
    do await world.loop.rest(longestWaitMs + bounds.restMs.value);
    while (world.sites.some(({ server }) => server.state !== 'running'));
    for (const each of clients) each.noteRest();
    narrator?.rest();
    const stuck = clients.find(({ isBusy }) => isBusy);
    if (stuck !== undefined)
      throw new Error(`${stuck.jid} waits in vain for a login, an answer or the end of its stream`);
  };
  const client = (jid: string): Client => {
    if (!jids.includes(jid)) throw new Error(`${jid} is not among ${jids.join(', ')}`);
    return clients[jids.indexOf(jid)] as Client;
  };
  await settle();
  world.loop.scheduler = scheduler;
  return { clients, client, settle, [Symbol.asyncDispose]: () => world.end() };
}
