/** Actors of the embedding program in the inspector: what `createActor` tells by its option `inspect`. While nobody
 *  looks nothing is kept but who there is, weakly; an actor that is not there any more is not held by it. Whatever an
 *  actor has in mind, its own run is none the worse for it.
 *  Spec: XState 5, `InspectionEvent`. Not here: how it is kept and redacted (recorder.ts). @module */
import type { ActorRefLike, AnyActorLogic, AnyActorRef, InspectionEvent } from 'xstate';
import { catalogue } from '../../../machines/catalogue.ts';
import { transitionId } from '../../machine-formats/model.ts';
import { bounded, shortName } from '../data/bounded.ts';
import { SentEvents } from '../data/sent-events.ts';
import { statePath } from '../data/sheets.ts';
import { definitionOf, isMachine, outlineOf } from '../own/definition.ts';
import { Registry, tooManyMachines } from '../own/registry.ts';
import type { OwnMachine } from '../own/listing.ts';
import { longestPath, notStarted, upToSlash } from './source.ts';
import type { Described, GroupOf, Guest, Source, Told } from './source.ts';

/** One root actor, with all that it has begun. Several of one group have one id. */
interface Root extends Guest {
  readonly actor: WeakRef<AnyActorRef>;
}

/** Where an actor is, and what is known of the step it is in the middle of. */
interface Running {
  path: string;
  effects: { readonly type: string }[];
  /** The ids of the transitions of this step so far. */
  transitions: string[];
}

/** What an actor has beside what its interface says. */
type Inner = AnyActorRef & {
  readonly logic?: AnyActorLogic;
  readonly _parent?: Inner;
  /** 0 until it is started. */
  readonly _processingStatus?: number;
};

const most = { effects: 20, depth: 8, children: 32, transitions: 100 };
const ours = new Map<unknown, string>(catalogue.map(({ name, step }) => [step.machine.config, name]));

/** Tells an inspector of actors, by what they tell of themselves. Those whose ids have the same beginning, up to the last slash, are shown together.
 *  @example
 *  import { createActor } from 'xstate';
 *  const actors = new Actors();
 *  const inspector = await startInspector({ actors });
 *  const route = createActor(routeMachine, { inspect: actors.inspect }).start();
 *  new URL(inspector.address).hostname; // '127.0.0.1'
 *  await inspector.stop(); */
export class Actors implements Source {
  /** The option that an actor is created with. */
  readonly inspect: (event: InspectionEvent) => void;
  readonly #clock: () => number;
  readonly #groupOf: GroupOf;
  readonly #roots = new Set<Root>();
  /** By what all actors of a root have in common. */
  readonly #bySystem = new WeakMap<object, Root>();
  readonly #gone = new FinalizationRegistry<Root>((root) => this.#roots.delete(root));
  #running = new WeakMap<ActorRefLike, Running>();
  /** The transitions of each actor's last step that took any. */
  #taken = new WeakMap<ActorRefLike, readonly string[]>();
  readonly #sent = new SentEvents<Inner | undefined>();
  /** A machine can't change while its program runs, so none gives up its name. */
  readonly #registry = new Registry(() => true);
  /** The names that the registry gave, by the machine's config. */
  readonly #names = new WeakMap<object, string>();
  #tell: ((make: () => Told) => void) | undefined;
  #last = 0;

  /** @param groupOf which actors are shown together, by their ids */
  constructor(clock: () => number = Date.now, groupOf: GroupOf = upToSlash) {
    this.#clock = clock;
    this.#groupOf = groupOf;
    this.inspect = (event) => {
      if (event.type === '@xstate.actor') harmless(() => void this.#rootOf(event.actorRef as Inner));
      else if (this.#tell !== undefined) harmless(() => this.#note(event));
    };
  }

  watch(tell: (make: () => Told) => void): () => void {
    this.#tell = tell;
    for (const root of this.#roots) {
      for (const actor of familyOf(root)) {
        if (actor.getSnapshot()?.status !== 'active') continue;
        tell(() => this.#told(root, actor, actor._processingStatus === 0 ? notStarted : pathOf(actor.getSnapshot())));
      }
    }
    return () => {
      this.#tell = undefined;
      this.#running = new WeakMap();
      this.#taken = new WeakMap();
    };
  }

  describe(key: string): Described | undefined {
    const roots = [...this.#roots].filter(({ id }) => key === `actor ${id}`);
    if (roots.length === 0) return undefined;
    const family = roots.flatMap(familyOf);
    const isCut = roots.some((root) => familyOf(root).length === most.children);
    return {
      machines: this.#registry.described(family.map((actor) => this.#nameOf(actor))),
      taken: family.map((actor) => ({ slot: this.#slotOf(actor), transitions: this.#taken.get(actor) ?? [] })),
      ...(isCut && { status: `Only ${most.children} of its actors are shown.` }),
      contexts: family.flatMap((actor) => {
        const { context, output, error } = (actor.getSnapshot() ?? {}) as { readonly context?: unknown; readonly output?: unknown; readonly error?: unknown };
        return { slot: this.#slotOf(actor), context: bounded({ context, output, error }) };
      }),
    };
  }

  /** @internal */
  machines(): ReadonlyMap<string, OwnMachine> {
    harmless(() => [...this.#roots].flatMap(familyOf).forEach((actor) => this.#nameOf(actor)));
    return this.#registry.machines;
  }

  /** @internal */
  notices(): readonly string[] {
    return this.#registry.hasDropped ? [tooManyMachines] : [];
  }

  /** Its machine and, unless it is the first, which of several: by the ids of those that have begun it. */
  #slotOf(actor: Inner): string {
    const ids: string[] = [];
    for (let each = actor; each._parent !== undefined && ids.length < most.depth; each = each._parent) {
      ids.unshift(shortName(each.id));
    }
    return [this.#nameOf(actor), ...(ids.length > 0 ? [ids.join('/')] : [])].join(' ');
  }

  /** One of ours by its definition, not by its name: theirs of the same name is said to be theirs. */
  #nameOf(actor: Inner): string {
    const { logic } = actor;
    if (!isMachine(logic)) return this.#registry.nameOfOther(kindOf(actor));
    const config = logic.config as object;
    const outline = () => outlineOf(() => definitionOf(config, logic.implementations));
    const name = ours.get(config) ?? this.#names.get(config)
      ?? this.#registry.add(logic.id, outline(), { isChild: actor._parent !== undefined });
    this.#names.set(config, name);
    return name;
  }

  #rootOf(actor: Inner): Root {
    const known = this.#bySystem.get(actor.system);
    if (known !== undefined) return known;
    let top = actor;
    while (top._parent !== undefined) top = top._parent;
    const group = this.#groupOf(top.id);
    const name = top.id === top.sessionId ? `${kindOf(top)} ${top.sessionId}` : shortName(group ?? top.id);
    if (group === undefined) this.#last += 1;
    const root = { id: group === undefined ? String(this.#last) : `${name}/`, name, actor: new WeakRef<AnyActorRef>(top) };
    this.#roots.add(root);
    this.#bySystem.set(actor.system, root);
    this.#gone.register(top, root);
    return root;
  }

  /** Actions come before the microstep that ordered them, and the snapshot when all is done. */
  #note(event: Exclude<InspectionEvent, { type: '@xstate.actor' }>): void {
    const actor = event.actorRef as Inner;
    const running = this.#running.getOrInsertComputed(actor, () => ({
      path: pathOf(actor.getSnapshot()),
      effects: [],
      transitions: [],
    }));
    if (event.type === '@xstate.event') this.#sent.add(actor, event.event, event.sourceRef as Inner | undefined);
    // Of a step that fails there is no word: what has come of the event is looked at when all of it is over.
    if (event.type === '@xstate.event') return queueMicrotask(() => harmless(() => this.#noteFailure(actor, event.event)));
    if (event.type === '@xstate.action') {
      if (running.effects.length < most.effects) running.effects.push(effectOf(event.action));
    } else if (event.type === '@xstate.microstep') {
      const { transitions } = running;
      if (transitions.length < most.transitions) transitions.push(...event._transitions.map(transitionId));
    } else if (event.type === '@xstate.snapshot') {
      this.#finish(actor, event.event, event.snapshot, running);
    }
  }

  #noteFailure(actor: Inner, event: { readonly type: string }): void {
    const running = this.#running.get(actor);
    const snapshot = actor.getSnapshot() as { readonly status: string };
    if (running !== undefined && running.path !== 'error' && snapshot.status === 'error') this.#finish(actor, event, snapshot, running);
  }

  #finish(actor: Inner, event: { readonly type: string }, snapshot: unknown, running: Running): void {
    this.#running.set(actor, { path: pathOf(snapshot), effects: [], transitions: [] });
    if (running.transitions.length > 0) this.#taken.set(actor, running.transitions);
    this.#tell?.(() => this.#step(actor, event, snapshot, running));
  }

  #step(actor: Inner, event: { readonly type: string }, snapshot: unknown, running: Running): Told {
    const { path, effects } = running;
    const hasMoved = running.transitions.length > 0;
    const to = pathOf(snapshot);
    const begins = event.type === 'xstate.init';
    const ignored = isMachine(actor.logic) && !hasMoved && !begins && to === path && (snapshot as { readonly status: string }).status === 'active';
    const { sender, order } = this.#sent.take(actor, event) ?? {};
    const step = { event: bounded(event) as { type: string }, from: path, effects, ignored };
    const told = this.#told(this.#rootOf(actor), actor, to, snapshot);
    return { ...told, step: { ...step, sender: sender && this.#slotOf(sender), order } };
  }

  #told({ id, name }: Guest, actor: Inner, to: string, snapshot: unknown = actor.getSnapshot()): Told {
    const [machine = '', part = ''] = this.#slotOf(actor).split(' ');
    return { of: { id, name }, at: this.#clock(), machine, part, to, isEnd: (snapshot as { readonly status: string }).status !== 'active' };
  }
}

/** Timers are called as the machines of the core call theirs (machines/engine/step.ts). */
function effectOf({ type, params }: { readonly type: string; readonly params: unknown }): { type: string } {
  const { event, delay, sendId } = (params ?? {}) as { readonly event?: { readonly type: string }; readonly delay?: unknown; readonly sendId?: unknown };
  if (type === 'xstate.raise' && event?.type.startsWith('xstate.after.')) return { type: 'startTimer', params: bounded({ timer: event.type, delay }) } as { type: string };
  if (type === 'xstate.cancel') return { type: 'cancelTimer', params: bounded({ timer: sendId ?? params }) } as { type: string };
  return bounded({ type, params }) as { type: string };
}

/** Does what may fail, and what is then told by nobody: the actor that is looked at must go on. */
function harmless(act: () => void): void {
  try {
    act();
  } catch {
    // The recorder counts what it has been told of and could not keep.
  }
}

/** The actor, and all that it has begun and that are there. */
function familyOf({ actor }: Root): Inner[] {
  const below = (each: Inner, depth: number): Inner[] => {
    const children = (each.getSnapshot() as { readonly children?: Readonly<Record<string, Inner>> } | undefined)?.children ?? {};
    const known = Object.values(children).filter((child) => typeof child?.getSnapshot === 'function').slice(0, most.children);
    return [each, ...(depth === 0 ? [] : known.flatMap((child) => below(child, depth - 1)))];
  };
  const top = actor.deref();
  return top === undefined ? [] : below(top, most.depth).slice(0, most.children);
}

/** The id of an actor's machine, or the name of its other logic. */
const kindOf = ({ logic, src }: Inner): string =>
  shortName(isMachine(logic) ? logic.id : typeof src === 'string' ? src : 'actor');

/** Where a machine is; what is no machine is only there, or is not. */
function pathOf(snapshot: unknown): string {
  const { status = 'active', value } = (snapshot ?? {}) as { readonly status?: string; readonly value?: unknown };
  const path = value === undefined || status === 'error' ? '' : statePath(value);
  return path === '' ? status : path.slice(0, longestPath);
}
