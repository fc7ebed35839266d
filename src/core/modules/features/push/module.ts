/** Joins push notifications to the core. Not here: who is notified of what (notifier.ts), the requests of clients
 *  (push.ts). @module */
import { PushServices, revokeStored, withoutDevice } from '../../../accounts/push-services.ts';
import { awaitReturn } from '../../../host/timers.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import { isLeftToStore, type Module } from '../../../kernel/modules.ts';
import { perCore } from '../../../kernel/per-core.ts';
import { followUp } from '../../../messages/report.ts';
import { request } from '../../../routing/questions.ts';
import type { UnreadMessages } from './host.ts';
import { Notifier } from './notifier.ts';
import { pushFeature } from './push.ts';

const stateOf = perCore((): { notifier?: Notifier } => ({}));

/** The notifier of a core; undefined where push is switched off. */
export const notifierOf = (kernel: Kernel): Notifier | undefined => stateOf(kernel).notifier;

export function pushModule(kernel: Kernel, missed: UnreadMessages): Module {
  const notifier = new Notifier(kernel, {
    missed,
    request: (question, answered) => request(kernel, question, answered),
    awaitReturn: (session) => awaitReturn(kernel, session),
  });
  stateOf(kernel).notifier = notifier;
  return {
    features: [pushFeature(notifier)],
    on: {
      sessionBound: (session) => notifier.bound(session),
      loginsRevoked: (account, spared) => notifier.revoke(account, spared),
      messageAdmitted: (message, stanza, addressees) => addressees && notifier.reached(message, stanza, addressees),
      messageUnattended: (message, stanza, addressees) => addressees && notifier.reached(message, stanza, addressees),
      receiptsWithdrawn: (session, parcels) => notifier.returned(session, parcels),
    },
    answers: { forgetDevice: (account, device) => notifier.forgetDevice(account, device) },
  };
}

/** The module for a core with push switched off. It still revokes the registrations of a lost device, since push may be
 *  switched on again. */
export const withoutPush = (kernel: Kernel): Module => ({
  on: {
    loginsRevoked: (account) => kernel.run(revokeStored(account)),
    messageUnattended({ to }, stanza, addressees) {
      if (isLeftToStore(addressees) && !kernel.refused.has(stanza))
        followUp(kernel, stanza, to.bare, { code: 'push-skipped', why: 'off' });
    },
  },
  answers: { forgetDevice: (account, device) => new PushServices().change(account, withoutDevice(device)) },
});
