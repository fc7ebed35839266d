/** Messages for an account that can't be reached: kept, and delivered before anything that came after
 *  them (THEOREMS T4); and those that only resources without available presence have had, which are set aside
 *  for the first with it (DESIGN D10, decision 0022). Spec: XEP-0160, XEP-0203, RFC 6120 §10.1. Not here: whether a message is stored
 *  (machines/whether.ts, content.ts), what waits for stored ones (held.ts). @module */
import { Element, parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { whetherToBare } from '../../../machines/whether.ts';
import { release } from '../accounts/account.ts';
import { numberIn, textOf } from '../archive/marked.ts';
import { passesBy } from './content.ts';
import { resume } from './held.ts';
import { pageLengthOf } from '../config.ts';
import type { StreamId } from '../input.ts';
import type { Kernel } from '../kernel.ts';
import { NS } from '../xml/namespaces.ts';
import { whenReceived, write } from '../write.ts';
import { admits } from '../privacy/filter.ts';
import { Recent } from '../recent.ts';
import type { Account, Resource } from '../resources.ts';
import { messageTypeOf } from '../stanzas/stanza.ts';
import { timeOf } from '../stanzas/time.ts';
import type { Aside, OfflineMessage, OfflinePage, StoreReply } from '../store.ts';
import { StoreFailure, ask } from '../task.ts';
import type { Task } from '../task.ts';
import { serialize } from '../xml/writer.ts';

/** How much may be on its way to the store of what was delivered to an account; more is not kept. */
const COPYING_LENGTH = 4_194_304;

/** Milliseconds before the store is asked again to forget what it could not. */
const RETRY_AFTER = 10_000;

/** Messages of which a resource remembers that they come to it by another way than the store. */
export const MOST_LATER = 100;

/** The limit for a message that the recipient's archive has. An error would tell its sender that it has not arrived,
 *  and to wait it needs only a reference to its text. */
export const NO_LIMIT = 2 ** 31 - 1;

/** Keeps a message, stamped with the time (XEP-0160 §2, XEP-0203).
 *  @returns `guarded` when the account has privacy lists that nobody has asked; `failed` when the store does: the
 *   message has a fate then too (DESIGN D7) */
export function* keep(kernel: Kernel, account: BareJid, message: Element): Task<StoreReply<'offline.append'> | 'failed'> {
  const archived = numberIn(kernel, message, account);
  const xml = archived === undefined ? stamped(kernel, message) : '';
  const present = kernel.accounts.get(account);
  if (present !== undefined) present.kept += 1;
  kernel.kept += 1;
  try {
    // Whoever decides about a message for an account that is at hand has asked its lists.
    const screened = present?.exists !== undefined;
    const limit = archived === undefined ? kernel.config.offlineLimit : NO_LIMIT;
    const optional = { ...(screened && { screened }), ...(archived !== undefined && { archived }) };
    return yield* ask({ op: 'offline.append', account, at: sinceOf(kernel, message), xml, limit, ...optional });
  } catch (failure) {
    if (failure instanceof StoreFailure) return 'failed';
    throw failure;
  }
}

function stamped(kernel: Kernel, message: Element): string {
  const copy = new Element(message.name, message.attrs);
  copy.children = [...message.children];
  stamp(kernel, copy, kernel.at, 'Offline Storage');
  return serialize(copy);
}

/** Says since when a message has been on its way, unless this server has said so already (XEP-0203 §4).
 *  @param at milliseconds since the epoch */
export function stamp({ config: { domain } }: Kernel, message: Element, at: number, reason = ''): void {
  const isStamped = message.getChildren('delay', NS.delay).some(({ attrs: { from } }) => from === domain);
  if (!isStamped) message.c('delay', { xmlns: NS.delay, from: domain, stamp: new Date(at).toISOString() }).t(reason);
}

/** Since when a message has been on its way: this server has said so when somebody else was to have it before. */
function sinceOf({ at, config: { domain } }: Kernel, message: Element): number {
  return timeOf(message.getChildren('delay', NS.delay).find(({ attrs: { from } }) => from === domain)?.attrs.stamp) ?? at;
}

/** What sets aside a message that goes out on these routes, once it is received; undefined when it need not be: it would not be stored without
 *  them, or one of them has shown itself. Nobody waits for the store: the message is delivered, whatever becomes of this.
 *  @returns to be called with those that have received it */
export function copyFor(kernel: Kernel, account: Account, message: Element, routes: readonly Resource[]): ((by: readonly Resource[]) => void) | undefined {
  if (!account.canSetAside || routes.some(({ isAvailable }) => isAvailable)) return undefined;
  if (whetherToBare(messageTypeOf(message), []).reach !== 'store' || passesBy(message) !== undefined) return undefined;
  if (account.privacy !== undefined && !admits(kernel, account, message)) return undefined;
  // Whom a privacy list has kept it from is not to have it later.
  const denied = account.privacy === undefined ? [] : [...account.resources.values()].filter((resource) => !admits(kernel, resource, message));
  const archived = numberIn(kernel, message, account.jid);
  const xml = archived === undefined ? stamped(kernel, message) : '';
  const name = nameOf({ xml, archived });
  // It may take a while until somebody has received it.
  const since = sinceOf(kernel, message);
  return (by) => {
    // One of them has shown itself since, and has it.
    if (account.copying + xml.length > COPYING_LENGTH || routes.some(({ isAvailable }) => isAvailable)) return;
    account.copying += xml.length;
    // The others have it when they come back, or when their turn comes; if they go before, the next session under their name is to have it.
    const later = routes.filter((route) => !by.includes(route));
    for (const route of later) (route.had ??= new Recent(MOST_LATER)).set(name, true);
    const had = [...denied, ...by];
    // Those that have had all before it have had all with it.
    const upToDate = routes.filter(({ flush: reading, upTo }) => reading === undefined && (upTo === account.kept || account.forgotten === account.kept));
    account.kept += 1;
    for (const route of upToDate) route.upTo = account.kept;
    const done = (): void => void (account.copying -= xml.length);
    const aside = asideOf(kernel, had);
    kernel.ask({ op: 'offline.append', account: account.jid, at: since, xml, limit: aside.limit, screened: true, aside, ...(archived !== undefined && { archived }) }, done, done);
    // Somebody may have shown himself before it was received, and waits for nothing more.
    for (const other of account.resources.values()) if (other.isAvailable && !had.includes(other) && !other.hasOptedOut) flush(kernel, other);
  };
}

/** A resource that has opted out was sent a copy of a stored message, and is spared the message when it opts in. Only where the archive has it: the store
 *  forgets it then, and a copy that is lost is not sent again. */
export function noteCopied(kernel: Kernel, resource: Resource, message: Element): void {
  const archived = numberIn(kernel, message, resource.account.jid);
  if (archived !== undefined && resource.flush === undefined) (resource.copied ??= new Recent(kernel.config.offlineLimit)).set(nameOf({ xml: '', archived }), true);
}

/** A stored message as a resource remembers it. */
const nameOf = ({ xml, archived }: Pick<OfflineMessage, 'xml'> & { readonly archived?: number | undefined }): string => (archived === undefined ? xml : `archived ${archived}`);

/** Who has had what is to be set aside, and how long it is kept. */
const asideOf = (kernel: Kernel, had: readonly Resource[]): Aside =>
  ({ had: had.map(({ resourcepart }) => resourcepart), at: kernel.at, since: oldest(kernel), limit: kernel.config.offlineLimit });

/** What was set aside before is out of date. */
const oldest = ({ at, config: { asideTime = 0 } }: Kernel): number => at - asideTime;

/** A resource shows itself, and takes messages to the bare JID from now on: it has what is stored, and what was set aside for it is forgotten. */
export function takeOver(kernel: Kernel, resource: Resource): void {
  if (resource.account.canSetAside) resource.upTo = 0;
  flush(kernel, resource);
}

/** Has all that is stored go out on a route that has not had it; until that is done, what comes after it is held
 *  back (THEOREMS T4). Each route reads the store by itself: one that does not take what it is sent is in
 *  nobody's way, and what two of them have read comes out of both, once. */
export function flush(kernel: Kernel, resource: Resource): void {
  const { account } = resource;
  if (resource.flush !== undefined || account.kept === account.forgotten || account.kept === resource.upTo || kernel.at < resource.retryAt) return;
  readPage(kernel, resource);
}

/** Reads the oldest messages, sends them, and goes on when they have left the process: a store that is full does
 *  not fill the memory. */
function readPage(kernel: Kernel, resource: Resource): void {
  const { account } = resource;
  const asked = account.kept;
  resource.flush = 'reading';
  account.users += 1;
  kernel.ask(
    { op: 'offline.read', account: account.jid, maxBytes: pageLengthOf(kernel.config), ...(account.canSetAside && { after: resource.seen }) },
    (page) => {
      if (canFlush(resource)) sendPage(kernel, resource, page, asked);
      else finish(kernel, resource);
      release(kernel, account);
    },
    () => {
      finish(kernel, resource);
      release(kernel, account);
    },
  );
}

/** Whether stored messages may go out on a route: it takes messages, and its client has not opted out. */
function canFlush(resource: Resource): boolean {
  return resource.flush !== undefined && !resource.isDraining && !resource.hasOptedOut && resource.isReachable;
}

/** @param asked what `kept` was when the page was asked for */
function sendPage(kernel: Kernel, resource: Resource, { messages, more }: OfflinePage, asked: number): void {
  const { account } = resource;
  const texts = messages.map((message) => textOf(kernel, account.jid, message));
  resource.page = new Set(texts);
  for (const [at, message] of messages.entries()) {
    if (isOwed(kernel, resource, message)) write(kernel, resource, texts[at] ?? '');
    else if (resource.had?.has(nameOf(message)) === true) resource.coming ??= message.sequence;
  }
  // Nothing new: what was set aside when this resource had it is still there, and may be its own by now.
  const upTo = messages.at(-1)?.sequence ?? (account.canSetAside ? resource.seen : 0);
  resource.seen = Math.max(resource.seen, upTo);
  if (upTo === 0) account.forgotten = Math.max(account.forgotten, asked);
  else if (resource.coming === undefined) forget(kernel, resource, upTo, more ? undefined : asked);
  else forget(kernel, resource, Math.min(upTo, resource.coming - 1), more ? undefined : 0);
  if (more) resource.flush = 'leaving';
  else {
    resource.upTo = asked;
    // Something may have been stored since.
    if (asked === account.kept) finish(kernel, resource);
    else readPage(kernel, resource);
  }
}

/** Whether a resource has not had a message yet, also when it was here before, and may have it. */
function isOwed(kernel: Kernel, resource: Resource, { sequence, xml, aside, archived }: OfflineMessage): boolean {
  if (sequence <= resource.seen || resource.had?.has(nameOf({ xml, archived })) === true || resource.fetched?.has(archived) === true) return false;
  if (resource.copied?.has(nameOf({ xml, archived })) === true) return false;
  if (aside !== undefined && (aside.at < oldest(kernel) || aside.had.includes(resource.resourcepart))) return false;
  // What is stored is asked about once more: its sender may have been blocked since (XEP-0191 §3.3).
  return resource.account.privacy === undefined || admits(kernel, resource, parse(xml));
}

/** Has the store forget messages once they have been received, or set them aside if the resource has not shown itself, and goes on to the next
 *  page if there is one. If they do not leave, or are not forgotten, they are sent to another resource a second time rather than lost.
 *  @param all what `kept` was when these were all there were */
function forget(kernel: Kernel, resource: Resource, upTo: number, all: number | undefined): void {
  const { account } = resource;
  let aside: Aside | undefined;
  account.users += 1;
  const forgotten = (): void => {
    resource.page = undefined;
    if (all === undefined && canFlush(resource)) readPage(kernel, resource);
    else if (all === undefined) finish(kernel, resource);
    else if (aside === undefined) account.forgotten = Math.max(account.forgotten, all);
    release(kernel, account);
  };
  const failed = (): void => {
    // A disk may be full: what is stored can be read all the same, and whoever is told of it next, a little later, is to have it forgotten.
    resource.upTo = 0;
    if (all === undefined && account.canSetAside && canFlush(resource)) readPage(kernel, resource);
    else {
      resource.retryAt = kernel.at + RETRY_AFTER;
      if (all === undefined) finish(kernel, resource);
    }
    release(kernel, account);
  };
  const remove = (after?: StreamId): void => {
    aside = account.canSetAside && !resource.isAvailable ? asideOf(kernel, [resource]) : undefined;
    kernel.ask({ op: 'offline.remove', account: account.jid, upTo, ...(aside && { aside }) }, forgotten, failed, after);
  };
  // A client that acknowledges has them when it says so; of others no more is known than that they were written.
  if (resource.outbox === undefined) remove(resource.stream.id);
  else whenReceived(resource, (isReceived) => (isReceived ? remove() : failed()));
}

/** A session has come from another home: the stored messages that it was sent there are forgotten once it has them, and the next page follows. */
export function awaitStored(kernel: Kernel, resource: Resource): void {
  const { account, seen, coming = Infinity } = resource;
  if (seen === 0 || account.kept === account.forgotten) finish(kernel, resource);
  else forget(kernel, resource, Math.min(seen, coming - 1), resource.flush === undefined ? 0 : undefined);
}

/** What was held back behind stored messages goes on; also when they can't be had, or their route closes. */
export function finish(kernel: Kernel, resource: Resource): void {
  if (resource.flush === undefined) return;
  resource.flush = undefined;
  resume(kernel, resource.account);
  forgetComing(kernel, resource);
}

/** What waited for its turn on a route has gone out there, unless the store is read once more: the store need not keep it for this resource. */
function forgetComing(kernel: Kernel, resource: Resource): void {
  if (resource.coming === undefined || resource.flush !== undefined || resource.isDraining || !resource.isReachable) return;
  resource.coming = undefined;
  forget(kernel, resource, resource.seen, resource.upTo);
}
