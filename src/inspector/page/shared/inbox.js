/** The inbox of an account: the messages that it is owed, in order, and the sessions that have copies. @module */
import { chip, h, keyed, moment, setText } from './dom.js';

/** @import { Inbox } from '../../views/inbox.ts' */

/** Makes the section. It is hidden while it has no inbox to show. */
export function inboxPart() {
  const title = h('h2', {});
  const about = h('span', {});
  const list = h('ol', { tabindex: 0 });
  const diagrams = ['message', 'ledger'].map((name) => h('a', { href: `#/machines/${name}` }, name));
  const element = h(
    'section.inbox',
    { 'aria-label': 'Inbox', hidden: true },
    title,
    h('p.hint', {}, about, ' Diagrams: ', diagrams[0], ', ', diagrams[1], '.'),
    list,
  );
  return {
    element,
    /** @param {Inbox | undefined} inbox */
    show(inbox) {
      element.hidden = inbox === undefined;
      if (inbox === undefined) return;
      setText(title, `Inbox of ${inbox.account}`);
      setText(about, summaryOf(inbox));
      keyed(list, inbox.messages, (message) => JSON.stringify(message), messageItem);
    },
  };
}

/** @param {Inbox} inbox */
function summaryOf({ size, undelivered, messages, stored, aside }) {
  const waits = (/** @type {number} */ count) => `${count} ${count === 1 ? 'message waits' : 'messages wait'}`;
  const sentences = [
    undelivered > 0 && `${undelivered} ${undelivered === 1 ? 'message is' : 'messages are'} owed.`,
    stored?.count && `${stored.hasMore ? 'Over ' : ''}${waits(stored.count)} in the store.`,
    aside > 0 && `Only clients without presence have had ${aside}, which the server keeps for an available one.`,
    size > messages.length && `These are the first ${messages.length} of ${size} in memory.`,
    stored === undefined && 'Stored messages are not listed.',
  ];
  if (!sentences[0] && !sentences[1]) sentences.unshift('No message is owed.');
  return sentences.filter(Boolean).join(' ');
}

/** @param {Inbox['messages'][number]} message */
function messageItem({ position, at, from, id, state, copies }) {
  const holders = copies.map(
    ({ session, isDetached, isWritten }) => `${session}${isWritten ? ' (written)' : isDetached ? ' (detached)' : ''}`,
  );
  return h(
    'li',
    {},
    // A message that is never stored lies between two positions.
    chip('message', state, Number.isInteger(position) ? String(position) : ''),
    h('time', {}, moment(at)),
    h('span', {}, 'from ', h('span.jid', {}, from), id !== undefined && h('small', {}, ` id ${id}`)),
    h('span', {}, holders.length === 0 ? 'no copy' : 'copy at ', h('span.jid', {}, holders.join(', '))),
  );
}
