/** The push services that an account's clients have enabled: a stored document of the account, with a cache. Not here:
 *  when they are told (features/push/notifier.ts). @module */
import { Element, parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { Recent } from '../support/recent.ts';
import { ownChildren } from '../stanzas/stanza.ts';
import { ask } from '../store/task.ts';
import type { Task } from '../store/task.ts';
import { NS } from '../xml/namespaces.ts';
import { serialize } from '../xml/writer.ts';

/** Accounts whose services are remembered. */
const MOST_ACCOUNTS = 10_000;

const place = { space: NS.push, key: '' } as const;

/** One push registration. */
export interface Enabled {
  readonly jid: string;
  readonly node: string;
  /** The client, by the name that it has given itself, or by its resourcepart. */
  readonly client: string;
  /** The form that goes with each publication. */
  readonly options: string;
  /** When the login that has registered it expires, if it does; in milliseconds since the epoch. */
  readonly expiry?: number | undefined;
}

/** One node of a service, or all of them. */
export interface Named {
  readonly jid: string;
  readonly node: string | undefined;
}

/** Gives the registrations that an account is to have; the same array where nothing changes. */
export type Change = (services: readonly Enabled[]) => readonly Enabled[];

/** The registrations that remain when some are dropped. */
export function without(services: readonly Enabled[], { jid, node }: Named): readonly Enabled[] {
  const left = services.filter((each) => each.jid !== jid || (node !== undefined && each.node !== node));
  return left.length < services.length ? left : services;
}

/** The change that drops the registrations of one device. */
export const withoutDevice =
  (device: string): Change =>
  (services) =>
    services.some(({ client }) => client === device) ? services.filter(({ client }) => client !== device) : services;

/** Forgets all registrations of an account, where no core with push runs: a later one may have it. */
export function* revokeStored(account: BareJid): Task {
  if ((yield* ask({ op: 'document.read', account, ...place })) !== null)
    yield* ask({ op: 'document.write', account, ...place, xml: documentOf([]) });
}

/** The push registrations of all accounts of a core. */
export class PushServices {
  readonly #known = new Recent<readonly Enabled[]>(MOST_ACCOUNTS);

  /** The cached registrations of an account; undefined when the store has to be asked. */
  cached(account: BareJid): readonly Enabled[] | undefined {
    return this.#known.get(account);
  }

  *read(account: BareJid): Task<readonly Enabled[]> {
    const known = this.#known.get(account);
    if (known !== undefined) return known;
    const xml = yield* ask({ op: 'document.read', account, ...place });
    // What a client has changed meanwhile is newer.
    const services = this.#known.get(account) ?? (xml === null ? [] : servicesIn(xml));
    this.#known.set(account, services);
    return services;
  }

  /** Changes an account's registrations: in memory at once, so that another client's change builds on this one, and
   *  durably before the task goes on. */
  *change(account: BareJid, changed: Change): Task {
    const before = yield* this.read(account);
    const services = changed(before);
    // Anybody can ask for some changes, so the store is written only if there is one.
    if (services === before) return;
    this.#known.set(account, services);
    try {
      yield* ask({ op: 'document.write', account, ...place, xml: documentOf(services) });
    } catch (failure) {
      this.forget(account);
      throw failure;
    }
  }

  /** Drops an account from the cache. */
  forget(account: BareJid): void {
    this.#known.take(account);
  }
}

const servicesIn = (xml: string): readonly Enabled[] =>
  ownChildren(parse(xml), 'service').map(({ attrs: { jid = '', node = '', client = '', expiry }, children }) => ({
    jid,
    node,
    client,
    options: children.join(''),
    ...(expiry !== undefined && { expiry: Number(expiry) }),
  }));

function documentOf(services: readonly Enabled[]): string {
  const document = new Element('services', { xmlns: NS.push });
  for (const { jid, node, client, options, expiry } of services) {
    const service = document.c('service', { jid, node, client, ...(expiry !== undefined && { expiry: `${expiry}` }) });
    if (options !== '') service.cnode(parse(options));
  }
  return serialize(document);
}
