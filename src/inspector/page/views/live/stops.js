/** The links to those who had a part in a message. @module */
import { h } from '../../shared/dom.js';

/** @import { Stop } from '../../../views/message.ts' */

/** @param {readonly Stop[]} stops
 *  @param {...Node} others */
export function stopsOf(stops, ...others) {
  const links = stops.map(({ key, name, part, stream }) =>
    h(
      'a',
      { href: `#/live/${encodeURIComponent(key)}` },
      h('small', {}, part === 'sender' ? 'from ' : 'to '),
      h('span.jid', {}, name),
      stream !== undefined && h('small', {}, ` stream ${stream}`),
    ),
  );
  return h('p.stops', {}, ...[...links, ...others].flatMap((link) => [link, ' ']));
}
