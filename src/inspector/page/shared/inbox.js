/** The inbox of an account: the messages that it is owed, in order, and the sessions that have copies. @module */
import { chip, h, keyed, moment, setText } from './dom.js';

/** @import { Inbox } from '../../views/inbox.ts' */

/** Makes the section. It is hidden while it has no inbox to show. */
export function inboxPart() {
  const title = h('h2', {});
  const about = h('span', {});
  const list = h('ol', { tabindex: 0 });
  const diagram = h('a', { href: '#/machines/inbox' }, 'Diagram');
  const element = h(
    'section.inbox',
    { 'aria-label': 'Inbox', hidden: true },
    title,
    h('p.hint', {}, about, ' ', diagram),
    list,
  );
  return {
    element,
    /** @param {Inbox | undefined} inbox */
    show(inbox) {
      element.hidden = inbox === undefined;
      if (inbox === undefined) return;
      const { account, size, messages, stored } = inbox;
      setText(title, `Inbox of ${account}`);
      const count = size === 0 ? 'No message is' : size === 1 ? '1 message is' : `${size} messages are`;
      const owed = `${count} owed${size > messages.length ? `; these are the first ${messages.length}` : ''}.`;
      if (stored === undefined) setText(about, `${owed} Stored messages are not listed.`);
      else
        setText(about, stored.count === 0 ? owed : size === 0 ? storedText(stored) : `${owed} ${storedText(stored)}`);
      keyed(list, messages, (message) => JSON.stringify(message), messageItem);
    },
  };
}

/** @param {NonNullable<Inbox['stored']>} stored */
const storedText = ({ count, hasMore }) =>
  `${hasMore ? 'Over ' : ''}${count} ${count === 1 ? 'message waits' : 'messages wait'} in the store.`;

/** @param {Inbox['messages'][number]} message */
function messageItem({ position, at, from, id, state, copies }) {
  const holders = copies.map(
    ({ session, isDetached, isWritten }) => `${session}${isWritten ? ' (written)' : isDetached ? ' (detached)' : ''}`,
  );
  return h(
    'li',
    {},
    chip('inbox', state, String(position)),
    h('time', {}, moment(at)),
    h('span', {}, 'from ', h('span.jid', {}, from), id !== undefined && h('small', {}, ` id ${id}`)),
    h('span', {}, holders.length === 0 ? 'no copy' : 'copy at ', h('span.jid', {}, holders.join(', '))),
  );
}
