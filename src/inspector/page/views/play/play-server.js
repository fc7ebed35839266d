/** A whole server on the page: its clients side by side, each with what it can do and what it has heard; what each act
 *  led to, and why each message went where it went. Not here: one client (play-client.js), the server
 *  (src/inspector/play/server.ts). @module */
import { h, setText } from '../../shared/dom.js';
import { inboxPart } from '../../shared/inbox.js';
import { rememberedRun, rememberRun } from './play-address.js';
import { clientView } from './play-client.js';
import { serverCode } from './play-code.js';
import { saving } from './play-save.js';
import { turnItem } from './play-turn.js';

/** @import { Act } from '../../../play/acts.ts' */
/** @import { PlayServer } from '../../../play/server.ts' */
/** @import { Board } from '../../shared/view.js' */

/** Who is there at the beginning: connected, and without presence. @type {readonly Act[]} */
const beginning = [
  { do: 'connect', who: 'juliet/balcony', mayReturn: false },
  { do: 'connect', who: 'romeo/orchard', mayReturn: false },
];
/** What the article has found, in words. */
const found =
  "Romeo is connected and has sent no presence. Juliet's message reaches him all the same: "
  + 'presence has no part in whether a message is delivered. The list gives the reasons.';
/** Somebody who has sent no presence gets a message. @type {readonly Act[]} */
const finding = [
  ...beginning,
  {
    do: 'send',
    who: 'juliet/balcony',
    xml: '<message to="romeo@localhost" type="chat" id="m1"><body>Wherefore art thou Romeo?</body></message>',
  },
];

const LONGEST_WAIT_MS = 2 ** 31;

/** Whether a step of an address is an act. @param {Record<string, unknown>} step */
function isAct({ do: kind, who, xml, ms }) {
  if (kind === 'wait') return typeof ms === 'number' && ms >= 0 && ms <= LONGEST_WAIT_MS;
  const isKnown = kind === 'send' ? typeof xml === 'string' : /^(connect|enter|close|cut|return)$/.test(String(kind));
  return isKnown && typeof who === 'string';
}

/** Makes the board.
 *  @returns {Promise<Board>} */
export async function wholeServer() {
  const code = await serverCode();
  const start = Date.now();
  /** @type {PlayServer} */
  let server;
  /** What the visitor does waits for what was done before. @type {Promise<unknown>} */
  let busy = Promise.resolve();
  /** @type {Map<string, ReturnType<typeof clientView>>} */
  let views = new Map();

  const note = h('p.note', { role: 'status', hidden: true });
  const fault = h('p.fault', { role: 'alert', hidden: true });
  const back = h(
    'button',
    { type: 'button', click: () => replay(server.turns.slice(0, -1).map(({ act }) => act)) },
    'Step back',
  );
  const tools = h(
    'div.tools',
    { role: 'group', 'aria-label': 'The way' },
    h(
      'button.primary',
      { type: 'button', title: 'Somebody without presence gets a message', click: () => replay(finding, found) },
      'Show delivery without presence',
    ),
    back,
    h('button', { type: 'button', click: () => replay(beginning) }, 'Start again'),
  );
  const time = h('output', {});
  const timer = h('button', { type: 'button', click: () => act({ do: 'wait', ms: server.nextTimer?.inMs ?? 0 }) });
  const clock = h(
    'div.tools.play-clock',
    { role: 'group', 'aria-label': 'The clock' },
    h('span', {}, 'Clock ', time),
    ...[1, 10, 600].map((seconds) =>
      h(
        'button',
        { type: 'button', click: () => act({ do: 'wait', ms: seconds * 1000 }) },
        seconds < 60 ? `+${seconds} s` : `+${seconds / 60} min`,
      ),
    ),
    timer,
  );
  const name = h('input', {
    value: 'nurse/chamber',
    'aria-label': 'Name and resource',
    spellcheck: 'false',
    autocomplete: 'off',
  });
  const joining = h(
    'form.tools.play-join',
    {
      submit: (/** @type {SubmitEvent} */ event) => {
        event.preventDefault();
        act({ do: 'connect', who: name.value.trim(), mayReturn: false });
      },
    },
    name,
    h('button', {}, 'Connect another'),
  );
  const clients = h('div.play-clients', {});
  const inboxes = h('div', {});
  const turns = h('ol.play-turns', { 'aria-label': 'What happened, the last first' });
  const save = saving(
    [
      { title: 'scenario', file: () => 'played.txt', text: () => server.scenario() },
      { title: 'trace', file: () => 'played.jsonl', text: () => server.trace() },
    ],
    h(
      'button',
      {
        type: 'button',
        click: async () => (await import('../traces/traces.js')).openTrace(new File([server.trace()], 'played.jsonl')),
      },
      'Open in the viewer',
    ),
  );

  await replay([]);
  await after(async () => {
    for (const each of rememberedRun(isAct) ?? beginning) await server.act(each);
  });
  return {
    element: h(
      'div.play-server',
      {},
      h(
        'p.lead',
        {},
        "This is the server's core itself, with clients in memory. "
          + 'Both are connected, and neither has sent presence. The clock stands still until you move it.',
      ),
      h('div.play-bar', {}, tools, clock, joining),
      note,
      fault,
      h('div.play-board', {}, clients, h('section.play-history', {}, save.element, inboxes, turns)),
    ),
  };

  /** Queues an act behind the earlier ones.
   *  @param {Act} wanted */
  function act(wanted) {
    return after(async () => void (await server.act(wanted)));
  }

  /** Starts a new server, and plays the acts at once.
   *  @param {readonly Act[]} acts
   *  @param {string} [about] what is to be seen in it */
  function replay(acts, about = '') {
    return after(async () => {
      setText(note, about);
      note.hidden = about === '';
      server = new code.PlayServer(code.memoryStore(), start);
      views = new Map();
      clients.replaceChildren();
      for (const each of acts) await server.act(each);
    });
  }

  /** @param {() => Promise<void>} deed */
  function after(deed) {
    busy = busy
      .then(deed)
      .then(
        () => told(''),
        (/** @type {Error} */ error) => told(error.message),
      )
      .then(show);
    return busy;
  }

  /** @param {string} text */
  function told(text) {
    setText(fault, text);
    fault.hidden = text === '';
  }

  function show() {
    back.disabled = server.turns.length === 0;
    setText(time, new Date(server.now).toLocaleTimeString());
    const { nextTimer } = server;
    timer.hidden = nextTimer === undefined;
    setText(
      timer,
      nextTimer === undefined ? '' : `To the next timer: ${nextTimer.name}, in ${nextTimer.inMs / 1000} s`,
    );
    const all = server.clients;
    const number = server.turns.length;
    for (const client of all) {
      const view = views.get(client.who) ?? clientView(client.who, { act, room: code.room, parse: code.parse });
      views.set(client.who, view);
      // A log can be scrolled only in the page, and loses its position when it is put there again.
      if (view.element.parentNode === null) clients.append(view.element);
      view.update(
        client,
        all.map(({ who }) => who),
        number,
      );
    }
    inboxes.replaceChildren(...server.inboxes.map(inboxItem));
    turns.replaceChildren(...server.turns.map((turn) => turnItem(turn, turn.number === number)).reverse());
    save.update(number > 0);
    // The board joins the page after the address's run, so a run that fails on an edited machine stays in the address.
    if (tools.isConnected)
      rememberRun(
        'server',
        server.turns.map((turn) => turn.act),
      );
  }
}

/** @param {PlayServer['inboxes'][number]} inbox */
function inboxItem(inbox) {
  const { element, show } = inboxPart();
  show(inbox);
  return element;
}
