/** Actors of programs elsewhere, which tell of themselves over a WebSocket as `createWebSocketInspector`
 *  of @statelyai/inspect does: from Node, browsers and React Native. What they say is bounded, and shown as text.
 *  Not here: the messages that we write ourselves (stately-messages.ts), actors of this process (actors.ts), how it is
 *  kept and redacted (recorder.ts). @module */
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { createMachine } from 'xstate';
import { WebSocketServer } from 'ws';
import { bounded, shortName } from '../data/bounded.ts';
import { sheets, statePath, statesOf } from '../data/sheets.ts';
import { upToSlash } from './source.ts';
import type { Described, GroupOf, Guest, Source, Told } from './source.ts';

/** The limits on what programs may report. */
const most = { programs: 32, actors: 2_000, bytes: 4_194_304, states: 300 };

/** The fields that a message may have; none of them is trusted. */
interface Said {
  readonly type?: unknown;
  readonly sessionId?: unknown;
  readonly parentId?: unknown;
  readonly name?: unknown;
  readonly definition?: unknown;
  readonly event?: unknown;
  readonly snapshot?: unknown;
}

interface RemoteActor {
  readonly of: Guest;
  readonly machine: string;
  /** The part of the actor's name below its root; empty for a root actor. */
  readonly part: string;
  readonly states: Described['machines'][number]['states'];
  snapshot: unknown;
  path: string;
}

/** Takes in programs that tell of their actors.
 *  @example
 *  const reported = new Reported();
 *  const inspector = await startInspector({ actors: reported });
 *  // In another program: createActor(machine, { inspect: createWebSocketInspector({ url }).inspect })
 *  const url = new URL(inspector.address).origin.replace('http', 'ws');
 *  url.startsWith('ws://127.0.0.1:'); // true
 *  await inspector.stop(); */
export class Reported implements Source {
  readonly #clock: () => number;
  readonly #groupOf: GroupOf;
  readonly #server = new WebSocketServer({
    noServer: true,
    clientTracking: true,
    perMessageDeflate: false,
    maxPayload: most.bytes,
  });
  /** The actors, by program and session id. */
  readonly #actors = new Map<string, RemoteActor>();
  #tell: ((make: () => Told) => void) | undefined;
  #programs = 0;
  #roots = 0;

  /** @param groupOf which actors are shown together, by their names */
  constructor(clock: () => number = Date.now, groupOf: GroupOf = upToSlash) {
    this.#clock = clock;
    this.#groupOf = groupOf;
  }

  /** Whether one more program may connect.
   *  @internal */
  get hasRoom(): boolean {
    return this.#server.clients.size < most.programs;
  }

  /** Accepts a program's connection.
   *  @internal */
  join(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    this.#server.handleUpgrade(request, socket, head, (webSocket) => {
      this.#programs += 1;
      const program = `${this.#programs} `;
      webSocket.on('message', (data) => this.#hearSafely(program, String(data)));
      webSocket.on('error', () => webSocket.terminate());
      webSocket.once('close', () => this.#leave(program));
    });
  }

  /** Ends every connection.
   *  @internal */
  stop(): void {
    for (const webSocket of this.#server.clients) webSocket.terminate();
    this.#server.close();
  }

  watch(tell: (make: () => Told) => void): () => void {
    this.#tell = tell;
    for (const actor of this.#actors.values()) tell(() => this.#told(actor));
    return () => void (this.#tell = undefined);
  }

  describe(key: string): Described | undefined {
    const family = [...this.#actors.values()].filter(({ of }) => key === `actor ${of.id}`);
    if (family.length === 0) return undefined;
    const machines = new Map(
      family
        .filter(({ states }) => states.length > 0)
        .map(({ machine, states }) => [machine, { name: machine, about: '', states }]),
    );
    return {
      machines: [...machines.values()],
      contexts: family.map(({ machine, part, snapshot }) => {
        const { context, output, error } = recordOf(snapshot);
        return { slot: part === '' ? machine : `${machine} ${part}`, context: bounded({ context, output, error }) };
      }),
    };
  }

  /** Processes one message, and ignores what is not valid.
   *  @param program the number of the connection
   *  @internal */
  hear(program: string, text: string): void {
    const said = read(text);
    if (typeof said.sessionId !== 'string') return;
    const id = program + said.sessionId;
    const known = this.#actors.get(id);
    if (known === undefined) {
      if ((said.type !== '@xstate.actor' && said.type !== '@xstate.snapshot') || this.#actors.size >= most.actors)
        return;
      const actor = this.#meet(program, said.sessionId, said);
      this.#actors.set(id, actor);
      return this.#tell?.(() => this.#told(actor));
    }
    if (said.type !== '@xstate.snapshot') return;
    const from = known.path;
    known.snapshot = said.snapshot;
    known.path = pathOf(said.snapshot);
    const event = bounded(recordOf(said.event)) as { type: string };
    const isStep = typeof event.type === 'string' && event.type !== '';
    // The protocol says nothing of transitions: what changes nothing that can be seen may have been ignored, or not.
    this.#tell?.(() => ({
      ...this.#told(known),
      ...(isStep && { step: { event, from, effects: [], ignored: false } }),
    }));
    if (isOver(known)) this.#actors.delete(id);
  }

  /** Processes a message so that a faulty one does not affect other programs. */
  #hearSafely(program: string, text: string): void {
    try {
      this.hear(program, text);
    } catch {
      // The message is nested too deeply to be traversed.
    }
  }

  #meet(program: string, sessionId: string, { name, parentId, definition, snapshot }: Said): RemoteActor {
    const parent = typeof parentId === 'string' ? this.#actors.get(program + parentId) : undefined;
    const config = recordOf(typeof definition === 'string' ? read(definition) : definition);
    const called = typeof name === 'string' && name !== '' ? name : sessionId;
    const own = shortName(typeof config['id'] === 'string' && config['id'] !== '' ? config['id'] : called);
    const machine = sheets.has(own) ? `yours:${own}` : own;
    const states = statesIn(config);
    const seen = { machine, states, snapshot, path: pathOf(snapshot) };
    if (parent !== undefined)
      return { ...seen, of: parent.of, part: [parent.part, shortName(called)].filter(Boolean).join('/') };
    const group = this.#groupOf(called);
    this.#roots += 1;
    return {
      ...seen,
      part: '',
      of:
        group === undefined
          ? { id: `r${this.#roots}`, name: shortName(called) }
          : { id: `${program.trim()}.${shortName(group)}/`, name: shortName(group) },
    };
  }

  /** Removes the actors of a program that has disconnected. */
  #leave(program: string): void {
    for (const [id, actor] of this.#actors) {
      if (!id.startsWith(program)) continue;
      this.#actors.delete(id);
      this.#tell?.(() => ({ ...this.#told(actor), isEnd: true }));
    }
  }

  #told(actor: RemoteActor): Told {
    const { of, machine, part, path } = actor;
    return { of, machine, part, to: path, at: this.#clock(), isEnd: isOver(actor) };
  }
}

const isOver = ({ snapshot }: RemoteActor): boolean =>
  ['done', 'error', 'stopped'].includes(String(recordOf(snapshot)['status']));

const recordOf = (value: unknown): Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null ? (value as Readonly<Record<string, unknown>>) : {};

function read(text: string): Said {
  try {
    return recordOf(JSON.parse(text));
  } catch {
    return {};
  }
}

/** A machine's state; an actor that is no machine is only running or not. */
function pathOf(snapshot: unknown): string {
  const { status, value } = recordOf(snapshot);
  const path = value === undefined || status === 'error' ? '' : statePath(value);
  return path === '' ? shortName(status ?? 'active') : path.slice(0, 500);
}

/** The states of a machine that is known by its definition only; none when that can't be understood. */
function statesIn(config: Readonly<Record<string, unknown>>): RemoteActor['states'] {
  try {
    return config['states'] === undefined ? [] : statesOf(createMachine(config as never)).slice(0, most.states);
  } catch {
    return [];
  }
}
