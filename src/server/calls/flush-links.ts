/** Lets what users have sent to a sibling's rooms arrive before a stop sends the occupants away. Not here: the lines
 *  that follow, which a room still takes (src/core/modules/rooms/service.ts). @module */
import type { LinkStatus } from '../../core/modules/federation/link-status.ts';
import type { Calls } from './calls.ts';
import { within } from './deadline.ts';

/** The service of a plugin may never answer. */
const MOST_WAIT_MS = 2_000;

/** Sends a ping behind the stanzas on each open link to a sibling's service, and waits for the answers.
 *  @param siblings for each name of another domain, that domain */
export async function flushLinks(
  links: Iterable<LinkStatus>,
  siblings: Readonly<Record<string, string>>,
  calls: Calls,
): Promise<void> {
  const open = [...links].filter(({ direction, state }) => direction === 'outgoing' && state !== 'down');
  const services = new Set(open.map(({ domain }) => domain).filter((name) => (siblings[name] ?? name) !== name));
  const answers = Promise.allSettled([...services].map((address) => calls.make({ type: 'link.test', address })));
  await within(MOST_WAIT_MS, answers, 'A sibling is late.').catch(() => {});
}
