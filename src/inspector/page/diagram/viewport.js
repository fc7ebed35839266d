/** Pans and zooms a drawing. The frame scrolls as any element does, so scroll bars, touch and the browser's scrolling
 *  to the focus all work; zooming changes the size of the drawing. An overview has one size: zooming
 *  into it asks for the details, and zooming out of those for the overview. @module */
import { LEAST_SCALE } from './overview/layout.js';

const zoom = { most: 3, step: 1.25, mostOfOverview: 1.25 };
/** However little of the window is left, an overview gets this many pixels of height. */
const LEAST_HEIGHT = 300;
/** A mouse that moves less than this many pixels has clicked. */
const clickDistance = 4;

/** Lets the mouse drag and zoom what is in a frame.
 *  @param {HTMLElement} frame has the drawing as its only child
 *  @param {{
 *    isMain: boolean, setDetailed: (isDetailed: boolean, anchor?: string) => void, onResize: () => void,
 *  }} figure `isMain`: an overview is to end within the window. `onResize` is told of a new width. */
export function viewportOf(frame, { isMain, setDetailed, onResize }) {
  let scale = 1;
  /** The width for which the last overview was made. */
  let width = 0;
  const isOverview = () => drawing()?.classList.contains('overview') !== false;
  const drawing = () => frame.querySelector('svg');
  const size = () => drawing()?.viewBox.baseVal ?? { width: 1, height: 1 };

  frame.addEventListener('wheel', onWheel, { passive: false });
  frame.addEventListener('pointerdown', drag);
  new ResizeObserver(() => {
    if (drawing() === null || frame.offsetWidth === 0) return;
    // A scroll bar that comes and goes with the drawing must not make it change for ever.
    if (frame.offsetWidth < width || frame.offsetWidth > width + 24) requestAnimationFrame(onResize);
  }).observe(frame);

  /** A pinch on a touchpad arrives as a wheel with Ctrl. @param {WheelEvent} event */
  function onWheel(event) {
    if (!event.ctrlKey && !event.metaKey) return;
    event.preventDefault();
    const factor = Math.exp(-Math.max(-30, Math.min(30, event.deltaY)) / 130);
    zoomTo(scale * factor, [event.clientX, event.clientY]);
  }

  /** @param {PointerEvent} down */
  function drag(down) {
    const isOnScrollBar =
      down.target === frame && (down.offsetX > frame.clientWidth || down.offsetY > frame.clientHeight);
    if (down.pointerType !== 'mouse' || down.button !== 0 || isOnScrollBar) return;
    const [left, top] = [frame.scrollLeft + down.clientX, frame.scrollTop + down.clientY];
    const dragging = new AbortController();
    const { signal } = dragging;
    const move = (/** @type {PointerEvent} */ { clientX, clientY }) => {
      // The captured pointer's click goes to the frame, so that a drag chooses nothing.
      if (Math.hypot(clientX - down.clientX, clientY - down.clientY) > clickDistance)
        frame.setPointerCapture(down.pointerId);
      if (frame.hasPointerCapture(down.pointerId)) frame.scrollTo(left - clientX, top - clientY);
    };
    addEventListener('pointermove', move, { signal });
    for (const end of ['pointerup', 'pointercancel']) addEventListener(end, () => dragging.abort(), { signal });
  }

  /** @param {number} wanted
   *  @param {readonly [number, number]} [fixed] the point of the window that stays; the frame's middle unless given */
  function zoomTo(wanted, fixed) {
    const svg = drawing();
    if (svg === null || wanted === scale) return;
    if (isOverview()) return setDetailed(wanted > scale, stateInFocus(fixed));
    const least = Math.min(1, fittingScale());
    if (wanted < scale && scale <= least) return setDetailed(false);
    const room = frame.getBoundingClientRect();
    const [x, y] = fixed ?? [room.left + room.width / 2, room.top + room.height / 2];
    const before = svg.getBoundingClientRect();
    resize(svg, Math.max(least, Math.min(zoom.most, wanted)));
    const after = svg.getBoundingClientRect();
    frame.scrollBy(
      after.left + ((x - before.left) / before.width) * after.width - x,
      after.top + ((y - before.top) / before.height) * after.height - y,
    );
  }

  /** @type {(svg: SVGElement, wanted: number) => void} */
  function resize(svg, wanted) {
    scale = wanted;
    svg.style.width = `${size().width * scale}px`;
    svg.style.height = `${size().height * scale}px`;
  }

  /** The pixels that a drawing has. Inside an element with `data-grows`, an overview may take more height. */
  function room() {
    const { top, width } = frame.getBoundingClientRect();
    const left = isMain ? Math.max(LEAST_HEIGHT, innerHeight - top - scrollY - 8) : Infinity;
    const most = parseFloat(getComputedStyle(frame).maxHeight);
    const height = Math.min(left, most || (isMain ? Infinity : 600)) - 4;
    return { width: width - 4, height, mostHeight: frame.closest('[data-grows]') ? Infinity : height };
  }

  const fittingScale = () => Math.min(room().width / size().width, room().height / size().height);

  /** The id of the state that is nearest to a point of the window, or else has the focus or is lit.
   *  @param {readonly [number, number]} [point] */
  function stateInFocus(point) {
    const distance = (/** @type {Element} */ name) => {
      const { x, y, width, height } = name.getBoundingClientRect();
      return Math.hypot(x + width / 2 - (point?.[0] ?? 0), y + height / 2 - (point?.[1] ?? 0));
    };
    const nearest = point && [...frame.querySelectorAll('.name')].sort((a, b) => distance(a) - distance(b))[0];
    const part = (nearest ?? frame.querySelector(':focus') ?? frame.querySelector('.lit'))?.closest('.state, .edge');
    return part?.getAttribute('data-state') ?? part?.getAttribute('data-from') ?? undefined;
  }

  return {
    zoomIn: () => zoomTo(scale * zoom.step),
    zoomOut: () => zoomTo(scale / zoom.step),
    room,
    stateInFocus,
    /** Shows an overview as large as it fits, and details at their own size or at that of the last ones.
     *  @param {SVGElement} svg */
    show(svg) {
      const last = isOverview() ? 1 : scale;
      width = frame.offsetWidth;
      frame.replaceChildren(svg);
      resize(svg, isOverview() ? Math.max(LEAST_SCALE, Math.min(zoom.mostOfOverview, fittingScale())) : last);
    },
    /** @param {number} x
     *  @param {number} y */
    pan: (x, y) => frame.scrollBy(x, y),
    /** Scrolls the frame, and nothing around it, if a part is out of sight.
     *  @param {Element | null | undefined} part
     *  @param {boolean} [isCentred] also if it is in sight */
    reveal(part, isCentred = false) {
      if (part === null || part === undefined) return;
      const box = (part.querySelector(':scope > .name') ?? part).getBoundingClientRect();
      const room = frame.getBoundingClientRect();
      if (isCentred || box.left < room.left || box.right > room.right) {
        frame.scrollLeft += box.left + box.width / 2 - room.left - room.width / 2;
      }
      if (isCentred || box.top < room.top || box.bottom > room.bottom - 30) {
        frame.scrollTop += box.top + box.height / 2 - room.top - room.height / 2;
      }
    },
  };
}
