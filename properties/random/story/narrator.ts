/** Makes the story of a history while it is played. Whoever plays it says when an action begins and what clients read;
 *  the moves of the machines come from the steps of the trace. Not here: the story as text (text.ts). @module */
import { addressOf, elementOf, meaningOf, userOf } from '../../../src/core/traces/stanza-words.ts';
import type { Story, StoryMachines, StoryStep } from '../../../src/core/traces/story.ts';
import type { TraceStep } from '../../../src/core/traces/trace.ts';
import { bareOf } from '../../../src/judges/presence.ts';
import { stepAtFault } from './step-at-fault.ts';
import type { Subject } from './step-at-fault.ts';

const RESOURCE_MACHINES = ['session', 'presence', 'route'];
/** In characters. The trace has each stanza whole. */
const LONGEST = { text: 60, xml: 1_000 };

const cut = (text: string, length: number): string => (text.length > length ? `${text.slice(0, length)}…` : text);
const list = new Intl.ListFormat('en', { type: 'conjunction' });

interface Action {
  readonly does: string;
  readonly by: string | undefined;
  /** How many rests, and how many steps of the trace, have come before it. */
  readonly round: number;
  readonly after: number;
  readonly read: { by: string; text: string; xml: string }[];
}

/** How a story ends. Clients are given by the full JIDs under which the narrator knows them. */
export interface Ending extends Subject {
  /** @param nameOf what the story calls a client, or a user */
  readonly sentence: (nameOf: (jid: string) => string) => string;
  /** Who was owed something: a client, or a user. */
  readonly about?: string | undefined;
  readonly missed?: string | undefined;
}

export interface Telling {
  /** The label of step 0.
   *  @param names those of all clients, as a list in words */
  readonly situation: (names: string, count: number) => string;
  readonly ending: Ending;
  /** The clients that have a part; all unless given. */
  readonly hasPart?: ((client: string) => boolean) | undefined;
}

export class Narrator {
  readonly #steps: readonly TraceStep[];
  readonly #machines: readonly string[];
  readonly #traits = new Map<string, readonly string[]>();
  /** The client of each full JID that a server has bound, and the last such JID of each client. */
  readonly #owners = new Map<string, string>();
  readonly #bound = new Map<string, string>();
  readonly #actions: Action[] = [{ does: '', by: undefined, round: -1, after: 0, read: [] }];
  #round = 0;

  /** @param steps those of the trace, a list that grows while the history is played
   *  @param machines those whose states the story shows */
  constructor(steps: readonly TraceStep[], machines: readonly string[] = RESOURCE_MACHINES) {
    this.#steps = steps;
    this.#machines = machines;
  }

  /** A client has logged in.
   *  @param jid what the server has bound, where it chooses the resourcepart */
  meet(client: string, traits: readonly string[] = [], jid = client): void {
    this.#traits.set(client, traits);
    this.#owners.set(jid, client);
    this.#bound.set(client, jid);
  }

  /** An action begins.
   *  @param does the words behind the client's name, or the whole label if no client acts */
  begin(does: string, by?: string): void {
    this.#actions.push({ does, by, round: this.#round, after: this.#steps.length, read: [] });
  }

  /** A client has read a first-level element or the closing tag.
   *  @param text what it shows, unless that is what the XML means */
  read(by: string, xml: string, text = textOf(xml, this.#bound.get(by) ?? by)): void {
    this.#actions.at(-1)?.read.push({ by, text, xml: cut(xml, LONGEST.xml) });
  }

  /** Nothing is under way, so the next action races with none. */
  rest(): void {
    this.#round += 1;
  }

  finish({ situation, ending, hasPart = () => true }: Telling): Story {
    const cast = [...this.#traits.keys()].filter(hasPart);
    const isAlone = (jid: string): boolean => cast.filter((other) => userOf(other) === userOf(jid)).length === 1;
    const nameOf = (jid: string): string => (cast.includes(jid) && isAlone(jid) ? userOf(jid) : addressOf(jid));
    const actions = withoutBystanders(this.#actions, hasPart);
    const states = new Map(cast.map((client) => [client, {}]));
    const idle = this.#traits.size - cast.length;
    const others = idle === 0 ? '' : ` (${idle} idle ${idle === 1 ? 'client is' : 'clients are'} left out)`;
    const opening = situation(list.format(cast.map(nameOf)), cast.length) + others;
    const steps = actions.map(({ does, by, round, after, read }, index): StoryStep => {
      const until = actions[index + 1]?.after ?? this.#steps.length;
      const machines = [...states].flatMap(([client, own]) => {
        const moves = this.#movesOf(client, this.#steps.slice(after, until), own);
        if (moves === undefined) return [];
        return { of: nameOf(client), states: inOrder(own, this.#machines), moves: index === 0 ? [] : moves };
      });
      const label = by === undefined ? does : `${nameOf(by)} ${does}`;
      return {
        label: index === 0 ? opening : label,
        ...(by !== undefined && { by: nameOf(by) }),
        ...(round === actions[index - 1]?.round && { isRacing: true }),
        until,
        read: read.filter((each) => cast.includes(each.by)).map((each) => ({ ...each, by: nameOf(each.by) })),
        machines,
      };
    });
    const about = ending.about && clientAt(this.#owners.get(ending.about) ?? ending.about, states);
    const acted = this.#steps.slice(steps[0]?.until);
    const faultStep = stepAtFault(acted, ending, ({ of }) => about !== undefined && this.#clientOf(of) === about);
    return {
      clients: cast.map((jid) => ({ name: nameOf(jid), jid, traits: this.#traits.get(jid) ?? [] })),
      steps,
      ending: ending.sentence(nameOf),
      ...(about !== undefined && { about: nameOf(about) }),
      ...(about !== undefined && ending.missed !== undefined && { missed: ending.missed }),
      ...(faultStep !== undefined && { faultStep }),
    };
  }

  /** @param of the owner of a machine, which may name a room or a contact behind the JID */
  #clientOf(of: string): string | undefined {
    return this.#owners.get(of) ?? this.#owners.get(of.replace(/ .*/s, ''));
  }

  /** The moves of all machines of a client's resource, since a visit may be what moves its route.
   *  @param states is brought up to date
   *  @returns undefined if none has moved or begun */
  #movesOf(client: string, steps: readonly TraceStep[], states: Record<string, string>) {
    const isOwn = ({ of }: { readonly of: string }): boolean => this.#clientOf(of) === client;
    const moves: StoryMachines['moves'][number][] = [];
    let hasBegun = false;
    for (const { transitions, begun = [] } of steps) {
      // A stream is not named by its JID. Its moves belong here if the route moves with them, since they may be why.
      const hasRoute = transitions.some((each) => each.machine === 'route' && isOwn(each));
      const own = transitions.filter((each) => isOwn(each) || (hasRoute && each.machine === 'stream'));
      for (const { machine, event, effects, ignored, ...move } of own) {
        const [from, to] = [pathOf(move.from), pathOf(move.to)];
        // An ignored event is no move, but it may be all that tells the state of a machine.
        if (ignored && this.#machines.includes(machine) && !(machine in states))
          [states[machine], hasBegun] = [to, true];
        if (ignored) continue;
        moves.push({ machine, event: { type: event.type }, from, to, effects: effects.map(({ type }) => ({ type })) });
        if (this.#machines.includes(machine)) states[machine] = to;
      }
      for (const { machine, state } of begun.filter(isOwn)) {
        if (this.#machines.includes(machine)) states[machine] = pathOf(state);
        hasBegun = true;
      }
    }
    return hasBegun || moves.length > 0 ? moves : undefined;
  }
}

/** The client that an address stands for: of a user's several, the only one that is still logged in.
 *  @param states those of each client, at the end
 *  @returns undefined if that leaves a doubt */
function clientAt(address: string, states: ReadonlyMap<string, StoryMachines['states']>): string | undefined {
  const own = [...states.keys()].filter((client) => client === address || bareOf(client) === address);
  const left = own.length === 1 ? own : own.filter((client) => states.get(client)?.['session'] !== 'ended');
  return left.length === 1 ? left[0] : undefined;
}

/** A state as its path, such as `visiting.leaving`. */
const pathOf = (state: unknown): string =>
  typeof state === 'object' && state !== null
    ? Object.entries(state)
        .map(([name, inner]) => `${name}.${pathOf(inner)}`)
        .join(' & ')
    : String(state);

const inOrder = (states: Readonly<Record<string, string>>, machines: readonly string[]): StoryMachines['states'] =>
  Object.fromEntries(machines.flatMap((name) => (name in states ? [[name, states[name] as string]] : [])));

/** What a stanza means, with the id of a message, by which judges name it. */
function textOf(xml: string, reader: string): string {
  const text = cut(meaningOf(xml, reader).replace(/(.)\1{9,}/g, '$1$1$1…'), LONGEST.text);
  const stanza = elementOf(xml);
  const id = stanza?.name === 'message' && text !== '' ? stanza.attrs.id : undefined;
  return id === undefined || text.split(' ').includes(id) ? text : `${text} (message ${cut(id, LONGEST.text)})`;
}

/** What happens behind the action of a bystander goes to a neighbour, if possible to one that races with it. */
function withoutBystanders(actions: readonly Action[], hasPart: (client: string) => boolean): Action[] {
  const isKept = ({ by }: Action): boolean => by === undefined || hasPart(by);
  const kept: Action[] = [];
  let early: Action[] = [];
  for (const action of actions) {
    const last = kept.at(-1);
    if (isKept(action)) {
      const merged = [...early, action];
      kept.push({ ...action, after: early[0]?.after ?? action.after, read: merged.flatMap(({ read }) => read) });
      early = [];
    } else if (last?.round !== action.round && actions.some((each) => each.round === action.round && isKept(each)))
      early.push(action);
    else last?.read.push(...action.read);
  }
  return kept;
}
