/** Test vectors of `recipientsOf`: each type of message, to each kind of address, for users with up to three resources.
 *  docs/reference/export.md describes the format. @module */
import type { ResourceEvent } from '../../../machines/resource/api.ts';
import { messageTypes, recipientsOf } from '../../../machines/resource/recipients.ts';
import { initialResource, stepResource } from '../../../machines/resource/step.ts';
import { vectorText } from './histories.ts';

const available = (priority: number): ResourceEvent => ({ type: 'presence.available', priority });
const hide: ResourceEvent = { type: 'presence.invisible', probe: false };
const detach: readonly ResourceEvent[] = [{ type: 'resumption.enabled' }, { type: 'stream.lost' }];

/** How a resource comes to each state that a decision can see. */
const kinds = {
  connected: [],
  low: [available(0)],
  high: [available(5)],
  negative: [available(-1)],
  hidden: [hide],
  invisible: [hide, available(5)],
  invisibleNegative: [hide, available(-1)],
  formerlyHigh: [available(5), { type: 'presence.unavailable' }],
  detached: detach,
  detachedHighest: [available(9), ...detach],
  draining: [available(9), { type: 'directed.available', room: 'garden' }, { type: 'stream.ended' }],
  closed: [available(9), { type: 'stream.ended' }],
} satisfies Record<string, readonly ResourceEvent[]>;
type Kind = keyof typeof kinds;

const all = Object.keys(kinds) as readonly Kind[];
const users: readonly (readonly Kind[])[] = [
  [],
  ...all.map((kind) => [kind]),
  ...all.flatMap((kind, index) => all.slice(index + 1).map((other) => [kind, other])),
  ['low', 'detachedHighest', 'high'],
  ['high', 'low', 'invisible'],
  ['connected', 'detachedHighest', 'hidden'],
];

function traceOf(names: readonly Kind[]): object {
  const stateOf = (events: readonly ResourceEvent[]) =>
    events.reduce((state, event) => stepResource(state, event).state, initialResource());
  const states = names.map((name) => [name, stateOf(kinds[name])] as const);
  // Only the choice among resources differs once there are several.
  const types = names.length > 1 ? ['chat', 'headline'] : [...messageTypes, 'unknown', undefined];
  const messages = types.flatMap((type) =>
    [undefined, 'missing', ...names.slice(-1)].map((resource) => ({ type, resource })),
  );
  return {
    trace: names.join(', ') || 'no resource',
    resources: names.map((name) => ({ name, events: kinds[name] })),
    steps: messages.map((message) => ({ message, recipients: recipientsOf(message, states) })),
  };
}

/** What `recipients.golden.jsonl` holds. */
export const recipientVectors = (): string => vectorText({ of: 'recipientsOf' }, users.map(traceOf));
