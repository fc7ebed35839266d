/** What a message says when it is read, whichever way it has come. Not here: who reads it (../specification).
 *  @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { bareOf } from '../../../src/judges/presence.ts';
import { LATE_MS } from '../bounds.ts';
import type { Custody } from '../specification/custody.ts';
import type { Message, Session } from '../client/session.ts';
import { contents, quotedMarkup } from '../client/stanzas.ts';
import { EPOCH } from '../environment/server.ts';
import { DISTURBING, siteOf } from '../failures.ts';
import type { Fault } from '../obligations.ts';
import type { SkipReasons } from '../skips.ts';
import type { Theorem } from '../theorem.ts';
import type { Reading, World } from '../world.ts';
import { describe, partiesOf } from './messages.ts';

/** By content, the elements that a reader must find. A server may strip `<private/>` (XEP-0280 §9). */
const payloads = new Map(
  Object.entries(contents).map(([name, { xml }]) => {
    const children = parse(`<message>${xml}</message>`).getChildElements();
    return [name, children.filter(({ attrs }) => attrs.xmlns !== NS.carbons)];
  }),
);

/** A read marker counts as a receipt, and has another element. */
const payloadOf = ({ content, xml }: Message): readonly Element[] | undefined =>
  content === 'receipt' ? parse(xml).getChildElements().slice(0, 1) : payloads.get(content);

function alterationOf(message: Message, reading: Reading): Fault {
  const { id, from, to, type, target } = message;
  const { message: read, session, how } = reading;
  const prefix = `${id} ${id.endsWith(quotedMarkup.id) ? quotedMarkup.body : ''}`;
  const lacking = payloadOf(message)?.find((sent) => {
    const same = read.getChildren(sent.name, sent.attrs.xmlns);
    return same.length !== 1 || same[0]?.getText().replace(prefix, '') !== sent.getText();
  });
  if (lacking !== undefined) return `without its one <${lacking.name}/>`;
  const { from: sender = '', to: recipient = '', type: readType = 'normal' } = read.attrs;
  if (readType !== type) return `as ${readType}`;
  // The sender's own copy of what it has said in a room names the sender, and not its nickname.
  const isOwnCopy = how !== 'live' && session.account === from.account && bareOf(sender) === from.account;
  if (target !== 'account' && !isOwnCopy) return bareOf(sender) !== bareOf(to) && `from ${sender}`;
  const isAddressed = bareOf(sender) === from.account && sender !== from.account && bareOf(recipient) === bareOf(to);
  return !isAddressed && `from ${sender} to ${recipient}`;
}

const UNDATED = 'from the store without its time';

/** What is wrong with the time that the recipient's server has put on a message (XEP-0203 §3, XEP-0160 §2). */
function misdatingOf(world: World, message: Message, { message: read, session, how, at }: Reading): Fault {
  const { failures, sites } = world;
  const { to, sentAt, acceptedAt = Infinity } = message;
  const delays = read.getChildren('delay', NS.delay).filter(({ attrs }) => attrs.from === siteOf(to));
  if (delays.length > 1) return `with ${delays.length} times`;
  if (how !== 'live' || sites.some(({ clockSkewMs }) => clockSkewMs > 0)) return false;
  const stamp = delays[0]?.attrs.stamp;
  const since = Date.parse(stamp ?? '') - EPOCH;
  if (stamp !== undefined) return !(since >= Math.floor(sentAt / 1_000) * 1_000 && since <= at) && `dated ${stamp}`;
  return failures.rests.some((rest) => rest > acceptedAt && rest < session.begunAt) && UNDATED;
}

/** Whether a message comes undated over a resumed stream, although the reader's server had it long before. */
function undatedResumptionOf({ sites }: World, message: Message, { message: read, session, how, at }: Reading): Fault {
  const { from, to, acceptedAt = Infinity } = message;
  const isLocal = [from.account, to].every((jid) => siteOf(jid) === siteOf(session.account));
  if (how !== 'live' || !isLocal || sites.some(({ clockSkewMs }) => clockSkewMs !== 0)) return false;
  const resumedAt = session.streams.slice(1).findLast(({ openedAt }) => openedAt < at)?.openedAt ?? -Infinity;
  return resumedAt - acceptedAt > LATE_MS && !read.getChild('delay', NS.delay) && 'after a resumption without its time';
}

/** Why a message that is older than its reader's session may not have been decided about before: it was held behind a
 *  client that doesn't read, or on a link. Nothing has held one whose only copy was in the store. */
function delaysOf({ conditions, failures }: World, message: Message, custody: Custody): SkipReasons {
  const written = custody.copies.filter(({ item }) => item.form === 'itself');
  const isSingle = written.length === 1 && !custody.isResent && custody.failures.length === 0;
  const wasStored = custody.isStored && (custody.diverted?.step ?? Infinity) < (written[0]?.session.begun.step ?? 0);
  if (isSingle && wasStored) return {};
  return {
    limit: !conditions.isWithinLimits,
    failure: failures.during(DISTURBING, partiesOf(message), message.sentAt),
    'not-reading': failures.during(['connection'], partiesOf(message), message.sentAt),
  };
}

/** A carbon or a result of the archive is for one session, and is never kept or handed to another. */
function strayingOf({ account, jid, name }: Session, stanza: Element): Fault {
  const { from = account, to = jid } = stanza.attrs;
  const isWrapper = stanza.getChildElements().some(({ attrs: { xmlns }, name: child }) => {
    return xmlns === NS.archive || (xmlns === NS.carbons && child !== 'private');
  });
  if (!isWrapper || from !== account) return undefined;
  const isStored = stanza.getChild('delay', NS.delay)?.getText() === 'Offline Storage';
  return (isStored || to !== jid) && `${name} reads a copy that was made for an earlier or another session, ${to}`;
}

export const integrity: Theorem = {
  number: 'T3',
  name: 'a message arrives as it was sent',
  statement:
    'Itself, as a carbon or from the archive, a message has its sender, its recipient, its type and each of its '
    + 'elements. One from the store, or that has waited ten seconds for a resumption, says once since when it has '
    + 'waited. A carbon or a result of the archive comes only to the session for which it was made.',
  excuses: [],
  spec: ['RFC 6120 §8.1.2.1', 'RFC 6121 §8.5', 'XEP-0203 §3', 'XEP-0280 §7', 'XEP-0313 §4.2'],
  judge: (world, ledger, { custodies }) => ({
    heard(session, heard) {
      if (typeof heard === 'string' || heard.name !== 'message') return;
      const straying = strayingOf(session, heard);
      if (straying !== undefined) ledger.check(straying);
    },
    rested(phase) {
      for (const message of phase === 'archives' ? world.messages.values() : []) {
        for (const reading of message.type === 'error' ? [] : (world.readings.get(message.id) ?? [])) {
          const fault =
            alterationOf(message, reading)
            || undatedResumptionOf(world, message, reading)
            || (message.target === 'account' && misdatingOf(world, message, reading));
          if (fault === UNDATED && ledger.skipIf(delaysOf(world, message, custodies.get(message.id).itself))) continue;
          ledger.check(fault && `${reading.session.name} reads ${describe(message)} ${fault}`);
        }
      }
    },
  }),
};
