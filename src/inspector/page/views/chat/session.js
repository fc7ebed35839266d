/** The live machines of a user's newest session, from the feed of the view Live. @module */
import { resourceDiagrams } from '../../resource/diagrams.js';
import { h } from '../../shared/dom.js';
import { listen } from '../live/listen.js';
import { lastMovesIn } from '../live/opened.js';

/** @import { ChatUser } from '../../../data/chat.ts' */
/** @import { MachineSheet } from '../../../data/sheets.ts' */
/** @import { CitedEntry } from '../../../views/view.ts' */
/** @import { Tell } from '../../shared/view.js' */
/** @import { Told } from '../live/live.js' */

/** Enough entries to hold the last move. */
const kept = 200;

/** Makes the diagrams, which follow the user from session to session for as long as the page is open.
 *  @param {ChatUser} user
 *  @param {ReadonlyMap<string, MachineSheet>} sheets
 *  @param {Tell} tell */
export function sessionOf({ name, account, resource }, sheets, tell) {
  const jid = `${account}/${resource}`;
  const diagrams = resourceDiagrams(sheets);
  const link = h('a', { href: '#/live' }, 'all steps');
  const element = h('div.chat-machines', {}, h('p.hint', {}, `${name}'s machines · `, link), diagrams.element);
  let key = '';
  /** @type {readonly CitedEntry[]} */
  let entries = [];
  let unlisten = () => {};
  connect();
  return element;

  function connect() {
    unlisten();
    entries = [];
    unlisten = listen(new URLSearchParams({ q: jid, ...(key !== '' && { open: key }) }), {
      begun: () => element.isConnected && tell(''),
      failed: () => element.isConnected && tell('The server does not answer.', 'bad'),
      told: (data) => show(JSON.parse(data)),
      again: connect,
    });
  }

  /** @param {Told} told */
  function show({ list, opened }) {
    const [newest] = list.rows.filter((row) => row.name === jid).sort((one, other) => other.since - one.since);
    if (newest !== undefined && newest.key !== key) {
      key = newest.key;
      link.href = `#/live/${encodeURIComponent(key)}`;
      return connect();
    }
    if (!opened) return;
    entries = [...entries, ...opened.entries].slice(-kept);
    const { states } = opened.row;
    diagrams.show({ states, moves: lastMovesIn(entries, states), wires: diagrams.serverWires });
  }
}
