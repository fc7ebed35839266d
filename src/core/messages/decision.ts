/** How it was decided where a message goes, told to whoever asks why: which routes there were, what was to be known
 *  of each, and which were chosen. Spec: RFC 6121 §8.5, DESIGN D2, D3. Not here: the decision itself
 *  (machines/whether.ts, machines/which.ts), what came of it (`Fate`). @module */
import type { Element } from 'ltx';
import type { Reach } from '../../../machines/whether.ts';
import { chosenIn } from '../../../machines/which.ts';
import type { ChoiceHost } from '../kernel/delivery-hosts.ts';
import type { Decision, RouteView } from '../kernel/observer.ts';
import { itemAgainst } from '../privacy/filter.ts';
import type { Jid } from '../stanzas/jid.ts';
import { isRoomEvent } from '../stanzas/room-event.ts';
import type { Resource } from '../state/resources.ts';
import { messageTypeOf } from '../stanzas/stanza.ts';

/** Puts a decision into words that stay what they are when the routes change.
 *  @param reach what was decided */
export function decisionOf(host: ChoiceHost, message: Element, to: Jid, reach: Reach<Resource>): Decision {
  const type = messageTypeOf(message);
  const eligible = reach.reach === 'eligible' ? reach.routes : reach.reach === 'route' ? [reach.route] : [];
  const chosen = chosenIn(type, reach, isRoomEvent(message));
  return {
    type,
    id: message.attrs.id,
    from: message.attrs.from,
    to: to.full ?? to.bare,
    isToFull: to.resource !== undefined,
    routes: [...(host.accounts.get(to.bare)?.resources.values() ?? [])].map((each) => viewOf(host, each, message)),
    reach: reach.reach,
    eligible: eligible.map(({ jid }) => jid),
    chosen: chosen.map(({ jid }) => jid),
  };
}

function viewOf(host: ChoiceHost, route: Resource, message: Element): RouteView {
  const { jid, isDraining, hasOptedOut, isAvailable, priority } = route;
  const deniedBy = itemAgainst(host, route, message);
  return { jid, isDraining, hasOptedOut, isAvailable, priority, ...(deniedBy && { deniedBy }) };
}
