/** The two users of the view Guarantees: what each has read and can do, and the stanzas under way to each one's
 *  server. @module */
import { h, keyed, setText } from '../../shared/dom.js';

/** @import { Action, Step, User } from '../../../play/guarantees/cases.ts' */
/** @import { Frame } from '../../../play/guarantees/compare.ts' */
/** @import { Code } from './rules.js' */

/** @param {Code} code
 *  @param {(step: Step) => void} act */
export function usersPanel(code, act) {
  const xml = h('input', { type: 'checkbox', change: () => show(shown) });
  const cards = code.userNames.map(cardOf);
  const lanes = code.userNames.map(laneOf);
  const element = h(
    'div.guarantees-users',
    {},
    h('header', {}, h('h2', {}, 'What they have read'), h('label', {}, xml, ' Show XML')),
    ...cards.map((card) => card.element),
    h(
      'section.guarantees-link',
      {},
      h('h2', {}, 'Under way between the servers'),
      ...lanes.map((lane) => lane.element),
    ),
  );
  /** @type {readonly Frame[]} */
  let shown = [];
  return { element, show };

  /** @param {readonly Frame[]} frames up to the current one */
  function show(frames) {
    shown = frames;
    for (const part of [...cards, ...lanes]) part.show(/** @type {Frame} */ (frames.at(-1)));
  }

  /** A stanza that no client shows has an item only as XML.
   *  @param {string} stanza
   *  @param {string} className
   *  @param {string} [fate] */
  function itemsOf(stanza, className, fate) {
    const meaning = code.meaningOf(stanza);
    if (meaning === '' && !xml.checked) return [];
    const words = fate === undefined ? [meaning] : [h('b', {}, `${fate} `), h('s', {}, meaning)];
    return [h('li', { class: className }, ...words, xml.checked && h('code', {}, stanza))];
  }

  /** @param {User} user */
  function cardOf(user) {
    const log = h('ol', { 'aria-label': `What ${user} has read`, tabindex: 0 });
    const belief = h('p.hint', {});
    const buttons = h('div', { role: 'group', 'aria-label': `What ${user} can do` });
    const title = h('h3', {}, user, ' ', h('small', {}, `on ${code.users[user].domain}`));
    const reveal = () =>
      (log.scrollTop = log.lastElementChild instanceof HTMLElement ? log.lastElementChild.offsetTop : 0);
    new ResizeObserver(reveal).observe(log);
    return {
      element: h('section.guarantees-user', { 'aria-label': user }, title, log, belief, buttons),
      /** @param {Frame} last */
      show(last) {
        const items = shown.flatMap((frame, index) => [
          ...frame[user].read.flatMap((stanza) => itemsOf(stanza, frame === last && index > 0 ? 'is-new' : '')),
          ...frame[user].missed.flatMap((each) =>
            itemsOf(each.xml, 'is-missed', each.fate === 'lost' ? 'Lost:' : 'Held:'),
          ),
        ]);
        log.replaceChildren(...items);
        belief.replaceChildren(
          'The client shows: ',
          h('b', {}, last[user].isShownInRoom ? 'in the room' : 'in no room'),
        );
        // By place, so that the focus stays when a button turns into its opposite.
        keyed(
          buttons,
          [...last[user].possible.entries()],
          ([place]) => String(place),
          () => buttonOf(user),
        );
        reveal();
      },
    };
  }

  /** @param {User} user */
  function buttonOf(user) {
    const button = h('button', { type: 'button', click: () => act([user, /** @type {Action} */ (button.value)]) });
    return Object.assign(button, {
      /** @param {readonly [number, Action]} item */
      update([, action]) {
        button.value = action;
        setText(button, code.actions[action].command);
      },
    });
  }

  /** @param {User} user */
  function laneOf(user) {
    const name = `to ${user}’s server`;
    const list = h('ol', { 'aria-label': `Under way ${name}` });
    const click = () => button.ariaDisabled === 'false' && act([user, 'deliver']);
    /** @type {HTMLButtonElement} */
    const button = h('button', { type: 'button', 'aria-label': `Deliver ${name}`, click }, 'Deliver');
    return {
      element: h('div', {}, h('span', {}, user === 'Juliet' ? `← ${name}` : `→ ${name}`), list, button),
      /** @param {Frame} last */
      show(last) {
        list.replaceChildren(...last[user].underWay.flatMap((stanza) => itemsOf(stanza, '')));
        button.ariaDisabled = String(last[user].underWay.length === 0);
      },
    };
  }
}
