/** In-band registration: a new account before authentication; a new password, or the end of the
 *  account, after it. Off unless it is among the features. Spec: XEP-0077. @module */
import { Element } from 'ltx';
import { deleteAccount, ignoredPassword, registerAccount, reserved, setPassword } from '../../accounts/changes.ts';
import type { Changed } from '../../accounts/changes.ts';
import { credentialsOf } from '../../accounts/passwords.ts';
import { Kernel } from '../../kernel/kernel.ts';
import { CoreChangeHost } from '../../sessions/change-host.ts';
import { parseBare, prepareLocalpart } from '../../stanzas/jid.ts';
import type { Feature, Host, IqAnswer, IqHandler, IqRequest } from '../../kernel/feature.ts';
import { NS } from '../../xml/namespaces.ts';
import { childElements, ownChildren, ownText } from '../../stanzas/stanza.ts';
import { StanzaError } from '../../stanzas/error.ts';
import type { Task } from '../../store/task.ts';
import type { ShardRequest } from '../../kernel/shard-request.ts';
import { perCore } from '../../kernel/per-core.ts';
import { shardOf } from '../../store/shards.ts';
import { isReserved } from './invitations/records.ts';
import { kernelOf, resourceOf } from './kernel-of.ts';

/** How many accounts may be made from one place in a time. */
export interface RegistrationLimit {
  readonly accounts: number;
  readonly perMs: number;
}

/** In-band registration (XEP-0077 §3).
 *  @param limit none: anybody may make as many accounts as it likes (loopback tests and benchmarks)
 *  @example
 *  // Three accounts in an hour, from one address.
 *  const features = [...standardFeatures, register({ accounts: 3, perMs: 3_600_000 })];
 *  createCore({ domain: 'capulet.lit', ...defaultConfig }, features);
 *  features.at(-1)?.name; // 'register' */
export function register(limit?: RegistrationLimit): Feature {
  const count = limit && allowance(limit);
  function* mayRegister(host: Host, origin: string): Task<boolean> {
    const home = host instanceof Kernel ? host.home : undefined;
    if (limit === undefined || home === undefined) return count?.(origin, host.at) ?? true;
    return yield* home.ask(shardOf(origin, home.config.shards), { type: 'registration.count', origin, ...limit });
  }
  return {
    name: 'register',
    serverFeatures: [NS.register],
    streamFeatures: { unauthenticated: `<register xmlns="${NS.registerFeature}"/>` },
    iq: [forMembers(true)],
    beforeAuthentication(host, iq, origin) {
      const query = iq.getChild('query', NS.register);
      return query === undefined ? undefined : answerStranger(host, iq.attrs.type, query, () => mayRegister(host, origin));
    },
  };
}

/** Lets people change their password where they can't make accounts or remove their own (XEP-0077 §3.3); {@link register} does so too.
 *  @example
 *  createCore({ domain: 'capulet.lit', ...defaultConfig }, [...standardFeatures, passwordChange]);
 *  passwordChange.name; // 'password-change' */
export const passwordChange: Feature = { name: 'password-change', serverFeatures: [NS.register], iq: [forMembers(false)] };

/** The host of each request's change, which ends sessions once the request is answered. */
const changeHosts = new WeakMap<Element, CoreChangeHost>();

/** @param mayLeave whether they may remove their account */
function forMembers(mayLeave: boolean): IqHandler {
  return {
    name: 'query', xmlns: NS.register, types: ['get', 'set'], to: ['server', 'own'],
    answer: (host, request) => (isRemoval(request.payload) && !mayLeave ? new StanzaError('not-allowed') : answerMember(host, request)), // §3.2
    afterwards: (_host, { payload }) => changeHosts.get(payload)?.afterwards(),
  };
}

/** Counts by origin; each origin's time begins with its first registration. */
function allowance({ accounts, perMs }: RegistrationLimit): (origin: string, at: number) => boolean {
  const counts = new Map<string, { since: number; made: number }>();
  return (origin, at) => {
    for (const [old, { since }] of counts) {
      // The map is in the order of the beginnings; one that is far ahead is of before the clock was set.
      if (Math.abs(at - since) < perMs) break;
      counts.delete(old);
    }
    const count = counts.get(origin) ?? { since: at, made: 0 };
    if (count.made >= accounts) return false;
    count.made += 1;
    counts.set(origin, count);
    return true;
  };
}

const allowanceOf = perCore((): { count?: ReturnType<typeof allowance> } => ({}));

/** In a cluster one home counts for a place, whichever door it comes to. */
export function countRegistration(host: Host, { origin, accounts, perMs }: ShardRequest<'registration.count'>): boolean {
  const count = (allowanceOf(host).count ??= allowance({ accounts, perMs }));
  return count(origin, host.at);
}

const isRemoval = (query: Element): boolean => ownChildren(query, 'remove').length > 0;

function* answerStranger(host: Host, type: string | undefined, query: Element, mayRegister: () => Task<boolean>): Task<IqAnswer> {
  const { config } = host;
  if (type === 'get') return formOf();
  const wanted = type === 'set' ? wantedBy(query) : new StanzaError('bad-request');
  if (wanted instanceof StanzaError) return wanted;
  const account = parseBare(`${wanted.username}@${config.domain}`);
  if (account === undefined) return new StanzaError('not-acceptable');
  // XEP-0445 §5
  if (config.invitations !== undefined && (yield* isReserved(config.domain, wanted.username, host.at))) return reserved;
  if (!(yield* mayRegister())) return new StanzaError('resource-constraint'); // XEP-0077 §3.1.2: one can ask too often
  const credentials = yield* credentialsOf(wanted.password);
  if (credentials instanceof StanzaError) return credentials;
  const changes = new CoreChangeHost(kernelOf(host));
  const outcome = yield* registerAccount(changes, account, credentials, wanted.password);
  if (!(outcome instanceof StanzaError)) return null;
  if (outcome === ignoredPassword || outcome === reserved) return outcome;
  return new StanzaError(outcome.condition); // XEP-0077 §3.1.1
}

/** A member is told who it is, may change its password (§3.3), which ends its other sessions, and may leave (§3.2). */
function* answerMember(host: Host, { type, payload, resource }: IqRequest): Task<IqAnswer> {
  if (resource === undefined) return new StanzaError('not-allowed'); // XEP-0077 §3.1: another server's users have no account here
  const account = resource.account.jid;
  const local = account.slice(0, account.indexOf('@'));
  if (type === 'get') {
    const form = formOf();
    form.c('registered');
    form.getChild('username')?.t(local);
    return form;
  }
  const changeHost = new CoreChangeHost(kernelOf(host), resourceOf(resource));
  changeHosts.set(payload, changeHost);
  if (isRemoval(payload)) {
    if (childElements(payload).length !== 1) return new StanzaError('bad-request'); // §3.2
    return answerOf(yield* deleteAccount(changeHost, account));
  }
  const wanted = wantedBy(payload);
  if (wanted instanceof StanzaError) return wanted;
  if (wanted.username !== local) return new StanzaError('bad-request');
  const credentials = yield* credentialsOf(wanted.password);
  if (credentials instanceof StanzaError) return credentials;
  return answerOf(yield* setPassword(changeHost, account, credentials, { chosen: wanted.password }));
}

function answerOf(outcome: Changed | StanzaError): IqAnswer {
  if (!(outcome instanceof StanzaError)) return null;
  return outcome.condition === 'item-not-found' ? new StanzaError('registration-required') : outcome;
}

/** The form of a registration. */
export function formOf(): Element {
  const query = new Element('query', { xmlns: NS.register });
  query.c('instructions').t('Choose a user name and a password.');
  query.c('username');
  query.c('password');
  return query;
}

/** The name and the password that are asked for. */
export function wantedBy(query: Element): { readonly username: string; readonly password: string } | StanzaError {
  const username = prepareLocalpart(ownText(query, 'username'));
  return username === undefined ? new StanzaError('not-acceptable') : { username, password: ownText(query, 'password') }; // §3.1.1
}
