/** One act on the whole server, with what it has led to. @module */
import { h } from '../../shared/dom.js';
import { reasonList } from '../../shared/reasons.js';
import { takenItem } from './play-steps.js';

/** @import { Act, Explained, Turn } from '../../../play/acts.ts' */

/** The result of one act: its messages with the reasons, and the transitions.
 *  @param {Turn} turn
 *  @param {boolean} isLast */
export function turnItem({ number, act, taken, messages }, isLast) {
  const moved = taken.filter(({ ignored }) => !ignored);
  return h(
    'li.play-turn',
    {},
    h(
      'details',
      { open: isLast },
      h(
        'summary',
        {},
        h('span.number', {}, number),
        ' ',
        h('b', {}, titleOf(act)),
        h(
          'small',
          {},
          moved.length === 0
            ? ' no machine moves'
            : ` ${moved.length} ${moved.length === 1 ? 'transition' : 'transitions'}`,
        ),
      ),
      ...messages.map(messageItem),
      h('ol', { 'aria-label': 'Transitions' }, ...taken.map(takenItem)),
    ),
  );
}

/** @param {Explained} message */
const messageItem = ({ from, to, fate, why }) =>
  h(
    'div.play-why',
    {},
    h('p', {}, h('span.jid', {}, from), ' → ', h('span.jid', {}, to), ' ', h('span', { class: `fate ${fate}` }, fate)),
    reasonList(why),
  );

/** An act in words.
 *  @param {Act} act */
function titleOf(act) {
  switch (act.do) {
    case 'connect':
      return `${act.who} connects`;
    case 'send':
      return `${act.who} sends ${act.xml.replace(/^\s*<([\w:]+)[\s\S]*$/, '$1')}`;
    case 'enter':
      return `${act.who} enters the room`;
    case 'close':
      return `${act.who} closes its stream`;
    case 'cut':
      return `The line of ${act.who} breaks`;
    case 'return':
      return `${act.who} comes back`;
    case 'wait':
      return `${act.ms / 1000} s pass`;
  }
}
