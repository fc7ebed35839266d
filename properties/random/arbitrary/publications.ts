/** Histories of users who publish, read what others have published, and come, go, block and approve each other
 *  meanwhile. Not here: histories without nodes (history.ts). @module */
import * as fc from 'fast-check';
import { TYPES } from '../presence/subscription.ts';
import { MODELS, NODES } from './deeds-at-nodes.ts';
import { actor, actsOf, contact, kind, oneOf, slowness } from './history.ts';
import type { Deed, History } from './history.ts';

/** What of it is in a history. */
export interface PublicationOptions {
  readonly steps: number;
  /** Whether the store may be slow. */
  readonly slow?: boolean;
  /** Whether access to a node changes once it is there. */
  readonly access?: boolean;
  /** Whether people subscribe by themselves, beside what they announce. */
  readonly follow?: boolean;
}

const node = fc.constantFrom(...NODES, NODES[0]);
const nodes = fc.constantFrom<readonly string[]>(NODES, NODES, [NODES[0]], []);

/** Makes histories.
 *  @param options the number of steps at most, and what may be in them
 *  @example
 *  import * as fc from 'fast-check';
 *  const [history = []] = await fc.sample(publications({ steps: 5 }), { numRuns: 1, seed: 1 });
 *  history.length <= 5; // true */
export function publications({
  steps,
  slow = true,
  access = true,
  follow = true,
}: PublicationOptions): fc.Arbitrary<History> {
  const deed: fc.Arbitrary<Deed> = fc.oneof(
    kind(9, { do: oneOf('publish'), node }),
    kind(6, { do: oneOf('interested'), nodes, priority: fc.integer({ min: -1, max: 0 }) }),
    kind(2, { do: oneOf('retract'), node }),
    kind(1, { do: oneOf('delete'), node }),
    kind(3, { do: oneOf('items'), to: contact, node }),
    kind(1, { do: oneOf('discover'), to: contact, node }),
    kind(1, { do: oneOf('vcard'), to: contact }),
    { weight: 1, arbitrary: fc.constantFrom<Deed>({ do: 'close' }, { do: 'cut' }) },
    { weight: 1, arbitrary: fc.constant<Deed>({ do: 'unavailable' }) },
    kind(1, { do: oneOf('available'), priority: oneOf(0) }),
    kind(1, { do: oneOf('directed'), to: contact, isAvailable: fc.boolean() }),
    kind(3, { do: oneOf('subscription'), to: contact, type: oneOf(...TYPES) }),
    kind(1, { do: oneOf('remove'), to: contact }),
    kind(3, { do: oneOf('block', 'unblock'), jid: contact }),
    ...(access ? [kind(4, { do: oneOf('access'), node, model: oneOf(...MODELS) })] : []),
    ...(access ? [kind(1, { do: oneOf('group'), to: contact, isMember: fc.boolean() })] : []),
    ...(follow ? [kind(2, { do: oneOf('follow', 'follow', 'unfollow'), to: contact, node })] : []),
    ...(slow ? slowness : []),
  );
  return actsOf(actor, deed, steps);
}
