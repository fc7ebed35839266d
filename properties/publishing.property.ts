/** What holds of what people publish: T5 and T10 of THEOREMS where there are nodes, and that whoever wants to hear of a
 *  node does. Not here: presence and messages (presence.property.ts, message.property.ts), blocks
 *  (blocking.property.ts). @module */
import { publications } from './random/arbitrary/publications.ts';
import { amongFriends } from './random/arbitrary/history.ts';
import type { Act, Deed, History } from './random/arbitrary/history.ts';
import type { Theorem } from './random/theorem.ts';
import type { Run } from './random/world/run.ts';

/** T5. */
export const nothingHidden: Theorem = {
  name: 'nobody learns of an item who may not read it',
  statement:
    'Whatever a client hears, by itself or because it has asked, '
    + 'there is nothing in it of an item that its user may not read at that moment, or that is there no longer. '
    + 'A notification that has waited behind a lost connection may be of an item that has gone meanwhile. '
    + "In a cluster the moment counts at which a stanza leaves the owner's home.",
  formula: '□ ∀ e, i : out(e, i) ⇒ i ∈ node(i) ∧ mayRead(user(e), node(i))',
  spec: ['XEP-0163 §4.3', 'XEP-0060 §4.5', 'XEP-0398 §7', 'XEP-0191 §3.3'],
  bounds:
    '2 of 3 users see each other at the beginning, 2 resources each, '
    + '40 steps more, 3 nodes each, a store that may be slow',
  wanted: { pubsub: {} },
  given: amongFriends(publications({ steps: 40 })),
  fault: ({ published }) => published?.leaks[0],
  premise: 'A client is told of an item that was published.',
  witness: ({ published }) => published?.notices ?? 0,
};

/** Each interested client, each publication. */
export const eachOnce: Theorem = {
  ...nothingHidden,
  name: 'whoever wants to hear of a node hears each item once',
  statement:
    'A client that is there, and may read the node, hears each item as it is published, once, '
    + 'in the order of the node. One that comes later, or is shown its owner later, hears the newest, once.',
  formula: '□ ∀ e, n : interested(e, n) ∧ mayRead(e, n) ⇒ heard(e, n) = published(n)',
  spec: ['XEP-0163 §4.3', 'XEP-0163 §4.3.2'],
  fault: ({ published }) => published?.misheard[0],
};

/** One who publishes, and one who is a stranger to her, whatever else happens. */
const [owner, stranger, nobody] = ['juliet', 'nurse', 'nobody'];
const jidOf = (name = ''): string => `${name}@localhost`;

/** What would make the stranger somebody who may read something; and blocks between the two, of which each is told
 *  (XEP-0191 §3.3). */
function isRevealing({ by, deed }: Act): boolean {
  if (by.name === stranger && deed.do === 'block') return deed.jid === jidOf(owner);
  if (by.name !== owner) return false;
  const { do: what, ...about }: Deed = deed;
  if ('model' in about && about.model === 'open') return true;
  const whom = 'to' in about ? about.to : 'jid' in about ? about.jid : '';
  return (
    whom === jidOf(stranger)
    && ((what === 'subscription' && 'type' in about && about.type === 'subscribed')
      || what === 'group'
      || what === 'block')
  );
}

const publishing: readonly Deed['do'][] = ['publish', 'retract', 'delete', 'access'];
const asking: readonly Deed['do'][] = ['items', 'follow', 'unfollow', 'discover', 'vcard'];

/** The same history, but for what one user does of some kind. */
const with_ = (
  history: History,
  who: string | undefined,
  kinds: readonly Deed['do'][],
  instead: (deed: Deed) => Deed,
): History =>
  history.map((act) =>
    act.by.name === who && kinds.includes(act.deed.do) ? { ...act, deed: instead(act.deed) } : act,
  );

/** In which the owner has published nothing. */
const withoutItems = (history: History): History =>
  with_(history, owner, publishing, () => ({ do: 'vcard', to: jidOf(owner) }));
/** In which the stranger asks nobody in the place of the owner. */
const withoutOwner = (history: History): History =>
  with_(history, stranger, asking, (deed) =>
    'to' in deed && deed.to === jidOf(owner) ? { ...deed, to: jidOf(nobody) } : deed,
  );

/** All that a user's clients hear. Times and the numbers of items tell how much came before, which is a matter of the
 *  simulation. */
const heardBy = (who: string | undefined, { sessions }: Run): readonly string[] =>
  sessions
    .filter(({ jid }) => jid.startsWith(jidOf(who)))
    .flatMap(({ jid, heard }) =>
      heard.map(
        (item) =>
          `${jid}: ${String(item)
            .replace(/ stamp="[^"]*"/g, '')
            .replace(/\bitem-\d+/g, 'item')
            .replaceAll(jidOf(nobody), jidOf(owner))}`,
      ),
    );

/** T5, as two runs that differ only in what is hidden. */
export const strangersSeeNothing: Theorem = {
  name: "a stranger can't tell a closed node from none, nor an account from none",
  statement:
    'Whoever does not see a user hears the same whether that user has published anything or not; '
    + 'and of its nodes, its vCard and its account he hears what he hears of one that is not there.',
  formula: '□ ∀ e ∉ subscribers(u) : heard(e, h) = heard(e, h ∖ published(u)) = heard(e, h[nobody / u])',
  spec: ['XEP-0060 §4.5', 'XEP-0030 §8', 'RFC 6121 §11'],
  bounds:
    '3 users, of whom 2 see each other at the beginning, 2 resources each, '
    + '40 steps more, 3 nodes each, a store that answers at once',
  wanted: { pubsub: {} },
  given: amongFriends(publications({ steps: 40, slow: false })).map((history) =>
    history.filter((act) => !isRevealing(act)),
  ),
  beside: (history) => [withoutItems(history), withoutOwner(history)],
  fault: (run, _history, beside) => {
    const heard = heardBy(stranger, run);
    for (const other of beside) {
      const without = heardBy(stranger, other);
      const at = Array.from({ length: Math.max(heard.length, without.length) }).findIndex(
        (_, index) => heard[index] !== without[index],
      );
      if (at >= 0) return `${heard[at] ?? 'nothing'} instead of ${without[at] ?? 'nothing'}`;
    }
    return undefined;
  },
  premise: 'A stranger asks for the nodes of a user.',
  witness: (_run, history) =>
    history.filter(
      (act) =>
        act.by.name === stranger && asking.includes(act.deed.do) && 'to' in act.deed && act.deed.to === jidOf(owner),
    ).length,
};
