/** Anonymous users: they write to no other server, and what they have gained in rooms and services ends with their
 *  session. Spec: XEP-0175 §3. Not here: the login (src/runtime/sasl), what becomes of a room (../rooms/forget.ts).
 *  @module */
import type { Element } from 'ltx';
import { STORE_RETRY_MS } from '../../../machines/resource/clock.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { leaveSiblingServices, noteSiblingService } from '../accounts/sibling-requests.ts';
import { isOfDomain, isRemote, isSibling, isSiblingService, mayFederate } from '../kernel/destination.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { parseJid, type Jid } from '../stanzas/jid.ts';
import { payloadOf, restrict } from '../stanzas/restriction.ts';
import { childIn, ownChildren } from '../stanzas/stanza.ts';
import type { Account, Resource } from '../state/resources.ts';
import { NS } from '../xml/namespaces.ts';
import { forgetNeighbour } from './removal-work.ts';

/** The anonymous users who have addressed a service. The end of any other costs no search. */
const knownToServices = new WeakSet<Account>();

/** A program's authenticator may admit named users whom the store doesn't know, so the mechanism counts too. */
export const isAnonymous = ({ stream, account }: Resource): boolean => stream.isAnonymous && account.exists === false;

/** The address on another server that an anonymous user's stanza must not reach, if it names one. She may answer a
 *  request, and write to a sibling. A room would pass her invitation on, with its text, also a sibling's room. */
export function forbiddenRecipientOf(kernel: Kernel, stanza: Element, to: Jid): Jid | undefined {
  const { name, attrs } = stanza;
  const isAnswer = name === 'iq' && (attrs.type === 'result' || attrs.type === 'error');
  const { federation, rooms } = kernel.config;
  if (isAnswer || federation?.allowAnonymous === true) return undefined;
  const isToSibling = isSibling(federation, to.domain);
  const x = isToSibling || to.domain === rooms?.domain ? childIn(stanza, 'x', NS.mucUser) : undefined;
  const invitees =
    x === undefined ? [] : ownChildren(x, 'invite').flatMap((each) => parseJid(each.attrs.to ?? '') ?? []);
  return [to, ...invitees].find(
    (jid) =>
      isRemote(kernel, jid) && !isSibling(federation, jid.domain) && (isToSibling || mayFederate(kernel, jid.domain)),
  );
}

/** Tells a room or a node that the sender of a request is anonymous, so that it writes to no other server for her. */
export function withRestriction(kernel: Kernel, stanza: Element, to: Jid | undefined): Element {
  const { federation, rooms, components = [] } = kernel.config;
  const payload = payloadOf(stanza);
  if (payload === undefined || to === undefined || to.resource !== undefined) return stanza;
  if (federation === undefined || federation.allowAnonymous === true) return stanza;
  const { xmlns = '' } = payload.attrs;
  const isForNode = xmlns === NS.pubsub && ['subscribe', 'unsubscribe'].some((name) => payload.getChild(name));
  const isForRoom = [NS.mucUser, NS.mucAdmin, NS.mucOwner].some((each) => each === xmlns);
  const hasRooms = to.domain === rooms?.domain || isSiblingService(federation, to.domain);
  if (isForRoom ? hasRooms : isForNode && components.every(({ domain }) => domain !== to.domain)) restrict(payload);
  return stanza;
}

/** To be called before a stanza of an anonymous user is routed. */
export function noteAddressed(kernel: Kernel, account: Account, to: Jid): void {
  if (!noteSiblingService(kernel, account, to) && (isOfDomain(kernel, to) || isRemote(kernel, to))) return;
  knownToServices.add(account);
  kernel.notes?.owe(account, account.jid, '', { type: 'anonymous' });
}

/** To be called when the last route of an account has closed. */
export function endAnonymous(kernel: Kernel, account: Account): void {
  // A core that is ending leaves its note to the next.
  if (kernel.notes !== undefined && !kernel.shutdown.hasTag('serving')) return;
  if (knownToServices.delete(account)) kernel.steps.defer(() => forgetAnonymous(kernel, account.jid, account));
}

/** Removes an anonymous user from the rooms and services of all homes and siblings, and tries until that succeeds. */
export function forgetAnonymous(kernel: Kernel, account: BareJid, debtor: object = {}): void {
  const { home, notes } = kernel;
  notes?.owe(debtor, account, '', { type: 'anonymous' });
  const request = { type: 'account.forget', account, isAnonymous: true } as const;
  const others = home?.otherShards.map((shard) => home.ask(shard, request)) ?? [];
  const retry = (): void => {
    if (!kernel.shutdown.hasTag('serving')) return;
    kernel.startTimer(`forget ${account}`, '', () => forgetAnonymous(kernel, account, debtor), STORE_RETRY_MS);
  };
  const tasks = [forgetNeighbour(kernel, account, request), ...others, leaveSiblingServices(kernel, account, debtor)];
  kernel.run(kernel.all<unknown>(tasks), () => notes?.release(debtor), retry);
}
