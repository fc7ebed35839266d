/** The inspector, put together: the page with all that it asks for, and the feed of a live server where there is one. Not here: its
 *  port (port.ts), what stands where (site.ts), who may look (gate.ts), what is kept (recorder.ts). @module */
import type { IncomingMessage } from 'node:http';
import type { AnyStateMachine } from 'xstate';
import type { Core } from '../core/server.ts';
import type { Chat } from './data/chat.ts';
import { Demo } from './demo.ts';
import { Feed } from './http/feed.ts';
import type { LiveKind } from './http/files.ts';
import { Door } from './http/door.ts';
import type { Live } from './http/door.ts';
import { Gate } from './http/gate.ts';
import { givenMachines } from './http/own-machines.ts';
import type { MachineSource } from './own/listing.ts';
import { openPort } from './http/port.ts';
import type { Inspector, SharedInspector } from './http/port.ts';
import { Recorder } from './record/recorder.ts';
import { Reported } from './record/reported.ts';
import { Site } from './http/site.ts';
import type { Monitored, WatchedSources } from './http/site.ts';
import type { Source } from './record/source.ts';
import { Stately } from './http/stately.ts';
import type { TraceSources } from './views/traces.ts';

export type { Inspector, SharedInspector } from './http/port.ts';
export type { TraceSource, TraceSources } from './views/traces.ts';

/** What there is to look at. */
export interface SharedInspectorOptions {
  /** Of the core that is looked at; left out, there is none, and without actors the page shows traces and machines only. */
  readonly recorder?: Recorder;
  /** Machines that are looked at beside those of the core, or without it. */
  readonly actors?: Source;
  /** Theorems that are held against the core while it runs, to be shown as lights.
   *  @example
   *  const config = { domain: 'capulet.lit', ...defaultConfig } as const;
   *  const monitors = new Monitors(createCore(config, standardFeatures));
   *  const inspector = createInspector({ recorder: new Recorder(monitors.core, { keepBodies: false }), monitors });
   *  inspector.stop(); */
  readonly monitors?: Monitored;
  /** Where traces come from, beside the examples and the sessions that are looked at. */
  readonly traces?: TraceSources;
  /** Machines of your program, by the names that the page shows. The view Machines draws them, and in the view Play
   *  one sends them events by hand. Their functions stay here: whoever plays answers for the guards.
   *  @example
   *  const inspector = createInspector({ machines: { route: routeMachine } });
   *  inspector.stop(); */
  readonly machines?: Readonly<Record<string, AnyStateMachine>>;
  /** The machines of a file, for `waystate inspect FILE.ts`.
   *  @internal */
  readonly module?: MachineSource;
  /** The checkout that `waystate inspect` watches.
   *  @internal */
  readonly watched?: WatchedSources;
  /** The users of `waystate serve --demo`.
   *  @internal */
  readonly chat?: Chat | undefined;
  /** Who may look, where your program knows: by its own session cookie, say. Then nobody needs the token, and the inspector is there for
   *  other machines too. Who rejects lets nobody in. Unless given: whoever has the token, on this machine.
   *  @example
   *  import type { IncomingMessage } from 'node:http';
   *  const mayLook = (request: IncomingMessage): boolean => request.headers.authorization === 'Bearer of-operators';
   *  createInspector({ mayLook }).path; // '/inspector/' */
  readonly mayLook?: (request: IncomingMessage) => boolean | Promise<boolean>;
  /** Under which it is on your HTTP server, from slash to slash; `/inspector/` unless given. */
  readonly path?: string;
  readonly clock?: () => number;
  readonly lingerMs?: number;
}

/** What an inspector with a port of its own is made with. */
export interface InspectorOptions extends Omit<SharedInspectorOptions, 'path' | 'mayLook'> {
  /** An address of loopback; `127.0.0.1` unless given. */
  readonly host?: string;
  /** Any that is free unless given, or 0. */
  readonly port?: number;
}

/** Makes an inspector for an HTTP server that is there.
 *  @throws when the path does not begin and end with a slash
 *  @example
 *  import { createServer } from 'node:http';
 *  const config = { domain: 'capulet.lit', ...defaultConfig } as const;
 *  const recorder = new Recorder(createCore(config, standardFeatures), { keepBodies: false });
 *  const inspector = createInspector({ recorder, path: '/inspector/' });
 *  const http = createServer((request, response) => void (inspector.answer(request, response) || response.writeHead(404).end()));
 *  http.on('upgrade', (request, socket, head) => void (inspector.upgrade(request, socket, head) || socket.destroy()));
 *  inspector.path.startsWith('/inspector/?token='); // true
 *  inspector.stop(); */
export function createInspector(options: SharedInspectorOptions): SharedInspector {
  return inspectorBehind(new Gate(), options);
}

/** The same behind a gate that is there.
 *  @internal */
export function inspectorBehind(gate: Gate, options: SharedInspectorOptions): SharedInspector {
  const { traces, path = '/inspector/', clock = Date.now, lingerMs, mayLook } = options;
  if (!/^\/([\w.~-]+\/)*$/.test(path)) throw new Error(`${path} is not a path that starts and ends with a slash.`);
  const recorder = recorderOf(options);
  const { actors } = options;
  const live = recorder && { ...liveOf(recorder, clock, lingerMs), ...(actors instanceof Reported && { reported: actors }) };
  const { monitors, watched, chat } = options;
  const site = new Site(recorder, traces, sourcesOf(options), kindOf(options), monitors, watched, chat);
  const door = new Door(gate, site, live, path, mayLook);
  return {
    path: mayLook === undefined ? `${path}?token=${gate.token}` : path,
    answer: (request, response) => door.answer(request, response),
    upgrade: (request, socket, head) => door.upgrade(request, socket, head),
    stop: () => {
      live?.stately?.stop();
      live?.reported?.stop();
      live?.feed.stop();
      live?.stop();
    },
  };
}

/** Opens the port.
 *  @throws (rejects) when it can't be opened, and when it would be open to other machines: what it shows is for nobody
 *  else, and goes unencrypted; from elsewhere it is reached through a tunnel
 *  @example
 *  const config = { domain: 'capulet.lit', ...defaultConfig } as const;
 *  const recorder = new Recorder(createCore(config, standardFeatures), { keepBodies: false });
 *  const inspector = await startInspector({ recorder });
 *  const { hostname, searchParams } = new URL(inspector.address);
 *  hostname; // '127.0.0.1'
 *  searchParams.has('token'); // true
 *  await inspector.stop(); */
export async function startInspector(options: InspectorOptions): Promise<Inspector> {
  return openPort(options, () => createInspector({ ...options, path: '/' }));
}

function liveOf(recorder: Recorder, clock: () => number, lingerMs: number | undefined): Live & { readonly stop: () => void } {
  const feed = new Feed({ recorder, clock, ...(lingerMs !== undefined && { lingerMs }) });
  return { feed, ...demoOnDemand(clock), stately: new Stately({ recorder, look: () => feed.look(), clock }) };
}

/** Simulated people, who are made when a page first asks for them.
 *  @internal */
export function demoOnDemand(clock: () => number): Pick<Live, 'demo'> & { readonly stop: () => void } {
  let demo: Demo | undefined;
  const demoFeed = (): Feed => {
    demo ??= new Demo(clock);
    demo.go();
    return demo.feed;
  };
  return { demo: demoFeed, stop: () => demo?.stop() };
}

/** The machines of running actors come first, because the live view asks for them by their names. */
function sourcesOf({ actors, machines = {}, module }: SharedInspectorOptions): readonly MachineSource[] {
  const given = Object.keys(machines).length === 0 ? undefined : givenMachines(machines);
  return [actors, module, given].filter((source) => source !== undefined);
}

function kindOf({ recorder, actors }: SharedInspectorOptions): LiveKind {
  if (recorder !== undefined) return 'server';
  return actors === undefined ? 'none' : actors instanceof Reported ? 'reports' : 'actors';
}

/** Actors are looked at without a core, too. */
function recorderOf({ recorder, actors }: SharedInspectorOptions): Recorder | undefined {
  if (actors === undefined) return recorder;
  const found = recorder ?? new Recorder(nobody, { keepBodies: false });
  found.source = actors;
  return found;
}

/** A core in which nothing happens. */
const nobody: Core = {
  step: () => [],
  order: () => [],
  observe: () => () => {},
  standing: () => [],
  places: () => [],
  waiting: () => [],
  waitingMessages: () => [],
  sessions: () => [],
  links: () => [],
  sight: () => undefined,
  census: () => ({ streams: 0, accounts: 0, resources: 0, timers: 0, requests: 0, peers: 0, links: 0, farewells: 0 }),
};
