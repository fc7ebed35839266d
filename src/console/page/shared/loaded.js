/** A part of a view that shows an answer of the server, with its states: loading, shown and failed. @module */
import { h } from '/inspector/shared/dom.js';

/** @import { Child } from '/inspector/shared/dom.js' */

/** A forgotten tab must not keep its session from expiring. */
export const refreshMinutes = 15;

/** @param {unknown} error */
export const messageOf = (error) => (error instanceof Error ? error.message : String(error));

/** @param {unknown} error
 *  @param {() => void} retry */
export const failure = (error, retry) =>
  h(
    'p.callout.is-bad',
    { role: 'alert' },
    h('span', {}, messageOf(error)),
    h('button', { type: 'button', click: retry }, 'Try again'),
  );

/** Loads at once, and again at each {@link reload}. The old content stays until the new one has come.
 *  @template T
 *  @param {() => Promise<T>} load
 *  @param {(answer: T) => readonly Child[]} render
 *  @param {number} [refreshMs] also loads this often, for {@link refreshMinutes} after each of those */
export function loaded(load, render, refreshMs) {
  const element = h('div.loaded', { tabindex: -1, reload: restart }, h('p.empty', {}, 'Loading…'));
  /** Counts the requests, so that a late answer does not replace a newer one. */
  let turn = 0;
  let shown = '';
  let refreshUntil = 0;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;

  function restart() {
    refreshUntil = Date.now() + refreshMinutes * 60_000;
    void update();
  }

  async function update() {
    const mine = (turn += 1);
    clearTimeout(timer);
    element.ariaBusy = 'true';
    try {
      const answer = await load();
      if (mine === turn) replace(JSON.stringify([answer, minuteNow()]), () => render(answer));
    } catch (error) {
      if (mine === turn) replace(messageOf(error), () => [failure(error, () => reload())]);
    }
    if (mine !== turn) return;
    element.ariaBusy = 'false';
    if (refreshMs !== undefined) timer = setTimeout(refresh, refreshMs);
  }

  function refresh() {
    if (element.isConnected && Date.now() < refreshUntil) void update();
  }

  /** Keeps the focus on the control of the same name, or else in this part.
   *  @param {string} key the content is left alone while this stays the same
   *  @param {() => readonly Child[]} content */
  function replace(key, content) {
    if (key === shown) return;
    const focused = element.contains(document.activeElement) ? nameOf(document.activeElement) : undefined;
    element.replaceChildren(...h('div', {}, ...content()).childNodes);
    shown = key;
    if (focused === undefined) return;
    const controls = /** @type {HTMLElement[]} */ ([...element.querySelectorAll('a, button:enabled, summary')]);
    (controls.find((control) => nameOf(control) === focused) ?? element).focus({ preventScroll: true });
  }

  restart();
  return element;
}

/** Times such as `5 minutes ago` change although the answer does not. */
const minuteNow = () => Math.floor(Date.now() / 60_000);

/** @param {Element | null} control */
const nameOf = (control) => control?.ariaLabel ?? control?.textContent;

/** Loads parts anew.
 *  @param {Iterable<Element>} [parts] all of the view unless given */
export function reload(parts = document.querySelectorAll('.loaded')) {
  for (const part of parts) part.dispatchEvent(new Event('reload'));
}

export const reloadButton = () => h('button', { type: 'button', click: () => reload() }, 'Refresh');
