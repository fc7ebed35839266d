/** Whether one address sees another online, where each of them has a home of its own. Not here: the words of the answer
 *  (../views/sight.ts). @module */
import { FIRST_SHARD, shardOf } from '../../core/store/shards.ts';
import { parseJid } from '../../core/stanzas/jid.ts';
import type { Party } from '../../core/watching/sight.ts';
import type { Sighted } from '../views/people.ts';
import { visibilityOf } from '../views/sight.ts';
import type { Visibility } from '../views/sight.ts';
import type { Pair } from './questions.ts';

const unknown: Visibility = {
  answer: 'unknown',
  text: 'The home of one of the two does not answer. See the view Cluster.',
  steps: [],
};

/** @param ask gives undefined when the shard has no home that answers */
export async function seenAcross(
  ask: (pair: Pair) => Promise<Sighted | undefined>,
  shards: number,
  watcher: string,
  contact: string,
): Promise<Visibility> {
  const shardFor = (address: string): number => shardOf(parseJid(address)?.bare ?? '', shards);
  const [near, far, first] = await Promise.all(
    [shardFor(watcher), shardFor(contact), FIRST_SHARD].map((shard) => ask({ shard, watcher, contact })),
  );
  if (near === undefined || far === undefined) return unknown;
  // Services and other servers are known to the first shard.
  const partyOf = (side: 'watcher' | 'contact', own: Sighted): Party | undefined =>
    (own.sight[side].home === 'here' ? own : first)?.sight[side];
  const [seeing, seen] = [partyOf('watcher', near), partyOf('contact', far)];
  if (seeing === undefined || seen === undefined) return unknown;
  // The watcher's home doesn't know the contact's resources, any of which a privacy list may deny.
  const byResource = await Promise.all(
    seen.resources.map(({ jid }) => ask({ shard: shardFor(watcher), watcher, contact: jid })),
  );
  const hearing = [near, ...byResource].flatMap((each) => each?.sight.watcher.resources ?? []);
  const resources = seeing.resources.map((resource) => ({
    ...resource,
    deniedIn: Object.fromEntries(
      hearing.filter(({ jid }) => jid === resource.jid).flatMap(({ deniedIn }) => Object.entries(deniedIn)),
    ),
  }));
  return visibilityOf({ watcher: { ...seeing, resources }, contact: seen, link: first?.sight.link }, near.sent);
}
