/** The two users of the view Guarantees: what each has read and can do, and the stanzas under way to each one's
 *  server. @module */
import { h, keyed, setText } from '../../shared/dom.js';
import { itemsOf, readingCard, readingHeader } from './reading.js';

/** @import { Action, Step, User } from '../../../play/guarantees/cases.ts' */
/** @import { Frame } from '../../../play/guarantees/compare.ts' */
/** @import { Code } from './rules.js' */

/** @param {Code} code
 *  @param {(step: Step) => void} act */
export function usersPanel(code, act) {
  const { xml, header } = readingHeader(() => show(shown));
  const cards = code.userNames.map(cardOf);
  const lanes = code.userNames.map(laneOf);
  const element = h(
    'div.guarantees-users',
    {},
    header,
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

  /** @param {string} stanza */
  function itemOf(stanza) {
    return { text: code.meaningOf(stanza), xml: stanza };
  }

  /** @param {User} user */
  function cardOf(user) {
    const belief = h('p.hint', {});
    const buttons = h('div', { role: 'group', 'aria-label': `What ${user} can do` });
    const card = readingCard(user, `on ${code.users[user].domain}`, belief, buttons);
    return {
      element: card.element,
      /** @param {Frame} last */
      show(last) {
        const items = shown.flatMap((frame, index) => [
          ...frame[user].read.map((stanza) => ({ ...itemOf(stanza), isNew: frame === last && index > 0 })),
          ...frame[user].missed.map((each) => ({ ...itemOf(each.xml), fate: each.fate === 'lost' ? 'Lost' : 'Held' })),
        ]);
        card.show(items, xml.checked);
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
    const list = h('ol', { 'aria-label': `Under way ${name}`, tabindex: 0 });
    const click = () => button.ariaDisabled === 'false' && act([user, 'deliver']);
    /** @type {HTMLButtonElement} */
    const button = h('button', { type: 'button', 'aria-label': `Deliver ${name}`, click }, 'Deliver');
    return {
      element: h('div', {}, h('span', {}, user === 'Juliet' ? `← ${name}` : `→ ${name}`), list, button),
      /** @param {Frame} last */
      show(last) {
        list.replaceChildren(...last[user].underWay.flatMap((stanza) => itemsOf(itemOf(stanza), xml.checked)));
        button.ariaDisabled = String(last[user].underWay.length === 0);
      },
    };
  }
}
