/** What privileged components are told unasked: their privileges, changes of rosters, and presence. Each home reports
 *  to the first, which has the components' streams. Spec: XEP-0356 §4.4, §7.1, §7.4, §8. Not here: which presence is
 *  news to a component (known-presence.ts). @module */
import { Element } from 'ltx';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { acquire, release, rosterOf } from '../../../accounts/account.ts';
import { isSubscribed } from '../../../accounts/contacts.ts';
import type { Privileges } from '../../../config/config.ts';
import type { StreamId } from '../../../input.ts';
import { isOfDomain } from '../../../kernel/destination.ts';
import type { PassedPresence } from '../../../kernel/feature.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import type { Module } from '../../../kernel/modules.ts';
import { perCore } from '../../../kernel/per-core.ts';
import { isAllowed } from '../../../privacy/filter.ts';
import { FIRST_SHARD } from '../../../store/shards.ts';
import { parseJid, type Jid } from '../../../stanzas/jid.ts';
import { presence, readdressed } from '../../../stanzas/stanza.ts';
import type { Account, Resource } from '../../../state/resources.ts';
import type { Task } from '../../../store/task.ts';
import { NS } from '../../../xml/namespaces.ts';
import { pack } from '../../../xml/packed.ts';
import { serialize } from '../../../xml/writer.ts';
import { resourceOf } from '../kernel-of.ts';
import { advertisement, getsPushes, grantOf, seesAccounts, seesContacts } from './grant.ts';
import { KnownPresence } from './known-presence.ts';

interface Privileged {
  readonly jid: Jid;
  readonly grant: Privileges;
  /** Only the first home has these two. */
  readonly known: KnownPresence;
  stream?: StreamId | undefined;
}

/** The reports of a core; undefined if no component has privileges. */
export const reportsOf = perCore((kernel: Kernel): Reports | undefined => {
  const all = (kernel.config.components ?? []).flatMap(({ domain }): Privileged[] => {
    const [jid, grant] = [parseJid(domain), grantOf(kernel.config, domain)];
    return jid && grant ? [{ jid, grant, known: new KnownPresence() }] : [];
  });
  return all.length === 0 ? undefined : new Reports(kernel, all);
});

export function privilegesModule(kernel: Kernel): Module {
  const reports = reportsOf(kernel);
  if (reports === undefined) return {};
  const seesPresence = kernel.config.components?.some(({ privileges = {} }) => seesAccounts(privileges)) === true;
  return {
    features: seesPresence ? [{ name: 'privileges', passed: (_, passed) => reports.notePresence(passed) }] : [],
    on: { rosterChanged: (account, item) => reports.noteRoster(account, item) },
  };
}

class Reports {
  readonly #kernel: Kernel;
  readonly #all: readonly Privileged[];
  #lastPush = 0;

  constructor(kernel: Kernel, all: readonly Privileged[]) {
    this.#kernel = kernel;
    this.#all = all;
  }

  /** A component has connected; without a stream, it has left. */
  attach(domain: string, stream: StreamId | undefined): void {
    const [kernel, component] = [this.#kernel, this.#at(domain)];
    if (component === undefined) return;
    component.stream = stream;
    component.known.forgetSessions();
    if (stream === undefined) return;
    kernel.send({ id: stream }, serialize(advertisement(component.grant, kernel.config.domain, domain)));
    if (!seesAccounts(component.grant)) return;
    for (const xml of component.known.contacts()) kernel.send({ id: stream }, xml);
    this.showSessions(domain);
    kernel.home?.sendToOthers({ type: 'privilege.show', component: domain });
  }

  /** Reports the available sessions of this home to a component. */
  showSessions(domain: string): void {
    const component = this.#at(domain);
    if (component === undefined || !seesAccounts(component.grant)) return;
    for (const account of this.#kernel.accounts.values())
      for (const resource of account.shown()) this.#reportSession(component, resource);
  }

  notePresence({ stanza, from, resource, account }: PassedPresence): void {
    if (resource !== undefined) {
      for (const component of this.#all)
        if (seesAccounts(component.grant)) this.#reportSession(component, resourceOf(resource), stanza);
    } else if (account !== undefined && !isOfDomain(this.#kernel, from)) {
      const wanting = this.#all.filter(({ grant, jid }) => seesContacts(grant) && jid.domain !== from.domain);
      if (wanting.length > 0) this.#kernel.run(this.#reportContact(wanting, account, from, stanza));
    }
  }

  /** An available session has ended with a former core. */
  noteLost(session: string): void {
    for (const component of this.#all)
      if (seesAccounts(component.grant)) this.#report(component, presence({ from: session, type: 'unavailable' }));
  }

  noteRoster(account: Account, item: () => Element): void {
    for (const component of this.#all) {
      if (!getsPushes(component.grant) || !isAllowed(this.#kernel, account, 'other', component.jid)) continue;
      const push = new Element('iq', { type: 'set', from: account.jid });
      push.c('query', { xmlns: NS.roster }).cnode(item());
      this.#report(component, push);
    }
  }

  /** Writes a report to the component in its `to`. Only the first home can. */
  write(stanza: Element): void {
    const component = this.#at(stanza.attrs.to ?? '');
    const from = parseJid(stanza.attrs.from ?? '');
    if (component === undefined || from === undefined) return;
    const { known, stream } = component;
    if (stanza.name === 'iq') stanza.attrs.id = `push-${(this.#lastPush += 1)}`;
    else if (!isOfDomain(this.#kernel, from) ? !known.noteContact(from, stanza) : !known.noteSession(from, stanza))
      return;
    // A component that connects later reads the rosters, and is shown who is there.
    if (stream !== undefined) this.#kernel.send({ id: stream }, serialize(stanza));
  }

  #at(domain: string): Privileged | undefined {
    return this.#all.find(({ jid }) => jid.bare === domain);
  }

  /** @param said the presence that the client has sent */
  #reportSession(component: Privileged, resource: Resource, said?: Element): void {
    const isSeen = resource.isShown && isAllowed(this.#kernel, resource, 'presence-out', component.jid);
    const goodbye = said?.attrs.type === 'unavailable' ? said : presence({ from: resource.jid, type: 'unavailable' });
    this.#report(component, (isSeen ? resource.lastPresence : undefined) ?? goodbye);
  }

  *#reportContact(components: readonly Privileged[], jid: BareJid, contact: Jid, stanza: Element): Task {
    const kernel = this.#kernel;
    const account = yield* acquire(kernel, jid);
    try {
      if (!isSubscribed(yield* rosterOf(account), contact.bare) || !isAllowed(kernel, account, 'presence-in', contact))
        return;
      for (const component of components)
        if (isAllowed(kernel, account, 'other', component.jid)) this.#report(component, stanza);
    } finally {
      release(kernel, account);
    }
  }

  /** Not routed as a stanza, since the user would get an error while the component is away. */
  #report({ jid }: Privileged, original: Element): void {
    const { home } = this.#kernel;
    const stanza = readdressed(original, { to: jid.bare });
    if (home === undefined || home.has(jid)) this.write(stanza);
    else home.send(FIRST_SHARD, { type: 'privilege.report', stanza: pack(stanza) });
  }
}
