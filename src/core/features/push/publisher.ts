/** Sends notifications to push services, and forgets the services that want no more. Spec: XEP-0357 §7, §8. Not here:
 *  who is notified of what (notifier.ts). @module */
import { Element, parse } from 'ltx';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import type { FollowUpEvent } from '../../kernel/observer.ts';
import type { Notice } from '../../state/outbox.ts';
import { Recent } from '../../recent.ts';
import { conditionOf } from '../../stanzas/error.ts';
import { parseJid } from '../../stanzas/jid.ts';
import { childElements, childIn, ownChildren } from '../../stanzas/stanza.ts';
import type { Task } from '../../store/task.ts';
import { NS } from '../../xml/namespaces.ts';
import { without } from '../../accounts/push-services.ts';
import type { Change, Enabled, Named } from '../../accounts/push-services.ts';
import { summaryOf } from './push-summary.ts';

/** Services whose refusals are counted at a time. */
const MOST_REFUSING = 10_000;
/** Refusals in a row after which a service is forgotten: app servers restart, and lose their data for a while. */
const MOST_REFUSALS = 16;

export class Publisher {
  readonly #kernel: Kernel;
  readonly #change: (account: BareJid, change: Change) => Task;
  readonly #refusals = new Recent<number>(MOST_REFUSING);

  /** @param change changes the registrations of an account */
  constructor(kernel: Kernel, change: (account: BareJid, change: Change) => Task) {
    this.#kernel = kernel;
    this.#change = change;
  }

  /** §7.
   *  @param earlier messages before that of `notice`, for which this one notification stands too */
  publish(account: BareJid, service: Enabled, notice: Notice, earlier: readonly Notice[] = []): void {
    const to = parseJid(service.jid);
    if (to === undefined) return;
    const payload = new Element('pubsub', { xmlns: NS.pubsub });
    const notification = payload.c('publish', { node: service.node }).c('item').c('notification', { xmlns: NS.push });
    notification.cnode(summaryOf(notice));
    if (service.options !== '') payload.c('publish-options').cnode(parse(service.options));
    const report = (event: FollowUpEvent): void => {
      for (const { message } of [...earlier, notice]) this.#kernel.onFollowUp?.({ ...message, event });
    };
    report({ code: 'push-sent', service: service.jid });
    this.#kernel.request({ to, type: 'set', payload }, (_, error) => {
      if (error !== undefined) report({ code: 'push-refused', service: service.jid, condition: conditionOf(error) });
      this.#judge(account, service, error);
    });
  }

  /** Drops the registration that a push service cancels with this message (§8). Other devices with the same app have
   *  other nodes. */
  hear(account: BareJid, message: Element): void {
    const pubsub = childIn(message, 'pubsub', NS.pubsub);
    if (pubsub === undefined) return;
    const isNone = ownChildren(pubsub, 'affiliation').some(({ attrs: { affiliation } }) => affiliation === 'none');
    if (isNone) this.#drop(account, { jid: message.attrs.from ?? '', node: pubsub.attrs.node });
  }

  /** Counts a service's refusals, and drops it after too many. Temporary errors and unreachable servers don't count. */
  #judge(account: BareJid, service: Enabled, error: Element | undefined): void {
    const key = `${account} ${service.jid} ${service.node}`;
    if (error === undefined) return void this.#refusals.take(key);
    const isUnreachable = childElements(error).some(({ name }) => name.startsWith('remote-server-'));
    if (error.attrs.type === 'wait' || isUnreachable) return;
    const refusals = (this.#refusals.get(key) ?? 0) + 1;
    if (refusals < MOST_REFUSALS) return this.#refusals.set(key, refusals);
    this.#refusals.take(key);
    this.#drop(account, service);
  }

  #drop(account: BareJid, gone: Named): void {
    this.#kernel.run(this.#change(account, (services) => without(services, gone)));
  }
}
