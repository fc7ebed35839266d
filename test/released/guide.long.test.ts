/** `checkChat` finds the faults of the chat that the guide of 0.2.0 had. Its server runs as it was released, with
 *  simulated sockets and time; the client does what its page, presence.html, does. @module */
import { EventEmitter } from 'node:events';
import { stripTypeScriptTypes } from 'node:module';
import { expect, test } from 'vitest';
import { createConnection } from '../../machines/index.ts';
import { checkChat } from '../../properties/index.ts';
import type { ChatClock, TestedChat } from '../../properties/index.ts';
import { textAt, withHistory } from './history.ts';

/** Runs the program with stand-ins for what it imports, and returns its WebSocket server. */
function start(source: string, clock: ChatClock): EventEmitter {
  const sockets = new EventEmitter();
  let keys = 0;
  const given = {
    randomUUID: () => `key-${(keys += 1)}`,
    readFileSync: () => '',
    createServer: () => ({ listen() {} }),
    WebSocketServer: function () {
      return sockets;
    },
    createConnection: (calls: never, options: object) => createConnection(calls, { ...options, clock }),
    setInterval(callback: () => void, ms: number) {
      const interval = { timer: 0 };
      const again = () => void (interval.timer = clock.setTimeout(() => [again(), callback()], ms));
      again();
      return interval;
    },
    clearInterval: ({ timer }: { timer: number }) => clock.clearTimeout(timer),
    process: { env: {}, argv: [] },
  };
  new Function(...Object.keys(given), source)(...Object.values(given));
  return sockets;
}

function guideChat(source: string, clock: ChatClock): TestedChat {
  const sockets = start(source, clock);
  return {
    advance: clock.advance,
    connect(name, screen, carry) {
      let key = '';
      let received = 0;
      let emit: (event: string, data?: unknown) => void;
      const send = (what: object) => emit('message', JSON.stringify(what));

      function read(text: string): void {
        const said = JSON.parse(text);
        if (said.key) [key, received] = [said.key, 0];
        if (said.people) screen.people(said.people);
        if (said.who) screen.presence(said.who, said.status === 'gone' ? undefined : said.status);
        if (!said.from) return;
        screen.message(said.text);
        send({ received: (received += 1) });
      }

      function resume(): void {
        const socket = new EventEmitter();
        const toServer = (emit = carry((event: string, data?: unknown) => socket.emit(event, data)));
        const terminate = () => clock.setTimeout(() => socket.emit('close', 1006));
        Object.assign(socket, { send: carry(read), ping: carry(() => toServer('pong')), terminate });
        sockets.emit('connection', socket, { url: `/?name=${name}&key=${key}&received=${received}` });
      }

      resume();
      return {
        send: (to, text) => send({ to, text }),
        setStatus: (status) => send({ status }),
        resume,
        close: () => emit('close', 1000),
      };
    },
  };
}

withHistory('the guide of 0.2.0', () => {
  test('it loses and repeats messages, and shows a hidden user', async () => {
    const source = stripTypeScriptTypes(textAt('86051ed', 'docs/examples/presence-server.ts'))
      .replaceAll(/^import .*$/gm, '')
      .replace('import.meta.url', JSON.stringify(import.meta.url));
    const { failures, report } = await checkChat((clock) => guideChat(source, clock), { runs: 60 });
    expect(
      failures.map(({ theorem }) => theorem),
      report,
    ).toEqual(['delivery whatever the status', 'no loss', 'no duplicates', 'no stale presence', 'hidden stays hidden']);
  });
});
