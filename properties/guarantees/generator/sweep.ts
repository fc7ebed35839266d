/** The histories with which each check of the first guarantee begins: each kind of message, to each state of presence.
 *  Random histories meet few of these pairs. Spec: DESIGN D29. @module */
import { parse } from 'ltx';
import { messageTypes } from '../../../machines/resource/recipients.ts';
import { knownPayloads, noStoreRuleOf } from '../../../machines/stanzas/content.ts';
import { bareOf } from '../../../src/judges/presence.ts';
import { draw } from '../../support/fast-check.ts';
import { PRIORITIES, contents, presenceContents, unlistedPayloads } from '../contents.ts';
import type { Content, PresenceContent } from '../contents.ts';
import type { Deployments } from '../deployments/parts.ts';
import { PHONE } from '../history.ts';
import type { History, MessageStep, Step } from '../history.ts';
import { presenceStates } from './ends.ts';

/** The recipient has one client, so no other can take a message in its place. */
const by = 'romeo@verona.test/phone';

const available: Step = { by, does: 'available', priority: 0 };

const otherStates = Object.entries(presenceStates).filter(([name]) => name !== 'connected' && name !== 'available');

/** The steps that lead from a login to each state of the machine. `connected` and `available` have each form that a
 *  plugin can tell apart. */
const states: readonly (readonly Step[])[] = [
  [],
  [available, { by, does: 'unavailable' }],
  [{ by, does: 'invisible' }],
  [{ ...available, priority: Math.max(...PRIORITIES) }],
  ...(Object.keys(presenceContents) as PresenceContent[]).map((shows) => [{ ...available, shows }]),
  ...otherStates.flatMap(([, ways]) => draw(ways, { seed: 1, numRuns: 1 }).map((role) => role(by))),
];

type Payload = Pick<MessageStep, 'content' | 'payload'>;

/** An element by itself is judged like a receipt if it waits for an absent user, and like an event if it doesn't. */
const alone = (payload: string): Payload => ({
  content: noStoreRuleOf(parse(`<message>${payload}</message>`)) === undefined ? 'receipt' : 'event',
  payload,
});

const payloads: readonly Payload[] = [
  // A burst is several texts.
  ...(Object.keys(contents) as Content[]).flatMap((content) => (content === 'burst' ? [] : { content })),
  ...knownPayloads().map(({ name = 'x', xmlns }) => alone(`<${name}${xmlns ? ` xmlns="${xmlns}"` : ''}/>`)),
  ...unlistedPayloads.map(alone),
];

/** Types that are not for a user are owed only to the client that they name (RFC 6121 §8.5.2.1.1). */
const messages: readonly Step[] = [...messageTypes, 'none' as const].flatMap((type) => {
  const to = type === 'groupchat' || type === 'error' ? by : bareOf(by);
  return payloads.map((payload): Step => ({ by: PHONE, does: 'message', to, type, ...payload }));
});

/** One history for each state of presence, with the parts that all histories of a run have. */
export function sweepOf({ fixed: deployment = [] }: Pick<Deployments, 'fixed'> = {}): History[] {
  return states.map((steps) => ({ isOfSweep: true, deployment, traits: {}, rounds: [steps, messages] }));
}

export const SWEEP_EXTENT = `${messages.length} kinds of message to each of ${states.length} states of presence`;
