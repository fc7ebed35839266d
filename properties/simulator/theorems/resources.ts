/** What clients can't see: nothing waits without end inside a server, nothing is left of those who have gone, and the
 *  server finds no fault in itself. @module */
import { citing } from '../excuses.ts';
import type { Statement, Theorem } from '../theorem.ts';

export const comesToRest: Statement = {
  number: 'T14',
  name: 'a world comes to rest',
  statement: 'Once nobody begins anything, nothing is under way after a bounded number of steps.',
  excuses: [],
  spec: ['DESIGN D12'],
};

export const nothingStranded: Theorem = {
  number: 'T3',
  name: 'nothing is stranded',
  statement: 'At rest, while every client reads, the core holds nothing back and awaits no answer of the store.',
  unless: 'a client does not read, or may come back',
  excuses: [],
  spec: ['DESIGN D7'],
  judge: (world, ledger) => ({
    rested() {
      for (const { domain, server } of world.sites) {
        const own = world.accounts.filter((account) => account.endsWith(domain));
        const streams = world.streams.filter((stream) => stream.server === server && stream.releasedAt === undefined);
        const isUnread =
          own.some((account) => !world.conditions.isResponsive(account, world.loop.now))
          || streams.some(({ deafSince }) => deafSince !== undefined);
        const healing = !world.failures.isHealed([domain], world.loop.now);
        const { held = 0, requests } = server.core.census();
        if (held + requests > 0 && ledger.skipIf({ 'not-reading': isUnread, healing })) continue;
        ledger.check(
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
  statement:
    'Once everybody has left, a server has no socket, stream, route, account, timer, link or farewell. Where links or '
    + 'a push service never work, that may take `retryMs`.',
  excuses: [],
  spec: ['DESIGN D1', 'RFC 6120 §4.4'],
  judge: (world, ledger) => ({
    rested(phase) {
      for (const { domain, server } of phase === 'empty' ? world.sites : []) {
        const counts = {
          ...server.core.census(),
          sockets: server.sockets.size,
          connections: server.driver.streams,
          timeouts: server.timeouts,
        };
        const left = Object.entries(counts).flatMap(([what, count]) => (count === 0 ? [] : `${count} ${what}`));
        ledger.check(left.length > 0 && `${domain} is left with ${left.join(', ')}`);
      }
    },
  }),
};

export const noErrors: Theorem = {
  number: 'T12',
  name: 'no invariant of the server is broken',
  statement: 'Whatever comes in, the server logs no error but those of its store, and writes only well-formed streams.',
  excuses: ['expired'],
  spec: [], // DESIGN §2
  judge: ({ errors, failures }, ledger) => ({
    rested() {
      if (errors.log.length === 0) ledger.check(false);
      for (const sentence of errors.log.splice(0)) {
        // A clock that jumps ahead expires the archive under a message on its way. T3 still judges that message.
        const owner = /the archive of (\S+) has no message/.exec(sentence)?.[1];
        ledger.check(sentence, () => (owner ? citing('expired', failures.find(['clock'], [owner], 0)) : undefined));
      }
    },
  }),
};

export const monitors: Theorem = {
  number: 'T12',
  name: 'the live monitors find nothing',
  statement: 'The monitors that watch a running server report no violation.',
  excuses: [],
  spec: ['DESIGN D14'],
  judge: ({ errors }, ledger) => ({ rested: () => ledger.check(errors.monitor[0]) }),
};
