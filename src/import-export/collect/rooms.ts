/** Stages persistent rooms. Spec: XEP-0045 §5.2, §16.5.3. Not here: their messages (messages.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { parseJid } from '../../core/stanzas/jid.ts';
import type { AffiliationRecord, SubjectRecord } from '../../core/store/store.ts';
import type { Collector } from './collector.ts';
import { addSubscribers, type Subscriber } from './subscribers.ts';

/** A room, unchecked. */
export interface Room {
  /** By the names of the form's fields without `muc#roomconfig_`; undefined is the default. The core ignores a value
   *  that makes no sense when it loads the room. */
  readonly options: Readonly<Record<string, string | number | boolean | readonly string[] | undefined>>;
  readonly affiliations: readonly {
    readonly jid: string;
    readonly affiliation: string | undefined;
    readonly nick?: string | undefined;
    readonly reason?: string | undefined;
  }[];
  /** Undefined where the old server has not allowed subscriptions. */
  readonly subscribers?: readonly Subscriber[] | undefined;
  readonly subject: { readonly texts: SubjectRecord['texts']; readonly nick: string; readonly at?: number | undefined };
}

const affiliationNames = ['owner', 'admin', 'member', 'outcast'] as const;

export function addRoom({ staging, tally, options: { now } }: Collector, room: BareJid, written: Room): void {
  const affiliations = new Map<BareJid, AffiliationRecord>();
  for (const { jid: address, nick, reason, ...rest } of written.affiliations) {
    const jid = parseJid(address)?.bare;
    const affiliation = affiliationNames.find((name) => name === rest.affiliation);
    if (jid !== undefined && affiliation !== undefined)
      affiliations.set(jid, { jid, affiliation, ...(nick && { nick }), ...(reason && { reason }) });
    else if (rest.affiliation !== 'none') tally.skip('room affiliation', 'not valid', `${address} in ${room}`);
  }
  const { subscribers } = written;
  const isMembersOnly = written.options['membersonly'] === true;
  addSubscribers(tally, { room, isMembersOnly, affiliations }, subscribers ?? []);
  const options = Object.entries({ ...written.options, persistentroom: true }).flatMap(([name, value]) => {
    if (value === undefined) return [];
    const values = typeof value === 'object' ? value : [String(typeof value === 'boolean' ? Number(value) : value)];
    return [[name === 'maxhistoryfetch' ? `muc#${name}` : `muc#roomconfig_${name}`, values] as const];
  });
  const texts = written.subject.texts.filter(({ subject }) => subject !== '');
  // The exports name only the nick of a subject's author.
  const nick = parseJid(`${room}/${written.subject.nick}`)?.resource ?? parseJid(room)?.local ?? '';
  const { at = now } = written.subject;
  staging.put('room', room, {
    room,
    creator: [...affiliations.values()].find(({ affiliation }) => affiliation === 'owner')?.jid ?? room,
    options: { ...Object.fromEntries(options), ...(subscribers && { allow_subscription: ['1'] }) },
    affiliations: [...affiliations.values()],
    ...(texts.length > 0 && { subject: { texts, nick, by: room, at: at >= 0 && at < now ? Math.floor(at) : now } }),
  });
}
