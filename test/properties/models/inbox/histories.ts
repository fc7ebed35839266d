/** Written histories of an inbox, each with the writes that it must cause, and its loss if it has one. `last` is the
 *  client with presence that ends every history. @module */
import type { Act, Walk } from '../../../../properties/models/inbox/act.ts';
import type { Loss, Profile } from '../../../../properties/models/inbox/facts.ts';

type Step = Act | { readonly limit: number };
type History = readonly [steps: readonly Step[], writes: string | ((writes: string) => boolean), loss?: Loss];

export const walkOf = ([steps]: History): Walk => ({
  limit: steps.find((step) => 'limit' in step)?.limit ?? 100,
  acts: steps.filter((step) => 'type' in step),
});

const login = (name: string, profile: Profile = 'plain'): Act => ({ type: 'login', name, profile, waits: true });
const chat = (fields: object = {}): Act => ({ type: 'message', kind: 'chat', isArchived: true, ...fields });
const act = (type: Act['type'], who = 0, fields: object = {}): Act => ({ type, who, n: 2, ...fields });
const shows = (who: number, priority: number | null = 0): Act => act('presence', who, { priority });
const [stored, rest] = [act('answer'), act('rest')];
const confirmed = (who = 0): Act => act('receipt', who, { n: 4 });
/** A chat message that the archive answers, and that the kernel confirms for these clients. */
const sent = (who = [0], fields = {}): Act[] => [chat(fields), stored, ...who.map((each) => confirmed(each))];
const times = (count: number, acts: readonly Act[]): Act[] => Array(count).fill(acts).flat();
const margin = (who = 0, fields = {}): Act[] => times(2, [act('margin', who, fields)]);
const phone = [login('phone'), shows(0)];
const limit = (count: number): Step => ({ limit: count });

export const histories: Record<string, History> = {
  'no presence, then presence, a FIN and a new login': [
    [login('work'), ...sent(), shows(0), ...sent(), act('leave'), login('work'), shows(0)],
    '0:work 1:work',
  ],
  'presence and a FIN before the confirmation': [
    [login('work'), chat(), stored, shows(0), act('leave'), login('work'), shows(0)],
    '0:work',
  ],
  'a silent bot exits and comes back': [[login('bot'), ...sent(), act('leave'), login('bot'), rest], '0:bot 0:last'],
  'a silent bot is given up, and reacts with a FIN': [
    [login('bot'), ...sent([0], { to: 'bot' }), act('expire'), act('end'), act('leave'), login('bot'), rest],
    '0:bot',
  ],
  'a silent bot is replaced in its login, and reacts': [
    [login('bot'), ...sent([0], { to: 'bot' }), login('bot'), act('waited'), act('leave'), rest],
    '0:bot',
  ],
  'a second client without presence beside a silent login': [
    [login('bot'), ...sent(), login('script'), act('waited', 1), rest],
    '0:bot 0:last',
  ],
  'an element crosses the message, and the line dies': [
    [...phone, ...sent(), act('speak'), act('die'), rest],
    '0:phone 0:last',
  ],
  'a sign of life after the margin, one more message, and the line dies': [
    [...phone, ...sent(), ...margin(), ...sent(), act('speak'), act('die'), rest],
    '0:phone 1:phone 1:last',
  ],
  'the margin passes on a dead line': [[...phone, act('die'), ...sent(), ...margin(), rest], '0:phone 0:last'],
  'a phone is replaced, and its old line never reacts': [
    [...phone, act('die'), ...sent(), ...phone, ...sent(), act('close')],
    '0:phone 1:phone 0:phone',
  ],
  'the desk has what the dead phone was sent': [
    [...phone, login('desk'), shows(1), act('die'), ...sent([1, 0]), ...margin(1), act('speak', 1), rest],
    '0:phone 0:desk',
  ],
  'the desk had it too, and has left (shared)': [
    [...phone, login('desk'), shows(1), act('die'), ...sent([0, 1]), act('leave', 1), rest],
    '0:phone 0:desk 0:last',
  ],
  'the desk acknowledges before the kernel confirms': [
    [...phone, login('desk', 'acks'), shows(1), act('die'), ...sent([1, 0]), rest],
    '0:phone 0:desk',
  ],
  'two dead lines': [
    [...phone, login('desk'), shows(1), act('die'), act('die', 1), ...sent([0, 1]), rest],
    '0:phone 0:desk 0:last',
  ],
  'a deaf login is reset': [
    [login('web', 'deaf'), ...sent([0], { to: 'web' }), act('end'), act('close')],
    '0:web 0:last',
  ],
  'a login enables acknowledgements, and is detached': [
    [
      login('phone'),
      ...sent([0], { to: 'phone' }),
      act('enable'),
      act('link', 0, { link: 'detached' }),
      login('laptop'),
      act('waited', 1),
      confirmed(1),
      act('link', 0, { link: 'open' }),
    ],
    '0:phone 0:laptop',
  ],
  'a silent bot is reset after its first 30 seconds': [
    [login('bot'), ...sent([0], { to: 'bot' }), ...margin(), act('expire'), act('end'), act('close')],
    '0:bot',
  ],
  'a crash after the reopening is saved': [
    [...phone, act('die'), ...sent(), act('save'), stored, rest, act('save'), stored, act('crash')],
    '0:phone 0:last',
  ],
  'a client reads, but never reacts to anything (mute)': [
    [login('bot'), ...sent(), ...margin(), act('die'), rest, login('bot'), rest],
    '0:bot 0:bot 0:last',
  ],
  'an erased message on a dead line leaves no hole': [
    [limit(1), ...phone, act('die'), ...sent(), act('erase'), stored, rest, chat(), stored],
    '0:phone 1:last',
  ],
  'an acknowledgement covers what the kernel confirmed before': [
    [...phone, ...sent(), act('enable'), ...sent(), act('die'), rest],
    '0:phone 1:phone',
  ],
  'an element after <enable/>, and a reset before the first acknowledgement': [
    [login('web'), ...sent([0], { to: 'web' }), act('enable'), act('speak'), act('end'), act('close')],
    '0:web 0:last',
  ],
  'a message in doubt gives a name no place': [
    [login('bot'), login('script'), ...sent([0], { to: 'bot' }), shows(0, -1), ...sent([1]), shows(0, null), rest],
    '0:bot 1:script 1:last',
  ],
  "a login's unarchived message leaves no hole": [
    [limit(1), login('bot'), ...sent([0], { isArchived: false }), shows(0), act('die'), rest, chat(), stored],
    '0:bot 1:last',
    'unarchived',
  ],
  'a dead line answers with a reset': [
    [...phone, act('die'), ...sent(), act('end'), act('close', 0, { n: 3 })],
    '0:phone 0:last',
  ],
  'a crash before the dead line is noticed': [
    [...phone, act('die'), ...sent(), act('save'), stored, act('crash')],
    '0:phone',
    'crash',
  ],
  'a line is slower than the margin, and dies': [
    [...phone, ...sent(), ...margin(0, { n: 3 }), act('speak'), act('die'), rest],
    '0:phone',
    'outrun',
  ],
  'an unarchived message on a dead line': [
    [...phone, act('die'), ...sent([0], { isArchived: false }), rest],
    '0:phone',
    'unarchived',
  ],
  'a deaf client leaves in order': [
    [login('web', 'deaf'), ...sent([0], { to: 'web' }), act('leave')],
    '0:web',
    'left-unread',
  ],
  'a lost phone, and a laptop in its wait': [
    [
      login('phone', 'acks'),
      shows(0),
      login('laptop'),
      chat(),
      stored,
      act('link', 0, { link: 'detached' }),
      act('leave', 1),
    ],
    '0:phone 0:laptop 0:last',
  ],
  'a deaf login': [
    [
      login('web', 'deaf'),
      ...sent([0], { isArchived: false }),
      ...sent([0], { kind: 'state' }),
      act('speak'),
      shows(0),
    ],
    '0:web 1:web 0:web 1:web',
  ],
  'a phone on a dead line, and a laptop without presence': [
    [login('phone'), login('laptop'), shows(0), act('die'), ...sent(), rest],
    '0:phone 0:laptop 0:last',
  ],
  'a read brings back a text whose row goes before its erasure': [
    [
      limit(2),
      login('bot', 'acks'),
      ...times(2, [chat({ isArchived: false }), act('receipt')]),
      act('save'),
      stored,
      chat({ isArchived: false }),
      act('receipt'),
      login('phone', 'acks'),
      shows(1),
      act('link', 1, { link: 'full' }),
      act('save'),
      act('erase'),
      stored,
      stored,
      stored,
      act('link', 1, { link: 'open' }),
      rest,
    ],
    '0:bot 1:bot 2:bot 1:phone 2:phone',
  ],
  'a second client waits for nothing and gets nothing': [[...phone, ...sent(), login('desk'), shows(1)], '0:phone'],
  'a crash after the save repeats nothing': [
    [...phone, ...sent(), ...margin(), act('save'), stored, act('crash')],
    '0:phone',
  ],
  'an unarchived text, a tunnel and a crash': [
    [
      login('phone', 'acks'),
      act('link', 0, { link: 'detached' }),
      chat({ to: 'phone', isArchived: false }),
      act('save'),
      stored,
      act('crash'),
    ],
    '0:last',
  ],
  'the desk dies, and the phone had the second': [
    [
      login('desk', 'acks'),
      login('phone', 'acks'),
      shows(0),
      chat(),
      chat({ to: 'phone' }),
      stored,
      stored,
      act('receipt', 1),
      act('end'),
      rest,
    ],
    '0:desk 1:phone 0:phone 0:last',
  ],
  'a list passes an evicted message on to a bot': [
    [
      ...phone,
      act('link', 0, { link: 'full' }),
      ...sent([]),
      login('bot'),
      act('link', 1, { link: 'full' }),
      act('list', 0, { denies: ['romeo'] }),
      ...sent([]),
      act('link', 1, { link: 'open' }),
      rest,
    ],
    '0:bot 1:bot 0:last 1:last',
  ],
  'a slow phone': [
    [
      login('desk', 'acks'),
      login('phone', 'acks'),
      shows(0),
      shows(1),
      act('link', 1, { link: 'full' }),
      chat({ isArchived: false }),
      act('save'),
      stored,
      act('receipt'),
      act('save'),
      stored,
      act('link', 1, { link: 'open' }),
      rest,
    ],
    '0:desk 0:phone',
  ],
  'a script beside three times the limit, with chat states': [
    [limit(10), login('script'), ...times(30, [chat({ kind: 'state' }), chat(), rest])],
    (writes) => writes.match(/:last/g)?.length === 30,
  ],
  'a full phone holds more than the limit, and nothing bounces': [
    [limit(2), login('phone'), login('bot'), shows(0), act('link', 0, { link: 'full' }), ...times(5, sent([1]))],
    (writes) => writes.match(/:last/g)?.length === 5,
  ],
  'a reset that comes after the margin': [
    [...phone, act('die'), ...sent(), ...margin(), act('end'), act('close', 0, { n: 3 })],
    '0:phone',
    'late-reset',
  ],
  "a deaf login doesn't take back the receipt of the session that it has replaced": [
    [
      chat(),
      stored,
      login('phone'),
      act('waited'),
      stored,
      login('phone', 'deaf'),
      act('waited'),
      confirmed(1),
      act('leave'),
      act('speak'),
      login('phone'),
      rest,
    ],
    '0:phone 0:phone 0:last',
  ],
  "a room's event goes to each session, and to an occupant that has opted out": [
    [...phone, login('bot'), login('tab'), shows(2, -1), chat({ room: 'event', who: 4 })],
    '0:phone 0:bot 0:tab',
  ],
  "a room's events leave half of the limit to chats, and invitations have none": [
    [
      limit(2),
      ...['event', 'event', undefined, undefined, undefined, 'invitation'].flatMap((room) => [chat({ room }), stored]),
    ],
    '0:last 2:last 3:last 5:last',
  ],
  'a set-aside message expires, unless it has waited for an absent user': [
    [chat(), stored, login('bot'), rest, ...sent(), act('age'), act('save'), stored],
    '0:bot 1:bot 0:last',
  ],
  'a private message comes as a stanza for each session, and a third client takes it over once': [
    [
      login('desk', 'acks'),
      login('phone', 'acks'),
      chat({ to: 'desk', isShared: true }),
      act('stanza', 0, { name: 'phone' }),
      stored,
      act('end'),
      act('end'),
      login('tab'),
      shows(0),
      act('stanza', 0, { name: 'tab' }),
    ],
    '0:desk 0:phone 0:tab',
  ],
  'a fetching client keeps the stored messages from others, and what it removes is set aside': [
    [...times(2, [chat(), stored]), login('script'), act('fetch'), ...[login('phone'), shows(1)], rest, ...sent([1])],
    '2:phone 1:last 0:last',
  ],
  'a client that has opted out has a carbon, and is spared the stored message': [
    [{ ...login('desk'), hasCarbons: true }, shows(0, -1), ...sent(), shows(0), rest],
    '0:desk',
  ],
  'an opt-out ends with a logout, which takes no stored message': [
    [chat(), stored, login('script'), shows(0, -1), act('waited'), shows(0, null), stored, act('leave')],
    '0:last',
  ],
};
