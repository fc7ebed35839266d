/** The recipients of a room's message, and the question about one user. It asks the server while it is in sight.
 *  @module */
import { h, keyed, setText } from '../../shared/dom.js';
import { reasonList } from '../../shared/reasons.js';
import { askBeside } from './listen.js';
import { stopsOf } from './stops.js';

/** @import { Recipient, Recipients } from '../../../views/recipients.ts' */

const againMs = 1_000;
const pageSize = 50;

/** Makes the part.
 *  @param {string} story the key of the message; empty for the question about a user and any room */
export function recipientsPart(story) {
  const user = addressField('User', 'juliet@localhost');
  const room = addressField('Room', 'garden@rooms.localhost');
  const headline = h('p.answer', { 'aria-live': 'polite' });
  const steps = h('div.standing', {});
  const list = h('ul', { 'aria-label': 'Recipients', hidden: true });
  const note = h('p.hint', {});
  const more = h('button', { type: 'button', hidden: true, click: () => change({ limit: asked.limit * 4 }) }, 'More');
  const all = h('button', { type: 'button', hidden: true, click: showAll }, 'All recipients');
  const fields =
    story === ''
      ? [h('label', {}, 'Why does', user), h('label', {}, 'get nothing from', room)]
      : [h('label', {}, 'Ask about a user', user)];
  const form = h('form.pair', { submit }, ...fields, h('button', { type: 'submit' }, 'Explain'), all);
  const element = h('div.recipients', {}, form, headline, steps, list, note, more);
  let asked = { user: '', room: '', limit: pageSize };
  let shown = '';
  /** Counts the requests, so that only the last one is shown and goes on. */
  let round = 0;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;

  /** @param {Event} event */
  function submit(event) {
    event.preventDefault();
    change({ user: user.value.trim(), room: room.value.trim(), limit: pageSize });
  }

  function showAll() {
    user.value = '';
    user.focus();
    change({ user: '' });
  }

  /** @param {Partial<typeof asked>} changes */
  function change(changes) {
    asked = { ...asked, ...changes };
    void refresh();
  }

  async function refresh() {
    clearTimeout(timer);
    const own = (round += 1);
    const params = new URLSearchParams({ ...asked, story, limit: String(asked.limit) });
    const response = await askBeside('recipients', params).catch(() => undefined);
    const text = (await response?.text().catch(() => undefined)) ?? '';
    if (own !== round) return;
    if (text !== shown || text === '') show(response?.ok === true && text !== '' ? JSON.parse(text) : text);
    shown = text;
    if (response?.status !== 400) timer = setTimeout(() => isInSight() && refresh(), againMs);
  }

  const isInSight = () => element.isConnected && element.closest('details:not([open]), [hidden]') === null;

  /** @param {Recipients | string} told a sentence if there is no answer */
  function show(told) {
    const failure = typeof told === 'string' ? told || 'The server does not answer.' : undefined;
    const { recipients = [], total = 0, isComplete = true, about, silent = [] } = typeof told === 'string' ? {} : told;
    headline.className = `answer is-${about?.answer ?? 'none'}`;
    setText(headline, failure ?? about?.text ?? '');
    steps.replaceChildren(about === undefined || about.steps.length === 0 ? '' : reasonList(about.steps));
    keyed(list, recipients, ({ to }) => to, recipientItem);
    list.hidden = recipients.length === 0;
    more.hidden = recipients.length >= total;
    all.hidden = story === '' || asked.user === '';
    const notes = [
      silent.length > 0 && `No answer from ${silent.join(', ')}: this is incomplete.`,
      !more.hidden && `The first ${recipients.length} of ${total} recipients.`,
      !isComplete && about === undefined && 'Who else was sent it is not recorded. That takes an open page.',
    ];
    setText(note, notes.filter(Boolean).join(' '));
  }

  return { element, refresh };
}

/** @param {string} label
 *  @param {string} placeholder */
const addressField = (label, placeholder) =>
  h('input', { name: label.toLowerCase(), placeholder, maxlength: 1000, spellcheck: 'false', autocapitalize: 'off' });

/** One recipient; unfolded it says why. It stays unfolded when the copy gets another fate. */
function recipientItem() {
  const summary = h('summary', {});
  const body = h('div', {});
  let shown = '';
  /** @param {Recipient} recipient */
  const update = (recipient) => {
    const text = JSON.stringify(recipient);
    if (text === shown) return;
    shown = text;
    const { to, fate, repeats, why, stops } = recipient;
    const cause = [recipient.summary, repeats > 0 && `sent ${repeats + 1} times`].filter(Boolean).join(', ');
    summary.replaceChildren(
      h('span.way.jid', {}, to),
      h('span.status', {}, h('span', { class: `fate ${fate}` }, fate), ' ', h('span.cause', {}, cause)),
    );
    body.replaceChildren(reasonList(why), stopsOf(stops));
  };
  return Object.assign(h('li.recipient', {}, h('details', {}, summary, body)), { update });
}
