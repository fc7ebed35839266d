/** Limits how many messages an account gets from strangers in an hour. A sender is no stranger if the account has it
 *  as a contact, has written to it lately, or is in its room. Messages without a body, such as receipts, are not
 *  counted. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { acquire, release, rosterOf } from '../accounts/account.ts';
import type { EnteringStanza, Feature, StanzaVerdict } from '../kernel/feature.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { isAllowed } from '../privacy/filter.ts';
import { subscriptionOf } from '../privacy/list.ts';
import { HourlyQuota } from '../quota.ts';
import { Recent } from '../recent.ts';
import { StanzaError } from '../stanzas/error.ts';
import type { Jid } from '../stanzas/jid.ts';
import type { Task } from '../store/task.ts';
import { kernelOf } from './kernel-of.ts';

/** What one core knows of its accounts. */
interface Strangers {
  readonly quota: HourlyQuota;
  /** Pairs of an account and an address to which it has written. */
  readonly addressed: Recent<true>;
}

const mostPairs = 100_000;
const states = new WeakMap<Kernel, Strangers>();

function stateOf(kernel: Kernel): Strangers {
  const state = states.get(kernel) ?? {
    quota: new HourlyQuota(kernel.config.strangerMessagesPerHour ?? Infinity),
    addressed: new Recent<true>(mostPairs),
  };
  states.set(kernel, state);
  return state;
}

/** The extension; a core has it when its configuration has `strangerMessagesPerHour`. */
export const strangers: Feature = { name: 'strangers', stanza: (host, entering) => judge(kernelOf(host), entering) };

function judge(kernel: Kernel, { stanza, from, to, resource }: EnteringStanza): StanzaVerdict | Task<StanzaVerdict> {
  const { domain, admins = [], components = [] } = kernel.config;
  const { type } = stanza.attrs;
  if (stanza.name !== 'message' || to === undefined || type === 'error') return undefined;
  if (stanza.getChild('body') === undefined) return undefined;
  if (resource !== undefined) stateOf(kernel).addressed.set(`${from.bare} ${to.bare}`, true);
  if (to.local === undefined || to.domain !== domain || to.bare === from.bare) return undefined;
  if (admins.includes(from.bare) || components.some((component) => component.domain === from.domain)) return undefined;
  // A recipient who has approved the sender's subscription has it as a contact, so most chat needs no task.
  const own = kernel.accounts.get(from.bare)?.roster?.records.get(to.bare);
  if (own !== undefined && ['to', 'both'].includes(subscriptionOf(own))) return undefined;
  return (function* (): Task<StanzaVerdict> {
    if (yield* admitMessage(kernel, to.bare, from)) return undefined;
    return new StanzaError(
      'policy-violation',
      'This user takes no more messages from strangers. Add the contact first.',
    );
  })();
}

/** Whether an account takes a message from this sender. The account's home decides, and counts a stranger's message. */
export function* admitMessage(kernel: Kernel, to: BareJid, from: Jid): Task<boolean> {
  const { home } = kernel;
  if (home?.owns(to) === false)
    return yield* home.askAt(to, { type: 'stranger.admit', account: to, sender: from.full ?? from.bare });
  const { quota, addressed } = stateOf(kernel);
  if (addressed.has(`${to} ${from.bare}`)) return true;
  const account = yield* acquire(kernel, to);
  try {
    // Names that nobody has would fill the quota's table. A guest has sessions, but no account in the store.
    if (account.exists !== true && account.resources.size === 0) return true;
    if ([...account.resources.values()].some((resource) => kernel.isInRoom(resource, from))) return true;
    if ((yield* rosterOf(account)).records.get(from.bare)?.listed === true) return true;
    // Delivery refuses a blocked sender, who must not use up the quota of others.
    return !isAllowed(kernel, account, 'message', from) || quota.take(to, kernel.at);
  } finally {
    release(kernel, account);
  }
}
