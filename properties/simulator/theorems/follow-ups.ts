/** What the servers say about refused requests and about notifications is judged by what clients and push services have
 *  read. Not here: the fates of messages (explanations.ts). @module */
import { conditionOf } from '../../../src/core/stanzas/error.ts';
import { bareOf } from '../../../src/judges/presence.ts';
import type { Theorem } from '../theorem.ts';
import { describe } from './messages.ts';
import { isWorthwhile } from './push-causes.ts';

export const refusals: Theorem = {
  number: 'T3',
  name: 'a refused request is explained',
  statement:
    'A request to a domain that does not exist, or to a session that there never was, is reported as refused. '
    + 'A request that is reported as refused is answered with an error of that condition. None is refused for '
    + 'want of shared presence, except with `strangersMayAsk: false`.',
  unless: 'it races with a block',
  excuses: [],
  spec: ['DESIGN D7', 'RFC 6120 §10.4.3', 'RFC 6121 §8.5.3.2.3'],
  judge: (world, ledger) => ({
    heard(session, heard) {
      if (typeof heard === 'string' || heard.name !== 'iq') return;
      const { id = '', type } = heard.attrs;
      const { to, sentAt = 0 } = session.requests.get(id) ?? {};
      if (to === undefined || (type !== 'result' && type !== 'error')) return;
      const account = bareOf(to);
      const isUnknown = (): boolean =>
        to !== account
        && world.accounts.includes(account)
        && world.logins.every((each) => !to.startsWith(`${each.account}/${each.device}`))
        && world.sessions.every(({ jid }) => jid !== to)
        && !world.conditions.happened(['removal'], to, sentAt);
      const { condition: reported, reason } = world.reports.refusals.get(id) ?? {};
      if (reason?.code === 'no-shared-presence' && world.config.strangersMayAsk !== false)
        ledger.check(`${session.name} may not ask ${to}, who shares no presence with it`);
      if (reported === undefined && to !== 'nowhere.test' && !isUnknown()) return;
      const answer = type === 'error' ? conditionOf(heard.getChild('error')) : type;
      const block = world.blocks.mayPart(session.account, account, sentAt);
      if (ledger.skipIf({ block })) return;
      ledger.check(
        answer !== reported && `${session.name} reads ${answer} from ${to}, and ${reported ?? 'nothing'} is reported`,
      );
    },
  }),
};

export const followUps: Theorem = {
  number: 'T16',
  name: 'notifications are explained',
  statement:
    'Each notification that names a message is reported for that message. Where a server says that push is off, or '
    + 'that a message is not worth a notification, that is so.',
  excuses: [],
  spec: ['DESIGN D7', 'XEP-0357 §7'],
  judge: (world, ledger) => {
    const eventsOf = (id: string) =>
      (world.reports.byId.get(id) ?? []).flatMap((report) => ('event' in report ? [report] : []));
    return {
      notified({ node, text }) {
        const message = world.messages.get(text.split(' ')[0] ?? '');
        if (message === undefined) return;
        const isReported = eventsOf(message.id).some(({ event }) => event.code === 'push-sent');
        ledger.check(!isReported && `${node} is woken for ${describe(message)}, and that is not reported`);
      },
      rested(phase) {
        for (const message of phase === 'last login' ? world.messages.values() : []) {
          for (const { event, type } of message.target === 'account' ? eventsOf(message.id) : []) {
            if (event.code !== 'push-skipped' || type !== message.type) continue;
            const isFalse =
              (event.why === 'off') !== (world.config.push === false)
              || (event.why === 'not-worthwhile' && isWorthwhile(message));
            ledger.check(isFalse && `${describe(message)} is said to wake nobody (${event.why}) without cause`);
          }
        }
      },
    };
  },
};
