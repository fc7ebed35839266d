/** A whole server on the page: its clients side by side, each with what it can do and what it has heard; what each act
 *  led to, and why each message went where it went. Not here: one client (play-client.js), the server
 *  (src/inspector/play/server.ts). @module */
import { h, keyed, setText } from '../../shared/dom.js';
import { inboxPart } from '../../shared/inbox.js';
import { rememberedRun, rememberRun } from './play-address.js';
import { clientView } from './play-client.js';
import { serverCode } from './play-code.js';
import { saving } from './play-save.js';
import { turnItem } from './play-turn.js';

/** @import { Act } from '../../../play/acts.ts' */
/** @import { PlayServer } from '../../../play/server.ts' */
/** @import { Board } from '../../shared/view.js' */

/** What the article has found, in words. */
const found =
  "Romeo is connected and has sent no presence. Juliet's message reaches him all the same: "
  + 'presence has no part in whether a message is delivered. The list gives the reasons.';
/** Somebody who has sent no presence gets a message. @type {Act} */
const finding = {
  do: 'send',
  who: 'juliet/balcony',
  xml: '<message to="romeo@localhost" type="chat" id="m1"><body>Wherefore art thou Romeo?</body></message>',
};

const LONGEST_WAIT_MS = 2 ** 31;

/** Whether a step of an address is an act. @param {Record<string, unknown>} step */
function isAct({ do: kind, who, xml, ms }) {
  if (kind === 'wait') return typeof ms === 'number' && Number.isInteger(ms) && ms >= 0 && ms <= LONGEST_WAIT_MS;
  const isKnown = kind === 'send' ? typeof xml === 'string' : /^(connect|enter|close|cut|return)$/.test(String(kind));
  return isKnown && typeof who === 'string';
}

/** Makes the board.
 *  @returns {Promise<Board>} */
export async function wholeServer() {
  const code = await serverCode();
  const { beginning, savedScenario } = code;
  const start = Date.now();
  /** @type {PlayServer} */
  let server;
  /** What the visitor does waits for what was done before. @type {Promise<unknown>} */
  let busy = Promise.resolve();
  /** The cards outlive a replay, and with them what was typed. @type {Map<string, ReturnType<typeof clientView>>} */
  const views = new Map();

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
      {
        type: 'button',
        title: 'Somebody without presence gets a message',
        click: () => replay([...beginning, finding], found),
      },
      'Show delivery without presence',
    ),
    back,
    h('button', { type: 'button', click: () => replay(beginning) }, 'Start again'),
  );
  const time = h('output', {});
  const waits = h('span.play-waits', {});
  const clock = h(
    'div.tools.play-clock',
    { role: 'group', 'aria-label': 'The clock' },
    h('span', {}, 'Clock ', time),
    waits,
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
        act(code.connecting(name.value));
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
      { title: 'scenario', file: () => savedScenario.file, text: () => server.scenario() },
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
  save.element.append(h('p.hint', {}, `${savedScenario.place} `, h('code.play-command', {}, savedScenario.command)));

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
          + 'A client connects without presence. The clock stands still until you move it.',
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
    return after(async () => {
      await server.act(wanted);
      note.hidden = true;
    });
  }

  /** Starts a new server, and plays the acts at once.
   *  @param {readonly Act[]} acts
   *  @param {string} [about] what is to be seen in it */
  function replay(acts, about = '') {
    return after(async () => {
      setText(note, about);
      note.hidden = about === '';
      server = new code.PlayServer(code.memoryStore(), start);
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
    // By place, so that the focus stays when the next timer is another.
    keyed(
      waits,
      [...code.clockButtons(server.nextTimer).entries()],
      ([place]) => String(place),
      () => waitButton(act),
    );
    const all = server.clients;
    const number = server.turns.length;
    const everybody = all.map(({ who }) => who);
    for (const [who, { element }] of views) if (!everybody.includes(who)) element.remove();
    for (const client of all) {
      const view = views.get(client.who) ?? clientView(client.who, code, act);
      views.set(client.who, view);
      // A log can be scrolled only in the page, and loses its position when it is put there again.
      if (view.element.parentNode === null) clients.append(view.element);
      view.update(client, everybody, number);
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

/** @param {(act: Act) => void} act */
function waitButton(act) {
  const button = h('button', { type: 'button' });
  return Object.assign(button, {
    /** @param {[number, { readonly title: string, readonly act: Act }]} entry */
    update([, { title, act: wait }]) {
      setText(button, title);
      button.onclick = () => act(wait);
    },
  });
}

/** @param {PlayServer['inboxes'][number]} inbox */
function inboxItem(inbox) {
  const { element, show } = inboxPart();
  show(inbox);
  return element;
}
