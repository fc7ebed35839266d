/** The view of nodes and shards, and of where an address has its home. @module */
import { h, setText } from '../shared/dom.js';
import { addressOf } from '../shared/sheets.js';

/** @import { Shown, Tell } from '../shared/view.js' */
/** @import { ShardStatus, Status } from '../../../cluster/node/status.ts' */

const everyMs = 1_000;

/** @param {HTMLElement} main
 *  @param {string} part an address to look for
 *  @param {Tell} tell
 *  @returns {Shown} */
export function showCluster(main, part, tell) {
  document.title = 'Cluster · Waystate inspector';
  if (document.documentElement.dataset['live'] !== 'cluster') {
    main.append(h('p.lead', {}, 'There is no cluster here.'));
    return {};
  }
  const search = h('input', {
    type: 'search',
    'aria-label': 'Address',
    placeholder: 'The address of an account or a room',
    value: part,
    maxlength: 1000,
    spellcheck: 'false',
    autocapitalize: 'off',
  });
  const submit = (/** @type {Event} */ event) => {
    event.preventDefault();
    location.hash = `#/cluster/${encodeURIComponent(search.value.trim())}`;
  };
  const [summary, home, tables] = [h('p', { role: 'status' }), h('p.home', { role: 'status' }), h('div', {})];
  main.append(
    h(
      'div.cluster',
      {},
      h('h1', {}, 'Nodes and shards'),
      summary,
      h('form.tools', { submit }, search, h('button', { type: 'submit' }, 'Find its home')),
      home,
      tables,
    ),
  );

  async function ask() {
    /** @type {(Status & { sought?: number }) | undefined} */
    const status = await fetch(`./cluster?${new URLSearchParams({ address: part })}`)
      .then((answer) => answer.json())
      .catch(() => undefined);
    if (!tables.isConnected) return;
    setTimeout(() => tables.isConnected && void ask(), everyMs);
    if (status === undefined)
      return tell('The server does not answer. If you restarted it, open the address that it printed last.', 'bad');
    tell('live', 'good');
    setText(summary, status.problems.join(' ') || `Every shard of ${status.domain} is served.`);
    summary.classList.toggle('fault', status.problems.length > 0);
    if (part !== '') renew(home, homeOf(part, status.shards[status.sought ?? -1]));
    renew(tables, tablesOf(status));
  }
  void ask();
  return {};
}

/** What has not changed keeps its focus.
 *  @param {HTMLElement} place
 *  @param {HTMLElement} content */
function renew(place, content) {
  if (!content.isEqualNode(place.firstChild)) place.replaceChildren(content);
}

/** @param {string} address
 *  @param {ShardStatus | undefined} shard */
function homeOf(address, shard) {
  if (shard === undefined) return h('span', {}, 'Give an address such as juliet@localhost.');
  const links = Object.entries({ session: 'Sessions', message: 'Messages', room: 'Rooms' }).flatMap(([kind, name]) => [
    ' ',
    h('a', { href: `#/live/find/${kind}/${encodeURIComponent(address)}` }, name),
  ]);
  return h(
    'span',
    {},
    h('span.jid', {}, address),
    ` belongs to shard ${shard.shard}${'node' in shard ? ` on ${shard.node}` : ', which is not served'}.`,
    ...links,
  );
}

/** @param {Status} status */
function tablesOf({ nodes, silent, shards }) {
  return h(
    'div',
    {},
    tableOf(
      'Nodes',
      [
        'Node',
        'State',
        'Release',
        'Connections',
        'Sessions',
        'Waiting store requests',
        'Waiting errands',
        'Waiting frames',
      ],
      [
        ...nodes.map(({ name, state, release, connections, sessions, waiting }) => [
          name,
          state,
          release,
          connections,
          sessions,
          waiting.requests,
          waiting.errands,
          waiting.frames,
        ]),
        ...silent.map((name) => [name, 'no answer']),
      ],
    ),
    tableOf(
      'Shards',
      ['Shard', 'State', 'Node', 'Epoch', 'Sessions', 'Errands that wait for it'],
      shards.map((each) => [
        each.shard,
        each.state,
        ...('node' in each ? [each.node, each.epoch, each.sessions] : ['', '', '']),
        each.errands,
      ]),
      homeStateOf,
    ),
  );
}

/** A shard's state, linked to its place in the diagram of the home machine.
 *  @param {string} state */
const homeStateOf = (state) => (state === 'unserved' ? state : h('a', { href: addressOf('home', state) }, state));

/** @param {string} title
 *  @param {readonly string[]} heads
 *  @param {readonly (readonly (string | number)[])[]} rows each with its state in the second column
 *  @param {(state: string) => string | HTMLElement} [stateOf] */
function tableOf(title, heads, rows, stateOf = (state) => state) {
  return h(
    'section',
    { 'aria-label': title },
    h('h2', {}, title),
    h(
      'div.wide',
      { tabindex: 0 },
      h(
        'table',
        {},
        h('thead', {}, h('tr', {}, ...heads.map((head) => h('th', { scope: 'col' }, head)))),
        h(
          'tbody',
          {},
          ...rows.map((row) =>
            h(
              'tr',
              { class: row[1] !== 'serving' && 'fault' },
              ...heads.map((_, column) => h('td', {}, column === 1 ? stateOf(String(row[1])) : row[column])),
            ),
          ),
        ),
      ),
    ),
  );
}
