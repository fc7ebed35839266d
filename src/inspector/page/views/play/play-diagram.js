/** The diagram of a machine that is played: it shows where the machine stands and which transition it took last, and a
 *  transition that is clicked is taken. Not here: the diagram by itself, where a click explains (machine-diagram.js).
 *  @module */
import { h } from '../../shared/dom.js';
import { diagramOf, light } from '../../shared/sheets.js';
import { walkable } from '../../shared/walkable.js';

/** Makes the figure.
 *  @param {string} machine
 *  @param {(id: string) => void} choose told of the state or transition that was clicked */
export function playDiagram(machine, choose) {
  const element = h('figure.diagram', {});
  /** @type {SVGElement | undefined} */
  let drawn;
  let shown = /** @type {readonly [string, string | undefined]} */ (['', undefined]);
  diagramOf(machine).then((found) => {
    if (found === undefined) return element.remove();
    drawn = found;
    walkable(found, choose);
    element.append(found);
    relight();
  });

  function relight() {
    if (drawn === undefined) return;
    const [path, transition] = shown;
    light(drawn, path);
    for (const each of drawn.querySelectorAll('[data-transition]'))
      each.classList.toggle('lit', each.getAttribute('data-transition') === transition);
    reveal(drawn.querySelector(`[data-state="${CSS.escape(path)}"]`));
  }

  /** Scrolls the figure, and nothing around it. @param {Element | null} state */
  function reveal(state) {
    if (state === null) return;
    const [box, room] = [state.getBoundingClientRect(), element.getBoundingClientRect()];
    if (box.left < room.left || box.right > room.right)
      element.scrollLeft += box.left + box.width / 2 - room.left - room.width / 2;
    if (box.top < room.top || box.bottom > room.bottom)
      element.scrollTop += box.top + box.height / 2 - room.top - room.height / 2;
  }

  return {
    element,
    /** @param {string} path where the machine stands
     *  @param {string | undefined} transition */
    show(path, transition) {
      shown = [path, transition];
      relight();
    },
  };
}
