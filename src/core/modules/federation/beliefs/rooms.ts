/** Checks whether a session is still in a room of another domain. Spec: XEP-0410 §3.2, XEP-0045 §11.1, THEOREMS T17.
 *  Not here: when (domain-check.ts), what follows from an answer (machines/resource/visit.ts), the guests of rooms here
 *  (guests.ts). @module */
import { Element } from 'ltx';
import { isVisiting, owingRooms } from '../../../../../machines/resource/record.ts';
import type { VisitEvent } from '../../../../../machines/resource/visit.ts';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { deliver } from '../../../kernel/destination.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import { isAllowed } from '../../../privacy/filter.ts';
import { conditionOf, isUnreachable } from '../../../stanzas/error.ts';
import { parseJid } from '../../../stanzas/jid.ts';
import type { Jid } from '../../../stanzas/jid.ts';
import { childIn, resultOf } from '../../../stanzas/stanza.ts';
import type { Account, CheckedVisit, Resource } from '../../../state/resources.ts';
import { NS } from '../../../xml/namespaces.ts';
import { SHORT_OUTAGE_MS } from './backoff.ts';
import type { Check } from './domain-check.ts';

/** The `id` of a question begins with one of these, so that no answer reaches the client, however late it comes. */
const PING = 'waystate-ping-';
const LOOKUP = 'waystate-info-';

/** The errors of a client without pings, and of a service that is overloaded or broken. Any other says that the asker
 *  is no occupant, or that the room can't be reached (XEP-0410 §3.2). */
const inconclusive: ReadonlySet<string> = new Set([
  'service-unavailable',
  'feature-not-implemented',
  'resource-constraint',
  'policy-violation',
  'internal-server-error',
]);

type CheckEvent = Extract<VisitEvent['type'], `check.${string}` | 'room.unreachable'>;

/** To a ping `item-not-found` may mean that the nick has changed, and to a lookup only that the room is gone.
 *  @param condition that of the error, if the answer is one */
function outcomeOf(condition: string | undefined, isOfPing: boolean): CheckEvent {
  if (condition === 'item-not-found') return isOfPing ? 'check.ambiguous' : 'check.absent';
  if (condition === undefined || !isOfPing || isUnreachable(condition) || inconclusive.has(condition))
    return 'check.passed';
  return condition === 'not-acceptable' ? 'check.absent' : 'check.failed';
}

/** Asks rooms of other domains, in the name of the sessions that are in them. */
export class RoomChecks {
  readonly #kernel: Kernel;
  #lastQuestion = 0;

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  /** One check for each visit of an account's sessions to a room of a domain. */
  *visitsOf({ resources }: Account, domain: string): Generator<Check> {
    for (const resource of resources.values()) {
      for (const room of owingRooms(resource) as BareJid[]) {
        if (parseJid(room)?.domain !== domain || this.#visitOf(resource, room) === undefined) continue;
        yield {
          ask: () => this.#tell(resource, room, 'check.due'),
          conclude: () => this.#leaveIfUnreachable(resource, room),
          giveUp: () => this.#tell(resource, room, 'room.unreachable'),
        };
      }
    }
  }

  /** Takes an iq that another domain has sent to a session, if it belongs to a check.
   *  @returns false for any other */
  take(iq: Element, from: Jid, to: Jid): boolean {
    const { type, id = '' } = iq.attrs;
    const account = this.#kernel.accounts.get(to.bare);
    if (type === 'get') return account !== undefined && this.#answerReflection(account, iq, from);
    if (type === 'set' || !(id.startsWith(PING) || id.startsWith(LOOKUP))) return false;
    const resource = account?.resources.get(to.resource ?? '');
    const visit = resource && this.#visitOf(resource, from.bare);
    if (resource === undefined || visit === undefined) return true;
    const condition = type === 'error' ? conditionOf(iq.getChild('error')) : undefined;
    if (condition !== undefined && isUnreachable(condition)) visit.unreachableSince ??= this.#kernel.at;
    else delete visit.unreachableSince;
    if (visit.checkId !== id) return true;
    delete visit.checkId;
    this.#tell(resource, from.bare, outcomeOf(condition, id.startsWith(PING)));
    return true;
  }

  /** The domain answers, and has just said again that it can't reach the room: so does a gateway that has lost its
   *  network. The room then counts as away, as a domain does after the same time. */
  #leaveIfUnreachable(resource: Resource, room: BareJid): [] {
    const { at } = this.#kernel;
    const { unreachableSince = at, state } = this.#visitOf(resource, room) ?? {};
    if (state?.context.isChecking === false && Math.abs(at - unreachableSince) >= SHORT_OUTAGE_MS)
      this.#tell(resource, room, 'room.unreachable');
    return [];
  }

  #visitOf(resource: Resource, room: BareJid): CheckedVisit | undefined {
    const isLive = resource.account.resources.get(resource.resourcepart) === resource && !resource.isDraining;
    return isLive && isVisiting(resource, room) ? resource.visits?.get(room) : undefined;
  }

  #tell(resource: Resource, room: BareJid, type: CheckEvent): void {
    if (this.#visitOf(resource, room) !== undefined) this.#kernel.advance(resource, { type, room });
  }

  /** Sends the question that a visit has ordered. */
  ask(resource: Resource, room: BareJid, question: 'ping' | 'lookup'): void {
    const kind = question === 'ping' ? PING : LOOKUP;
    const kernel = this.#kernel;
    const visit = this.#visitOf(resource, room);
    const to = visit && parseJid(kind === PING ? `${room}/${visit.nick}` : room);
    if (visit === undefined || to === undefined || !isAllowed(kernel, resource, 'other', to)) return;
    const id = (visit.checkId = `${kind}${kernel.at.toString(36)}-${(this.#lastQuestion += 1)}`);
    const iq = new Element('iq', { type: 'get', id, from: resource.jid, to: to.full ?? to.bare });
    iq.cnode(kind === PING ? new Element('ping', { xmlns: NS.ping }) : new Element('query', { xmlns: NS.discoInfo }));
    deliver(kernel, iq, to);
  }

  /** A room may pass the ping on to a session of the occupant (XEP-0410 §3.2), which need not be woken for it. */
  #answerReflection({ resources }: Account, iq: Element, from: Jid): boolean {
    if (childIn(iq, 'ping', NS.ping) === undefined) return false;
    const visits = [...resources.values()].map((resource) => this.#visitOf(resource, from.bare));
    if (!visits.some((visit) => visit?.checkId !== undefined && visit.nick === from.resource)) return false;
    deliver(this.#kernel, resultOf(iq, null), from);
    return true;
  }
}
