/** Sends one notification to one push service, judges its answer, and forgets the services that want no more. Spec:
 *  XEP-0357 §7, §8. Not here: who is notified of what (notifier.ts), bursts and retries (dispatcher.ts). @module */
import { Element, parse } from 'ltx';
import type { BareJid, StanzaErrorCondition } from '../../../../../machines/vocabulary.ts';
import type { FollowUpEvent } from '../../../kernel/observer.ts';
import { Recent } from '../../../support/recent.ts';
import { conditionOf } from '../../../stanzas/error.ts';
import { parseJid } from '../../../stanzas/jid.ts';
import { childIn, ownChildren } from '../../../stanzas/stanza.ts';
import type { Task } from '../../../store/task.ts';
import { NS } from '../../../xml/namespaces.ts';
import { without } from '../../../accounts/push-services.ts';
import type { Change, Enabled, Named } from '../../../accounts/push-services.ts';
import type { Notice } from '../../../state/parcel.ts';
import type { PushHost, PushPorts } from './host.ts';
import { summaryOf } from './push-summary.ts';

/** Services whose refusals are counted at a time. */
const MOST_REFUSING = 10_000;
/** Refusals in a row after which a service is forgotten: app servers restart, and lose their data for a while. */
const MOST_REFUSALS = 16;

/** The conditions that say nothing about a registration, whatever their type. Monal's service reports an outage of
 *  Apple's as `bad-request`, and a component that is not connected is `service-unavailable`. */
const temporary: ReadonlySet<StanzaErrorCondition> = new Set([
  'bad-request',
  'internal-server-error',
  'recipient-unavailable',
  'remote-server-not-found',
  'remote-server-timeout',
  'resource-constraint',
  'service-unavailable',
]);

export class Publisher {
  readonly #kernel: PushHost;
  readonly #ports: PushPorts;
  readonly #change: (account: BareJid, change: Change) => Task;
  readonly #refusals = new Recent<number>(MOST_REFUSING);

  /** @param change changes the registrations of an account */
  constructor(kernel: PushHost, ports: PushPorts, change: (account: BareJid, change: Change) => Task) {
    this.#kernel = kernel;
    this.#ports = ports;
    this.#change = change;
  }

  /** §7.
   *  @param notices all that this one notification stands for; it shows the last of them
   *  @param count the account's unread messages, if that is known
   *  @param done told whether another attempt may succeed where this one has not */
  publish(
    account: BareJid,
    service: Enabled,
    notices: readonly Notice[],
    count: number | undefined,
    done: (isToRetry: boolean) => void,
  ): void {
    const [to, shown] = [parseJid(service.jid), notices.at(-1)];
    if (to === undefined || shown === undefined) return done(false);
    const payload = new Element('pubsub', { xmlns: NS.pubsub });
    const notification = payload.c('publish', { node: service.node }).c('item').c('notification', { xmlns: NS.push });
    // The device is still woken, so that it can log in again, but it has no right to read any more.
    const hasExpired = this.#kernel.at >= (service.expiry ?? Infinity);
    notification.cnode(summaryOf(hasExpired ? { ...shown, sender: undefined, text: undefined } : shown, count));
    if (service.options !== '') payload.c('publish-options').cnode(parse(service.options));
    const report = (event: FollowUpEvent): void => {
      for (const { message } of notices)
        if (message !== undefined) this.#kernel.observers.onFollowUp?.({ ...message, event });
    };
    report({ code: 'push-sent', service: service.jid });
    this.#ports.request({ to, type: 'set', payload }, (_, error, isAnswered) => {
      if (error !== undefined) report({ code: 'push-refused', service: service.jid, condition: conditionOf(error) });
      const isTemporary = error ? error.attrs.type === 'wait' || temporary.has(conditionOf(error)) : !isAnswered;
      if (!isTemporary) this.#count(account, service, error !== undefined);
      done(isTemporary);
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

  /** Counts a service's refusals in a row, and drops it after too many. */
  #count(account: BareJid, service: Enabled, isRefusal: boolean): void {
    const key = `${account} ${service.jid} ${service.node}`;
    const refusals = (this.#refusals.take(key) ?? 0) + 1;
    if (!isRefusal) return;
    if (refusals < MOST_REFUSALS) this.#refusals.set(key, refusals);
    else this.#drop(account, service);
  }

  #drop(account: BareJid, gone: Named): void {
    this.#kernel.run(this.#change(account, (services) => without(services, gone)));
  }
}
