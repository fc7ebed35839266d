/** One message: what became of it, and behind that why, step by step with the sections, and who had a part in it.
 *  @module */
import { clock, h, isToday, moment } from '../../shared/dom.js';
import { reasonList } from '../../shared/reasons.js';
import { stopsOf } from './stops.js';

/** @import { MessageRow, NamedCopy } from '../../../views/message.ts' */
/** @import { List } from '../../../views/view.ts' */

/** What tells a row from the others of its list. The number of a room's message changes when its copies are forgotten.
 *  @param {MessageRow} message */
export const messageKey = ({ n, story }) => `message ${story?.key ?? n}`;

/** The place for the recipients of a room's message. Their module is loaded, and the server asked, when they are shown.
 *  @param {MessageRow} message */
function recipientsOf({ story }) {
  const element = h('div', {});
  /** @type {Promise<{ refresh: () => unknown }> | undefined} */
  let part;
  async function show() {
    if (story === undefined) return;
    part ??= import('./recipients.js').then(({ recipientsPart }) => {
      const made = recipientsPart(story.key);
      element.append(made.element);
      return made;
    });
    (await part).refresh();
  }
  return { element, show };
}

/** A message in a list; unfolded it says why. It stays unfolded when the message gets its fate, or its error.
 *  @param {MessageRow} first */
export function messageItem(first) {
  const summary = h('summary', {});
  const body = h('div', {});
  let shown = '';
  /** @param {MessageRow} message */
  const update = (message) => {
    const text = JSON.stringify(message);
    if (text === shown) return;
    shown = text;
    const link = h('a', { href: `#/live/message/${message.n}` }, 'link to this message');
    summary.replaceChildren(timeOf(message), wayOf(message.from, message.to), statusOf(message), namedOf(message));
    body.replaceChildren(aboutOf(message), reasonList(message.why), stopsOf(message.stops, link));
  };
  update(first);
  const recipients = recipientsOf(first);
  const details = h('details', {}, summary, body, recipients.element);
  details.addEventListener('toggle', () => details.open && recipients.show());
  return Object.assign(h('li.message', {}, details), { update });
}

/** A message by itself.
 *  @param {MessageRow | null} message null when it is not kept any more */
export function messagePanel(message) {
  if (message === null) return h('p.hint', {}, 'The inspector no longer has this message. It keeps the last 1,000.');
  const body = h('div', {});
  const recipients = recipientsOf(message);
  let shown = '';
  /** @param {MessageRow | null} row */
  const update = (row) => {
    const text = JSON.stringify(row);
    if (row === null || text === shown) return;
    shown = text;
    body.replaceChildren(h('h1', {}, wayOf(row.from, row.to)),
      h('p', {}, timeOf(row), ' ', statusOf(row)), aboutOf(row),
      h('h2', {}, 'Where it went, and why'), reasonList(row.why), stopsOf(row.stops));
  };
  recipients.show();
  return Object.assign(h('div.message', {}, body, recipients.element), { update });
}

/** How far back a list of messages knows.
 *  @param {List} list */
export function horizonOf({ knownSince, hasMoreWaiting }) {
  const [failures, stored, others] = [knownSince.failures, knownSince.stored, knownSince.others].map(moment);
  const kept = failures === stored
    ? `Failures and stored messages are known since ${failures}`
    : `Failures are known since ${failures}, stored messages since ${stored}`;
  const more = hasMoreWaiting ? ' More messages may wait than are listed.' : '';
  return `${kept}, deliveries since ${others}.${more}`;
}

/** @param {MessageRow} message */
const timeOf = ({ at }) => h('time', {}, isToday(at) ? clock(at) : moment(at));

/** @param {string} from
 *  @param {string} to */
const wayOf = (from, to) => h('span.way', {}, h('span.jid', {}, from || 'the server'), ' → ', h('span.jid', {}, to));

/** @param {MessageRow} message */
const statusOf = ({ type, fate, summary, condition, story }) => h('span.status', {},
  h('span', { class: `fate ${fate}` }, fate), ' ',
  summary !== '' && h('span.cause', {}, story && 'copies: ', type.startsWith('iq') && 'request: ', summary), ' ',
  condition !== undefined && h('code', {}, condition));

/** @param {MessageRow} message */
const aboutOf = ({ type, id, place }) => h('p.hint', {}, type, id !== '' && ', id ', id !== '' && h('code', {}, id), place !== undefined && `, at ${place}`);

/** The copies of a room's message that its first line names.
 *  @param {MessageRow} message */
function namedOf({ story }) {
  const line = (/** @type {NamedCopy} */ { to, fate, summary }) => h('span', {},
    h('span', { class: `fate ${fate}` }, fate), ' ', h('span.jid', {}, to), summary !== '' && `: ${summary}`);
  return story === undefined || story.named.length === 0 ? '' : h('span.named', {}, ...story.named.map(line));
}
