/** Reads the record `muc_room` of ejabberd's dump. Only persistent rooms have one, and those that have hibernated.
 *  @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import type { Collector } from '../collect/collector.ts';
import { addVcard } from '../collect/documents.ts';
import { addRoom } from '../collect/rooms.ts';
import type { Subscriber } from '../collect/subscribers.ts';
import { elementOf } from '../syntax/elements.ts';
import { atomOf, isTuple, listOf, propertiesOf, textOf, tupleOf } from '../syntax/erlang.ts';
import type { Term } from '../syntax/erlang.ts';
import { Malformed } from '../syntax/input.ts';
import { addressOf, userOf } from './ejabberd-terms.ts';
import type { Fields } from './ejabberd-terms.ts';

const temporaryRooms =
  "ejabberd's dump lacks temporary rooms, also those with subscribers. To bring one, run `ejabberdctl "
  + 'change_room_option ROOM SERVICE persistent true` before the dump.';

export function readRoom(collector: Collector, fields: Fields): void {
  const [name, host] = userOf(fields['name_host']);
  const room = collector.room(name, host);
  if (room === undefined)
    return collector.tally.skip('room', 'of another domain, or with an invalid name', `${name}@${host}`);
  const settings = propertiesOf(fields['opts']);
  const text = (key: string): string => textOf(settings.get(key) ?? '');
  const isOn = (key: string): boolean => atomOf(settings.get(key)) === 'true';
  const isOff = (key: string): boolean => atomOf(settings.get(key)) === 'false';
  const subscribers: Subscriber[] = [];
  for (const each of listOf(settings.get('subscribers') ?? []))
    collector.tolerating('room subscription', room, () => subscribers.push(subscriberOf(each)));
  // ejabberd keeps a temporary room while it has subscribers, so such a room becomes persistent.
  if (isOff('persistent') && subscribers.length === 0) return collector.tally.skip('room', 'not persistent', room);
  const [most, shown] = [settings.get('max_users'), settings.get('presence_broadcast')];
  const password = isOn('password_protected') ? text('password') : '';
  const options = {
    roomname: text('title'),
    roomdesc: text('description'),
    lang: text('lang'),
    publicroom: !isOff('public'),
    // With `members_by_default`, everybody who enters a moderated room has voice.
    moderatedroom: isOn('moderated') && isOff('members_by_default'),
    membersonly: isOn('members_only'),
    allowinvites: isOn('allow_user_invites'),
    passwordprotectedroom: password !== '',
    roomsecret: password,
    whois: isOff('anonymous') ? 'anyone' : 'moderators',
    changesubject: !isOff('allow_change_subj'),
    allowpm: isOff('allow_private_messages') ? 'none' : atomOf(settings.get('allowpm')),
    presencebroadcast: shown === undefined ? undefined : listOf(shown).map((role) => atomOf(role) ?? ''),
    maxusers: typeof most === 'number' ? most : undefined,
    enablearchiving: isOn('mam'),
    enablelogging: isOn('logging'),
  };
  const affiliations = listOf(settings.get('affiliations') ?? []).map((pair) => {
    const [jid, value] = tupleOf(pair);
    const [affiliation, reason = ''] = isTuple(value) ? value.tuple : [value];
    return { jid: addressOf(jid), affiliation: atomOf(affiliation), reason: textOf(reason) };
  });
  const author = settings.get('subject_author') ?? '';
  const nick = textOf(isTuple(author) ? author.tuple[0] : author);
  const subject = { texts: subjectsOf(settings.get('subject')), nick };
  const takesSubscribers = isOn('allow_subscription') || subscribers.length > 0;
  if (takesSubscribers) collector.tally.warn(temporaryRooms);
  addRoom(collector, room, { options, affiliations, subject, ...(takesSubscribers && { subscribers }) });
  if (text('vcard') !== '')
    collector.tolerating('vCard', room, () => addVcard(collector, room, vcardOf(text('vcard'))));
}

function subscriberOf(term: Term): Subscriber {
  const [jid, nick, nodes] = tupleOf(term);
  return { jid: addressOf(jid), nick: textOf(nick), nodes: listOf(nodes).map(textOf) };
}

/** The subject is a list of `{text, Language, Text}`, or in older releases one text. */
function subjectsOf(subject: Term = ''): { lang?: string; subject: string }[] {
  if (typeof subject === 'string') return [{ subject: textOf(subject) }];
  return listOf(subject)
    .map(tupleOf)
    .map(([, lang, text]) => ({ ...(lang !== '' && { lang: textOf(lang) }), subject: textOf(text) }));
}

function vcardOf(xml: string): Element {
  try {
    return elementOf(parse(xml));
  } catch {
    throw new Malformed('not valid XML');
  }
}
