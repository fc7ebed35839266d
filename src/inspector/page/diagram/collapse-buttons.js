/** The buttons that collapse and expand the states of a drawing. @module */
import { svgPart } from '../shared/dom.js';

/** Puts a button on the upper right corner of each state that has others inside.
 *  @param {SVGElement} svg
 *  @param {(state: Element) => void} toggle */
export function addCollapseButtons(svg, toggle) {
  const [inset, radius] = svg.classList.contains('overview') ? [1, 7] : [4, 10];
  for (const state of svg.querySelectorAll(':is(.compound, .parallel):not([data-state="(root)"])')) {
    const box = /** @type {SVGRectElement} */ (state.querySelector('.box'));
    const [x, y] = [box.x.baseVal.value + box.width.baseVal.value - inset, box.y.baseVal.value + inset];
    const isCollapsed = state.classList.contains('collapsed');
    const label = `${isCollapsed ? 'Expand' : 'Collapse'} ${state.getAttribute('data-state')}`;
    const sign = `M${x - radius / 2} ${y}h${radius}${isCollapsed ? `M${x} ${y - radius / 2}v${radius}` : ''}`;
    const parts = [svgPart('circle', { cx: x, cy: y, r: radius }), svgPart('path', { d: sign })];
    const button = svgPart('g', { class: 'toggle', role: 'button', 'aria-label': label }, ...parts);
    button.addEventListener('click', (event) => {
      event.stopPropagation();
      toggle(state);
    });
    state.setAttribute('aria-expanded', String(!isCollapsed));
    state.append(button);
  }
}
