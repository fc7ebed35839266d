/** Actors of other programs, which report them over a WebSocket with `waystate/reporter` or `@statelyai/inspect`: from
 *  Node, browsers and React Native. What they say is bounded, and shown as text. Not here: the messages that we write
 *  ourselves (stately-messages.ts), actors of this process (actors.ts), how it is kept and redacted (recorder.ts).
 *  @module */
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { WebSocketServer } from 'ws';
import { bounded, shortName } from '../data/bounded.ts';
import { fieldsOf } from '../own/definition.ts';
import { Registry } from '../own/registry.ts';
import type { OwnMachine } from '../own/listing.ts';
import { isLast, machineIn, pathIn, read, transitionsBetween } from './reported-message.ts';
import type { ReportedMachine, Said } from './reported-message.ts';
import { Notices, reportLimits, statelyBuffer } from './reported-notices.ts';
import { Senders } from './senders.ts';
import { Rows, slotOf } from './reported-rows.ts';
import type { RemoteActor } from './reported-rows.ts';
import { notStarted, upToSlash } from './source.ts';
import type { Described, GroupOf, Source, Told } from './source.ts';

/** One connection. */
interface Program {
  readonly number: number;
  readonly connectedAt: number;
  /** Its running actors, by session id. */
  readonly actors: Map<string, RemoteActor>;
  /** The children that were announced since their parent's last step, by the parent's session id. */
  readonly newChildren: Map<string, string[]>;
  readonly senders: Senders;
  /** The last definition that it sent, which is usually that of the next actor too. */
  last?: { readonly text: unknown; readonly machine: ReportedMachine | undefined };
  /** How many of its messages were made before it was connected. */
  buffered: number;
  /** Whether it uses `waystate/reporter`. */
  isOurs: boolean;
}

/** Takes in programs that tell of their actors.
 *  @example
 *  const reported = new Reported();
 *  const inspector = await startInspector({ actors: reported });
 *  // In another program: createActor(machine, { inspect: createReporter({ url }).inspect })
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
    maxPayload: reportLimits.bytes,
  });
  readonly #programs = new Set<Program>();
  readonly #rows = new Rows();
  readonly #registry = new Registry((name) => this.#rows.isRunning(name));
  readonly #notices = new Notices();
  #tell: ((make: () => Told) => void) | undefined;
  #joined = 0;

  /** @param groupOf which actors are shown together, by their names */
  constructor(clock: () => number = Date.now, groupOf: GroupOf = upToSlash) {
    this.#clock = clock;
    this.#groupOf = groupOf;
  }

  /** Whether one more program may connect.
   *  @internal */
  get hasRoom(): boolean {
    return this.#server.clients.size < reportLimits.programs;
  }

  /** Accepts a program's connection.
   *  @internal */
  join(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    this.#server.handleUpgrade(request, socket, head, (webSocket) => {
      // What was noticed of a program is outdated when it starts again.
      if (this.#programs.size === 0) this.#notices.clear();
      this.#joined += 1;
      const known = { actors: new Map(), newChildren: new Map(), senders: new Senders(), buffered: 0, isOurs: false };
      const program = { number: this.#joined, connectedAt: Date.now(), ...known };
      this.#programs.add(program);
      webSocket.on('message', (data) => this.#hearSafely(program, String(data)));
      webSocket.on('error', ({ code }: NodeJS.ErrnoException) => {
        if (code === 'WS_ERR_UNSUPPORTED_MESSAGE_LENGTH') this.#notices.add('tooLarge');
        webSocket.terminate();
      });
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
    for (const actor of this.#rows.actors) tell(() => this.#told(actor));
    return () => void (this.#tell = undefined);
  }

  describe(key: string): Described | undefined {
    const row = this.#rows.get(key.replace(/^actor /, ''));
    if (row === undefined) return undefined;
    const actors = [...row.actors.values()];
    return {
      machines: this.#registry.described(actors.map(({ machine }) => machine)),
      contexts: actors.map((actor) => ({ slot: slotOf(actor), context: actor.data })),
      taken: actors.map((actor) => ({ slot: slotOf(actor), transitions: actor.transitions })),
      ...(row.isCutOff && { status: 'Its program has disconnected. This is the last state that it reported.' }),
    };
  }

  /** @internal */
  machines(): ReadonlyMap<string, OwnMachine> {
    return this.#registry.machines;
  }

  /** @internal */
  notices(): readonly string[] {
    // A full buffer of @statelyai/inspect is the only sign that whole actors have dropped out of it.
    const hasOverflowed = [...this.#programs].some(({ buffered, isOurs }) => !isOurs && buffered === statelyBuffer);
    return this.#notices.sentences([
      ...(this.#joined === 0 ? (['nobody'] as const) : []),
      ...(this.hasRoom ? [] : (['programs'] as const)),
      ...(hasOverflowed ? (['unannounced'] as const) : []),
      ...(this.#registry.hasDropped ? (['machines'] as const) : []),
    ]);
  }

  /** Processes a message so that a faulty one does not affect other programs. */
  #hearSafely(program: Program, text: string): void {
    try {
      if (text.length > reportLimits.largeBytes) this.#notices.add('large');
      this.#hear(program, read(text) ?? {});
    } catch {
      // The message is nested too deeply to be traversed.
      this.#notices.add('invalid');
    }
  }

  #hear(program: Program, said: Said): void {
    const { type, sessionId, dropped } = said;
    if (type === '@waystate.reporter') {
      program.isOurs = true;
      return Number(dropped) > 0 ? this.#notices.add('dropped', Number(dropped)) : undefined;
    }
    if (typeof sessionId !== 'string') return this.#notices.add('invalid');
    if (Number(said.createdAt) <= program.connectedAt) program.buffered += 1;
    if (type === '@xstate.event') return program.senders.noteSent(sessionId, said);
    if (type !== '@xstate.actor' && type !== '@xstate.snapshot') return;
    const known = program.actors.get(sessionId);
    const isAnnouncement = type === '@xstate.actor';
    if (known === undefined && this.#rows.running >= reportLimits.actors) {
      return isAnnouncement ? this.#notices.add('actors') : undefined;
    }
    // XState reports the stop of an actor that has ended before.
    if (known === undefined && !isAnnouncement && isLast(said.snapshot)) return;
    if (known === undefined && !isAnnouncement && !program.isOurs) this.#notices.add('unannounced');
    // The snapshot in an announcement of @statelyai/inspect is taken later than the steps that follow it.
    const isStarted = !isAnnouncement || said.isStarted === true;
    // @statelyai/inspect repeats its buffer after a failed connection.
    if (known !== undefined && !isStarted) return;
    if (!isAnnouncement) this.#dropUnstarted(program, sessionId);
    const path = isStarted ? pathIn(said.snapshot) : notStarted;
    this.#update(program, sessionId, known ?? this.#meet(program, sessionId, said), path, said);
  }

  #update(program: Program, sessionId: string, actor: RemoteActor, path: string, said: Said): void {
    const { context, output, error } = fieldsOf(said.snapshot);
    const event = bounded(fieldsOf(said.event)) as { type: string };
    const isStep = typeof event.type === 'string' && event.type !== '' && actor.path !== '';
    const from = actor.path;
    const reported = Array.isArray(said.transitions) ? said.transitions.slice(0, 100).map(String) : undefined;
    const { model } = this.#registry.machines.get(actor.machine) ?? {};
    const taken = reported ?? (isStep && model ? transitionsBetween(model, event.type, from, path) : []);
    if (taken.length > 0 || from !== path) actor.transitions = taken;
    actor.path = path;
    actor.data = bounded({ context, output, error });
    if (!program.isOurs) this.#noteLosses([context, output, error, ...Object.values(event)]);
    if (path !== notStarted && isLast(said.snapshot)) this.#end(program, sessionId, actor);
    // Without the transitions it is unknown whether an event that changed no state was ignored.
    const ignored = reported?.length === 0 && from === path && !actor.isOver;
    const step = { event, from, effects: [], ignored, ...program.senders.originOf(sessionId, said) };
    this.#tell?.(() => ({ ...this.#told(actor), ...(isStep && { step }) }));
  }

  /** Looks for what `@statelyai/inspect` leaves of data that it can't send. An empty context is no such sign. */
  #noteLosses([context, ...others]: readonly unknown[]): void {
    const text = JSON.stringify(bounded([...Object.values(fieldsOf(context)), ...others]));
    if (/[:[,]\{\}/.test(text)) this.#notices.add('emptied');
    if (/"\[(Object|Array)\]"/.test(text)) this.#notices.add('cut');
  }

  #meet(program: Program, sessionId: string, said: Said): RemoteActor {
    const text = said.outline ?? said.definition;
    if (program.last === undefined || program.last.text !== text) {
      program.last = { text, machine: machineIn(said) };
      if (/"type":"(and|or|not|stateIn|raise)"/.test(String(said.definition))) this.#notices.add('builtIns');
    }
    const called = shortName(typeof said.name === 'string' && said.name !== '' ? said.name : sessionId);
    const { machine: reported } = program.last;
    const isChild = typeof said.parentId === 'string';
    const machine = reported
      ? this.#registry.add(reported.id ?? called, reported.outline, { version: reported.version, isChild })
      : this.#registry.nameOfOther(called);
    const parent = typeof said.parentId === 'string' ? program.actors.get(said.parentId) : undefined;
    const group = parent === undefined ? this.#groupOf(typeof said.name === 'string' ? said.name : called) : undefined;
    const row =
      group === undefined
        ? parent?.row.guest
        : { id: `${program.number}.${shortName(group)}/`, name: shortName(group) };
    const part = parent === undefined ? '' : [parent.part, called].filter(Boolean).join('/');
    const name = parent === undefined ? called : `${parent.row.guest.name}/${part}`;
    const actor = this.#rows.add(row, name, machine, part);
    program.actors.set(sessionId, actor);
    program.senders.meet(sessionId, actor);
    if (parent !== undefined) {
      const siblings = program.newChildren.getOrInsert(String(said.parentId), []);
      siblings.push(sessionId);
    }
    return actor;
  }

  /** A parent starts its children within its step. XState creates, and never starts or reports again, an actor whose
   *  state the same step has left. */
  #dropUnstarted(program: Program, parentId: string): void {
    const children = program.newChildren.get(parentId) ?? [];
    program.newChildren.delete(parentId);
    for (const sessionId of children) {
      const child = program.actors.get(sessionId);
      if (child?.path !== notStarted) continue;
      this.#dropUnstarted(program, sessionId);
      this.#end(program, sessionId, child);
      this.#tell?.(() => this.#told(child));
    }
  }

  #end(program: Program, sessionId: string, actor: RemoteActor): void {
    program.actors.delete(sessionId);
    if (this.#rows.end(actor)) this.#notices.add('endedRows');
  }

  /** Ends the actors of a program that has disconnected. */
  #leave(program: Program): void {
    this.#programs.delete(program);
    for (const [sessionId, actor] of program.actors) {
      actor.row.isCutOff = true;
      this.#end(program, sessionId, actor);
      this.#tell?.(() => this.#told(actor));
    }
  }

  #told({ row, machine, part, path, isOver }: RemoteActor): Told {
    return { of: row.guest, machine, part, to: path, at: this.#clock(), isEnd: isOver };
  }
}
