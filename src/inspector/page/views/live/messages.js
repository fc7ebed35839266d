/** One message: what became of it, and behind that why, step by step with the sections, and who had a part in it.
 *  @module */
import { clock, h, isToday, moment } from '../../shared/dom.js';
import { reasonList } from '../../shared/reasons.js';

/** @import { MessageRow, Stop } from '../../../views/message.ts' */
/** @import { List } from '../../../views/view.ts' */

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
    summary.replaceChildren(timeOf(message), wayOf(message.from, message.to), statusOf(message));
    body.replaceChildren(aboutOf(message), reasonList(message.why), stopsOf(message.stops, link));
  };
  update(first);
  return Object.assign(h('li.message', {}, h('details', {}, summary, body)), { update });
}

/** A message by itself.
 *  @param {MessageRow | null} message null when it is not kept any more */
export function messagePanel(message) {
  if (message === null) return h('p.hint', {}, 'The inspector no longer has this message. It keeps the last 1,000.');
  return h('div.message', {}, h('h1', {}, wayOf(message.from, message.to)),
    h('p', {}, timeOf(message), ' ', statusOf(message)), aboutOf(message),
    h('h2', {}, 'Where it went, and why'), reasonList(message.why), stopsOf(message.stops));
}

/** How far back a list of messages knows.
 *  @param {List} list */
export function horizonOf({ knownSince, hasMoreWaiting }) {
  const [failures, stored, others] = [knownSince.failures, knownSince.stored, knownSince.others].map(moment);
  const kept = failures === stored
    ? `Failures and stored messages are known since ${failures}`
    : `Failures are known since ${failures}, stored messages since ${stored}`;
  return `${kept}, deliveries since ${others}. ${hasMoreWaiting ? 'More messages wait than are listed.' : ''}`.trim();
}

/** @param {MessageRow} message */
const timeOf = ({ at }) => h('time', {}, isToday(at) ? clock(at) : moment(at));

/** @param {string} from
 *  @param {string} to */
const wayOf = (from, to) => h('span.way', {}, h('span.jid', {}, from || 'the server'), ' → ', h('span.jid', {}, to));

/** @param {MessageRow} message */
const statusOf = ({ type, fate, summary, condition }) => h('span.status', {},
  h('span', { class: `fate ${fate}` }, fate), ' ',
  summary !== '' && h('span.cause', {}, type.startsWith('iq') ? `request: ${summary}` : summary), ' ',
  condition !== undefined && h('code', {}, condition));

/** @param {MessageRow} message */
const aboutOf = ({ type, id, place }) => h('p.hint', {}, type, id !== '' && ', id ', id !== '' && h('code', {}, id), place !== undefined && `, at ${place}`);

/** @param {readonly Stop[]} stops
 *  @param {...Node} others */
function stopsOf(stops, ...others) {
  const links = stops.map(({ key, name, part, stream }) => h('a', { href: `#/live/${encodeURIComponent(key)}` },
    h('small', {}, part === 'sender' ? 'from ' : 'to '), h('span.jid', {}, name), stream !== undefined && h('small', {}, ` stream ${stream}`)));
  return h('p.stops', {}, ...[...links, ...others].flatMap((link) => [link, ' ']));
}
