/** What is held back for an account while what is stored goes out to one of its resources (THEOREMS T4): stanzas
 *  for that resource, and messages that would go there. It waits in one line, so that nothing of one sender
 *  overtakes a message of the same sender, wherever the two go in the end. Spec: RFC 6120 §10.1. Not here: what is
 *  stored (offline.ts), where messages go (deliver.ts). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { release } from '../accounts/account.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { screen, wake, write } from '../kernel/write.ts';
import type { Receipt } from '../state/outbox.ts';
import { admits } from '../privacy/filter.ts';
import type { Account, Backlog, HeldStanza, Resource } from '../state/resources.ts';
import type { HeldMessage, Pace } from '../state/backlog.ts';
import { NS } from '../xml/namespaces.ts';
import { hasHad } from './had.ts';

/** How much may be held back for an account of which a resource does not read what is stored for it; twice as
 *  much while it is the store that is awaited. */
const HELD_LENGTH = 4_194_304;
/** How much may be held back for all accounts together before those are slowed down who cause it. */
const ALL_HELD_LENGTH = 67_108_864;
/** How many messages one step decides about when there are many: a few milliseconds of work (DESIGN D12). */
export const SLICE = 100;

/** Puts a stanza on a route; while what is stored goes out there, behind that. Nothing is put on a route that
 *  has closed.
 *  @param done told whether it was received; a stanza is not sent to a route that drains by then */
export function put(kernel: Kernel, resource: Resource, xml: string, done?: Receipt): void {
  // Deciding about a message can end a session, whose last presence must not overtake its earlier one.
  const rest = resource.account.backlog?.releasing;
  const mayWait = rest !== undefined && !resource.isDraining && xml.startsWith('<presence');
  if (mayWait && rest.some((held) => isPresenceFor(resource, held)))
    rest.unshift({ resource, length: xml.length, xml, done });
  else putInTurn(kernel, resource, xml, done);
}

const isPresenceFor = (resource: Resource, held: HeldMessage | HeldStanza): held is HeldStanza =>
  'resource' in held && held.resource === resource && held.xml.startsWith('<presence');

function putInTurn(kernel: Kernel, resource: Resource, xml: string, done?: Receipt): void {
  // What is owed to a route that drains, such as a room's last word, waits for nothing.
  if (resource.isHeldBack && !(resource.isDraining && done === undefined)) return hold(kernel, resource.account, { resource, length: xml.length, xml, done });
  write(kernel, resource, xml, done);
}

/** Whether a message waits that must be decided about before this one. */
export function isAwaited({ backlog }: Account, message: Element): boolean {
  return backlog !== undefined && sendersOf(message).some((sender) => backlog.senders.has(sender));
}

/** How many messages for the account must arrive before this one: those of its sender that are on their way to the archive. */
export function behindOf({ arriving }: Account, message: Element): number | undefined {
  if (arriving.size === 0) return undefined;
  const numbers = sendersOf(message).flatMap((sender) => arriving.get(sender) ?? []);
  return numbers.length === 0 ? undefined : Math.max(...numbers);
}

/** Who says something: for what is said to all in a room that is the room, too, since all hear it in one order (XEP-0045 §7.4). */
export function sendersOf({ attrs: { from = '', type } }: Pick<Element, 'attrs'>): readonly string[] {
  return type === 'groupchat' ? [from, from.replace(/\/.*/s, '')] : [from];
}

/** Holds something back until what is stored has gone out. */
export function hold(kernel: Kernel, account: Account, held: HeldMessage | HeldStanza): void {
  const backlog = (account.backlog ??= emptyBacklog());
  append(kernel, backlog, held);
  const length = backlog.length - (backlog.pace?.length ?? 0);
  if (length > HELD_LENGTH && !backlog.isResuming) giveUp(kernel, account, length);
  if (kernel.heldLength > ALL_HELD_LENGTH || backlog.pace?.isWaiting === true) slowDown(kernel);
}

/** Many messages are about to be decided about again. Until the backlog is empty they are released one slice at a time,
 *  so that other users are served in between and few requests to the store are pending at once.
 *  @param length their characters, for which the account's other resources are not blamed */
export function pace(kernel: Kernel, account: Account, length: number): void {
  const backlog = (account.backlog ??= emptyBacklog());
  backlog.pace ??= { length, allowance: 0, isWaiting: false };
  awaitSlice(kernel, account, backlog.pace);
}

/** Whether a message that is to be decided about again waits for its slice. */
export const isPaced = ({ backlog }: Account): boolean => backlog?.pace?.isWaiting === true && !backlog.isResuming;

/** The next slice is due when the store has answered all before it. A timer would not do: neither a stop nor a home
 *  that moves waits for one. */
function awaitSlice(kernel: Kernel, account: Account, paced: Pace): void {
  if (paced.isWaiting) return;
  paced.isWaiting = true;
  account.users += 1;
  const goOn = (): void => {
    paced.isWaiting = false;
    paced.allowance = SLICE;
    resume(kernel, account);
    release(kernel, account);
  };
  kernel.ask({ op: 'account.read', account: account.jid }, goOn, goOn);
}

/** Counts a message against the slice at hand; false when it must wait for the next. */
function fitsSlice(kernel: Kernel, account: Account, { pace: paced }: Backlog): boolean {
  if (paced === undefined) return true;
  if (paced.allowance === 0) awaitSlice(kernel, account, paced);
  else paced.allowance -= 1;
  return !paced.isWaiting;
}

/** Holds messages back that were accepted before all that waits already. */
export function holdFirst(kernel: Kernel, account: Account, messages: readonly HeldMessage[]): void {
  const backlog = (account.backlog ??= emptyBacklog());
  const entries = takeAll(kernel, backlog);
  for (const held of [...messages, ...entries]) append(kernel, backlog, held);
}

/** Decides again about messages that were sent to a client before all that is held back now: those of them that must
 *  wait go to the front of the backlog (RFC 6120 §10.1). */
export function aheadOfBacklog(kernel: Kernel, account: Account, decideAgain: () => void): void {
  const later = account.backlog === undefined ? [] : takeAll(kernel, account.backlog);
  try {
    decideAgain();
  } finally {
    for (const held of later) append(kernel, (account.backlog ??= emptyBacklog()), held);
  }
  // The event that releases them may have come while they were out of the backlog.
  if (later.length > 0) resume(kernel, account);
}

/** Deals with a message that comes back from the archive in its place in the line: before what has been waiting for it.
 *  @param turn its number among the messages for the account */
export function inTurn<R>(kernel: Kernel, account: Account, message: Element, turn: number, deal: () => R): R {
  const { backlog } = account;
  if (backlog === undefined) return deal();
  const { entries } = backlog;
  const isOfSender = (held: HeldMessage | HeldStanza): held is HeldMessage => 'senders' in held && held.senders.includes(message.attrs.from ?? '');
  // From the end: the line of a slow reader is long, and little has come since this message.
  const before = entries.findLastIndex((held) => isOfSender(held) && (held.behind ?? 0) < turn);
  const distance = entries.slice(before + 1).findIndex(isOfSender);
  if (distance < 0) return deal();
  const later = entries.splice(before + 1 + distance);
  for (const { length } of later) grow(kernel, backlog, -1, -length);
  // Its sender may be awaited no more.
  if (before < 0) for (const held of takeAll(kernel, backlog)) append(kernel, backlog, held);
  try {
    return deal();
  } finally {
    for (const held of later) append(kernel, (account.backlog ??= emptyBacklog()), held);
  }
}

const emptyBacklog = (): Backlog => ({ entries: [], length: 0, senders: new Set(), awaited: new Set(), isResuming: false, isStale: false });

const isBehindSender = (backlog: Backlog, { senders }: HeldMessage): boolean => senders.some((sender) => backlog.senders.has(sender));

function append(kernel: Kernel, backlog: Backlog, held: HeldMessage | HeldStanza): void {
  backlog.entries.push(held);
  grow(kernel, backlog, 1, held.length);
  if (!('senders' in held)) return;
  if (held.behind !== undefined && !isBehindSender(backlog, held)) backlog.awaited.add(held.behind);
  for (const sender of held.senders) backlog.senders.add(sender);
}

function takeAll(kernel: Kernel, backlog: Backlog): Backlog['entries'] {
  const { entries } = backlog;
  backlog.entries = [];
  grow(kernel, backlog, -entries.length, -backlog.length);
  backlog.senders = new Set();
  backlog.awaited = new Set();
  return entries;
}

function grow(kernel: Kernel, backlog: Backlog, count: number, length: number): void {
  kernel.heldCount += count;
  backlog.length += length;
  kernel.heldLength += length;
}

/** Whoever has sent the stanza at hand is read from later, when less is held back for all accounts together. */
function slowDown(kernel: Kernel): void {
  const { concerned } = kernel;
  if (concerned !== undefined) kernel.effects.push(...kernel.reading.pause(concerned, 'held'));
}

/** Reads from those who were slowed down, once half of what may be held back is gone. */
function speedUp(kernel: Kernel): void {
  if (kernel.heldLength > ALL_HELD_LENGTH / 2) return;
  for (const stream of kernel.reading.pausedFor('held')) kernel.effects.push(...kernel.reading.resume(stream, 'held'));
}

/** Ends the stream of the resource that has had a page for the longest time and has not taken it; when much
 *  waits for the store, of the one that came first. */
function giveUp(kernel: Kernel, account: Account, length: number): void {
  const waiting = [...account.resources.values()].filter(({ isHeldBack, awaited, isDraining }) => (isHeldBack || awaited !== undefined) && !isDraining);
  const culprit = waiting.find(({ delivery: { value } }) => value === 'confirming' || value === 'congested') ?? (length > 2 * HELD_LENGTH ? waiting[0] : undefined);
  if (culprit !== undefined) kernel.dismiss(culprit, { condition: 'resource-constraint', text: 'Too much waits to be read' });
}

/** Goes through what is held back, in its order, after a route has had all that is stored, or has closed. A
 *  message is decided about as things stand now. What must still wait keeps its place. */
export function resume(kernel: Kernel, account: Account): void {
  const { backlog } = account;
  if (backlog === undefined) return;
  backlog.isStale = true;
  if (backlog.isResuming) return;
  backlog.isResuming = true;
  while (backlog.isStale) {
    backlog.isStale = false;
    resumeOnce(kernel, account, backlog);
  }
  backlog.isResuming = false;
  if (backlog.pace?.isWaiting === true) return;
  if (backlog.entries.length === 0) account.backlog = undefined;
  speedUp(kernel);
}

/** One more message for the account has come back from the archive. The line is gone through only if something has waited for just that. */
export function noteArrival(kernel: Kernel, account: Account): void {
  account.arrived += 1;
  if (account.backlog?.awaited.has(account.arrived) === true) resume(kernel, account);
}

function resumeOnce(kernel: Kernel, account: Account, backlog: Backlog): void {
  const { arrived } = account;
  backlog.releasing = takeAll(kernel, backlog).toReversed();
  for (let held = backlog.releasing.pop(); held !== undefined; held = backlog.releasing.pop()) {
    const mustWait = 'senders' in held ? (held.behind ?? 0) > arrived || isBehindSender(backlog, held) : held.resource.isHeldBack;
    if (mustWait || ('senders' in held && !fitsSlice(kernel, account, backlog))) append(kernel, backlog, held);
    else if ('senders' in held) held.decide();
    else if (held.done !== undefined && held.resource.isDraining) held.done(false);
    else if (hasComeFromStore(kernel, held)) held.done?.(true);
    else putInTurn(kernel, held.resource, held.xml, held.done);
  }
  backlog.releasing = undefined;
}

/** Whether a held stanza is a message that was set aside before, and that the store has brought in the meantime. */
const hasComeFromStore = (kernel: Kernel, { resource, xml }: HeldStanza): boolean =>
  resource.cursor.copied !== undefined && xml.includes(NS.delay) && hasHad(kernel, resource, parse(xml));

/** A resource becomes unavailable: what it was told of others while it was available comes out before it hears
 *  so. Afterwards it would believe in them, and nobody would tell it that they go (RFC 6121 §8.5.2.1.2). */
export function releasePresence(kernel: Kernel, resource: Resource): void {
  wake(kernel, resource);
  const { backlog } = resource.account;
  if (backlog === undefined) return;
  const isPresence = (held: HeldMessage | HeldStanza): held is HeldStanza => isPresenceFor(resource, held);
  const released = backlog.entries.filter(isPresence);
  backlog.entries = backlog.entries.filter((held) => !isPresence(held));
  for (const { length } of released) grow(kernel, backlog, -1, -length);
  // Deciding about a held message can end the session, while the rest of the line awaits its turn.
  const rest = backlog.releasing ?? [];
  backlog.releasing &&= rest.filter((held) => !isPresence(held));
  for (const { xml } of [...released, ...rest.filter(isPresence).reverse()]) write(kernel, resource, xml);
}

/** Privacy lists have changed: a stanza that is held back and denied now is not put, and whoever waits for it is told.
 *  Messages are decided about in their turn. That somebody is gone is said all the same, or the client would go on
 *  believing in it. */
export function dropDenied(kernel: Kernel, resource: Resource): void {
  const isToBeSaid = (xml: string): boolean => {
    const stanza = parse(xml);
    return (stanza.name === 'presence' && stanza.attrs.type === 'unavailable') || admits(kernel, resource, stanza);
  };
  screen(kernel, resource, isToBeSaid);
  const { backlog } = resource.account;
  if (backlog === undefined) return;
  const isDenied = (held: HeldMessage | HeldStanza): held is HeldStanza => {
    return !('senders' in held) && held.resource === resource && !isToBeSaid(held.xml);
  };
  const denied = backlog.entries.filter(isDenied);
  backlog.entries = backlog.entries.filter((held) => !isDenied(held));
  for (const { length, done } of denied) {
    grow(kernel, backlog, -1, -length);
    done?.(false);
  }
}
