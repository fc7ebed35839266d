/** Messages for an account that can't be reached: kept, and delivered before anything that came after
 *  them (THEOREMS T4); and those that only resources without available presence have had, which are set aside
 *  for the first with it (DESIGN D10, decision 0022). Spec: XEP-0160, XEP-0203, RFC 6120 §10.1. Not here: whether a message is stored
 *  (machines/whether.ts, content.ts), how stored ones go out (delivery.ts), what waits for them (held.ts). @module */
import { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { whetherToBare } from '../../../machines/whether.ts';
import { numberIn } from '../archive/marked.ts';
import { passesBy } from './content.ts';
import { asideOf, flush, watchAvailability } from './delivery.ts';
import { nameOf, noteHad } from './had.ts';
import type { SetAside } from './recipients.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { NS } from '../xml/namespaces.ts';
import { admits } from '../privacy/filter.ts';
import { Recent } from '../recent.ts';
import type { Account, Resource } from '../state/resources.ts';
import { messageTypeOf } from '../stanzas/stanza.ts';
import { timeOf } from '../stanzas/time.ts';
import type { StoreOperations, StoreReply } from '../store/store.ts';
import { StoreFailure, ask } from '../store/task.ts';
import type { Task } from '../store/task.ts';
import { serialize } from '../xml/writer.ts';

/** How much may be on its way to the store of what was delivered to an account; more is not kept. */
const COPYING_LENGTH = 4_194_304;

/** The limit for a message that the recipient's archive has. An error would tell its sender that it has not arrived,
 *  and to wait it needs only a reference to its text. */
export const NO_LIMIT = 2 ** 31 - 1;

/** Keeps a message, stamped with the time (XEP-0160 §2, XEP-0203).
 *  @returns `guarded` when the account has privacy lists that nobody has asked; `failed` when the store does: the
 *   message has a fate then too (DESIGN D7) */
export function* keep(kernel: Kernel, account: BareJid, message: Element): Task<Kept> {
  const archived = numberIn(kernel, message, account);
  // Whoever decides about a message for an account that is at hand has asked its lists.
  const screened = kernel.accounts.get(account)?.exists !== undefined;
  const limit = archived === undefined ? kernel.config.offlineLimit : NO_LIMIT;
  const at = sinceOf(kernel, message);
  // A replay compares requests as text, so recorded traces depend on the order of these fields.
  const entryOf = (xml: string) => ({ account, at, xml, limit, ...(screened && { screened }) });
  if (archived === undefined) return yield* append(kernel, entryOf(stamped(kernel, message)));
  const outcome = yield* append(kernel, { ...entryOf(''), archived });
  // A session can hold a message for longer than the archive does, and the store refuses a reference to that.
  if (outcome !== 'failed' || !(yield* hasExpired(account, archived))) return outcome;
  const again = yield* append(kernel, entryOf(stamped(kernel, message)));
  offerStored(kernel, account);
  return again;
}

type Kept = StoreReply<'offline.append'> | 'failed';

function* append(kernel: Kernel, entry: StoreOperations['offline.append']['request']): Task<Kept> {
  noteKept(kernel, entry.account);
  try {
    return yield* ask({ op: 'offline.append', ...entry });
  } catch (failure) {
    if (failure instanceof StoreFailure) return 'failed';
    throw failure;
  }
}

/** Whether the archive is known not to have a message any more. */
function* hasExpired(owner: BareJid, id: number): Task<boolean> {
  try {
    return (yield* ask({ op: 'archive.read', owner, ids: [id], isLast: false, limit: 0, maxLength: 0 })) === null;
  } catch (failure) {
    if (failure instanceof StoreFailure) return false;
    throw failure;
  }
}

/** To be called in the step in which the store is asked to keep messages for an account. */
export function noteKept(kernel: Kernel, account: BareJid): void {
  const present = kernel.accounts.get(account);
  if (present !== undefined) present.kept += 1;
  kernel.kept += 1;
}

/** Messages were stored late: the available resources of their account may have read the store already. */
export function offerStored(kernel: Kernel, account: BareJid): void {
  for (const resource of kernel.accounts.get(account)?.resources.values() ?? [])
    if (resource.isAvailable && !resource.hasOptedOut) flush(kernel, resource);
}

function stamped(kernel: Kernel, message: Element, at = kernel.at): string {
  const copy = new Element(message.name, message.attrs);
  copy.children = [...message.children];
  stamp(kernel, copy, at, 'Offline Storage');
  return serialize(copy);
}

/** Says since when a message has been on its way, unless this server has said so already (XEP-0203 §4).
 *  @param at milliseconds since the epoch */
export function stamp({ config: { domain } }: Kernel, message: Element, at: number, reason = ''): void {
  const isStamped = message.getChildren('delay', NS.delay).some(({ attrs: { from } }) => from === domain);
  if (!isStamped) message.c('delay', { xmlns: NS.delay, from: domain, stamp: new Date(at).toISOString() }).t(reason);
}

/** Since when a message has been on its way: this server has said so when somebody else was to have it before. */
function sinceOf({ at: now, config: { domain } }: Kernel, message: Element, at = now): number {
  return timeOf(message.getChildren('delay', NS.delay).find(({ attrs: { from } }) => from === domain)?.attrs.stamp) ?? at;
}

/** What sets aside a message that goes out on these routes, once it is received; undefined when it need not be: it would not be stored without
 *  them, or all of them have shown themselves. Nobody waits for the store: the message is delivered, whatever becomes
 *  of this.
 *  @param at when the message has arrived */
export function copyFor(
  kernel: Kernel, account: Account, message: Element, routes: readonly Resource[], at = kernel.at,
): SetAside | undefined {
  if (!account.canSetAside || routes.every(({ isAvailable }) => isAvailable)) return undefined;
  if (whetherToBare(messageTypeOf(message), []).reach !== 'store' || passesBy(message) !== undefined) return undefined;
  if (account.privacy !== undefined && !admits(kernel, account, message)) return undefined;
  // Whom a privacy list has kept it from is not to have it later.
  const denied = account.privacy === undefined ? [] : [...account.resources.values()].filter((resource) => !admits(kernel, resource, message));
  const archived = numberIn(kernel, message, account.jid);
  const xml = archived === undefined ? stamped(kernel, message, at) : '';
  const name = nameOf({ xml, archived });
  // It may take a while until somebody has received it.
  const since = sinceOf(kernel, message, at);
  const shown = new Map(routes.map((route) => [route, watchAvailability(route)]));
  return (by, open) => {
    const isShown = [...by, ...open].some((route) => shown.get(route)?.());
    if (isShown || account.copying + xml.length > COPYING_LENGTH) return false;
    account.copying += xml.length;
    // The others have it when they come back, or when their turn comes; if they go before, the next session under their name is to have it.
    const later = routes.filter((route) => !by.includes(route));
    const had = [...denied, ...by];
    // Those that have had all before it have had all with it.
    const upToDate = routes.filter(({ isHeldBack, cursor: { upTo } }) =>
      !isHeldBack && (upTo === account.kept || account.forgotten === account.kept));
    account.kept += 1;
    for (const route of upToDate) route.cursor.upTo = account.kept;
    const done = (): void => void (account.copying -= xml.length);
    const aside = asideOf(kernel, had);
    const stored = (): void => {
      // With the store's limit and at its pace, so that a resource remembers every message that a page can bring.
      for (const route of later) (route.cursor.had ??= new Recent(aside.limit)).set(name, true);
      done();
    };
    kernel.ask({ op: 'offline.append', account: account.jid, at: since, xml, limit: aside.limit, screened: true, aside, ...(archived !== undefined && { archived }) }, stored, done);
    // Somebody may have shown himself before it was received, and waits for nothing more.
    const others = [...account.resources.values()].filter((other) => !had.includes(other) && !shown.has(other));
    for (const other of others) if (other.isAvailable && !other.hasOptedOut) flush(kernel, other);
    return true;
  };
}

/** A resource that has opted out was sent a copy of a stored message, and is spared the message when it opts in. Only where the archive has it: the store
 *  forgets it then, and a copy that is lost is not sent again. */
export function noteCopied(kernel: Kernel, resource: Resource, message: Element): void {
  if (!resource.isHeldBack) noteHad(kernel, resource, numberIn(kernel, message, resource.account.jid));
}
