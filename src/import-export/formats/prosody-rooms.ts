/** Reads a room of Prosody's store `config`: its settings in `_data`, and an affiliation for each address. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Collector } from '../collect/collector.ts';
import { addRoom } from '../collect/rooms.ts';
import { LuaTable } from '../syntax/lua.ts';

export function readRoom(collector: Collector, room: BareJid, table: LuaTable): void {
  const data = table.table('_data');
  const isOn = (name: string): boolean => Boolean(data.fields.get(name));
  if (isOn('destroyed')) return collector.tally.skip('room', 'destroyed by its owner', room);
  if (!isOn('persistent')) return collector.tally.skip('room', 'not persistent', room);
  const password = data.text('password') ?? '';
  const shown = data.fields.get('presence_broadcast');
  const options = {
    roomname: data.text('name'),
    roomdesc: data.text('description'),
    lang: data.text('language'),
    publicroom: !isOn('hidden'),
    moderatedroom: isOn('moderated'),
    membersonly: isOn('members_only'),
    allowinvites: isOn('allow_member_invites'),
    passwordprotectedroom: password !== '',
    roomsecret: password,
    whois: data.text('whois'),
    changesubject: isOn('changesubject'),
    allowpm: privateMessages.get(data.text('allow_pm')),
    presencebroadcast: shown instanceof LuaTable ? roles.filter((role) => shown.fields.get(role)) : undefined,
    maxhistoryfetch: data.number('history_length'),
    enablearchiving: data.fields.get('archiving') !== false,
  };
  // Before 0.11 the affiliations had a table of their own.
  const affiliated = [
    ...table.named().filter(([key]) => !key.startsWith('_') || key.includes('@')),
    ...table.table('_affiliations').named(),
  ];
  const details = new Map(table.table('_affiliation_data').named());
  const affiliations = affiliated.map(([jid, affiliation]) => {
    const detail = details.get(jid);
    const nick = detail instanceof LuaTable ? detail.text('reserved_nickname') : undefined;
    return { jid, affiliation: String(affiliation), nick };
  });
  const seconds = data.number('subject_time');
  const subject = {
    texts: [{ subject: data.text('subject') ?? '' }],
    nick: data.text('subject_from')?.replace(/^[^/]*\/?/, '') ?? '',
    at: seconds && seconds * 1000,
  };
  addRoom(collector, room, { options, affiliations, subject });
}

const roles = ['moderator', 'participant', 'visitor'];

/** Prosody stores the lowest role that may send private messages. */
const privateMessages = new Map<string | undefined, string>([
  ['participant', 'participants'],
  ['moderator', 'moderators'],
  ['none', 'none'],
]);
