/** The settings of a room as backend code writes them, and as fields of the room's form. Spec: XEP-0045 §16.5.3. Not
 *  here: which values a room takes (src/core/modules/rooms/state/configuration-form.ts). @module */
import { Element } from 'ltx';
import { NS } from '../../core/xml/namespaces.ts';

/** The settings of a room. What is left out stays as it is. The key `rooms.defaults` changes the first values.
 *  @public */
export interface RoomSettings {
  /** The name that clients show. */
  readonly name?: string;
  readonly description?: string;
  /** A language tag, such as `en`. */
  readonly language?: string;
  /** Whether only members may join; false at first. A new member gets an invitation. */
  readonly membersOnly?: boolean;
  /** Whether the list of rooms shows it; true at first. */
  readonly public?: boolean;
  /** Whether only members and those who are given voice may write; false at first. */
  readonly moderated?: boolean;
  /** Whether the room stays when it is empty; true for a room of `create`. With false, its archive is deleted at
   *  once, and an empty room ends with its members and bans. */
  readonly persistent?: boolean;
  /** Whether its messages are archived; true at first. */
  readonly archived?: boolean;
  /** Who sees the addresses of occupants; `moderators` at first. Encryption (OMEMO) needs `anyone`. */
  readonly whois?: 'moderators' | 'anyone';
  /** Whether members may invite others to a members-only room; false at first. */
  readonly allowInvites?: boolean;
  /** Whether participants may change the subject; false at first. */
  readonly changeSubject?: boolean;
  /** Who may send private messages; `anyone` at first. */
  readonly privateMessages?: 'anyone' | 'participants' | 'moderators' | 'none';
  /** The most occupants; at most, and at first, `rooms.limits.occupants`. */
  readonly maxUsers?: number;
  /** The password for joining; an empty one removes it. */
  readonly password?: string;
}

const prefix = 'muc#roomconfig_';

const fields: Readonly<Record<keyof RoomSettings, readonly [name: string, type: 'string' | 'boolean' | 'number']>> = {
  name: ['roomname', 'string'],
  description: ['roomdesc', 'string'],
  language: ['lang', 'string'],
  membersOnly: ['membersonly', 'boolean'],
  public: ['publicroom', 'boolean'],
  moderated: ['moderatedroom', 'boolean'],
  persistent: ['persistentroom', 'boolean'],
  archived: ['enablearchiving', 'boolean'],
  whois: ['whois', 'string'],
  allowInvites: ['allowinvites', 'boolean'],
  changeSubject: ['changesubject', 'boolean'],
  privateMessages: ['allowpm', 'string'],
  maxUsers: ['maxusers', 'number'],
  password: ['roomsecret', 'string'],
};

/** The form that submits settings.
 *  @throws TypeError for an unknown setting or a value of another type: a misspelt `membersOnly` must not leave a room
 *    open
 *  @internal */
export function formOf(settings: RoomSettings): Element {
  const form = new Element('x', { xmlns: NS.dataForms, type: 'submit' });
  const add = (name: string, value: unknown): unknown => form.c('field', { var: name }).c('value').t(String(value));
  add('FORM_TYPE', NS.mucRoomConfig);
  for (const [key, value] of Object.entries(settings)) {
    if (!Object.hasOwn(fields, key))
      throw new TypeError(`${key} is not a setting of a room; these are: ${Object.keys(fields).join(', ')}`);
    if (value === undefined) continue;
    const [name, type] = fields[key as keyof RoomSettings];
    if (typeof value !== type) throw new TypeError(`the setting ${key} of a room is a ${type}`);
    add(prefix + name, value);
  }
  if (settings.password !== undefined) add(`${prefix}passwordprotectedroom`, settings.password !== '');
  return form;
}

/** A room's refusal, with the name of a setting in the place of its field's.
 *  @internal */
export const withSettingNames = (refusal: string): string =>
  Object.entries(fields).reduce(
    (text, [key, [name]]) => text.replace(new RegExp(`${prefix}${name}\\b`), `"${key}"`),
    refusal,
  );

/** The settings in a room's form.
 *  @internal */
export function settingsIn(form: Element | undefined): Required<RoomSettings> {
  const texts = new Map(form?.getChildren('field').map((field) => [field.attrs['var'], field.getChildText('value')]));
  const entries = Object.entries(fields).map(([key, [name, type]]) => {
    const text = texts.get(prefix + name) ?? '';
    return [key, type === 'string' ? text : type === 'number' ? Number(text) : text === '1'];
  });
  const settings = Object.fromEntries(entries) as Required<RoomSettings>;
  return texts.get(`${prefix}passwordprotectedroom`) === '1' ? settings : { ...settings, password: '' };
}
