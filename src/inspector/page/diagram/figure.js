/** The diagram of a machine, wherever the page shows one: with pan and zoom, states that collapse, the active states
 *  and the last transition, and a button that saves it. Not here: the drawing, which the server makes. @module */
import { h, setText } from '../shared/dom.js';
import { canShare, fileName, save } from '../shared/share.js';
import { drawingText, light, svgOf } from '../shared/sheets.js';
import { viewportOf } from './viewport.js';
import { walkable } from './walkable.js';

/** Shift and an arrow key pan by these pixels. @type {Readonly<Record<string, readonly [number, number]>>} */
const pans = { ArrowLeft: [-80, 0], ArrowRight: [80, 0], ArrowUp: [0, -80], ArrowDown: [0, 80] };
const help = 'Drag or Shift+arrows: pan. Ctrl+wheel, + or −: zoom. 0: fit. Arrows: move. C: collapse a state.';

/** Makes the figure.
 *  @param {string} machine the name of one of Waystate's, or `own/` and that of the user's
 *  @param {(id: string) => void} [choose] told of the state or transition that was clicked
 *  @param {{ readonly isFitted?: boolean }} [options] `isFitted`: it opens with all of the machine in view, and with
 *  the focus */
export function diagramFigure(machine, choose = () => {}, { isFitted = false } = {}) {
  /** @type {Set<string>} */
  const collapsed = new Set();
  /** What the server has chosen for the first drawing stays for the next. */
  let arrangement = '';
  /** The drawing as a file, and in the page. @type {{ text: string, svg: SVGElement, walk: Walk } | undefined} */
  let drawn;
  /** @typedef {ReturnType<typeof walkable>} Walk */
  /** Marks what is active or chosen. @type {(isRevealed: boolean) => void} */
  let mark = () => {};
  /** Counts the requests, so that a late answer is not shown. */
  let turn = 0;

  const frame = h('figure.diagram', {});
  const viewport = viewportOf(frame);
  const status = h('p.hint', { role: 'status' }, 'Drawing…');
  const tool = (/** @type {string} */ text, /** @type {string} */ label, /** @type {() => void} */ click) =>
    h('button', { type: 'button', 'aria-label': label, title: label, click }, text);
  const expand = tool('Expand all', 'Expand all states', () => {
    collapsed.clear();
    load().then(viewport.fit);
  });
  const tools = h(
    'div.diagram-tools',
    { hidden: true },
    tool('−', 'Zoom out', viewport.zoomOut),
    tool('+', 'Zoom in', viewport.zoomIn),
    tool('Fit', 'Fit the whole diagram', viewport.fit),
    expand,
    tool('Save SVG', 'Save SVG', saveFile),
    h('small', {}, help),
  );
  const element = h('div.diagram-view', { keydown: onKey }, tools, status, frame);
  load();

  return {
    element,
    /** Shows where a running machine is.
     *  @param {string} path its active states
     *  @param {readonly string[]} transitions the ids of those that it took last */
    showActive(path, transitions) {
      mark = (isRevealed) => {
        if (drawn === undefined) return;
        light(drawn.svg, path);
        for (const each of drawn.svg.querySelectorAll('[data-transition]')) {
          each.classList.toggle('lit', transitions.includes(each.getAttribute('data-transition') ?? ''));
        }
        // The frame stays where it is while somebody explores it.
        const isExplored = frame.matches(':hover') && frame.hasAttribute('data-is-live');
        if (isRevealed && !isExplored) viewport.reveal(drawn.svg.querySelector('.state.lit, .collapsed.around'));
      };
      mark(true);
    },
    /** Leaves the frame alone while the pointer is on it, for a machine that moves by itself. */
    setLive: () => frame.toggleAttribute('data-is-live', true),
    /** Lights one state or transition.
     *  @param {string} id
     *  @param {boolean} isShown whether to scroll to it */
    showChosen(id, isShown) {
      mark = (isRevealed) => drawn?.walk.light(id, isRevealed && id !== '');
      mark(isShown);
    },
  };

  /** @param {string} [toggled] the state that was collapsed or expanded */
  async function load(toggled) {
    const mine = (turn += 1);
    const isFitting = isFitted && drawn === undefined;
    if (isFitting) await isLaidOut(element);
    const options = isFitting ? { fit: viewport.room() } : { arrangement };
    const text = await drawingText(machine, [...collapsed], options).catch((/** @type {Error} */ error) => error);
    if (mine !== turn) return;
    status.hidden = typeof text === 'string';
    if (typeof text !== 'string') {
      status.className = 'fault';
      return setText(status, text.message);
    }
    const svg = svgOf(text);
    drawn = { text, svg, walk: walkable(svg, choose) };
    arrangement = svg.getAttribute('data-arrangement') ?? '';
    for (const state of svg.querySelectorAll('.collapsed')) collapsed.add(state.getAttribute('data-state') ?? '');
    expand.hidden = collapsed.size === 0;
    if (canShare()) for (const state of svg.querySelectorAll('.compound, .parallel')) addToggle(state);
    frame.replaceChildren(svg);
    tools.hidden = false;
    await isLaidOut(frame);
    if (isFitting) viewport.fit();
    else viewport.adopt();
    if (isFitting && document.activeElement === document.body) drawn.walk.focus();
    if (toggled === undefined) viewport.reveal(svg.querySelector('.initial'));
    mark(toggled === undefined);
    const state = toggled === undefined ? null : svg.querySelector(`[data-state="${CSS.escape(toggled)}"]`);
    if (state instanceof SVGElement) state.focus({ preventScroll: true });
    viewport.reveal(state);
  }

  /** Puts a button on the upper right corner of a state that has others inside.
   *  @param {Element} state */
  function addToggle(state) {
    const id = state.getAttribute('data-state') ?? '';
    const box = /** @type {SVGRectElement} */ (state.querySelector('.box'));
    const [x, y] = [box.x.baseVal.value + box.width.baseVal.value - 4, box.y.baseVal.value + 4];
    const isCollapsed = state.classList.contains('collapsed');
    const button = svgPart('g', {
      class: 'toggle',
      role: 'button',
      'aria-label': `${isCollapsed ? 'Expand' : 'Collapse'} ${id}`,
    });
    button.append(
      svgPart('circle', { cx: x, cy: y, r: 10 }),
      svgPart('path', { d: `M${x - 5} ${y}h10${isCollapsed ? `M${x} ${y - 5}v10` : ''}` }),
    );
    button.addEventListener('click', (event) => {
      event.stopPropagation();
      toggle(id);
    });
    state.setAttribute('aria-expanded', String(!isCollapsed));
    state.append(button);
  }

  /** @param {string} id */
  function toggle(id) {
    if (!collapsed.delete(id)) collapsed.add(id);
    load(id);
  }

  /** @param {KeyboardEvent} event */
  function onKey(event) {
    const { key, target } = event;
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const pan = event.shiftKey ? pans[key] : undefined;
    const state = target instanceof Element ? target.closest('[aria-expanded][data-state]') : null;
    if (pan !== undefined) viewport.pan(...pan);
    else if (key === '+' || key === '=') viewport.zoomIn();
    else if (key === '-') viewport.zoomOut();
    else if (key === '0') viewport.fit();
    else if (key.toLowerCase() === 'c' && state !== null) toggle(state.getAttribute('data-state') ?? '');
    else return;
    event.preventDefault();
  }

  function saveFile() {
    if (drawn !== undefined) save(`${fileName(machine.replace(/^own\//, ''))}.svg`, drawn.text, 'image/svg+xml');
  }
}

/** @param {string} name
 *  @param {Readonly<Record<string, string | number>>} attributes */
function svgPart(name, attributes) {
  const part = document.createElementNS('http://www.w3.org/2000/svg', name);
  for (const [key, value] of Object.entries(attributes)) part.setAttribute(key, String(value));
  return part;
}

/** Resolves when an element is in the page and has a width.
 *  @param {HTMLElement} element
 *  @returns {Promise<void> | undefined} */
function isLaidOut(element) {
  if (element.offsetWidth > 0) return undefined;
  return new Promise((resolve) => {
    const observer = new ResizeObserver(() => {
      if (element.offsetWidth === 0) return;
      observer.disconnect();
      resolve();
    });
    observer.observe(element);
  });
}
