/** Adds the subscriptions (MUC/Sub) of an imported room to its affiliations. Spec: XEP-0045 §7.2. Not here: those of
 *  users without an account (../load/load.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { defaultRoomLimits } from '../../core/config/config.ts';
import { nickOf } from '../../core/modules/rooms/state/nick.ts';
import { nodesAmong } from '../../core/modules/rooms/state/subscriber-notices.ts';
import { StanzaError } from '../../core/stanzas/error.ts';
import { parseJid } from '../../core/stanzas/jid.ts';
import type { AffiliationRecord } from '../../core/store/store.ts';
import type { Tally } from '../tally.ts';
import type { Collector } from './collector.ts';

/** A subscriber, unchecked. */
export interface Subscriber {
  readonly jid: string;
  readonly nick: string;
  /** By their URNs. */
  readonly nodes: readonly string[];
}

interface CheckedRoom {
  readonly room: BareJid;
  readonly isMembersOnly: boolean;
  readonly affiliations: Map<BareJid, AffiliationRecord>;
}

export function addSubscribers(tally: Tally, checked: CheckedRoom, subscribers: readonly Subscriber[]): void {
  const nicks = new Set<string>();
  for (const subscriber of subscribers) {
    const fault = addSubscriber(checked, subscriber, nicks);
    if (fault !== undefined) tally.skip('room subscription', fault, `${subscriber.jid} in ${checked.room}`);
  }
}

/** The subscribers of staged rooms, of any domain. */
export const subscribersOf = ({ staging }: Collector, rooms: readonly BareJid[]): BareJid[] =>
  rooms
    .flatMap((room) => staging.get('room', room)?.affiliations ?? [])
    .flatMap(({ jid, subscription }) => (subscription === undefined ? [] : jid));

/** @returns why it is skipped */
function addSubscriber({ affiliations, isMembersOnly }: CheckedRoom, written: Subscriber, nicks: Set<string>) {
  const [jid, nick] = [parseJid(written.jid), nickOf(written.nick, defaultRoomLimits)];
  if (jid?.local === undefined || nick instanceof StanzaError) return 'the address or the nick is not valid';
  const own = affiliations.get(jid.bare);
  const { affiliation = 'none' } = own ?? affiliations.get(jid.domain as BareJid) ?? {};
  if (affiliation === 'outcast' || (isMembersOnly && affiliation === 'none')) return 'the user may not enter';
  if (nicks.has(nick.key)) return 'another subscriber has the nick';
  nicks.add(nick.key);
  const subscription = { nick: nick.nick, nodes: nodesAmong(written.nodes) };
  affiliations.set(jid.bare, { jid: jid.bare, affiliation: 'none', ...own, subscription });
  return undefined;
}
