/** Tells a run of the explorer or of a proof as the properties tell theirs: who does what, and what each client reads.
 *  Not here: the words of each system (composed.ts, account.ts, alone.ts). @module */
import type { Story } from '../../../src/core/traces/story.ts';
import type { TraceStep } from '../../../src/core/traces/trace.ts';
import { Narrator } from '../../random/story/narrator.ts';

/** One move in words. */
export interface Told {
  /** The words behind the name of the client `by`, or the whole sentence if no client acts. */
  readonly does: string;
  readonly by?: string | undefined;
  /** What each client reads, by its full JID. */
  readonly read: readonly (readonly [client: string, text: string])[];
  /** What the server does that no client reads, as clauses. */
  readonly unseen: readonly string[];
}

export interface Cast {
  /** The full JID of each client, by the system's name for it. */
  readonly clients: ReadonlyMap<string, string>;
  /** The machines that the story shows, where they are not session, presence and route. */
  readonly machines?: readonly string[];
  /** The label of step 0, where it is not that nobody is logged in. */
  readonly situation?: string;
  /** Puts the story's names in the place of the system's. */
  named(text: string): string;
  tell(step: TraceStep): Told;
}

/** A pattern for a label, and its words, in which `$1` … stand for its groups. */
export type Wording = readonly [label: RegExp, words: string];

/** A label that has no wording stays as it is. */
export function reworded(label: string, wordings: readonly Wording[]): string {
  const [pattern, words] = wordings.find(([each]) => each.test(label)) ?? [];
  return pattern === undefined ? label : label.replace(pattern, words as string);
}

export const capital = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);
export const list = new Intl.ListFormat('en', { type: 'conjunction' });

/** XState's name for the end of a delay, such as `xstate.after.1800000.presence.available`. */
export const TIMER = /xstate\.after\.\w+\.[\w.-]+/;

/** @returns such as `30 minutes pass in the state available of presence` */
export function wordsOfTimer(type: string): string {
  const [, , delay = '', machine, ...path] = type.split('.');
  const place = `the state ${path.join('.')} of ${machine}`;
  const ms = Number(delay);
  if (Number.isNaN(ms)) return `the ${delay} is over in ${place}`;
  const [count, unit] = ms % 60_000 === 0 ? [ms / 60_000, 'minute'] : [ms / 1_000, 'second'];
  return `${count} ${unit}${count === 1 ? ' passes' : 's pass'} in ${place}`;
}

/** What is wrong at the end of a run, by the statement's name or its first word. */
const faults: Readonly<Record<string, string>> = {
  'T1.a': 'A message goes past a connected client without a negative priority, or to one that must not get it.',
  'T1.a reach': 'But a client was there that could take the message.',
  'T1.a address': 'But the message was not for that session.',
  'T1.b': 'Without any presence, the message would have had another fate.',
  'T1.d': 'The server has not acted upon what the client has sent.',
  'T1.e': 'A connected client could take a message that nobody has received.',
  'T2.a': 'The route closes although its session goes on.',
  'T2.a route stays': 'The route closes too early, or not at all.',
  'T2.b': 'The client is not told that it is unavailable.',
  'T2.c': 'The client does not get the answer that a room owes it.',
  'T2.c goodbye of a room': 'A goodbye between a client and its room is missing, or comes too early.',
  'T2.d': 'The server writes behind its closing tag.',
  'T2.e': 'Nothing will ever close the route.',
  'T2.f': 'The goodbye for a former session has been taken for this one.',
  'T3 nothing lost': 'A message is lost.',
  'T4 order': "A client gets one sender's messages out of their order.",
  'T6 doubled': 'The room has been told so before.',
  'T6 ghost': 'The room keeps an occupant who has gone.',
  T8: 'Something is left of a session that is over.',
  T17: 'The route closes while the client believes that it is in the room.',
};

/** A step in the words and with the names of its story. */
export function retold({ clients, named, tell }: Cast, step: TraceStep): TraceStep {
  const { does, by } = tell(step);
  const [actor] = [...clients].find(([, client]) => client === by) ?? [];
  const owned = <T extends { readonly of: string }>(each: T): T => ({
    ...each,
    of: each.of.replace(/^\S+/, (name) => clients.get(name) ?? name),
  });
  const { label, transitions, shown, begun, queues } = step;
  return {
    ...step,
    label: capital(actor === undefined ? does : `${named(actor)} ${does}`),
    // A system that doesn't know its machines' events has the step's label in their place.
    transitions: transitions.map((each) =>
      owned(each.event.type === label ? { ...each, event: { type: does } } : each),
    ),
    shown: shown.map(({ to, what }) => ({ to: clients.get(to) ?? to, what: named(what) })),
    ...(begun && { begun: begun.map(owned) }),
    ...(queues && { queues: queues.map(({ name, items }) => ({ name: named(name), items: items.map(named) })) }),
  };
}

/** What is wrong at the end of a run that breaks the statement of this name. */
export const faultOf = (broken: string): string =>
  faults[broken] ?? faults[broken.split(' ')[0] ?? ''] ?? `That breaks ${broken}.`;

/** @param steps in the system's own words
 *  @param fault what is wrong with the last one, in sentences */
export function storyWith(cast: Cast, steps: readonly TraceStep[], fault: string): Story {
  const past: TraceStep[] = [];
  const narrator = new Narrator(past, cast.machines);
  for (const client of cast.clients.values()) narrator.meet(client);
  for (const step of steps) {
    const { does, by, read } = cast.tell(step);
    narrator.begin(by === undefined ? capital(does) : does, by);
    past.push(retold(cast, step));
    for (const [client, text] of read) narrator.read(client, '', text);
    narrator.rest();
  }
  const { unseen = [] } = steps.map(cast.tell).at(-1) ?? {};
  const ending = unseen.length > 0 ? `${capital(list.format(unseen))}. ${fault}` : fault;
  const { situation = 'Nobody is logged in' } = cast;
  return narrator.finish({ situation: () => situation, ending: { sentence: () => ending } });
}
