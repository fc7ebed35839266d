/** The example as a server for `checkServer`, with a simulated clock and sockets. @module */
import { EventEmitter } from 'node:events';
import { DatabaseSync } from 'node:sqlite';
import { SimulatedClock } from 'xstate';
import type { TestedServer } from '../../../../properties/index.ts';
import { BIND } from '../../../../src/account-host/stanzas/xml.ts';
import type { MakeAccounts } from '../../../src/account-host/stanzas/faults.ts';
import { compile, source } from './source.ts';

/** A server whose sockets take and give the frames of RFC 7395. It has done all that is due when a call returns. */
export function simulated(makeAccounts?: MakeAccounts) {
  const start = compile(source, makeAccounts);
  return (database?: DatabaseSync) => {
    const clock = new SimulatedClock();
    const accept = start(
      {
        setTimeout: (run, delayMs) => clock.setTimeout(run, delayMs),
        clearTimeout: (id) => clock.clearTimeout(id),
        now: () => clock.now(),
      },
      database,
    );
    return {
      advance: (ms: number) => clock.increment(ms),
      open(hear: (xml: string) => void) {
        let isOpen = true;
        const socket = Object.assign(new EventEmitter(), {
          send: (xml: string) => isOpen && hear(xml),
          close: () => (isOpen = false),
          terminate: (): void => void (isOpen && (socket.close(), socket.emit('close'))),
        });
        accept(socket);
        return {
          send: (xml: string) => void socket.emit('message', xml),
          cut: () => void (socket.close(), socket.emit('close')),
        };
      },
    };
  };
}

/** The frames of a login, up to the stream's restart. */
export const loginOf = (name: string): string[] => [`<auth>${btoa(`\0${name}\0secret`)}</auth>`, '<open/>'];
export const bindOf = (resource: string): string =>
  `<iq type="set" id="bind"><bind xmlns="${BIND}"><resource>${resource}</resource></bind></iq>`;

const offers = {
  offlineWaitMs: 3_000,
  setsAside: true,
  replacement: true,
  resumptionMs: 600_000,
  room: 'garden@rooms.localhost',
  silentRoom: 'tomb@rooms.localhost',
};

/** @param prepare SQL for the new database */
export function serverOf(makeAccounts?: MakeAccounts, prepare = ''): () => TestedServer {
  const start = simulated(makeAccounts);
  return () => {
    const database = new DatabaseSync(':memory:');
    database.exec(prepare);
    let server = start(database);
    const connect: TestedServer['connect'] = (jid, hear) => {
      const [name = '', resource] = jid.split(/@localhost\/?/);
      const line = server.open((xml) => {
        if (!/^<(success|open|stream:features)/.test(xml)) hear(xml.startsWith('<close') ? '</stream:stream>' : xml);
      });
      loginOf(name).forEach(line.send);
      if (resource) line.send(bindOf(resource));
      return { ...line, send: (xml) => line.send(xml.startsWith('</') ? '<close/>' : xml) };
    };
    const restart = () => void (server = start(database));
    return { advance: (ms) => server.advance(ms), restart, connect, connectUnbound: connect, offers };
  };
}
