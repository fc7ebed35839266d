/** Histories of users who publish, read what others have published, and come, go, block and approve each other
 *  meanwhile. Not here: histories without nodes (history.ts). @module */
import fc from 'fast-check';
import { MODELS, NODES } from './deeds-at-nodes.ts';
import { actor, contact, slowness } from './history.ts';
import type { AnyDeed, Deed, History } from './history.ts';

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
 *  import fc from 'fast-check';
 *  const [history = []] = fc.sample(publications({ steps: 5 }), { numRuns: 1, seed: 1 });
 *  history.length <= 5; // true */
export function publications({
  steps,
  slow = true,
  access = true,
  follow = true,
}: PublicationOptions): fc.Arbitrary<History> {
  const deed: fc.Arbitrary<AnyDeed> = fc.oneof(
    { weight: 9, arbitrary: fc.record({ do: fc.constant('publish' as const), node }) },
    {
      weight: 6,
      arbitrary: fc.record({
        do: fc.constant('interested' as const),
        nodes,
        priority: fc.integer({ min: -1, max: 0 }),
      }),
    },
    { weight: 2, arbitrary: fc.record({ do: fc.constant('retract' as const), node }) },
    { weight: 1, arbitrary: fc.record({ do: fc.constant('delete' as const), node }) },
    { weight: 3, arbitrary: fc.record({ do: fc.constant('items' as const), to: contact, node }) },
    { weight: 1, arbitrary: fc.record({ do: fc.constant('discover' as const), to: contact, node }) },
    { weight: 1, arbitrary: fc.record({ do: fc.constant('vcard' as const), to: contact }) },
    { weight: 1, arbitrary: fc.constantFrom<Deed>({ do: 'close' }, { do: 'cut' }) },
    { weight: 1, arbitrary: fc.constant<Deed>({ do: 'unavailable' }) },
    { weight: 1, arbitrary: fc.record({ do: fc.constant('available' as const), priority: fc.constant(0) }) },
    {
      weight: 1,
      arbitrary: fc.record({ do: fc.constant('directed' as const), to: contact, isAvailable: fc.boolean() }),
    },
    {
      weight: 3,
      arbitrary: fc.record({
        do: fc.constant('subscription' as const),
        to: contact,
        type: fc.constantFrom('subscribe', 'subscribed', 'unsubscribe', 'unsubscribed'),
      }),
    },
    { weight: 1, arbitrary: fc.record({ do: fc.constant('remove' as const), to: contact }) },
    { weight: 3, arbitrary: fc.record({ do: fc.constantFrom('block' as const, 'unblock' as const), jid: contact }) },
    ...(access
      ? [
          {
            weight: 4,
            arbitrary: fc.record({ do: fc.constant('access' as const), node, model: fc.constantFrom(...MODELS) }),
          },
          {
            weight: 1,
            arbitrary: fc.record({ do: fc.constant('group' as const), to: contact, isMember: fc.boolean() }),
          },
        ]
      : []),
    ...(follow
      ? [
          {
            weight: 2,
            arbitrary: fc.record({
              do: fc.constantFrom('follow' as const, 'follow' as const, 'unfollow' as const),
              to: contact,
              node,
            }),
          },
        ]
      : []),
    ...(slow ? slowness : []),
  );
  // As in `conversations`: who asks for these knows more than those who know the first release.
  return fc.array(fc.record({ by: actor, deed: deed as fc.Arbitrary<Deed> }), {
    minLength: 1,
    maxLength: steps,
    size: 'max',
  });
}
