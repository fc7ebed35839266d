/** The view Play: events that somebody sends by hand, to one machine or to a whole server.
 *  All of it runs on the page. The address says which: `#/play/route`, `#/play/server`. Not here:
 *  the code that is played with, which is loaded only now (src/inspector/http/code.ts). @module */
import { h } from '../../shared/dom.js';

/** @import { Board, View } from '../../shared/view.js' */

const boards = /** @type {const} */ ([
  ['', 'One machine'],
  ['server', 'The whole server'],
]);

/** Shows one of the boards.
 *  @type {View} */
export function showPlay(main, part) {
  /** Numbers the requests for boards, so that a late one is not shown. */
  let turn = 0;
  /** @type {Board | undefined} */
  let board;
  const links = boards.map(([name, title]) => h('a', { href: `#/play${name === '' ? '' : `/${name}`}` }, title));
  const place = h('div', {});
  main.append(
    h(
      'div.play-view',
      {},
      h('h1', {}, 'Play'),
      h(
        'p.lead',
        {},
        'Send events by hand, and see what the machines do. All of it happens on this page: no server hears of it.',
      ),
      h(
        'nav.pages',
        { 'aria-label': 'What to play with' },
        ...links,
        h('a', { href: '#/guarantees/room/waystate/0/hand' }, 'Two servers and a remote room'),
      ),
      place,
    ),
  );
  follow(part);
  return { follow, leave: () => void close() };

  function close() {
    turn += 1;
    board?.leave?.();
    board = undefined;
  }

  /** @param {string} next */
  async function follow(next) {
    close();
    const mine = turn;
    const current = boards.findIndex(([name]) => name !== '' && name === next);
    links.forEach((link, index) =>
      index === Math.max(0, current) ? link.setAttribute('aria-current', 'page') : link.removeAttribute('aria-current'),
    );
    document.title = `Play: ${boards[Math.max(0, current)]?.[1]} · Waystate inspector`;
    place.replaceChildren(h('p.hint', {}, 'Loading…'));
    const made = await boardOf(next);
    if (mine !== turn) return made.leave?.();
    board = made;
    place.replaceChildren(made.element);
  }
}

/** @param {string} name
 *  @returns {Promise<Board>} */
async function boardOf(name) {
  if (name === 'server') return (await import('./play-server.js')).wholeServer();
  return (await import('./play-machines.js')).oneMachine(name);
}
