/** A component acts for an account. The checks that all privileges share are made here, at the account's home.
 *  Spec: XEP-0356 §4.3, §5.1, §5.3, §6.3, §9. Not here: rosters (rosters.ts), requests (requests.ts). @module */
import type { Element } from 'ltx';
import { acquire, release } from '../../../accounts/account.ts';
import { isDisabledMark, readDisabled } from '../../../accounts/disabled.ts';
import type { Privileges } from '../../../config/config.ts';
import { parseAddress, withSource } from '../../../kernel/authority.ts';
import { deliver, isLocal, isOfDomain } from '../../../kernel/destination.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import { accept } from '../../../messages/accept.ts';
import { bounce, reportRefusal } from '../../../messages/fate.ts';
import { isAllowed, refusalOf } from '../../../privacy/filter.ts';
import { intercept } from '../../../routing/intercept.ts';
import { StanzaError, bounceOf, dropAuthorClaim } from '../../../stanzas/error.ts';
import { faultOf } from '../../../stanzas/iq-fault.ts';
import { parseJid, type Jid } from '../../../stanzas/jid.ts';
import { childElements, childIn, readdressed, resultOf } from '../../../stanzas/stanza.ts';
import type { Account } from '../../../state/resources.ts';
import { ask, type Task } from '../../../store/task.ts';
import { NS } from '../../../xml/namespaces.ts';
import { pack } from '../../../xml/packed.ts';
import { covers, grantOf, privilegedPartOf } from './grant.ts';
import { relayRequest } from './requests.ts';
import { answerRoster } from './rosters.ts';

/** What a stanza asks for, once the grant is known to cover it. */
interface Use {
  /** In whose name: an account, or for a message also the server. */
  readonly subject: Jid;
  /** @param account undefined for the server */
  readonly perform: (account: Account | undefined) => Task<StanzaError | void>;
}

const forbidden = (text: string): StanzaError => new StanzaError('forbidden', text);

/** The same for every reason, so that a component doesn't learn that a user has blocked it. */
const notManaged = forbidden('The component may not act for this address.');

/** Carries out a stanza that asks for a privilege, or answers it with an error. The task doesn't wait for the answer
 *  to a request, which the component itself may have to give.
 *  @param stanza with `from` and `to`; the component may speak for `from` */
export function* usePrivilege(kernel: Kernel, stanza: Element): Task {
  const [from, to] = [parseJid(stanza.attrs.from ?? ''), parseJid(stanza.attrs.to ?? '')];
  if (from === undefined || to === undefined) return;
  const use = useOf(kernel, stanza, from, to);
  // This request has no `to`, so it may wait for the recipient's home (homes/request-handlers.ts).
  if (!(use instanceof StanzaError) && kernel.home?.isNeighbour(use.subject) === true)
    return void (yield* kernel.home.askAt(use.subject.bare, { type: 'privilege.use', stanza: pack(stanza) }));
  const error = use instanceof StanzaError ? use : yield* performFor(kernel, use, from);
  if (!(error instanceof StanzaError)) return;
  reportRefusal(kernel, stanza, error.condition, { code: 'extension', name: 'privileges' });
  const answer = bounceOf(stanza, error);
  if (answer !== undefined) deliver(kernel, answer, from);
}

function useOf(kernel: Kernel, stanza: Element, from: Jid, to: Jid): Use | StanzaError {
  const [grant, part] = [grantOf(kernel.config, from.domain), privilegedPartOf(kernel.config, stanza, to)];
  // A gateway relays what strangers send from the addresses below its domain.
  if (grant === undefined || part === undefined || from.local !== undefined || from.resource !== undefined)
    return forbidden('Privileges belong to the domain of a component, and to no address in it.');
  if (stanza.name === 'message') return messageUse(kernel, grant, part);
  const fault = faultOf(stanza);
  if (fault !== undefined) return fault;
  if (to.local === undefined || to.resource !== undefined) return notManaged;
  if (part.name === 'privileged_iq') return requestUse(kernel, grant, stanza, from, to);
  if (!covers(grant.roster, stanza.attrs.type)) return forbidden('The component has no such access to rosters.');
  return {
    subject: to,
    *perform(account) {
      const answer = yield* answerRoster(kernel, from, account as Account, stanza.attrs.type === 'set', part);
      return answer instanceof StanzaError ? answer : deliver(kernel, resultOf(stanza, answer), from);
    },
  };
}

/** A component does nothing that the user couldn't do, and nothing for a user who has blocked it. */
function* performFor(kernel: Kernel, { subject, perform }: Use, component: Jid): Task<StanzaError | void> {
  if (subject.local === undefined) return yield* perform(undefined);
  const account = yield* acquire(kernel, subject.bare);
  try {
    if (account.resources.size === 0 && isDisabledMark(yield* ask(readDisabled(account.jid)))) return notManaged;
    if (account.exists !== true || account.isLeaving || !isAllowed(kernel, account, 'other', component))
      return notManaged;
    return yield* perform(account);
  } finally {
    release(kernel, account);
  }
}

/** A forwarded stanza as a first-level one. */
function unwrapped(inner: Element, from: Jid, to: Jid): Element {
  const stanza = readdressed(inner, { from: from.bare, to: to.full ?? to.bare });
  delete stanza.attrs.xmlns;
  return withSource(stanza, 'component');
}

function messageUse(kernel: Kernel, grant: Privileges, privilege: Element): Use | StanzaError {
  if (grant.message !== 'outgoing') return forbidden('The component may not send messages for others.');
  const forwarded = childIn(privilege, 'forwarded', NS.forward);
  // Some libraries leave the message in the namespace of their stream.
  const inner = forwarded && (childIn(forwarded, 'message', NS.client) ?? childIn(forwarded, 'message', NS.component));
  if (inner === undefined) return new StanzaError('bad-request', `No message of ${NS.client} is forwarded.`);
  const from = parseJid(inner.attrs.from ?? '');
  if (from === undefined || !isOfDomain(kernel, from) || from.resource !== undefined) return notManaged;
  const to = parseAddress(kernel, inner.attrs.to ?? from.bare);
  if (to === undefined) return new StanzaError('jid-malformed');
  return {
    subject: from,
    *perform(account) {
      const refusal = account && refusalOf(kernel, account, to);
      if (refusal !== undefined) return refusal;
      const stanza = unwrapped(inner, from, to);
      dropAuthorClaim(stanza, kernel.config.domain);
      const send = (passed: Element): Task | undefined =>
        isLocal(kernel, to) && to.local === undefined
          ? bounce(kernel, passed, to, { code: 'addressed-to-server' })
          : accept(kernel, passed, to, account && { account: account.jid });
      yield* intercept(kernel, { stanza, from, to, resource: undefined, source: 'component' }, send) ?? [];
    },
  };
}

function requestUse(kernel: Kernel, grant: Privileges, outer: Element, component: Jid, user: Jid): Use | StanzaError {
  const [inner, ...others] = childElements(outer).flatMap(childElements);
  if (inner?.name !== 'iq' || inner.attrs.xmlns !== NS.client || others.length > 0)
    return forbidden(`A privileged request holds one iq of ${NS.client}.`);
  const { type, from = user.bare, to: address = user.bare } = inner.attrs;
  const claimed = parseJid(from);
  if (claimed?.bare !== user.bare || claimed.resource !== undefined) return notManaged;
  if (type !== outer.attrs.type) return forbidden('Both requests must have the same type.');
  const [payload, ...more] = childElements(inner);
  if (payload === undefined || more.length > 0) return new StanzaError('bad-request', 'A request has one payload.');
  const { xmlns = NS.client } = payload.attrs;
  if (!covers(grant.iq?.[xmlns], type)) return forbidden('The component has no such access to this namespace.');
  const to = parseAddress(kernel, address);
  if (to === undefined) return new StanzaError('jid-malformed');
  const request = { outer, component, user, to, payload, inner: unwrapped(inner, user, to) };
  return { subject: user, perform: (account) => relayRequest(kernel, account as Account, request) };
}
