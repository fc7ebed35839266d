/** Events between the homes of a cluster. The owner's home knows who may hear of a node, and the reader's which of its
 *  clients want to: these may be invisible, or not shown to the owner. Spec: XEP-0163 §4.3. Not here: readers of the
 *  same home, or of other servers (account-nodes.ts). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { subscribersOf } from '../../../accounts/contacts.ts';
import type { ShardRequest } from '../../../kernel/shard-request.ts';
import type { Home } from '../../../kernel/home.ts';
import { listOf } from '../../../privacy/filter.ts';
import type { Interested } from '../../pubsub/audience.ts';
import type { Node } from '../../../state/nodes.ts';
import type { Account } from '../../../state/resources.ts';
import { parseJid } from '../../../stanzas/jid.ts';
import type { Jid } from '../../../stanzas/jid.ts';
import { pack } from '../../../xml/packed.ts';

/** Sends an event once to each other home that has contacts of the owner, or subscribers of the node.
 *  @returns the accounts that are told */
export function tellHomes(
  home: Home,
  owner: Account,
  node: Node,
  message: Element,
  mayHear: (reader: Jid) => boolean,
): ReadonlySet<string> {
  const neighbours = (addresses: Iterable<string>): Jid[] =>
    [...addresses].flatMap((address) => parseJid(address) ?? []).filter((jid) => home.isNeighbour(jid));
  const subscriptions = neighbours(node.subscriptions);
  const readers = new Set([
    ...(owner.roster === undefined ? [] : subscribersOf(owner.roster)),
    ...subscriptions.filter(({ full }) => full === undefined).map(({ bare }) => bare),
  ]);
  // The owner's privacy list may say something else of one resource than of its account.
  const named = new Set(
    (listOf(owner) ?? []).flatMap(({ rule }) => (rule.type === 'jid' ? (parseJid(rule.value)?.resource ?? []) : [])),
  );
  const verdictsOn = (bare: BareJid): (readonly [string, boolean])[] => [
    ...neighbours([bare, ...[...named].map((resource) => `${bare}/${resource}`)]).map(
      (jid) => [jid.full ?? bare, readers.has(bare) && mayHear(jid)] as const,
    ),
    ...subscriptions.filter((jid) => jid.bare === bare).map((jid) => [jid.full ?? bare, mayHear(jid)] as const),
  ];
  const told = new Map<string, ReturnType<typeof verdictsOn>>();
  for (const bare of new Set([...readers, ...subscriptions.map((jid) => jid.bare)])) {
    const verdicts = verdictsOn(bare);
    if (verdicts.some(([, may]) => may)) told.set(bare, verdicts);
  }
  const [stanza, subscribed] = [pack(message), home.byShard(subscriptions)];
  for (const [shard, recipients] of home.byShard(neighbours(told.keys()))) {
    const verdicts = Object.fromEntries(recipients.flatMap((bare) => told.get(bare) ?? []));
    home.send(shard, {
      type: 'node.tell',
      stanza,
      recipients,
      node: node.name,
      subscribed: subscribed.get(shard) ?? [],
      verdicts,
    });
  }
  return new Set(told.keys());
}

/** The clients of an account that ask for the node, and its addresses that have subscribed: the bare JID only where no
 *  client asks. */
export function recipientsAmong(
  clients: readonly Interested[],
  account: BareJid,
  { node, subscribed, verdicts }: ShardRequest<'node.tell'>,
): readonly Jid[] {
  const asking = clients.flatMap(({ jid, interests }) => (interests.includes(node) ? (jid.full ?? []) : []));
  const others = subscribed.filter((address) =>
    address === account ? asking.length === 0 : address.startsWith(`${account}/`),
  );
  return [...new Set([...asking, ...others])]
    .filter((address) => verdicts[address] ?? verdicts[account] === true)
    .flatMap((address) => parseJid(address) ?? []);
}

/** Asks the other homes to send a client the last items of their accounts.
 *  @returns the accounts of this home */
export function requestLastItems(
  home: Home,
  reader: string,
  accounts: readonly BareJid[],
  nodes: readonly string[],
): readonly BareJid[] {
  for (const [shard, owners] of home.byShard(accounts.flatMap((account) => parseJid(account) ?? [])))
    home.send(shard, { type: 'node.greet', reader, owners: owners as readonly BareJid[], nodes });
  return accounts.filter((account) => home.owns(account));
}
