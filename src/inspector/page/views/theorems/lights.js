/** The status of the theorems that are monitored on the server while it runs: `#/theorems/live`. Not here: what is
 *  watched (src/monitors). @module */
import { cites, clock, h } from '../../shared/dom.js';

/** @typedef {{ readonly name: string, readonly statement: string, readonly spec: readonly string[], readonly premises:
 *  number, readonly violations: number }} Light */
/** @typedef {{ readonly theorem: string, readonly sentence: string, readonly at: number, readonly steps: readonly
 *  string[] }} Violation */

const everyMs = 1_000;
const times = (/** @type {number} */ count) => (count === 1 ? 'once' : `${count.toLocaleString('en-US')} times`);

/** Makes the page, which polls as long as it is shown. */
export function lightsPage() {
  const list = h('ul.lights', { 'aria-live': 'polite' });
  const violations = h('div.violations', {});
  const page = h(
    'article',
    {},
    h('h1', {}, 'On this server'),
    h(
      'p.lead',
      {},
      'These theorems are checked against everything that the server does while it runs. '
        + 'Each light stays green until its theorem is broken.',
    ),
    list,
    violations,
  );
  const ask = async () => {
    const answer = await fetch('./monitors').catch(() => undefined);
    if (answer?.ok !== true)
      list.replaceChildren(h('li', {}, 'This server is not watched. Start it with "monitors": true.'));
    else fill(list, violations, await answer.json());
    // The element is attached to the page only after this function returns.
    setTimeout(() => page.isConnected && void ask(), everyMs);
  };
  void ask();
  return page;
}

/** @param {HTMLElement} list
 *  @param {HTMLElement} place
 *  @param {{ readonly lights: readonly Light[], readonly violations: readonly Violation[] }} told */
function fill(list, place, { lights, violations }) {
  list.replaceChildren(
    ...lights.map((light) =>
      h(
        'li',
        {
          class: light.violations > 0 ? 'broken' : light.premises > 0 ? 'holds' : 'unseen',
          'data-theorem': light.name,
        },
        h('strong', {}, light.name),
        h('span', {}, light.statement, ' ', cites(light.spec.join(', '))),
        h(
          'small',
          {},
          light.violations > 0
            ? `broken ${times(light.violations)}`
            : light.premises > 0
              ? `holds, checked ${times(light.premises)}`
              : 'not checked yet',
        ),
      ),
    ),
  );
  if (place.childElementCount === violations.length) return;
  place.replaceChildren(
    ...violations
      .toReversed()
      .map(({ theorem, sentence, at, steps }) =>
        h(
          'details',
          {},
          h('summary', {}, h('time', {}, clock(at)), ' ', sentence, ' ', h('small', {}, theorem)),
          h('pre', {}, steps.join('\n')),
        ),
      ),
  );
}
