/** The user's machines, as the server has them. They change when a file is saved or a program reports new ones, so the
 *  page asks again each second; and it shows the server's notices above every view. @module */
import { ask } from './answers.js';
import { h, keyed } from './dom.js';

/** @import { OwnDetails, OwnList } from '../../own/listing.ts' */

const everyMs = 1000;
/** @type {Set<(list: OwnList) => void>} */
const listeners = new Set();
/** @type {Promise<OwnList> | undefined} */
let latest;
/** @type {Set<string>} */
const dismissed = new Set();
const notices = h('ul.notices', { 'aria-label': 'Notices', 'aria-live': 'polite' });

/** The machines at present; the page's first line says whether there can be any.
 *  @returns {Promise<OwnList>} */
export function ownList() {
  if (document.documentElement.dataset['own'] === undefined) return Promise.resolve({ machines: [], notices: [] });
  latest ??= poll('');
  return latest;
}

/** Calls a listener whenever the machines change, until the returned function is called.
 *  @param {(list: OwnList) => void} listener */
export function onOwnChange(listener) {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}

/** One machine; undefined if it is gone.
 *  @param {string} name
 *  @returns {Promise<OwnDetails | undefined>} */
export async function ownDetails(name) {
  const answer = await ask(`/own-machine.json?${new URLSearchParams({ name })}`);
  return answer.ok ? answer.json() : undefined;
}

/** @param {string} before the machines of the last answer, as text
 *  @returns {Promise<OwnList>} */
async function poll(before) {
  /** @type {OwnList | undefined} */
  const list = await ask('/own-machines.json')
    .then((answer) => answer.json())
    .catch(() => undefined);
  showNotices(
    list?.notices ?? ['The inspector does not answer. If you restarted it, open the address that it printed.'],
  );
  const now = list === undefined ? before : JSON.stringify(list.machines);
  if (list !== undefined && before !== '' && now !== before) {
    latest = Promise.resolve(list);
    for (const listener of listeners) listener(list);
  }
  // A hidden tab gets no frames, and so asks nothing.
  setTimeout(() => requestAnimationFrame(() => void poll(now || '[]')), list === undefined ? 5 * everyMs : everyMs);
  return list ?? { machines: [], notices: [] };
}

/** @param {readonly string[]} sentences */
function showNotices(sentences) {
  if (!notices.isConnected) document.getElementById('main')?.before(notices);
  for (const sentence of dismissed) if (!sentences.includes(sentence)) dismissed.delete(sentence);
  const shown = sentences.filter((sentence) => !dismissed.has(sentence));
  keyed(notices, shown, String, (sentence) => {
    const dismiss = () => {
      dismissed.add(sentence);
      item.hidden = true;
    };
    const item = h('li', {}, h('span', {}, sentence), h('button', { type: 'button', click: dismiss }, 'Dismiss'));
    return item;
  });
}
