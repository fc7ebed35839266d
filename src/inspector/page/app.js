/** Which view is shown: the part of the address behind `#` says it, so that each can be linked to. A view is loaded
 *  when it is first looked at. @module */
import { decoded } from './shared/address.js';
import { h } from './shared/dom.js';
import { onClick } from './shared/double-click.js';
import { onListKey } from './shared/keys.js';

/** @import { Citation } from './shared/citation.js' */
/** @import { Shown, Tell, View } from './shared/view.js' */

/** By the first part of the address. @type {Readonly<Record<string, () => Promise<View>>>} */
const views = {
  guarantees: async () => (await import('./views/guarantees/guarantees.js')).showGuarantees,
  chat: async () => (await import('./views/chat/chat.js')).showChat,
  live: async () => (await import('./views/live/live.js')).showLive,
  cluster: async () => (await import('./views/cluster.js')).showCluster,
  why: async () => (await import('./views/why.js')).showWhy,
  machines: async () => (await import('./views/machines/machines.js')).showMachines,
  theorems: async () => (await import('./views/theorems/theorems.js')).showTheorems,
  conformance: async () => (await import('./views/conformance.js')).showConformance,
  play: async () => (await import('./views/play/play.js')).showPlay,
  traces: async () => (await import('./views/traces/traces.js')).showTraces,
};

/** Whether there is a server to look at; its first line tells the page. */
const hasLive = document.documentElement.dataset['live'] !== 'none';
const hasOwn = document.documentElement.dataset['own'] !== undefined;
/** A trace that was shared as one file has no code to play with. */
const isTrace = document.documentElement.dataset['shared'] === 'trace';
const hasChat = document.documentElement.dataset['chat'] !== undefined;
const firstView = hasChat ? 'chat' : hasLive ? 'live' : hasOwn || isTrace ? 'machines' : 'guarantees';
const main = /** @type {HTMLElement} */ (document.getElementById('main'));
const status = /** @type {HTMLElement} */ (document.getElementById('status'));
let name = '';
/** @type {Shown} */
let shown = {};
/** Counts the views that were asked for: one that comes late is not shown. */
let turn = 0;

/** @type {Tell} */
const tell = (text, tone = '') => {
  status.textContent = text;
  status.dataset['tone'] = tone;
};

async function show() {
  const [, wanted = '', ...rest] = location.hash.split('/');
  const next = Object.hasOwn(views, wanted) ? wanted : firstView;
  // Play reads its run itself (play-address.js).
  const part = decoded(rest.join('/').replace(/\?run=.*/, ''));
  if (next === name && shown.follow !== undefined) return shown.follow(part);
  turn += 1;
  const mine = turn;
  const view = await views[next]?.();
  if (mine !== turn || view === undefined) return;
  shown.leave?.();
  for (const link of document.querySelectorAll('[data-view]')) {
    if (link.getAttribute('data-view') === next) link.setAttribute('aria-current', 'page');
    else link.removeAttribute('aria-current');
  }
  tell('');
  main.replaceChildren();
  name = next;
  shown = view(main, part, tell);
}

addEventListener('hashchange', show);
// As an address, the link's target would leave the view.
document.querySelector('.skip')?.addEventListener('click', (event) => {
  event.preventDefault();
  main.focus();
});
addEventListener('click', onClick, { capture: true });
addEventListener('keydown', (event) => onListKey(event, main));
// A section that is cited opens at the side, whatever the view.
addEventListener('cite', async (event) => (await import('./shared/sections.js')).openSection(/** @type {CustomEvent<Citation>} */ (event).detail));
addEventListener('error', (event) => main.prepend(h('p.fault', {}, `The page has failed: ${event.message}`)));
addEventListener('unhandledrejection', (event) => main.prepend(h('p.fault', {}, `The page has failed: ${event.reason}`)));
if (hasOwn) import('./shared/own.js').then(({ ownList }) => ownList());
addEventListener('machineschange', () => {
  name = '';
  show();
});
if ('watched' in document.documentElement.dataset) await (await import('./shared/checkout.js')).followCheckout();
show();
