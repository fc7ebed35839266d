/** Push notifications: when a message reaches a user and one of the user's clients is away, that client's push service
 *  is notified. Spec: XEP-0357. Not here: which clients get a message (messages/deliver.ts), what a service learns
 *  (push-summary.ts), how services are kept (push-services.ts). @module */
import { Element, parse } from 'ltx';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import type { Feature, Host, IqAnswer, IqRequest, ReachedMessage } from '../../kernel/feature.ts';
import { Recent } from '../../recent.ts';
import type { ResourceView } from '../../state/resource-view.ts';
import { beyond, StanzaError } from '../../stanzas/error.ts';
import { formIn } from '../../stanzas/forms.ts';
import { parseJid } from '../../stanzas/jid.ts';
import { childElements, childIn, ownChildren } from '../../stanzas/stanza.ts';
import type { Task } from '../../store/task.ts';
import { detached } from '../../xml/detached.ts';
import { NS } from '../../xml/namespaces.ts';
import { serialize } from '../../xml/writer.ts';
import { PushServices } from './push-services.ts';
import type { Enabled } from './push-services.ts';
import { isWorthwhile, summaryOf } from './push-summary.ts';

/** Services that one account may name: a few devices, each perhaps with several apps. */
const MOST_SERVICES = 10;
/** The most characters of node and publish options in one registration. */
const MOST_CHARACTERS = 4_096;
/** Services whose refusals are counted at a time. */
const MOST_REFUSING = 10_000;
/** Refusals in a row after which a service is forgotten: app servers restart, and lose their data for a while. */
const MOST_REFUSALS = 16;

const nameOf = ({ client, resourcepart }: ResourceView): string => client ?? resourcepart;

/** §5 to §7. */
export const push: Feature = (() => {
  const all = new WeakMap<Host, Notifier>();
  const notifierOf = (host: Host): Notifier => {
    const notifier = all.get(host) ?? new Notifier(host);
    all.set(host, notifier);
    return notifier;
  };
  return {
    name: 'push',
    accountFeatures: [NS.push],
    iq: [
      {
        name: 'enable',
        xmlns: NS.push,
        types: ['set'],
        to: ['own'],
        answer: (host, request) => notifierOf(host).enable(request),
      },
      {
        name: 'disable',
        xmlns: NS.push,
        types: ['set'],
        to: ['own'],
        answer: (host, request) => notifierOf(host).disable(request),
      },
    ],
    reached: (host, reached) => notifierOf(host).consider(reached),
    removed: (host, account) => notifierOf(host).services.forget(account),
  };
})();

class Notifier {
  readonly #host: Host;
  readonly services = new PushServices();
  readonly #refusals = new Recent<number>(MOST_REFUSING);
  /** Messages for accounts whose services are being read. */
  readonly #waiting = new Map<BareJid, ReachedMessage[]>();

  constructor(host: Host) {
    this.#host = host;
  }

  /** Enables a push service (§5); the same service and node replace an earlier registration. */
  *enable({ payload, resource }: IqRequest): Task<IqAnswer> {
    if (resource?.account.exists !== true) return new StanzaError('not-allowed');
    const { jid: text = '', node = '' } = payload.attrs;
    const jid = parseJid(text);
    if (jid === undefined) return new StanzaError('jid-malformed');
    const form = formIn(payload);
    const options = form === undefined ? '' : serialize(form);
    if (node.length + options.length > MOST_CHARACTERS) return beyond(MOST_CHARACTERS, 'characters to send along');
    const account = resource.account.jid;
    const enabled: Enabled = {
      jid: detached(jid.full ?? jid.bare),
      node: detached(node),
      client: nameOf(resource),
      options: detached(options),
    };
    // The oldest may be of a device that is no more.
    yield* this.services.change(account, (all) => [...without(all, enabled), enabled].slice(-MOST_SERVICES));
    return null;
  }

  /** §6: one node, or all of a service. */
  *disable({ payload, resource }: IqRequest): Task<IqAnswer> {
    const jid = parseJid(payload.attrs.jid ?? '');
    if (jid === undefined || resource === undefined) return new StanzaError('jid-malformed');
    yield* this.services.change(resource.account.jid, (all) =>
      without(all, { jid: jid.full ?? jid.bare, node: payload.attrs.node }),
    );
    return null;
  }

  /** Notifies the push services of the clients that are away. */
  consider(reached: ReachedMessage): void {
    const { account, message } = reached;
    const known = this.services.cached(account);
    if (known?.length === 0) return;
    const gone = givenUpBy(message);
    if (gone !== undefined) return this.#host.run?.(this.#drop(account, gone));
    if (!isWorthwhile(message, this.#host.config.domain)) return;
    if (known !== undefined) return this.#wake(reached, known);
    // The store is asked once, however much comes meanwhile.
    const waiting = this.#waiting.get(account);
    if (waiting !== undefined) return void waiting.push(reached);
    const all = [reached];
    this.#waiting.set(account, all);
    this.#host.run?.(this.#wakeAll(account, all));
  }

  *#wakeAll(account: BareJid, all: readonly ReachedMessage[]): Task {
    try {
      const services = yield* this.services.read(account);
      for (const reached of all) this.#wake(reached, services);
    } finally {
      this.#waiting.delete(account);
    }
  }

  #wake({ account, message, clients, only }: ReachedMessage, services: readonly Enabled[]): void {
    const isThere = (name: string): boolean =>
      [...clients].some((client) => nameOf(client) === name && !client.isDetached && !client.isDraining);
    for (const service of services)
      if (!isThere(service.client) && (only === undefined || nameOf(only) === service.client))
        this.#notify(account, service, message);
  }

  /** §7. */
  #notify(account: BareJid, service: Enabled, message: Element): void {
    const to = parseJid(service.jid);
    if (to === undefined) return;
    const payload = new Element('pubsub', { xmlns: NS.pubsub });
    const notification = payload.c('publish', { node: service.node }).c('item').c('notification', { xmlns: NS.push });
    notification.cnode(summaryOf(message, this.#host.config.pushText?.includes(account) === true));
    if (service.options !== '') payload.c('publish-options').cnode(parse(service.options));
    this.#host.request?.({ to, type: 'set', payload }, (_, error) => this.#judge(account, service, error));
  }

  /** Counts a service's refusals, and drops it after too many. Temporary errors and unreachable servers don't count. */
  #judge(account: BareJid, service: Enabled, error: Element | undefined): void {
    const key = `${account} ${service.jid} ${service.node}`;
    const isOfService =
      error !== undefined
      && error.attrs.type !== 'wait'
      && !childElements(error).some(({ name }) => name.startsWith('remote-server-'));
    if (!isOfService) return void (error === undefined && this.#refusals.take(key));
    const refusals = (this.#refusals.get(key) ?? 0) + 1;
    if (refusals < MOST_REFUSALS) return this.#refusals.set(key, refusals);
    this.#refusals.take(key);
    this.#host.run?.(this.#drop(account, service));
  }

  *#drop(account: BareJid, gone: Named): Task {
    const services = yield* this.services.read(account);
    // Anybody can send such a message, so the store is written only if a registration really goes.
    if (without(services, gone).length < services.length)
      yield* this.services.change(account, (all) => without(all, gone));
  }
}

/** One node of a service, or all of them. */
interface Named {
  readonly jid: string;
  readonly node: string | undefined;
}

const without = (services: readonly Enabled[], { jid, node }: Named): readonly Enabled[] =>
  services.filter((each) => each.jid !== jid || (node !== undefined && each.node !== node));

/** The registration that a push service cancels with this message (§8). Other devices with the same app have other
 *  nodes. */
function givenUpBy(message: Element): Named | undefined {
  const pubsub = childIn(message, 'pubsub', NS.pubsub);
  const isNone =
    pubsub !== undefined
    && ownChildren(pubsub, 'affiliation').some(({ attrs: { affiliation } }) => affiliation === 'none');
  return isNone ? { jid: message.attrs.from ?? '', node: pubsub.attrs.node } : undefined;
}
