/** The view that answers "Why didn't this message arrive?", with the inspector's steps and styles. @module */
import { h, moment } from '/inspector/shared/dom.js';
import { reasonList } from '/inspector/shared/reasons.js';
import { call } from '../shared/api.js';
import { address, heading } from '../shared/layout.js';
import { paged, searched, searchField, searchInput } from '../shared/list.js';
import { refreshMinutes, reloadButton } from '../shared/loaded.js';

/** @import { Output } from '../shared/api.js' */
/** @typedef {Output<'messages.explain'>} Explained */

/** The server records deliveries for 10 seconds after each request, so they are known while the list updates. */
const refreshMs = 2_000;

export function messagesView() {
  /** The messages that are unfolded, which stay so when the list changes. @type {Set<string>} */
  const unfolded = new Set();
  return [
    heading(
      'Why didn’t this message arrive?',
      'Messages that have failed, are stored or still wait. A search also finds deliveries. Their text is never shown.',
      reloadButton(),
    ),
    h('div.tools', { role: 'search' }, searchField('from', 'Sender'), searchField('to', 'Recipient')),
    paged({
      name: 'after',
      load: (page) => call('messages.explain', { ...searchInput('from'), ...searchInput('to'), ...page }),
      items: ({ items }) => h('ul', { 'aria-label': 'Messages' }, ...items.map((each) => messageItem(each, unfolded))),
      empty: emptyText,
      note: limitsOf,
      refreshMs,
    }),
  ];
}

/** @param {Explained['items'][number]} message
 *  @param {Set<string>} unfolded */
function messageItem({ at, from, to, fate, summary, condition, type, id, place, why }, unfolded) {
  const key = JSON.stringify([from, to, id ?? at]);
  const steps = why.map(({ step, text, spec = '', time, timeLabel = '' }) => ({
    step,
    text,
    spec,
    ...(time !== undefined && { time: { label: timeLabel, at: Date.parse(time) } }),
  }));
  const details = h(
    'details',
    { open: unfolded.has(key), toggle: () => (details.open ? unfolded.add(key) : unfolded.delete(key)) },
    h(
      'summary',
      {},
      h('time', { datetime: at }, moment(Date.parse(at))),
      h('span.way', {}, address(from || 'the server'), ' → ', address(to)),
      h(
        'span.status',
        {},
        h('span', { class: `fate ${fate}` }, fate),
        ' ',
        h('span.cause', {}, type.startsWith('iq') ? `request: ${summary}` : summary),
        ' ',
        condition && h('code', {}, condition),
      ),
    ),
    h('p.hint', {}, type, id && ', id ', id && h('code', {}, id), place && `, at ${place}`),
    reasonList(steps, (spec) => h('span.cites', {}, spec)),
  );
  return h('li.message', {}, details);
}

/** @param {Explained} explained */
function emptyText({ hasMore, silent, failuresSince }) {
  if (hasMore || silent.length > 0) return 'No message was found, but not all could be searched.';
  return searched('from') + searched('to') === ''
    ? `No message waits, and none has failed since ${moment(Date.parse(failuresSince))}.`
    : 'No such message is known. Ask the sender to try again while this page is open.';
}

/** What the list can't know.
 *  @param {Explained} explained */
function limitsOf({ failuresSince, deliveriesSince, hasMore, warning }) {
  const [failures, deliveries] = [failuresSince, deliveriesSince].map(Date.parse).map(moment);
  return h(
    'p.hint',
    {},
    `Failures are known since ${failures}, deliveries since ${deliveries}.`,
    ` The list updates itself for ${refreshMinutes} minutes.`,
    hasMore && warning === undefined && ' More messages may match than are listed: name the recipient.',
  );
}
