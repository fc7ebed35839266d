/** What the three kinds of runs with users share when they are told as a story. @module */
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
  /** By full JID, the names under which the trace has that client's machines. */
  readonly clients: ReadonlyMap<string, readonly string[]>;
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

/** @param broken the name of the statement that the last step breaks */
export function storyWith({ clients, tell }: Cast, steps: readonly TraceStep[], broken: string): Story {
  const past: TraceStep[] = [];
  const narrator = new Narrator(past);
  const told = steps.map(tell);
  for (const [client, names] of clients) for (const name of names) narrator.meet(client, [], name);
  for (const [index, { does, by, read }] of told.entries()) {
    narrator.begin(by === undefined ? capital(does) : does, by);
    const step = steps[index] as TraceStep;
    // The explorer has a step's label in the place of its events.
    const transitions = step.transitions.map((each) =>
      each.event.type === step.label ? { ...each, event: { type: does } } : each,
    );
    past.push({ ...step, transitions });
    for (const [client, text] of read) narrator.read(client, '', text);
    narrator.rest();
  }
  const { unseen = [] } = told.at(-1) ?? {};
  const fault = faults[broken] ?? faults[broken.split(' ')[0] ?? ''];
  const sentences = [
    ...(unseen.length > 0 ? [`${capital(list.format(unseen))}.`] : []),
    fault ?? `That breaks ${broken}.`,
  ];
  return narrator.finish({ situation: () => 'Nobody is logged in', ending: { sentence: () => sentences.join(' ') } });
}
