/** What clients can't see: nothing waits without end inside a server, nothing is left of those who have gone, and the
 *  server finds no fault in itself. @module */
import type { Statement, Theorem } from '../theorem.ts';

export const comesToRest: Statement = {
  number: 'T14',
  name: 'a world comes to rest',
  statement: 'Once nobody begins anything, nothing is under way after a bounded number of steps.',
  exempt: 'nothing',
  spec: ['DESIGN D12'],
};

export const nothingStranded: Theorem = {
  number: 'T3',
  name: 'nothing is stranded',
  statement: 'At rest, while every client reads, the core holds nothing back and awaits no answer of the store.',
  exempt: 'what waits for a client that does not read, or may come back',
  spec: ['DESIGN D7'],
  judge: (world, check) => ({
    rested() {
      for (const { domain, server } of world.sites) {
        const own = world.accounts.filter((account) => account.endsWith(domain));
        if (own.some((account) => !world.conditions.isResponsive(account, world.loop.now))) continue;
        const streams = world.streams.filter((stream) => stream.server === server && stream.releasedAt === undefined);
        if (streams.some(({ deafSince }) => deafSince !== undefined)) continue;
        const { held = 0, requests } = server.core.census();
        check(
          held + requests > 0
            && `${domain} holds ${held} stanzas back and awaits ${requests} answers, and nothing is pending`,
        );
      }
    },
  }),
};

export const nothingLeft: Theorem = {
  number: 'T8',
  name: 'nothing is left of those who have gone',
  statement: 'Once everybody has left, a server has no socket, stream, route, account, timer, link or farewell.',
  exempt: 'nothing',
  spec: ['DESIGN D1', 'RFC 6120 §4.4'],
  judge: (world, check) => ({
    rested(phase) {
      for (const { domain, server } of phase === 'empty' ? world.sites : []) {
        const counts = {
          ...server.core.census(),
          sockets: server.sockets.size,
          connections: server.driver.streams,
          timeouts: server.timeouts,
        };
        const left = Object.entries(counts).flatMap(([what, count]) => (count === 0 ? [] : `${count} ${what}`));
        check(left.length > 0 && `${domain} is left with ${left.join(', ')}`);
      }
    },
  }),
};

export const noErrors: Theorem = {
  number: 'T12',
  name: 'no invariant of the server is broken',
  statement: 'Whatever comes in, the server logs no error of its own, and writes only well-formed streams.',
  exempt: 'the failures of the store that the history causes',
  spec: ['DESIGN §2'],
  judge: ({ errors }, check) => ({ rested: () => check(errors.find(({ source }) => source === 'log')?.sentence) }),
};

export const monitors: Theorem = {
  number: 'T12',
  name: 'the live monitors find nothing',
  statement: 'The monitors that watch a running server report no violation.',
  exempt: 'nothing',
  spec: ['DESIGN D14'],
  judge: ({ errors }, check) => ({ rested: () => check(errors.find(({ source }) => source === 'monitor')?.sentence) }),
};
