/** The question "Why didn't this message arrive?": the messages that have failed or still wait, and a search among
 *  them. @module */
import { h, keyed, setText } from '../shared/dom.js';
import { keepRecording, listen } from './live/listen.js';
import { horizonOf, messageItem, messageKey } from './live/messages.js';

/** @import { List } from '../../views/view.ts' */

const states = ['bounced', 'dropped', 'removed', 'waiting', 'stored'].map((fate) => `fate:${fate}`);
/** So many are shown. Live has the others. */
const most = 100;

/** Makes the section, which listens until it is left. */
export function undeliveredSection() {
  const search = h('input', {
    type: 'search',
    'aria-label': 'Find a message',
    placeholder: 'Search: from:juliet, to:romeo, id:a1',
    maxlength: 200,
    spellcheck: 'false',
    input: () => {
      clearTimeout(typing);
      typing = setTimeout(connect, 150);
    },
  });
  const rows = h('ul.rows', {});
  const note = h('span', {});
  const all = h('a', {}, 'Show all messages');
  const horizon = h('p.hint.horizon', {});
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let typing;
  let unlisten = () => {};

  function connect() {
    unlisten();
    const q = search.value.trim();
    const params = new URLSearchParams({ kind: 'message', q, limit: String(most) });
    // A search also finds delivered messages: that it did arrive is an answer too.
    if (q === '') for (const state of states) params.append('state', state);
    all.href = `#/live/find/message/${encodeURIComponent(q)}`;
    unlisten = listen(params, {
      begun: () => {},
      failed: () => setText(note, 'The server does not answer.'),
      told: (data) => show(JSON.parse(data).list, q),
      again: connect,
    });
  }

  /** @param {List} list
   *  @param {string} q */
  function show(list, q) {
    const { messages, matched, hasMoreWaiting } = list;
    const nothing = q === '' && !hasMoreWaiting ? 'No message has failed or waits.' : 'No matches.';
    keyed(rows, messages, messageKey, messageItem);
    setText(note, matched === 0 ? nothing : matched > most ? `The last ${most} of ${matched}.` : '');
    setText(horizon, horizonOf(list));
  }

  const element = h(
    'section.undelivered',
    { 'aria-label': 'Messages that did not arrive' },
    h('h1', {}, 'Why didn’t this message arrive?'),
    h('div.tools', {}, search),
    rows,
    h('p.hint', {}, note, ' ', all),
    horizon,
  );
  connect();
  return {
    element,
    leave() {
      clearTimeout(typing);
      unlisten();
      keepRecording();
    },
  };
}
