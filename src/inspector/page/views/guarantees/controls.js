/** The controls of the view Guarantees: a choice of one among a few, and the steps. @module */
import { h, keyed, setText } from '../../shared/dom.js';

/** A row of buttons, of which at most one is pressed.
 *  @template {string} Value
 *  @param {string} label
 *  @param {readonly (readonly [Value, string])[]} options each with its title
 *  @param {(value: Value) => unknown} choose */
export function choice(label, options, choose) {
  const buttons = options.map(([value, title]) =>
    h('button', { type: 'button', value, click: () => choose(value) }, title),
  );
  return {
    element: h('div.tabs', { role: 'group', 'aria-label': label }, ...buttons),
    /** @param {Value | undefined} chosen */
    show(chosen) {
      for (const button of buttons) button.setAttribute('aria-pressed', String(button.value === chosen));
    },
  };
}

/** The steps in a row, with buttons and keys to go through them.
 *  @param {(at: number) => void} go
 *  @param {AbortSignal} signal ends the listening for keys */
export function stepBar(go, signal) {
  let [current, last] = [0, 0];
  const back = h('button', { type: 'button', title: '←', click: () => go(Math.max(0, current - 1)) }, 'Back');
  const next = h('button.primary', { type: 'button', click: () => go(current === last ? 0 : current + 1) });
  const list = h('ol', { 'aria-label': 'Steps' });
  document.addEventListener('keydown', press, { signal });
  new ResizeObserver(reveal).observe(list);
  return {
    element: h('div.guarantees-steps', {}, back, next, list),
    /** @param {readonly { readonly label: string, readonly mark: string }[]} steps `mark` says what goes wrong in one
     *  @param {number} at */
    show(steps, at) {
      [current, last] = [at, steps.length - 1];
      // A disabled button would lose the focus.
      back.setAttribute('aria-disabled', String(at === 0));
      setText(next, at === last ? 'Start again' : 'Next step');
      const items = steps.map((step, index) => ({ ...step, index }));
      keyed(list, items, ({ index }) => String(index), itemOf);
      reveal();
    },
  };

  /** @param {{ readonly index: number }} step */
  function itemOf({ index }) {
    const button = h('button', { type: 'button', click: () => go(index) });
    return Object.assign(h('li', {}, button), {
      /** @param {{ readonly label: string, readonly mark: string }} step */
      update({ label, mark }) {
        button.replaceChildren(h('b', {}, index), h('span', {}, label, ' ', h('em', {}, mark)));
        button.title = label;
        button.setAttribute('aria-current', index === current ? 'step' : 'false');
        button.classList.toggle('is-ahead', index > current);
      },
    });
  }

  /** Scrolls the row, and not the page. */
  function reveal() {
    const item = list.children[current];
    if (item instanceof HTMLElement) list.scrollLeft = item.offsetLeft - (list.clientWidth - item.offsetWidth) / 2;
  }

  /** @param {KeyboardEvent} event */
  function press(event) {
    const wanted = { ArrowLeft: current - 1, ArrowRight: current + 1, Home: 0, End: last }[event.key];
    if (wanted === undefined || event.ctrlKey || event.metaKey || event.altKey || !list.isConnected) return;
    if (event.target instanceof Element && event.target.matches('[type=radio]')) return;
    event.preventDefault();
    if (wanted >= 0 && wanted <= last) go(wanted);
  }
}
