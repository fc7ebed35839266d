/** `checkChat` finds the faults of the chat that the guide of 0.2.0 had. Its server runs as it was released, with
 *  simulated sockets and time; the client does what its page, presence.html, does. @module */
import { EventEmitter } from 'node:events';
import { readFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { expect, test } from 'vitest';
import { createConnection } from '../../../machines/index.ts';
import { checkChat } from '../../../properties/index.ts';
import type { ChatClock, TestedChat } from '../../../properties/index.ts';

const file = new URL('../../released/programs/examples/presence-server.ts', import.meta.url);
const source = stripTypeScriptTypes(readFileSync(file, 'utf8'))
  .replaceAll(/^import .*$/gm, '')
  .replace('import.meta.url', `'${file.href}'`);

/** Runs the program with stand-ins for what it imports, and returns its WebSocket server. */
function start(clock: ChatClock): EventEmitter {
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

function guideChat(clock: ChatClock): TestedChat {
  const sockets = start(clock);
  return {
    advance: clock.advance,
    connect(name, screen) {
      let key = '';
      let received = 0;
      let socket = Object.assign(new EventEmitter(), { isAlive: false });
      const transmit = (arrive: () => void, over = socket) => void clock.setTimeout(() => over.isAlive && arrive());
      const send = (what: object) => transmit(() => socket.emit('message', JSON.stringify(what)));

      function read(said: Record<string, never>): void {
        if (said['key']) [key, received] = [said['key'], 0];
        if (said['people']) screen.people(said['people']);
        if (said['who']) screen.presence(said['who'], said['status'] === 'gone' ? undefined : said['status']);
        if (!said['from']) return;
        screen.message(said['text']!);
        send({ received: (received += 1) });
      }

      function resume(): void {
        const made = Object.assign(new EventEmitter(), {
          isAlive: true,
          send: (text: string) => transmit(() => read(JSON.parse(text)), made),
          ping: () => transmit(() => made.emit('pong'), made),
          terminate: () => void clock.setTimeout(() => made.emit('close', 1006)),
        });
        socket = made;
        sockets.emit('connection', made, { url: `/?name=${name}&key=${key}&received=${received}` });
      }

      resume();
      return {
        send: (to, text) => send({ to, text }),
        setStatus: (status) => send({ status }),
        cut: () => void (socket.isAlive = false),
        resume,
        close: () => transmit(() => socket.emit('close', 1000)),
      };
    },
  };
}

test('the guide of 0.2.0 loses and repeats messages, and shows a hidden user', async () => {
  const { failures, report } = await checkChat(guideChat, { runs: 60 });
  expect(
    failures.map(({ theorem }) => theorem),
    report,
  ).toEqual(['delivery whatever the status', 'no loss', 'no duplicates', 'no stale presence', 'hidden stays hidden']);
});
