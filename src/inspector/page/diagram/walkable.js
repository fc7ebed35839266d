/** A diagram that is walked through: one stop for Tab, from state to transition by the arrows as they lie, and Enter or
 *  a click to choose. @module */

const parts = '[data-state], [data-transition]';

/** @param {Element} part */
const idOf = (part) => part.getAttribute('data-transition') ?? part.getAttribute('data-state') ?? '';

/** An arrow of an overview stands for all its transitions. @param {Element} part */
const mergedWith = (part) => [...(part.closest('.overview .edge')?.querySelectorAll(parts) ?? [part])].map(idOf);

/** A button's name begins with the text that it shows, so that it can be chosen by voice (WCAG 2.5.3).
 *  @param {Element} part */
function nameOf(part) {
  const title = part.querySelector(':scope > title')?.textContent ?? idOf(part);
  const texts = part.hasAttribute('data-transition') ? [...part.querySelectorAll('text')] : [];
  return texts.length === 0 ? title : `${texts.map(({ textContent }) => textContent).join(' ')}. ${title}`;
}

/** Makes a diagram so.
 *  @param {SVGElement} diagram
 *  @param {(id: string, merged: readonly string[]) => void} choose told what was chosen, and all that it stands for */
export function walkable(diagram, choose) {
  const all = /** @type {SVGElement[]} */ ([...diagram.querySelectorAll(parts)]);
  for (const part of all) {
    part.setAttribute('aria-label', nameOf(part));
    part.setAttribute('role', part.hasAttribute('data-transition') ? 'button' : 'group');
    part.setAttribute('tabindex', '-1');
  }
  all[0]?.setAttribute('tabindex', '0');

  /** @param {SVGElement | undefined} part */
  const stopAt = (part) => {
    if (part === undefined) return;
    for (const each of all) each.setAttribute('tabindex', each === part ? '0' : '-1');
  };
  diagram.addEventListener('click', ({ target }) => {
    const part = target instanceof Element ? target.closest(`${parts}, [data-names]`) : null;
    if (part === null) return;
    const named = JSON.parse(part.getAttribute('data-names') ?? 'null');
    choose(named?.[0] ?? idOf(part), named ?? mergedWith(part));
  });
  diagram.addEventListener('focusin', ({ target }) => stopAt(all.find((part) => part === target)));
  diagram.addEventListener('keydown', (event) => {
    const from = all.find((part) => part === document.activeElement);
    if (from === undefined || event.ctrlKey || event.metaKey || event.altKey || event.shiftKey) return;
    if (event.key === 'Enter' || event.key === ' ') choose(idOf(from), mergedWith(from));
    else if (event.key.startsWith('Arrow')) nearest(from, all, event.key)?.focus();
    else return;
    event.preventDefault();
  });

  return {
    /** @param {string} [id] of the part that gets the focus; by default the stop for Tab */
    focus(id) {
      stopAt(all.find((part) => idOf(part) === id));
      all.find((part) => part.getAttribute('tabindex') === '0')?.focus({ preventScroll: true });
    },
    /** Lights what is chosen, with the arrows that leave it, and tells whether it is in the diagram.
     *  @param {string} id
     *  @param {boolean} isShown whether the diagram is to be scrolled to it */
    light(id, isShown) {
      for (const part of all) part.classList.toggle('lit', idOf(part) === id);
      for (const edge of diagram.querySelectorAll('.edge'))
        edge.classList.toggle('outgoing', edge.getAttribute('data-from') === id);
      const part = all.find((each) => idOf(each) === id);
      stopAt(part);
      if (isShown)
        (part?.querySelector(':scope > .name') ?? part)?.scrollIntoView({ block: 'nearest', inline: 'nearest' });
      return part !== undefined;
    },
  };
}

/** What lies nearest in a direction; what lies aside counts as farther.
 *  @param {SVGElement} from
 *  @param {readonly SVGElement[]} all
 *  @param {string} key */
function nearest(from, all, key) {
  const [x, y] = middleOf(from);
  const isAcross = key === 'ArrowLeft' || key === 'ArrowRight';
  const sign = key === 'ArrowRight' || key === 'ArrowDown' ? 1 : -1;
  let best = Infinity;
  /** @type {SVGElement | undefined} */
  let found;
  for (const part of all) {
    const [otherX, otherY] = middleOf(part);
    const along = sign * (isAcross ? otherX - x : otherY - y);
    const far = along + 2 * Math.abs(isAcross ? otherY - y : otherX - x);
    if (part === from || along <= 1 || far >= best) continue;
    best = far;
    found = part;
  }
  return found;
}

/** Where a part is: a state by its name, since others may lie inside of it.
 *  @param {SVGElement} part
 *  @returns {readonly [number, number]} */
function middleOf(part) {
  const { left, top, width, height } = (part.querySelector(':scope > .name') ?? part).getBoundingClientRect();
  return [left + width / 2, top + height / 2];
}
