/** Holds back what must wait for an account, and releases it by position: stanzas for a session whose stored messages
 *  are going out or whose socket is full, and messages that would go there. Nothing of one sender overtakes a message
 *  of the same sender, wherever the two go in the end. Spec: RFC 6120 §10.1, THEOREMS T4. Not here: the queues
 *  (state/backlog.ts), where messages go (deliver.ts). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { release } from '../accounts/account.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { screen, wake, write } from '../kernel/write.ts';
import { admits } from '../privacy/filter.ts';
import type { Receipt } from '../state/outbox.ts';
import type { Account, Entry, HeldMessage, HeldStanza, Resource } from '../state/resources.ts';

/** How much may be held back for an account of which a resource does not read what is stored for it; twice as
 *  much while it is the store that is awaited. */
const HELD_LENGTH = 4_194_304;
/** How much may be held back for all accounts together before those are slowed down who cause it. */
const ALL_HELD_LENGTH = 67_108_864;

/** Puts a stanza on a route; while the route is held back, in its turn. Nothing is put on a route that has closed.
 *  @param done told whether it was received; a stanza is not sent to a route that drains by then
 *  @param position that of its message, for a copy */
export function put(kernel: Kernel, resource: Resource, xml: string, done?: Receipt, position = Infinity): void {
  const { account, isHeldBack } = resource;
  const mustWait = isHeldBack || account.backlog.hasBefore(resource, position);
  // What is owed to a route that drains, such as a room's last word, waits for nothing.
  if (!mustWait || (resource.isDraining && done === undefined)) return write(kernel, resource, xml, done);
  if (position === Infinity) position = account.inbox.nextPosition();
  const precedesStored = !account.inbox.hasStoredBeyond(resource.cursor.upTo);
  hold(kernel, account, { position, length: xml.length, resource, xml, done, precedesStored });
}

/** Who says something: for what is said to all in a room that is the room, too, since all hear it in one order
 *  (XEP-0045 §7.4). Errors have an order of their own, or an answer would wait for another client's full socket. */
export function sendersOf({ attrs: { from = '', type } }: Pick<Element, 'attrs'>): readonly string[] {
  if (type === 'error') return [`error ${from}`];
  return type === 'groupchat' && from.includes('/') ? [from, from.slice(0, from.indexOf('/'))] : [from];
}

/** Whether a message waits that must be decided about before one at a position. */
export function isAwaited({ backlog }: Account, senders: readonly string[], position = Infinity): boolean {
  for (const sender of senders) if (backlog.hasBefore(sender, position)) return true;
  return false;
}

/** Holds something back until its turn has come. */
export function hold(kernel: Kernel, account: Account, held: HeldMessage | HeldStanza): void {
  const { backlog } = account;
  backlog.add(held);
  count(kernel, held, 1);
  // What it waits for may be released in the pass at hand, which doesn't know of it.
  if (backlog.phase === 'releasing') return void (backlog.isStale ||= !backlog.isFirst(held));
  if ('isRepeated' in held) return;
  // The other resources are not to blame for what one session has left behind.
  const length = backlog.length - Math.min(backlog.repeatedLength, 4 * kernel.resumptionLimits.queue);
  if (length > HELD_LENGTH) giveUp(kernel, account, length);
  const { concerned } = kernel;
  if (concerned !== undefined && (kernel.heldLength > ALL_HELD_LENGTH || backlog.awaitsSlice))
    kernel.effects.push(...kernel.reading.pause(concerned, 'held'));
}

function count(kernel: Kernel, { length }: HeldMessage | HeldStanza, sign: 1 | -1): void {
  kernel.heldCount += sign;
  kernel.heldLength += sign * length;
}

/** Ends the stream of the resource that has had a page for the longest time and has not taken it; when much
 *  waits for the store, of the one that came first. */
function giveUp(kernel: Kernel, account: Account, length: number): void {
  const waiting = [...account.resources.values()].filter(
    ({ isHeldBack, awaited, isDraining }) => (isHeldBack || awaited !== undefined) && !isDraining,
  );
  const culprit =
    waiting.find(({ delivery: { value } }) => value === 'confirming' || value === 'congested')
    ?? (length > 2 * HELD_LENGTH ? waiting[0] : undefined);
  if (culprit !== undefined)
    kernel.dismiss(culprit, { condition: 'resource-constraint', text: 'Too much waits to be read' });
}

/** Releases nothing before some work is done: its messages may be older than those that wait, and are not in the
 *  backlog yet. */
export function withoutReleasing(kernel: Kernel, account: Account, work: () => void): undefined {
  const { backlog } = account;
  if (backlog.phase !== 'idle') return void work();
  backlog.phase = 'paused';
  try {
    work();
  } finally {
    backlog.phase = 'idle';
  }
  if (backlog.isStale) resume(kernel, account);
}

/** Goes through what is held back. A message is decided about as things stand now, and what must still wait keeps its
 *  position. */
export function resume(kernel: Kernel, account: Account): void {
  const { backlog } = account;
  backlog.isStale = true;
  if (backlog.phase !== 'idle') return;
  backlog.phase = 'releasing';
  try {
    let slice = kernel.sizes.releaseBatch;
    while (backlog.isStale) {
      backlog.isStale = false;
      for (const held of backlog.all()) {
        if (!backlog.isFirst(held) || ('senders' in held ? !held.decide : isBlocked(held.resource))) continue;
        if ('isRepeated' in held && (backlog.awaitsSlice || (slice -= 1) < 0)) awaitSlice(kernel, account);
        else releaseOne(kernel, account, held);
      }
    }
  } finally {
    backlog.phase = 'idle';
  }
  if (backlog.awaitsSlice || kernel.heldLength > ALL_HELD_LENGTH / 2) return;
  for (const stream of kernel.reading.pausedFor('held')) kernel.effects.push(...kernel.reading.resume(stream, 'held'));
}

/** The backlog of a slow reader is long, so it is gone through only if a message has waited for just this one. */
export function releaseNext(kernel: Kernel, { account, senders, position }: Entry): void {
  for (const sender of senders) {
    const next = account.backlog.messagesFrom(sender)[0];
    if (next?.decide !== undefined && next.position > position) return resume(kernel, account);
  }
}

/** Writes what is held for a resource and is older than the stored messages that it is about to read. */
export function releaseBeforeStored(kernel: Kernel, resource: Resource): void {
  const { account } = resource;
  withoutReleasing(kernel, account, () => {
    for (;;) {
      const [held] = account.backlog.stanzasFor(resource);
      if (held?.precedesStored !== true) return;
      releaseOne(kernel, account, held);
    }
  });
}

/** A route that drains gives up what is held for it, since those copies are older than the messages that wait. */
const isBlocked = ({ isHeldBack, isDraining }: Resource): boolean => isHeldBack && !isDraining;

function releaseOne(kernel: Kernel, { backlog }: Account, held: HeldMessage | HeldStanza): void {
  backlog.remove(held);
  count(kernel, held, -1);
  if ('senders' in held) held.decide?.();
  else if (held.resource.isDraining && (held.done !== undefined || held.resource.isHeldBack)) held.done?.(false);
  else write(kernel, held.resource, held.xml, held.done);
}

/** The next slice is due when the store has answered all before it, so that other users are served in between. A timer
 *  would not do: neither a stop nor a home that moves waits for one. */
function awaitSlice(kernel: Kernel, account: Account): void {
  const { backlog } = account;
  if (backlog.awaitsSlice) return;
  backlog.awaitsSlice = true;
  account.users += 1;
  const goOn = (): void => {
    backlog.awaitsSlice = false;
    resume(kernel, account);
    release(kernel, account);
  };
  kernel.ask({ op: 'account.read', account: account.jid }, goOn, goOn);
}

function take(kernel: Kernel, resource: Resource, isTaken: (xml: string) => boolean): readonly HeldStanza[] {
  const taken = resource.account.backlog.take(resource, ({ xml }) => isTaken(xml));
  for (const held of taken) count(kernel, held, -1);
  return taken;
}

/** A resource becomes unavailable: what it was told of others while it was available comes out before it hears
 *  so. Afterwards it would believe in them, and nobody would tell it that they go (RFC 6121 §8.5.2.1.2). */
export function releasePresence(kernel: Kernel, resource: Resource): void {
  wake(kernel, resource);
  for (const { xml } of take(kernel, resource, (each) => each.startsWith('<presence'))) write(kernel, resource, xml);
}

/** Privacy lists have changed: a stanza that is held back and denied now is not put, and whoever waits for it is told.
 *  Messages are decided about in their turn. That somebody is gone is said all the same, or the client would go on
 *  believing in it. */
export function dropDenied(kernel: Kernel, resource: Resource): void {
  const isToBeSaid = (xml: string): boolean => {
    const stanza = parse(xml);
    return (stanza.name === 'presence' && stanza.attrs.type === 'unavailable') || admits(kernel, resource, stanza);
  };
  withoutReleasing(kernel, resource.account, () => {
    screen(kernel, resource, isToBeSaid);
    for (const { done } of take(kernel, resource, (xml) => !isToBeSaid(xml))) done?.(false);
  });
}
