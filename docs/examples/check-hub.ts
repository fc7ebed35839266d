/** Checks the hub and its client with `checkChat`, on a simulated network: `node check-hub.ts`. Put your own server
 *  and client in their place. @module */
import { writeFileSync } from 'node:fs';
import { createHubClient } from 'waystate/client';
import { createHub } from 'waystate/hub';
import { checkChat } from 'waystate/properties';
import type { ChatClock, TestedChat } from 'waystate/properties';

function adapter(clock: ChatClock): TestedChat {
  let hub = createHub<string>({ clock, defaultStatus: 'online' });
  return {
    advance: clock.advance,
    restart: async () => (hub = createHub({ clock, defaultStatus: 'online', restore: await hub.stop() })),
    connect(user, screen, carry) {
      const client = createHubClient<string>({
        clock,
        retryDelay: () => Infinity,
        connect(link) {
          const server = hub.accept(user, { send: carry(link.receive), close: carry(link.closed) });
          link.opened();
          return { send: carry(server.receive), close: carry(server.closed) };
        },
        onEvent(event) {
          if (event.type === 'message') screen.message(event.message);
          if (event.type === 'presence') screen.presence(event.user, event.status ?? undefined);
          if (event.type === 'left' && event.user === user) screen.left(event.room);
          if (event.type === 'connected' && !event.resumed) screen.reset();
          if (event.type === 'closed') screen.closed();
        },
      });
      return {
        ...client, // join, leave and close
        send: (to, text) => client.send({ user: to }, text),
        sendToRoom: (room, text) => client.send({ room }, text),
        setStatus: (status) => client.setStatus(status === 'hidden' ? null : status),
        resume: client.reconnect,
      };
    },
  };
}

const { failures, report } = await checkChat(adapter, { runs: 200, seed: 1 });
console.log(report);
for (const { theorem, trace } of failures) writeFileSync(`${theorem.replaceAll(' ', '-')}.jsonl`, trace);
process.exitCode = failures.length > 0 ? 1 : 0;
