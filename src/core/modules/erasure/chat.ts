/** Finds the versions of a message that wait for its recipient and that her archive lacks, and erases all that wait.
 *  Spec: XEP-0334 §4.1, XEP-0424 §4. Not here: where they wait (places.ts), the archives
 *  (src/server/operations/erase.ts). @module */
import { Element } from 'ltx';
import { idsOf, numberIn } from '../../archive/marked.ts';
import type { WaitingCall, WaitingVersion } from '../../application/call.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import { meaningOf, namesOf, tombstoneOf } from '../../messages/meaning.ts';
import { missedOf } from '../missed/missed.ts';
import { parseJid } from '../../stanzas/jid.ts';
import { childIn } from '../../stanzas/stanza.ts';
import { stampOf } from '../../stanzas/time.ts';
import type { Task } from '../../store/task.ts';
import { NS } from '../../xml/namespaces.ts';
import { attributeXml, serialize } from '../../xml/writer.ts';
import { clear } from './places.ts';
import { stampsOf, visitInInboxes, visitInStore, type Visitor } from './waiting.ts';

/** Carries out the call `waiting.find`. */
export function* findWaiting(kernel: Kernel, call: WaitingCall): Task<readonly WaitingVersion[]> {
  const found: WaitingVersion[] = [];
  const visitStored: Visitor = (message, at) => {
    if (!isNamedBy(call, message)) return undefined;
    // Without the server's stamp, a version looks as it would in an archive.
    const version = new Element('message', message.attrs);
    const stamp = message.getChildren('delay', NS.delay).findLast(({ attrs }) => attrs.from === kernel.config.domain);
    version.children = message.children.filter((child) => child !== stamp);
    found.push({ at, xml: serialize(version) });
    return undefined;
  };
  const { address: account, from } = call;
  const visit: Visitor = (message, at) =>
    numberIn(kernel, message, account) === undefined ? visitStored(message, at) : undefined;
  visitInInboxes(kernel, { account, parts: [from], visit });
  yield* visitInStore(kernel, { account }, { parts: [from], visit: visitStored });
  return found;
}

/** Carries out the call `waiting.erase`. */
export function* eraseWaiting(kernel: Kernel, call: Extract<WaitingCall, { type: 'waiting.erase' }>): Task<null> {
  const { address: account, from, ids, retraction, number, numbers = [] } = call;
  // A copy can outlast its entry in the archive. One whose id the archive still has may be of another message.
  const expired = { ...call, ids: ids.filter((id) => !call.corrected.includes(id)), corrected: [] };
  const visit: Visitor = (stanza) => {
    const message = (stanza.attrs.from === account ? carbonIn(stanza) : undefined) ?? stanza;
    const archived = numberIn(kernel, message, account);
    const isNamed = isNamedBy(archived === undefined ? call : expired, message);
    if (!isNamed && !numbers.includes(archived ?? 0)) return undefined;
    const mark = new Element('retracted', { xmlns: NS.retraction, id: retraction, stamp: stampOf(kernel.at) });
    const own = message.getChildren('stanza-id', NS.stanzaIds).filter(({ attrs }) => attrs.by === account);
    message.children = tombstoneOf(message, [...own, mark, ...stampsOf(message, kernel.config.domain)]).children;
    return stanza.children;
  };
  const positions = [...ids.map((id) => ({ id })), ...(number === undefined ? [] : [{ number }])];
  const uncount = (): void =>
    positions.forEach((position) => missedOf(kernel).chats.retracted(account, from, position));
  const parts = [numbers.length > 0 ? attributeXml('by', account) : from];
  const archived = numbers.map((each) => ({ by: account, id: idsOf(kernel, account).idOf(each) }));
  const names = [...ids.map((id) => ({ to: account, from, id })), ...archived];
  yield* clear(kernel, { account, parts, visit, names, uncount, scope: { account } });
  return null;
}

/** The message within a carbon (XEP-0280 §6). */
const carbonIn = (stanza: Element): Element | undefined =>
  (childIn(stanza, 'received', NS.carbons) ?? childIn(stanza, 'sent', NS.carbons))
    ?.getChild('forwarded')
    ?.getChild('message');

function isNamedBy({ from, ids, corrected }: WaitingCall, message: Element): boolean {
  const target = correctedBy(message);
  const isNamed = namesOf(message).some((id) => ids.includes(id));
  const isVersion = isNamed || (target !== undefined && [...ids, ...corrected].includes(target));
  return isVersion && parseJid(message.attrs.from ?? '')?.bare === from;
}

/** The id that a correction names, also once it is erased. */
export function correctedBy(message: Element): string | undefined {
  const { kind, target } = meaningOf(message);
  return kind === 'marker' || kind === 'retraction' ? undefined : target;
}
