/** Histories that are about presence alone. Each history has some of the kinds of deed,
 *  since rare ones meet only where few compete. @module */
import * as fc from 'fast-check';
import { oneOf } from './history.ts';
import type { Act, Actor, Deed, History } from './history.ts';

/** The numbers of the privacy lists that these histories activate; `none` declines the active one. */
export const PRESENCE_LISTS = { out: 0, in: 1, all: 4, none: 5 } as const;

const [juliet, romeo, nurse] = ['juliet@localhost', 'romeo@localhost', 'nurse@localhost'];
const actors: readonly Actor[] = [
  { name: 'juliet', resource: 'a' },
  { name: 'romeo', resource: 'a' },
  { name: 'juliet', resource: 'b' },
  { name: 'romeo', resource: 'b' },
  { name: 'nurse', resource: 'a' },
];
const casts = [actors, [...actors, ...actors.slice(0, 2), ...actors.slice(0, 2)], actors.slice(0, 2)];

// Deeds are drawn as Juliet would do them, mostly to Romeo; see `actOf`.
const contact = oneOf(romeo, romeo, romeo, romeo, romeo, juliet, nurse);
const resource = fc.tuple(contact, oneOf('a', 'a', 'a', 'b')).map((parts) => parts.join('/'));
const address = fc.oneof(contact, resource, resource);
/** A client need not write an address in its normal form. */
const written = fc.oneof({ weight: 9, arbitrary: address }, { weight: 1, arbitrary: oneOf('Romeo@localhost/a') });

type Kind = readonly [weight: number, deed: fc.Arbitrary<Deed>];

const subscription = (...types: readonly Extract<Deed, { do: 'subscription' }>['type'][]): fc.Arbitrary<Deed> =>
  fc.record({ do: oneOf('subscription'), to: contact, type: oneOf(...types) });

const always: readonly Kind[] = [
  [4, fc.record({ do: oneOf('available'), priority: oneOf(-1, 0, 1, 2, 3) })],
  [3, oneOf({ do: 'unavailable' }, { do: 'unavailable' }, { do: 'unavailable' }, { do: 'close' }, { do: 'cut' })],
  [1, oneOf({ do: 'roster' })],
  [3, fc.record({ do: oneOf('probe'), to: address })],
];

const naming: Kind = [5, fc.record({ do: oneOf('directed'), to: resource, isAvailable: oneOf(true) })];
const directing: Kind = [9, fc.record({ do: oneOf('directed'), to: written, isAvailable: oneOf(true, true, false) })];
const subscribing: Kind = [7, subscription('subscribe', 'subscribed', 'unsubscribe', 'unsubscribed')];
const listing: Kind = [
  4,
  fc.record({
    do: oneOf('list'),
    list: oneOf(...Object.values(PRESENCE_LISTS), PRESENCE_LISTS.in, PRESENCE_LISTS.none),
  }),
];
const asking: Kind = [3, fc.record({ do: oneOf('last'), to: contact })];
const grouping: Kind = [
  3,
  fc.record({ do: oneOf('share'), members: oneOf([], [], [juliet, romeo], [juliet, nurse], [juliet, romeo, nurse]) }),
];

const sometimes: readonly Kind[] = [
  naming,
  directing,
  subscribing,
  listing,
  asking,
  grouping,
  [6, subscription('subscribe', 'subscribed')],
  [1, fc.record({ do: oneOf('remove'), to: contact })],
  [4, fc.record({ do: oneOf('block', 'unblock'), jid: contact })],
  [3, oneOf({ do: 'invisible', probe: true }, { do: 'invisible', probe: false }, { do: 'visible' }, { do: 'visible' })],
  [1, fc.record({ do: oneOf('reject'), to: address })],
  [1, oneOf({ do: 'renew' })],
];

/** Half of the histories have kinds that bear on each other, and the others have any. */
const chosen: fc.Arbitrary<readonly Kind[]> = fc.oneof(
  oneOf([naming, listing], [naming, directing, listing], [naming, subscribing], [naming, grouping], [asking, naming]),
  fc.tuple(...sometimes.map(() => fc.boolean())).map((isChosen) => sometimes.filter((_, index) => isChosen[index])),
);

/** Romeo does to Juliet what she would do to him. */
function actOf(by: Actor, deed: Deed): Act {
  const swapped = (address: string): string =>
    by.name === 'romeo'
      ? address.replace(/^(romeo|juliet)/, (name) => (name === 'romeo' ? 'juliet' : 'romeo'))
      : address;
  const own = {
    ...deed,
    ...('to' in deed && { to: swapped(deed.to) }),
    ...('jid' in deed && { jid: swapped(deed.jid) }),
  };
  return { by, deed: own };
}

const connecting: History = actors.map((by) => ({ by, deed: { do: 'roster' } }));
const befriending: History = (['subscribed', 'subscribe'] as const).flatMap((type) =>
  actors.slice(0, 2).map((by, at): Act => ({ by, deed: { do: 'subscription', to: at ? juliet : romeo, type } })),
);

/** Up to 60 acts of five clients, two of whose users may be contacts from the beginning. */
export const presenceHistories: fc.Arbitrary<History> = fc
  .tuple(oneOf(true, true, false), chosen, oneOf(...casts))
  .chain(([areFriends, kinds, cast]) => {
    const deed = fc.oneof(...[...always, ...kinds].map(([weight, arbitrary]) => ({ weight, arbitrary })));
    const act = fc.tuple(oneOf(...cast), deed).map((drawn) => actOf(...drawn));
    const acts = fc.array(act, { minLength: 30, maxLength: 60, size: 'max' });
    return acts.map((rest) => [...connecting, ...(areFriends ? befriending : []), ...rest]);
  });
