/** Why the route of the session that is open was closed, and the way to ask who sees its presence. @module */
import { h, setText } from '../../shared/dom.js';
import { reasonList } from '../../shared/reasons.js';
import { isWithin } from '../../shared/taken.js';

/** @import { Opened } from '../../../views/view.ts' */

/** @param {string | undefined} route its state
 *  @param {Opened['closing']} steps */
function headingOf(route, steps) {
  // A stream whose session was resumed has handed its route on.
  if (route !== undefined && steps.at(-1)?.step === 'session') return 'Why the session waits for its client';
  if (route === 'closed') return 'Why the route was closed';
  return isWithin(route, 'draining') ? 'Why the route is about to close' : 'Why the stream ended';
}

/** Makes the part of the panel that answers. */
export function closingPart() {
  const title = h('h2', {});
  const steps = h('div', {});
  const ask = h('a', {});
  const asked = h('p.hint', {}, ask);
  const element = h('section', { 'aria-label': 'Why', hidden: true }, title, steps, asked);
  let shown = '';
  return {
    element,
    /** @param {Opened | undefined} opened undefined while nothing is known yet */
    show(opened) {
      const isSession = opened?.row.key.startsWith('session ') === true && opened.row.name.includes('@');
      const closing = opened?.closing ?? [];
      element.hidden = !isSession && closing.length === 0;
      title.hidden = closing.length === 0;
      asked.hidden = !isSession || closing.length > 0;
      if (isSession && opened !== undefined) {
        ask.href = `#/why/${encodeURIComponent(new URLSearchParams({ contact: opened.row.name }).toString())}`;
        setText(ask, 'Who sees this presence, and why?');
      }
      setText(title, headingOf(opened?.row.states['route'], closing));
      const text = JSON.stringify(closing);
      if (text === shown) return;
      shown = text;
      steps.replaceChildren(reasonList(closing));
    },
  };
}
