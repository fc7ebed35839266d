/** Reads Openfire's rooms and their affiliations. Only persistent rooms have a row. Not here: their messages
 *  (archives.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { parseJid } from '../../core/stanzas/jid.ts';
import { ownChildren } from '../../core/stanzas/stanza.ts';
import { addRoom } from '../collect/rooms.ts';
import type { Room } from '../collect/rooms.ts';
import type { Row } from '../sql/tables.ts';
import { parseElement } from '../syntax/xml-text.ts';
import { hashOf } from './groups.ts';
import type { Groups } from './groups.ts';
import { timeOf } from './source.ts';
import type { Source } from './source.ts';

export interface Rooms {
  /** The domains of the services for rooms. */
  readonly domains: ReadonlySet<string>;
  /** The rooms by their addresses: the number of each, and its time of creation in milliseconds since the epoch. */
  readonly byAddress: ReadonlyMap<BareJid, { readonly id: string; readonly createdAt: number }>;
}

/** In the order in which they yield to each other, where a user has one through a group and another too. */
const affiliationCodes = { 30: 'member', 40: 'outcast', 20: 'admin', 10: 'owner' } as Record<string, string>;
const precedence = [undefined, 'member', 'outcast', 'admin', 'owner'];

/** By the bits of `rolesToBroadcast`, from the lowest. */
const roles = ['visitor', 'participant', 'moderator'];

/** Columns that have no option here, each with the value that restricts a room. */
const unsupported = { usereservednick: '1', canchangenick: '0', fmucenabled: '1' };

export function readRooms(source: Source, groups: Groups): Rooms {
  const { collector, tables } = source;
  const domains = new Map<string, string>();
  for (const { serviceid = '', subdomain = '' } of tables.rows('ofmucservice'))
    domains.set(serviceid, `${subdomain.toLowerCase()}.${collector.options.domain}`);
  const groupsByHash = new Map([...groups].map(([name, members]) => [hashOf(name), members]));
  const byAddress = new Map<BareJid, { id: string; createdAt: number }>();
  for (const row of tables.rows('ofmucroom')) {
    const { serviceid = '', roomid: id = '', name = '', creationdate } = row;
    const room = collector.room(name, domains.get(serviceid) ?? '');
    if (room === undefined || byAddress.has(room)) {
      collector.tally.skip('room', 'of another domain, or with an invalid name', name);
      continue;
    }
    byAddress.set(room, { id, createdAt: timeOf(creationdate) ?? 0 });
    addRoom(collector, room, {
      options: optionsOf(source, room, row),
      affiliations: affiliationsOf(source, room, id, groupsByHash),
      subject: subjectOf(source, room, row),
    });
  }
  return { domains: new Set(domains.values()), byAddress };
}

function optionsOf({ collector: { tally } }: Source, room: BareJid, row: Row): Room['options'] {
  const isOn = (column: string): boolean => row[column] === '1';
  const { naturalname, description, roompassword = '', maxusers, allowpm = '0', rolestobroadcast = '7' } = row;
  for (const [column, value] of Object.entries(unsupported))
    if (row[column] === value) tally.skip('other record', 'an option that rooms lack here', `${column} of ${room}`);
  const isLocked = (timeOf(row['lockeddate']) ?? 0) > 0;
  if (isLocked) tally.warn('Openfire had locked these rooms to all but their owners. They are for members now:', room);
  return {
    roomname: naturalname,
    roomdesc: description,
    publicroom: isOn('publicroom'),
    moderatedroom: isOn('moderated'),
    membersonly: isOn('membersonly') || isLocked,
    allowinvites: isOn('caninvite'),
    passwordprotectedroom: roompassword.trim() !== '',
    roomsecret: roompassword,
    whois: isOn('candiscoverjid') ? 'anyone' : 'moderators',
    changesubject: isOn('canchangesubject'),
    allowpm: ['anyone', 'participants', 'moderators', 'none'][Number(allowpm)],
    presencebroadcast: roles.filter((_, bit) => (Number(rolestobroadcast) >> bit) & 1),
    maxusers: Number(maxusers) > 0 ? maxusers : undefined,
    enablearchiving: isOn('logenabled'),
  };
}

/** An affiliation of a group goes to each of its members. */
function affiliationsOf(source: Source, room: BareJid, roomid: string, groupsByHash: Groups): Room['affiliations'] {
  const { collector, tables } = source;
  const members = [...tables.rows('ofmucmember', { roomid })].map((row): Row => ({ ...row, affiliation: '30' }));
  const rows = [...members, ...tables.rows('ofmucaffiliation', { roomid })];
  const written = rows.flatMap(({ jid = '', nickname, affiliation: code = '' }) => {
    const affiliation = Object.hasOwn(affiliationCodes, code) ? affiliationCodes[code] : undefined;
    const hash = /\/([\da-f]{32})$/.exec(jid)?.[1];
    if (hash === undefined) return [{ jid, affiliation, nick: nickname }];
    const group = groupsByHash.get(hash);
    if (group === undefined) {
      const advice = 'These rooms name a group whose members are not in the database. Check who may enter them:';
      return collector.tally.warn(advice, room) ?? [];
    }
    return [...group].map((member) => ({ jid: member, affiliation, nick: undefined }));
  });
  // Of two entries for one address the later counts.
  const rankOf = ({ affiliation, nick }: (typeof written)[number]): number =>
    2 * precedence.indexOf(affiliation) + (nick ? 1 : 0);
  return written.sort((a, b) => rankOf(a) - rankOf(b));
}

function subjectOf({ collector, tables }: Source, room: BareJid, row: Row): Room['subject'] {
  const { roomid = '', subject = '', modificationdate } = row;
  let result: Room['subject'] = { texts: [{ subject }], nick: '', at: timeOf(modificationdate) };
  if (!subject.trimStart().startsWith('<message ')) {
    // Only the log knows who has set it.
    for (const { nickname = '', logtime } of subject ? tables.rows('ofmucconversationlog', { roomid, subject }) : [])
      result = { ...result, nick: nickname, at: timeOf(logtime) };
    return result;
  }
  // Newer versions keep the whole stanza.
  collector.tolerating('other record', `subject of ${room}`, () => {
    const message = parseElement(subject, 'inherited');
    const texts = ownChildren(message, 'subject').map((element) => {
      const lang = element.attrs['xml:lang'];
      return { ...(lang && { lang }), subject: element.getText() };
    });
    result = { ...result, texts, nick: parseJid(message.attrs.from ?? '')?.resource ?? '' };
  });
  return result;
}
