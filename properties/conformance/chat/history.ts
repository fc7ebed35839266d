/** The random histories of `checkChat`. Any part of a history is a history too, so that one can be shrunk by leaving
 *  acts out: play.ts skips an act that is impossible, and connects a client that is missing. @module */
import * as fc from 'fast-check';
import { draw } from '../../support/fast-check.ts';
import { list } from '../../support/shrink.ts';
import type { Shape } from '../../support/shrink.ts';
import type { ChatStatus } from './adapter.ts';

export const users = ['juliet', 'romeo', 'nurse'] as const;
export const room = 'lobby';
export const secondRoom = 'garden';

export type Deed =
  | { readonly do: 'connect' | 'join' | 'leave' | 'sendToRoom' | 'cut' | 'resume' | 'reload' | 'close' | 'restart' }
  /** After an `overlap`, the next restart or crash is that of the old process. */
  | { readonly do: 'snapshot' | 'burst' | 'overlap' }
  /** `isCut`: the answer is lost, so that the client asks again. */
  | { readonly do: 'sendToServer'; readonly isCut?: boolean }
  /** The user and a `guest` enter the second room, talk in both rooms, and leave the second. */
  | { readonly do: 'visit'; readonly guest: string }
  /** So many messages, as a share of a burst, wait for a user who is away; then she comes back. */
  | { readonly do: 'backlog'; readonly to: string; readonly share: number }
  /** The store is away `during` a call of the program, and the server dies or is stopped before the store is back. */
  | { readonly do: 'outage'; readonly during: 'announce' | 'kick'; readonly then: 'crash' | 'restart' }
  /** `cuts`: this client loses the network just as the message is shown, before any acknowledgement can travel. With
   *  `downlink` there are two messages: the reader's acknowledgement of the first travels, and the second doesn't. */
  | { readonly do: 'send'; readonly to: string; readonly cuts?: 'sender' | 'reader' | 'downlink' }
  /** The program writes to a user, or to the room. */
  | { readonly do: 'announce'; readonly to: string }
  /** A page starts from what the last has saved; `isCopied`: so does the user's other tab. */
  | { readonly do: 'restore'; readonly isCopied: boolean }
  | { readonly do: 'crash'; readonly hasSnapshot: boolean }
  /** The program removes the user from the room or the server, `during` a slow request of hers. */
  | { readonly do: 'kick' | 'ban'; readonly during?: 'join' | 'connect' | 'send' }
  | { readonly do: 'setStatus'; readonly status: ChatStatus }
  /** `share` is the part of `timeoutMs` that passes. */
  | { readonly do: 'wait'; readonly share: number };

export interface Act {
  readonly user: string;
  /** Which of the user's two clients acts. */
  readonly tab: number;
  readonly deed: Deed;
  /** The next act follows while a message or a cut is still on its way. */
  readonly isOverlapped: boolean;
  /** How the store and the callbacks behave for a message. */
  readonly trouble?: 'slow' | 'failing' | 'away' | undefined;
}

export type History = readonly Act[];

const weighted = <Value>(...choices: readonly (readonly [number, Value])[]): fc.Arbitrary<Value> =>
  fc.constantFrom(...choices.flatMap(([weight, value]) => Array.from({ length: weight }, () => value)));

const someUser = weighted([3, 'juliet'], [3, 'romeo'], [1, 'nurse']);
const someTab = weighted([3, 0], [1, 1]);
const hide: Deed = { do: 'setStatus', status: 'hidden' };
const wait = (share: number): Deed => ({ do: 'wait', share });

const someTrouble = weighted<Act['trouble']>([8, undefined], [4, 'slow'], [2, 'failing'], [1, 'away']);

const anyAct: fc.Arbitrary<Act> = fc.record({
  user: someUser,
  tab: someTab,
  deed: weighted<Deed>(
    [2, { do: 'connect' }],
    ...users.map((to) => [2, { do: 'send', to }] as const),
    [2, hide],
    [1, { do: 'setStatus', status: 'away' }],
    [1, { do: 'setStatus', status: 'online' }],
    [4, { do: 'join' }],
    [1, { do: 'leave' }],
    [3, { do: 'sendToRoom' }],
    [1, { do: 'cut' }],
    [2, { do: 'resume' }],
    [2, { do: 'close' }],
    [1, wait(0.1)],
    [1, wait(1)],
    [1, { do: 'restart' }],
  ),
  isOverlapped: fc.boolean(),
  trouble: someTrouble,
});

/** One of some deeds, by one client. */
const by = (user: string, tab: number, ...deeds: Deed[]): fc.Arbitrary<Act> =>
  fc.record({
    user: fc.constant(user),
    tab: fc.constant(tab),
    deed: fc.constantFrom(...deeds),
    isOverlapped: fc.boolean(),
    trouble: someTrouble,
  });
const crashes = [true, false].map((hasSnapshot): Deed => ({ do: 'crash', hasSnapshot }));
const restores = [true, false].map((isCopied): Deed => ({ do: 'restore', isCopied }));
const storeOutages = (['announce', 'kick'] as const).flatMap((during) =>
  (['crash', 'restart'] as const).map((then): Deed => ({ do: 'outage', during, then })),
);

/** One client loses the network, things happen that concern it, and it comes back or doesn't. Most faults need such a
 *  sequence, and independent acts seldom form one. */
const outage: fc.Arbitrary<Act[]> = fc.tuple(someUser, someTab).chain(([user, tab]) => {
  const other = user === 'juliet' ? 'romeo' : 'juliet';
  const toUser = by(other, 0, { do: 'send', to: user });
  const fromUser = by(user, tab, { do: 'send', to: other });
  const otherTab = by(user, 1 - tab, { do: 'connect' }, { do: 'cut' }, { do: 'close' });
  const before = fc.oneof(
    by(user, tab, hide, { do: 'join' }),
    by(other, 0, { do: 'join' }),
    toUser,
    fromUser,
    otherTab,
  );
  const cut = fc.oneof(
    { weight: 3, arbitrary: by(user, tab, { do: 'cut' }) },
    { weight: 1, arbitrary: by(other, 0, { do: 'send', to: user, cuts: 'reader' }) },
    { weight: 1, arbitrary: by(other, 0, { do: 'send', to: user, cuts: 'downlink' }) },
    { weight: 1, arbitrary: by(user, tab, { do: 'send', to: other, cuts: 'sender' }) },
  );
  const meanwhile = fc.oneof(toUser, toUser, fromUser, otherTab, by(other, 0, { do: 'sendToRoom' }), anyAct);
  return fc
    .tuple(
      fc.array(before, { maxLength: 3 }),
      cut,
      fc.array(meanwhile, { maxLength: 4 }),
      fc.array(by(user, tab, wait(0.1), wait(0.25), wait(1), wait(1)), { maxLength: 1 }),
      by(user, tab, { do: 'resume' }, { do: 'resume' }, { do: 'resume' }, { do: 'reload' }),
    )
    .map((parts) => parts.flat());
});

/** Two users are in the room, and something happens that needs one of the adapter's optional methods. */
const incident: fc.Arbitrary<Act[]> = fc.tuple(someUser, someTab).chain(([user, tab]) => {
  const other = user === 'juliet' ? 'romeo' : 'juliet';
  const own = (...deeds: Deed[]): fc.Arbitrary<Act> => by(user, tab, ...deeds);
  const toUser = by(other, 0, { do: 'send', to: user }, { do: 'announce', to: user });
  const toRoom = by(other, 0, { do: 'sendToRoom' }, { do: 'announce', to: room });
  const fromUser = own({ do: 'send', to: other }, { do: 'sendToRoom' });
  const fromOtherTab = by(user, 1 - tab, { do: 'send', to: other });
  const [join, snapshot, cut] = [own({ do: 'join' }), own({ do: 'snapshot' }), own({ do: 'cut' })];
  const some = (...acts: fc.Arbitrary<Act>[]): fc.Arbitrary<Act[]> => fc.array(fc.oneof(...acts), { maxLength: 3 });
  const bans = (['connect', 'send'] as const).map((during): Deed => ({ do: 'ban', during }));
  const visits = users.filter((guest) => guest !== user).map((guest): Deed => ({ do: 'visit', guest }));
  const backlogs = [0.025, 0.1, 0.1, 0.5].map((share): Deed => ({ do: 'backlog', to: user, share }));
  const [close, changes] = [own({ do: 'close' }), own({ do: 'kick' }, { do: 'join' }, hide)];
  const kinds = weighted<readonly fc.Arbitrary<Act | Act[]>[]>(
    [4, [join, snapshot, some(toUser, toRoom, fromUser, cut, anyAct), own(...crashes), own({ do: 'resume' }), toRoom]],
    [2, [join, cut, own({ do: 'sendToRoom' }), own(wait(1), ...crashes), own({ do: 'resume' })]],
    [4, [some(join, cut, toUser, fromUser), own(...restores), fromUser, fromOtherTab, toUser, fromUser]],
    [3, [join, snapshot, some(cut, fromUser), own({ do: 'kick' }), some(own(...crashes), anyAct), toRoom]],
    [2, [own({ do: 'kick', during: 'join' }), toRoom]],
    [3, [some(join, snapshot), own({ do: 'ban' }, ...bans), some(own(...crashes)), toUser, toRoom]],
    [2, [own({ do: 'sendToServer' }, { do: 'sendToServer', isCut: true }), fromOtherTab, toUser]],
    [1, [join, own(wait(1)), own({ do: 'burst' })]],
    [2, [some(join), own(...visits), toRoom]],
    [2, [fc.oneof(close, cut), by(other, 0, ...backlogs)]],
    [1, [own(hide), cut, own(wait(1)), own({ do: 'resume' })]],
    [1, [toUser, close, own({ do: 'connect' })]],
    [
      3,
      [some(join), own({ do: 'overlap' }), changes, some(toUser, anyAct), own({ do: 'restart' }, ...crashes), toRoom],
    ],
    [4, [join, some(cut), own(...storeOutages), own({ do: 'resume' }), toRoom]],
  );
  return kinds.chain((acts) => fc.tuple(by(other, 0, { do: 'join' }), ...acts)).map((parts) => parts.flat());
});

/** The histories of a seed, each of at most `most` acts. */
export function historiesOf(seed: number, runs: number, most: number): readonly History[] {
  const parts = fc.oneof(outage, fc.array(anyAct, { minLength: 1, maxLength: 6 }), incident);
  const histories = fc.array(parts, { minLength: 1, maxLength: Math.ceil(most / 4), size: 'max' });
  return draw(histories, { seed, numRuns: runs, unbiased: true }).map((each) => each.flat().slice(0, most));
}

export const historyShape: Shape<History, Act> = {
  ...list<Act>(),
  *simplerThan(history) {
    for (const [index, act] of history.entries()) {
      for (const change of simplifications.map((simplify) => simplify(act)))
        if (change) yield history.with(index, { ...act, ...change });
    }
  },
};

const simplifications: readonly ((act: Act) => Partial<Act> | false)[] = [
  // The act may matter only because it connects its client.
  ({ deed }) => deed.do !== 'connect' && { deed: { do: 'connect' } },
  ({ deed }) => deed.do === 'reload' && { deed: { do: 'cut' } },
  ({ deed }) => deed.do === 'send' && deed.cuts !== undefined && { deed: { do: 'send', to: deed.to } },
  ({ deed }) => deed.do === 'send' && deed.cuts === 'downlink' && { deed: { ...deed, cuts: 'reader' } },
  ({ deed }) => 'during' in deed && deed.do !== 'outage' && { deed: { do: deed.do } },
  ({ deed }) => deed.do === 'restore' && deed.isCopied && { deed: { ...deed, isCopied: false } },
  ({ trouble }) => trouble !== undefined && { trouble: undefined },
  ({ tab }) => tab > 0 && { tab: 0 },
  ({ isOverlapped }) => isOverlapped && { isOverlapped: false },
];
