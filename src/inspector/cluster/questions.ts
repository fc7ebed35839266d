/** The inspector's admin queries, and how each node answers them for its homes. Only what a recorder has redacted
 *  leaves a node. @module */
import type { MessageRow } from '../views/message.ts';
import { peopleLike, peersOf, sighted } from '../views/people.ts';
import type { Sighted } from '../views/people.ts';
import type { RecipientFacts, RecipientsQuery } from '../views/recipients.ts';
import { scenarioOf } from '../views/scenario.ts';
import type { Subject } from '../record/subject.ts';
import { watchedTrace } from '../views/watched.ts';
import type { HomeInspector } from './home-inspector.ts';
import { merged } from './views.ts';
import type { View, ViewQuery } from './views.ts';

/** Two addresses, and the shard that is asked about them. */
export interface Pair {
  readonly shard: number;
  readonly watcher: string;
  readonly contact: string;
}

/** What the monitors of a node have found. */
export interface Verdicts {
  readonly lights: readonly { readonly name: string; readonly premises: number; readonly violations: number }[];
  readonly violations: readonly { readonly at: number }[];
}

/** The queries. A node that has nothing to say gives an empty list. */
export interface Questions {
  'inspector.view'(asked: ViewQuery): View;
  'inspector.stories'(asked: { readonly keys: readonly string[]; readonly words: readonly string[] }): MessageRow[];
  'inspector.recipients'(query: RecipientsQuery): readonly RecipientFacts[];
  'inspector.scenario'(key: string): readonly string[];
  'inspector.trace'(key: string): readonly string[];
  'inspector.people'(part: string): readonly string[];
  'inspector.peers'(contact: string): readonly string[];
  'inspector.sight'(pair: Pair): readonly Sighted[];
  'inspector.verdicts'(given: null): readonly Verdicts[];
}

/** @param inspectors gives the inspectors of the homes that the node has at the moment */
export function answerersOf(
  inspectors: () => readonly HomeInspector[],
  verdicts: () => readonly Verdicts[],
): Questions {
  const subjects = (key: string): readonly Subject[] =>
    inspectors().flatMap((inspector) => inspector.subject(key) ?? []);
  return {
    'inspector.view': (asked) =>
      merged(
        inspectors().map((inspector) => inspector.view(asked)),
        asked.query,
      ),
    'inspector.stories': ({ keys, words }) => inspectors().flatMap((inspector) => inspector.stories(keys, words)),
    'inspector.recipients': (query) => inspectors().map((inspector) => inspector.recipients(query)),
    'inspector.scenario': (key) => subjects(key).flatMap((subject) => scenarioOf(subject) ?? []),
    'inspector.trace': (key) => subjects(key).map(watchedTrace),
    'inspector.people': (part) => inspectors().flatMap(({ recorder }) => peopleLike(recorder.core, part)),
    'inspector.peers': (contact) => inspectors().flatMap(({ recorder }) => peersOf(recorder.core, contact)),
    'inspector.sight': ({ shard, watcher, contact }) =>
      inspectors()
        .filter(({ home }) => home.shard === shard)
        .flatMap(({ recorder }) => sighted(recorder, watcher, contact) ?? []),
    'inspector.verdicts': verdicts,
  };
}
