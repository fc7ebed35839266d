/** Links to servers of another make: what they are sent, and what becomes of a client's requests to them. @module */
import type { ForeignServer } from '../client/foreign-server.ts';
import type { Session } from '../client/session.ts';
import { RESTARTS } from '../failures.ts';
import type { Fault } from '../obligations.ts';
import type { Theorem } from '../theorem.ts';
import { hasCause } from './sessions.ts';

/** @param answers the `type` of each answer that the client has read */
function faultOf({ domain, manner, asked, read, errors }: ForeignServer, answers: readonly string[]): Fault {
  const { outcome, then: [, condition] = [] } = manner;
  const type = { answered: 'result', read: undefined, refused: 'error', lost: 'error' }[outcome];
  if (read.join() !== (outcome === 'refused' ? '' : asked.join()))
    return `${domain} reads [${read.join()}] of the requests [${asked.join()}], which are to be ${outcome}`;
  if (answers.join() !== asked.flatMap(() => type ?? []).join())
    return `the requests to ${domain}, which are to be ${outcome}, have the answers [${answers.join()}]`;
  return condition !== undefined && !errors.includes(condition) && `${domain} gets no stream error ${condition}`;
}

export const foreignServers: Theorem = {
  number: 'T3',
  name: 'a request to a server of another make arrives, or is refused',
  statement:
    'A link asks only for what the other server offers, and carries no stanza before authentication. Requests reach a '
    + 'sound server once and in order. Their sender reads an error at once where the server’s header is wrong, where '
    + 'it refuses the link, and where it hangs up without acknowledging. A stanza with a wrong address ends the link.',
  unless: 'the sender’s account changes or doesn’t read; its server or store fails; links are limited or flooded',
  excuses: [],
  spec: ['RFC 6120 §4.7', 'RFC 6120 §8.1.1.2', 'RFC 6120 §10.4.3', 'XEP-0178 §3', 'XEP-0220 §2.1', 'XEP-0288 §2.1'],
  judge: (world, ledger) => {
    const answers = new Map<string, string[]>();
    const judged = new Set<ForeignServer>();
    const isSkipped = (session: Session): boolean => {
      const { conditions, failures, connected } = world;
      const { jid } = session;
      return ledger.skipIf({
        limit: conditions.isFlooded || conditions.mayReachLimit('links', session.account),
        'not-reading': !connected.includes(session),
        removal: hasCause(world, jid, conditions.restedAt),
        failure: failures.find([...RESTARTS, 'store'], [jid], conditions.restedAt),
      });
    };
    return {
      heard(_, heard) {
        if (typeof heard === 'string' || heard.name !== 'iq') return;
        const { from = '', type = '' } = heard.attrs;
        const { server } = world.network.foreign.get(from) ?? {};
        // A server that can't answer acknowledges nothing either, so its requests bounce when the link's time is over.
        const isOver = world.loop.now >= world.conditions.restedAt + world.config.s2s.waitMs;
        const isTimeout = heard.getChild('error')?.getChild('remote-server-timeout') !== undefined;
        if (server?.manner.outcome === 'read' && isOver && isTimeout) return;
        if (server !== undefined) answers.set(from, [...(answers.get(from) ?? []), type]);
      },
      rested() {
        for (const { server, asker } of world.network.foreign.values()) {
          for (const fault of server.faults.splice(0)) ledger.check(`${server.domain} is sent ${fault}`);
          if (judged.has(server)) continue;
          judged.add(server);
          const fault = faultOf(server, answers.get(server.domain) ?? []);
          if (!fault || !isSkipped(asker)) ledger.check(fault);
        }
      },
    };
  },
};
