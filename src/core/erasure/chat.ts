/** Finds and erases the versions of a message that wait for its recipient, and that her archive lacks. Spec: XEP-0334
 *  §4.1, XEP-0424 §4. Not here: the archives (src/server/operations/erase.ts). @module */
import { Element } from 'ltx';
import type { WaitingCall, WaitingVersion } from '../call.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { meaningOf, namesOf, tombstoneOf } from '../messages/meaning.ts';
import { parseJid } from '../stanzas/jid.ts';
import { stampOf } from '../stanzas/time.ts';
import type { Task } from '../store/task.ts';
import { NS } from '../xml/namespaces.ts';
import { serialize } from '../xml/writer.ts';
import { visitInInbox, visitInStore, type Visitor } from './waiting.ts';

/** Carries out the call `waiting.find`. */
export function* findWaiting(kernel: Kernel, call: WaitingCall): Task<readonly WaitingVersion[]> {
  const found: WaitingVersion[] = [];
  yield* visitVersions(kernel, call, (message, at) => {
    // Without the server's stamp, a version looks as it would in an archive.
    const version = new Element('message', message.attrs);
    const stamp = message.getChildren('delay', NS.delay).findLast(({ attrs }) => attrs.from === kernel.config.domain);
    version.children = message.children.filter((child) => child !== stamp);
    found.push({ at, xml: serialize(version) });
    return undefined;
  });
  return found;
}

/** Carries out the call `waiting.erase`. */
export function* eraseWaiting(kernel: Kernel, call: Extract<WaitingCall, { type: 'waiting.erase' }>): Task<null> {
  const { address, from, ids, retraction, number } = call;
  const { domain } = kernel.config;
  yield* visitVersions(kernel, call, (message, at) => {
    const mark = new Element('retracted', { xmlns: NS.retraction, id: retraction, stamp: stampOf(kernel.at) });
    // A sender can put a text into a delay too, so the old one is not kept.
    const delay = new Element('delay', { xmlns: NS.delay, from: domain, stamp: stampOf(at) });
    return tombstoneOf(message, [mark, delay]).children;
  });
  const positions = [...ids.map((id) => ({ id })), ...(number === undefined ? [] : [{ number }])];
  for (const position of positions) kernel.missed.chats.retracted(address, from, position);
  return null;
}

/** The inbox goes first: a message that leaves it for the store is written before the store is searched. */
function* visitVersions(kernel: Kernel, { address: account, from, ids, corrected }: WaitingCall, visit: Visitor): Task {
  const ifVersion: Visitor = (message, at) => {
    const target = correctedBy(message);
    const isNamed = namesOf(message).some((id) => ids.includes(id));
    const isVersion = isNamed || (target !== undefined && [...ids, ...corrected].includes(target));
    return isVersion && parseJid(message.attrs.from ?? '')?.bare === from ? visit(message, at) : undefined;
  };
  visitInInbox(kernel, account, from, ifVersion);
  yield* visitInStore(kernel, { account }, from, ifVersion);
}

/** The id that a correction names, also once it is erased. */
export function correctedBy(message: Element): string | undefined {
  const { kind, target } = meaningOf(message);
  return kind === 'marker' || kind === 'retraction' ? undefined : target;
}
