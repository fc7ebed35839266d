/** The simulated world, as a plain property needs it: two real servers in some deployment, and clients that send
 *  and read stanzas. No server, store or link fails, and nothing is judged here. @module */
import { AsyncLocalStorage } from 'node:async_hooks';
import { openfireWires } from '../../machines/openfire-wires.ts';
import { rewire } from '../../src/core/server.ts';
import type { Core } from '../../src/core/server.ts';
import type { CoreExtension } from '../../src/core/kernel/async-extension.ts';
import { bareOf } from '../../src/judges/presence.ts';
import { bounds } from '../simulator/bounds.ts';
import type { CoreWrapper } from '../simulator/environment/server.ts';
import { plainSettings } from '../simulator/generator/settings.ts';
import type { Settings } from '../simulator/generator/settings.ts';
import { startRecording } from '../simulator/recording.ts';
import type { Recording } from '../simulator/recording.ts';
import { DOMAINS, World } from '../simulator/world.ts';
import type { Narrator } from '../random/story/narrator.ts';
import { writeContact } from '../random/world/contents.ts';
import type { SimulatedServers, SimulatedServersOptions } from './api.ts';
import { Client, FAULT_ID } from './client.ts';
import type { Trait } from './client.ts';
import { Backends, senders } from './deployments/backends.ts';
import { cause, wordsOf } from './deployments/incidents.ts';
import type { Incident } from './deployments/incidents.ts';
import { settingsOf } from './deployments/parts.ts';
import type { Deployment, Deployments } from './deployments/parts.ts';
import { roomRequest } from './deployments/room-options.ts';
import type { RoomSetup } from './deployments/room-options.ts';
import { SimulatedSiblings } from './deployments/siblings.ts';
import { SECOND_WORKER, WorldWithWorkers } from './deployments/workers.ts';
import type { Contact } from './history.ts';
import { extensionsOf, openStores, pluginFilesOf } from './own-parts.ts';
import { PluginInstances } from './plugins/instances.ts';
import { RealWork } from './plugins/real-work.ts';
import { SILENT_ROOM, connectSilentRoom } from './silent-room.ts';

export { Client };

/** `SILENT_ROOM` may be among the `rooms`. */
export interface ServersOptions extends Omit<SimulatedServersOptions, 'traits'> {
  readonly traits?: Readonly<Record<string, readonly Trait[]>>;
  /** That of these servers, and those from which the histories of a run draw theirs. */
  readonly deployment?: Deployment;
  readonly deployments?: Deployments;
  /** Keys of the configuration, by their dotted names. */
  readonly config?: Settings['config'];
  readonly roomSetup?: RoomSetup | undefined;
  /** The senders of backends that will write. */
  readonly backends?: readonly string[];
  /** Opens the stores of a deployment with the part `postgres`. */
  readonly postgres?: SimulatedServersOptions['store'];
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
  /** The same for any incident. It comes behind what the backend has yet to send.
   *  @param id the text of an announcement */
  readonly cause?: (incident: Incident, id: string) => void;
  /** Sends a message of one of the `backends`. */
  readonly submit?: Backends['send'];
}

/** With the errors that the servers have logged, such as those that an extension throws. Only a core has a trace. */
type Recorded = Pick<Recording, 'narrator'> & Partial<Recording> & { readonly logged: readonly string[] };

/** The recordings that somebody wants of the present play. */
export const recordings = new AsyncLocalStorage<Recorded[]>();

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

const throwingAtFault = (core: Core): Core => ({
  ...core,
  step(input, at) {
    if (input.type === 'stream.element' && input.element.attrs.id === FAULT_ID) throw new Error('a simulated bug');
    return core.step(input, at);
  },
});

const asOpenfire = (core: Core): Core => rewire(core, openfireWires);

/** What makes the servers wrong, and what records them. A worker's wires and steps are those of its homes. */
function wrappersOf(
  tamper: ServersOptions['tamper'],
  hasWorkers: boolean,
  work: RealWork,
  record: CoreWrapper = (core) => core,
) {
  const rewired = (core: Core): Core => (!tamper && process.env['WAYSTATE_OPENFIRE'] ? asOpenfire(core) : core);
  const wrapHome: CoreWrapper = (core, ...rest) => work.around(record(rewired(core), ...rest));
  const wrapCore: CoreWrapper = (core, config, settings) => {
    const wrong = tamper ? tampered(tamper)(core, config, settings) : core;
    return throwingAtFault(hasWorkers && config.domain === DOMAINS[0] ? wrong : wrapHome(wrong, config, settings));
  };
  return { wrapCore, wrapHome };
}

/** Puts each subscription into the rosters of both users. */
async function writeContacts(world: World, contacts: readonly Contact[]): Promise<void> {
  for (const [subscriber, user] of contacts) {
    const isMutual = contacts.some(([one, other]) => one === user && other === subscriber);
    await world.siteOf(subscriber)?.disk.direct.perform(writeContact(subscriber, user, isMutual ? 'both' : 'to'));
    if (!isMutual) await world.siteOf(user)?.disk.direct.perform(writeContact(user, subscriber, 'from'));
  }
}

const passingFilter: CoreExtension = { name: 'filter', stanza: async () => undefined };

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
    deployment = [],
    config,
    extensions,
    plugins,
    roomSetup,
    backends = [],
    postgres,
    store = deployment.includes('postgres') ? postgres : undefined,
  }: ServersOptions = {},
): Promise<Servers> {
  const stray = jids.find((jid) => !/^[a-z\d]+@(verona|mantua)\.test\/\w+$/.test(jid));
  if (stray !== undefined) throw new Error(`${stray} is not like juliet@verona.test/phone or romeo@mantua.test/desk`);
  // The batched store keeps the order of its requests by itself, so the scheduler may delay any of its answers.
  const plain = { ...plainSettings, seed: 1, servers: 2, store: 'batched', profiles: [] } as const;
  const drawn = settingsOf(deployment);
  // Only what clients read is judged, so the monitors would watch in vain.
  const keys = { monitors: false, 'bosh.enabled': true, ...drawn.config, ...config };
  const hasWorkers = deployment.includes('workers');
  const processesOf = (domains: readonly string[]): string[] =>
    domains.flatMap((domain) => (hasWorkers && domain === DOMAINS[0] ? [domain, SECOND_WORKER] : domain));
  const [files, work] = [pluginFilesOf(plugins), new RealWork(() => world.loop)];
  const instances = files.length > 0 ? new PluginInstances(files, work, () => world) : undefined;
  await instances?.load(processesOf(DOMAINS));
  const settings = { ...plain, ...drawn, config: keys };
  const filter = deployment.includes('filter') ? [passingFilter] : [];
  const recording = recordings.getStore() && startRecording(settings.servers);
  const siblings = deployment.includes('siblings') ? new SimulatedSiblings(() => world) : undefined;
  const world: World = new (hasWorkers ? WorldWithWorkers : World)(settings, {
    ...wrappersOf(tamper, hasWorkers, work, recording?.wrapCore),
    ...(store && { stores: await openStores(store) }),
    siblings,
    privileges: backends.includes(senders.privilege) ? { message: 'outgoing' } : undefined,
    extensions: (process) => [...(instances?.extensionsOf(process) ?? []), ...extensionsOf(extensions), ...filter],
    onRunning: (process, server) => instances?.start(process, server),
  });
  if (recording) recordings.getStore()?.push({ ...recording, logged: world.errors.log });
  world.hasDefaultRooms = true;
  const users = [...new Set(jids.map(bareOf))];
  for (const user of users) await world.siteOf(user)?.addAccount(user);
  await writeContacts(world, contacts);
  for (const room of rooms.filter((each) => each !== SILENT_ROOM)) {
    const request = roomRequest(room, users, subscribers[room], roomSetup, deployment.includes('subjects'));
    await world.siteOf(room)?.disk.direct.perform(request);
  }
  await world.loop.rest(bounds.restMs.value);
  if (rooms.includes(SILENT_ROOM)) connectSilentRoom(world);
  if (Object.values(traits).flat().includes('push')) world.connectPushServices();
  const options = { traits, ...(scheduler && { scheduler }) };
  const narrator = recording?.narrator;
  const backend = new Backends(world, narrator);
  await backend.prepare(backends);
  const longestWaitMs = Math.max(world.config.drainTimeoutMs, Number(world.config.offline.waitMs ?? 0));
  const end = (): Promise<void> => Promise.resolve(instances?.end()).finally(() => world.end());
  // A client that waits in vain says nothing about a server whose plugin doesn't run.
  const withPlugins = <T>(settled: Promise<T>): Promise<T> => settled.finally(() => instances?.requireRunning());
  const servers = await withPlugins(logInClients(world, jids, options, longestWaitMs, narrator)).catch(
    async (error: unknown) => {
      await end();
      throw error;
    },
  );
  const stop = (domain: string): void => {
    const site = world.siteOf(domain);
    if (site === undefined) throw new Error(`${domain} is neither verona.test nor mantua.test`);
    narrator?.begin(wordsOf({ by: domain, does: 'stop' }));
    const restart = (): void => {
      if (siblings !== undefined) siblings.restart();
      else if (world instanceof WorldWithWorkers && domain === DOMAINS[0]) world.restart();
      else site.restart('SIGTERM', () => {});
    };
    if (instances === undefined) restart();
    else instances.restart(processesOf(siblings === undefined ? [domain] : DOMAINS), restart);
  };
  return {
    ...servers,
    settle: () => withPlugins(servers.settle()),
    [Symbol.asyncDispose]: end,
    stop,
    submit: (...message) => backend.send(...message),
    cause(incident, id) {
      const begin = (): void => {
        if (incident.does === 'stop') return stop(incident.by);
        narrator?.begin(wordsOf(incident, id));
        cause(world, incident, servers.clients, id);
      };
      // Requests need some turns to reach the server before the next incident.
      if (incident.does === 'load') for (const task of [begin, () => {}, () => {}]) backend.enqueue(task);
      else if (backend.isIdle) begin();
      else backend.enqueue(begin);
    },
  };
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
