/** Pans and zooms a drawing. The frame scrolls as any element does, so scroll bars, touch and the browser's scrolling
 *  to the focus all work; zooming changes the size of the drawing. @module */

const zoom = { least: 0.05, most: 3, step: 1.25, legible: 0.7 };
/** A mouse that moves less than this many pixels has clicked. */
const clickDistance = 4;

/** Lets the mouse drag and zoom what is in a frame.
 *  @param {HTMLElement} frame has the drawing as its only child */
export function viewportOf(frame) {
  /** Undefined until the first drawing has been measured. @type {number | undefined} */
  let scale;
  const drawing = () => frame.querySelector('svg');
  const size = () => drawing()?.viewBox.baseVal ?? { width: 1, height: 1 };

  frame.addEventListener('wheel', onWheel, { passive: false });
  frame.addEventListener('pointerdown', drag);

  /** A pinch on a touchpad arrives as a wheel with Ctrl. @param {WheelEvent} event */
  function onWheel(event) {
    if (!event.ctrlKey && !event.metaKey) return;
    event.preventDefault();
    const factor = Math.exp(-Math.max(-30, Math.min(30, event.deltaY)) / 130);
    zoomTo((scale ?? 1) * factor, [event.clientX, event.clientY]);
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
    if (svg === null) return;
    const room = frame.getBoundingClientRect();
    const [x, y] = fixed ?? [room.left + room.width / 2, room.top + room.height / 2];
    const before = svg.getBoundingClientRect();
    scale = Math.max(Math.min(zoom.least, whole()), Math.min(zoom.most, wanted));
    svg.style.width = `${Math.floor(size().width * scale)}px`;
    svg.style.height = `${Math.floor(size().height * scale)}px`;
    const after = svg.getBoundingClientRect();
    frame.scrollBy(
      after.left + ((x - before.left) / before.width) * after.width - x,
      after.top + ((y - before.top) / before.height) * after.height - y,
    );
  }

  /** The scale at which all of the drawing is in the frame. */
  function whole() {
    const height = parseFloat(getComputedStyle(frame).maxHeight) || Infinity;
    return Math.min(1, (frame.offsetWidth - 4) / size().width, (height - 4) / size().height);
  }

  return {
    zoomIn: () => zoomTo((scale ?? 1) * zoom.step),
    zoomOut: () => zoomTo((scale ?? 1) / zoom.step),
    fit: () => zoomTo(whole()),
    /** The pixels that a drawing has, as `WIDTHxHEIGHT`. They are rounded, so that drawings can be used again. */
    room() {
      const pixels = [frame.parentElement?.offsetWidth ?? 0, parseFloat(getComputedStyle(frame).maxHeight) || 600];
      return pixels.map((each) => Math.max(50, each - (each % 50))).join('x');
    },
    /** Sizes a new drawing as the last one was, and the first so that it fits if it can be read then. */
    adopt() {
      const { scrollLeft, scrollTop } = frame;
      const wide = Math.max(zoom.legible, Math.min(1, (frame.offsetWidth - 20) / size().width));
      zoomTo(scale ?? (whole() >= zoom.legible ? whole() : wide));
      frame.scrollTo(scrollLeft, scrollTop);
    },
    /** @param {number} x
     *  @param {number} y */
    pan: (x, y) => frame.scrollBy(x, y),
    /** Scrolls the frame, and nothing around it, if a part is out of sight.
     *  @param {Element | null | undefined} part */
    reveal(part) {
      if (part === null || part === undefined) return;
      const box = (part.querySelector(':scope > .name') ?? part).getBoundingClientRect();
      const room = frame.getBoundingClientRect();
      if (box.left < room.left || box.right > room.right) {
        frame.scrollLeft += box.left + box.width / 2 - room.left - room.width / 2;
      }
      if (box.top < room.top || box.bottom > room.bottom - 30) {
        frame.scrollTop += box.top + box.height / 2 - room.top - room.height / 2;
      }
    },
  };
}
