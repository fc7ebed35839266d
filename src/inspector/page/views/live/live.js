/** The live view: a list that the server searches, sorts and cuts to what is visible, and beside it whoever is open.
 *  What to ask is said when listening begins (listen.js); asking anew is beginning anew. @module */
import { beginPanel } from './begin.js';
import { empty, h, keyed, setText } from '../../shared/dom.js';
import { facetRow } from './facets.js';
import { keepRecording, listen } from './listen.js';
import { horizonOf, messageItem, messageKey, messagePanel } from './messages.js';
import { openedView } from './opened.js';
import { rowOf } from './row.js';

/** @import { Tell, Shown } from '../../shared/view.js' */
/** @import { RowElement } from './row.js' */
/** @import { MessageRow } from '../../../views/message.ts' */
/** @import { List, Opened } from '../../../views/view.ts' */

/** What the server tells, some times a second.
 *  @typedef {{ at: number, list: List, opened?: Opened | null, skipped: number, silent?: readonly string[] }} Told */

/** What can be listed, and what it says where there is none.
 *  @type {Readonly<Record<string, { readonly name: string, readonly nothing: string, readonly hint: string }>>} */
const tabs = {
  session: { name: 'Sessions', nothing: 'No client is connected. Log in with a client to see its session here.', hint: 'Search: a name, or presence:available' },
  message: { name: 'Messages', nothing: 'No messages.', hint: 'Search: from:juliet, to:romeo, id:a1, reason:blocked' },
  room: { name: 'Rooms', nothing: 'No rooms. Nobody has entered one since the server started.', hint: 'Search: a room, a nick, room:locked' },
  link: { name: 'Links', nothing: 'No links to other servers or components.', hint: 'Search: a domain, link:up, peer:established' },
  account: { name: 'Accounts', nothing: 'No contacts or inboxes in memory.', hint: 'Search: a name, subscription:both' },
  actor: { name: 'Actors', nothing: 'No actors. Start your program to see them here.', hint: 'Search: a name, a state' },
};
const sorts = { recent: 'last active first', oldest: 'oldest first', busiest: 'busiest first', waiting: 'most waiting first' };
const pageSize = 40;

/** Shows what happens.
 *  @param {HTMLElement} main
 *  @param {string} part who is open, if anybody: `session c1`, `message/7`; or what is sought: `find/session/route:closed`
 *  @param {Tell} tell
 *  @returns {Shown} */
export function showLive(main, part, tell) {
  document.title = 'Live · Waystate inspector';
  if (document.documentElement.dataset['live'] === 'none') {
    main.append(h('p.lead', {}, 'There is no live server here. Start one with ', h('code', {}, 'waystate serve'), ' and open the address that it prints.'));
    return {};
  }
  const live = document.documentElement.dataset['live'] ?? 'server';
  const hasServer = live === 'server' || live === 'cluster';
  const asked = { kind: 'session', q: '', sort: 'recent', offset: 0 };
  /** Whether simulated people are shown instead of the server. */
  let isDemo = false;
  let key = '';
  /** Ends the listening. */
  let unlisten = () => {};
  let isPaused = false;
  let lastAt = 0;
  /** Where there are only actors, they are what is listed at first. */
  let isFirst = true;

  const search = h('input', { type: 'search', 'aria-label': 'Search', maxlength: 200, spellcheck: 'false', input: () => { asked.q = search.value; asked.offset = 0; soon(); } });
  const sort = h('select', { 'aria-label': 'Order', change: () => { asked.sort = sort.value; connect(); } }, ...Object.entries(sorts).map(([value, text]) => h('option', { value }, text)));
  const pause = h('button.pause', { type: 'button', 'aria-pressed': 'false', title: 'p', click: () => setPaused(!isPaused) }, 'Pause');
  const buttons = Object.entries(tabs).map(([kind, { name }]) => h('button', { type: 'button', 'data-kind': kind, click: () => { choose(kind); again(); } }, name, ' ', h('output', {}, '')));
  const bar = h('div.tabs', { role: 'group', 'aria-label': 'What is listed' }, ...buttons);
  const facets = facetRow(() => { asked.offset = 0; again(); });
  const rows = h('ul.rows', {});
  const note = h('p.hint', {});
  const horizon = h('p.hint.horizon', {});
  const missing = h('p.fault', { role: 'status', hidden: true });
  const earlier = h('button', { type: 'button', click: () => turn(-pageSize) }, 'Back');
  const later = h('button', { type: 'button', click: () => turn(pageSize) }, 'More');
  const close = () => (location.hash = '#/live');
  const opened = openedView({ close });
  const message = h('div', {});
  const messageSide = h('section.one-message', { 'aria-label': 'Message', hidden: true }, h('header', {}, h('button', { type: 'button', click: close, title: 'Escape' }, 'Close')), message);
  const demoText = h('span', {}, '');
  const demoButton = h('button', { type: 'button', click: () => { isDemo = !isDemo; close(); again(); } }, '');
  const demo = h('p.hint.demo', { hidden: true }, demoText, ' ', demoButton);
  const begin = beginPanel(hasServer ? 'server' : live);
  const layout = h('div.live', {},
    h('section.list', { 'aria-label': 'List' }, h('h1.unseen-title', {}, 'Live'), missing, demo, bar,
      h('div.tools', {}, search, sort, pause),
      facets.element, rows, note, horizon, h('p.turn', {}, earlier, later)), begin, opened.element, messageSide);
  main.append(layout);

  function connect() {
    unlisten();
    const isMessage = key.startsWith('message ');
    layout.classList.toggle('has-open', key !== '');
    begin.hidden = key !== '';
    messageSide.hidden = !isMessage;
    if (!isMessage) empty(message);
    opened.open(isMessage ? '' : key);
    const params = new URLSearchParams({ ...asked, offset: String(asked.offset), limit: String(pageSize), since: String(opened.last) });
    for (const state of facets.chosen) params.append('state', state);
    if (key !== '') params.set('open', key);
    if (isDemo) params.set('demo', '');
    unlisten = listen(params, {
      begun: () => tell(isPaused ? 'paused' : 'live', isPaused ? 'paused' : 'good'),
      failed: () => tell('The server does not answer. If you restarted it, open the address that it printed last.', 'bad'),
      told: (data) => isPaused || show(JSON.parse(data)),
      again: connect,
    });
  }

  /** Asks anew, and goes on if it was paused. */
  function again() {
    if (isPaused) setPaused(false);
    else connect();
  }

  /** While somebody types, not at each letter. @type {ReturnType<typeof setTimeout> | undefined} */
  let typing;
  const soon = () => {
    clearTimeout(typing);
    typing = setTimeout(again, 150);
  };

  /** @param {Told} told */
  function show({ at, list, opened: open, skipped, silent = [] }) {
    missing.hidden = silent.length === 0;
    setText(missing, missing.hidden ? '' : `No answer from ${silent.join(', ')}: the list is incomplete.`);
    lastAt = at;
    for (const button of buttons) if (button.lastElementChild !== null) setText(button.lastElementChild, String(/** @type {Record<string, number>} */ (list.counts)[button.dataset['kind'] ?? '']));
    const isEmpty = Object.values(list.counts).every((count) => count === 0);
    demo.hidden = !hasServer || !(isDemo || isEmpty);
    setText(demoText, isDemo ? 'These people are simulated.' : 'Nobody is here yet.');
    setText(demoButton, isDemo ? 'Show your server' : 'Show simulated people');
    showTabs(list.counts.actor);
    const hasOnlyActors = isFirst && list.counts.session === 0 && list.counts.actor > 0;
    isFirst = false;
    if (hasOnlyActors) {
      choose('actor');
      return again();
    }
    const isMessages = asked.kind === 'message';
    facets.show(list.facets);
    if (isMessages) keyed(rows, list.messages, messageKey, messageItem);
    else keyed(rows, list.rows, ({ key: own }) => own, (item) => rowOf(item, () => lastAt));
    for (const row of rows.children) row.classList.toggle('is-open', /** @type {HTMLElement} */ (row).dataset['key'] === key);
    const count = isMessages ? list.messages.length : list.rows.length;
    setText(note, list.matched === 0 ? (asked.q === '' && facets.chosen.size === 0 ? tabs[asked.kind]?.nothing ?? '' : 'No matches.') : [
      `${count === 0 ? 0 : asked.offset + 1} to ${asked.offset + count} of ${list.matched}`,
      list.dropped.messages > 0 && isMessages ? `${list.dropped.messages} older messages dropped` : '',
      list.dropped.unlisted > 0 ? `${list.dropped.unlisted} not listed: too many` : '',
      list.dropped.faults > 0 ? `${list.dropped.faults} lost to a fault of the inspector` : '',
      skipped > 0 ? `${skipped} updates skipped: this page reads too slowly` : '',
    ].filter(Boolean).join(' · '));
    setText(horizon, isMessages ? horizonOf(list) : '');
    earlier.hidden = asked.offset === 0;
    later.hidden = asked.offset + count >= list.matched;
    if (list.message !== undefined) showMessage(list.message);
    else if (open !== undefined) opened.show(open, at);
  }

  /** Hides the tabs that can list nothing: only a program that has Waystate within it has actors of its own.
   *  @param {number} actors how many there are */
  function showTabs(actors) {
    for (const button of buttons) {
      button.hidden = button.dataset['kind'] === 'actor' ? actors === 0 && asked.kind !== 'actor' : !hasServer;
    }
  }

  /** @param {MessageRow | null} row */
  function showMessage(row) {
    keyed(message, [row], (each) => (each === null ? '' : messageKey(each)), messagePanel);
  }

  /** @param {string} kind */
  function choose(kind) {
    asked.kind = kind;
    asked.offset = 0;
    for (const button of buttons) button.setAttribute('aria-pressed', String(button.dataset['kind'] === kind));
    search.placeholder = tabs[kind]?.hint ?? '';
    sort.hidden = kind === 'message';
    facets.chosen.clear();
    facets.show([]);
    empty(rows);
  }

  /** @param {number} by */
  function turn(by) {
    asked.offset = Math.max(0, asked.offset + by);
    again();
  }

  /** While it is paused nothing moves; going on brings what the server still has of the time between.
   *  @param {boolean} wanted */
  function setPaused(wanted) {
    isPaused = wanted;
    pause.setAttribute('aria-pressed', String(wanted));
    pause.textContent = wanted ? 'Resume' : 'Pause';
    if (!wanted) return connect();
    tell('paused', 'paused');
  }

  /** @param {string} wanted the rest of the address */
  function goTo(wanted) {
    const [, kind = '', words = ''] = /^find\/(\w+)\/(.*)$/.exec(wanted) ?? [];
    const isSearch = Object.hasOwn(tabs, kind);
    key = isSearch ? '' : wanted.replace(/^message\/(?=\d+$)/, 'message ');
    if (!isSearch) return;
    choose(kind);
    // States become choices that can be seen and taken back; the rest are words.
    const all = words.split(' ').filter((word) => word !== '');
    const isState = (/** @type {string} */ word) => (kind === 'message' ? word.startsWith('fate:') : /^(stream|presence|route|room|link|peer|component|subscription):/.test(word));
    for (const word of all.filter(isState)) facets.chosen.add(word);
    search.value = asked.q = all.filter((word) => !isState(word)).join(' ');
  }

  /** @param {KeyboardEvent} event */
  const onKey = (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    if (event.key === 'Escape' && key !== '') close();
    if (event.target instanceof Element && /^(input|select|textarea)$/i.test(event.target.tagName)) return;
    if (event.key === 'p') setPaused(!isPaused);
  };

  const ticking = setInterval(() => {
    lastAt += 1000;
    for (const row of rows.children) /** @type {Partial<RowElement>} */ (row).grow?.();
  }, 1000);
  addEventListener('keydown', onKey);
  choose(hasServer ? 'session' : 'actor');
  goTo(part);
  showTabs(0);
  connect();
  return {
    leave: () => {
      unlisten();
      keepRecording();
      clearInterval(ticking);
      clearTimeout(typing);
      removeEventListener('keydown', onKey);
    },
    follow: (next) => {
      goTo(next);
      again();
    },
  };
}
