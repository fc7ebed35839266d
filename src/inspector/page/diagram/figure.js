/** The diagram of a machine, wherever the page shows one. It opens as an overview, which the page draws; zooming in
 *  leads to the details, which the server draws. Both have states that collapse, and show the active states and the
 *  last transition. @module */
import { h, setText, svgPart } from '../shared/dom.js';
import { markFailing } from '../shared/failing-marks.js';
import { ownDetails } from '../shared/own.js';
import { canShare, fileName, save } from '../shared/share.js';
import { drawingStyle, drawingText, light, machines, svgOf } from '../shared/sheets.js';
import { addCollapseButtons } from './collapse-buttons.js';
import { drawOverview } from './overview/drawing.js';
import { transitionText } from './overview/shapes.js';
import { viewportOf } from './viewport.js';
import { walkable } from './walkable.js';

/** @import { MachineSheet } from '../../data/sheets.ts' */

/** Shift and an arrow key pan by these pixels. @type {Readonly<Record<string, readonly [number, number]>>} */
const pans = { ArrowLeft: [-80, 0], ArrowRight: [80, 0], ArrowUp: [0, -80], ArrowDown: [0, 80] };
const help = 'Select a state or an event, or zoom in, for all guards and actions.';

/** The machines whose details were open when a save had the view shown anew. @type {Set<string | null>} */
let reopened = new Set();
globalThis.addEventListener?.('machineschange', () => {
  reopened = new Set([...document.querySelectorAll('[data-details]')].map((each) => each.getAttribute('data-details')));
});

/** Makes the figure.
 *  @param {string} machine the name of one of Waystate's, or `own/` and that of the user's
 *  @param {(id: string, merged: readonly string[]) => void} [choose] told of the state or transition that was clicked,
 *  and of all transitions that share its arrow
 *  @param {{ readonly isMain?: boolean }} [options] `isMain`: the page is about this diagram, and explains what is
 *  chosen. The diagram then ends within the window, and takes the focus. */
export function diagramFigure(machine, choose = () => {}, { isMain = false } = {}) {
  /** Whether a state is open, for those that the user has decided. @type {Map<string, boolean>} */
  const choices = new Map();
  let isDetailed = reopened.delete(machine);
  /** @type {MachineSheet | undefined} */
  let sheet;
  /** @type {{ file: () => string, svg: SVGElement, walk: ReturnType<typeof walkable> } | undefined} */
  let drawn;
  /** Marks what is active or chosen. @type {(isRevealed: boolean) => void} */
  let mark = () => {};
  /** Counts the requests, so that a late answer is not shown. */
  let turn = 0;

  const frame = h('figure.diagram', {});
  const viewport = viewportOf(frame, { isMain, setDetailed, onResize: () => isDetailed || load() });
  const status = h('p.hint', { role: 'status' }, 'Drawing…');
  const caption = h('ul.diagram-caption', { 'aria-label': 'Transitions', hidden: isMain });
  const tool = (/** @type {string} */ text, /** @type {string} */ label, /** @type {() => void} */ click) =>
    h('button', { type: 'button', 'aria-label': label, title: label, click }, text);
  const details = tool('Details', 'Details', () => setDetailed(!isDetailed, viewport.stateInFocus()));
  const expand = tool('Expand all', 'Expand all states', () => {
    for (const { path } of sheet?.states ?? []) choices.set(path, true);
    load();
  });
  const tools = h(
    'div.diagram-tools',
    {},
    tool('−', 'Zoom out', viewport.zoomOut),
    tool('+', 'Zoom in', viewport.zoomIn),
    tool('Fit', 'Fit the whole diagram', () => setDetailed(false)),
    details,
    expand,
    tool('Save SVG', 'Save SVG', saveFile),
    h('small', {}, help),
  );
  const element = h('div.diagram-view', { keydown: onKey }, tools, frame, status, caption);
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
        explain(transitions);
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
     *  @param {boolean} isShown whether to scroll to it, and to expand the states that hide it */
    showChosen(id, isShown) {
      mark = (isRevealed) => {
        const isDrawn = drawn?.walk.light(id, isRevealed && id !== '');
        if (isDrawn === false && isRevealed && openAround(id)) load();
      };
      mark(isShown);
    },
  };

  /** @param {boolean} wanted
   *  @param {string} [anchor] as for `load` */
  function setDetailed(wanted, anchor) {
    if (isDetailed === wanted) return;
    isDetailed = wanted;
    load(anchor);
  }

  async function draw() {
    const [style] = await Promise.all([drawingStyle(), isLaidOut(element)]);
    sheet ??= machine.startsWith('own/')
      ? await ownSheet(machine.slice('own/'.length))
      : (await machines()).get(machine);
    if (sheet === undefined) throw new Error('The inspector has no such machine.');
    if (!isDetailed) {
      const svg = drawOverview(sheet, viewport.room(), choices);
      const plain = svg.cloneNode(true);
      return { svg, file: () => fileOf(plain, style) };
    }
    say('Drawing the details…');
    const collapsed = [...choices].flatMap(([id, isOpen]) => (isOpen ? [] : id));
    // Without a server there is only the drawing in which nothing is collapsed.
    const text = await drawingText(machine, collapsed).catch((error) => {
      return machine.startsWith('own/') ? Promise.reject(error) : drawingText(machine);
    });
    return { svg: svgOf(text), file: () => (text.includes('<style>') ? text : fileOf(svgOf(text), style)) };
  }

  /** @param {string} [anchor] the state that is to stay in view */
  async function load(anchor) {
    const mine = (turn += 1);
    if (isDetailed) element.setAttribute('data-details', machine);
    else element.removeAttribute('data-details');
    const next = await draw().catch((/** @type {Error} */ error) => error);
    if (mine !== turn) return;
    if (next instanceof Error) {
      isDetailed = drawn?.svg.classList.contains('overview') === false;
      return say(next.message, 'fault');
    }
    const { svg } = next;
    const { activeElement, body } = document;
    const takesFocus = frame.contains(activeElement) || (isMain && drawn === undefined && activeElement === body);
    const omitted = Number(svg.getAttribute('data-omitted'));
    say(omitted === 0 ? '' : `There is no room for ${omitted} of the arrows. Select a state for all its transitions.`);
    drawn = { ...next, walk: walkable(svg, onChoice) };
    details.setAttribute('aria-pressed', String(isDetailed));
    expand.hidden = svg.querySelector('.collapsed') === null;
    if (!isDetailed || canShare()) addCollapseButtons(svg, toggle);
    markFailing(svg);
    viewport.show(svg);
    const state = svg.querySelector(anchor === undefined ? '.initial' : `[data-state="${CSS.escape(anchor)}"]`);
    viewport.reveal(state, isDetailed);
    mark(anchor === undefined);
    if (takesFocus) drawn.walk.focus(anchor);
  }

  /** @param {string} text */
  function say(text, className = 'hint') {
    Object.assign(status, { className, hidden: text === '' });
    setText(status, text);
  }

  /** @type {typeof choose} */
  function onChoice(id, merged) {
    explain(merged);
    choose(id, merged);
  }

  /** Lists transitions below the diagram. @param {readonly string[]} ids theirs, or those of their states */
  function explain(ids) {
    const listed = isMain
      ? []
      : sheet?.transitions.filter(({ id, source }) => ids.includes(id) || ids.includes(source));
    caption.replaceChildren(...(listed ?? []).map((each) => h('li', {}, transitionText(each))));
  }

  /** Opens the states around a state or a transition, and tells whether any was not open. @param {string} id */
  function openAround(id) {
    const inner = sheet?.transitions.find((each) => each.id === id)?.source ?? id;
    const around = sheet?.states.filter(({ path }) => inner.startsWith(`${path}.`) && !choices.get(path)) ?? [];
    for (const { path } of around) choices.set(path, true);
    return around.length > 0;
  }

  /** @param {Element} state */
  function toggle(state) {
    const id = state.getAttribute('data-state') ?? '';
    openAround(id);
    choices.set(id, state.classList.contains('collapsed'));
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
    else if (key === '0') setDetailed(false);
    else if (key.toLowerCase() === 'c' && state !== null) toggle(state);
    else return;
    event.preventDefault();
  }

  function saveFile() {
    if (drawn !== undefined) save(`${fileName(machine.replace(/^own\//, ''))}.svg`, drawn.file(), 'image/svg+xml');
  }
}

/** @param {string} name of a user's machine
 *  @throws (rejects) Error that says why it can't be shown */
async function ownSheet(name) {
  const { sheet, outline } = (await ownDetails(name)) ?? {};
  if (outline !== undefined && 'problem' in outline) throw new Error(outline.problem);
  return sheet;
}

/** A drawing as a file that carries its style. @type {(svg: Node, style: CSSStyleSheet | null) => string} */
function fileOf(svg, style) {
  const copy = /** @type {Element} */ (svg.cloneNode(true));
  copy.prepend(svgPart('style', {}, [...(style?.cssRules ?? [])].map(({ cssText }) => cssText).join('\n')));
  return `${new XMLSerializer().serializeToString(copy)}\n`;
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
