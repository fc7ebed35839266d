/** Every change, with what it must lead to. Not here: the test that makes them (changes.full.test.ts). @module */
import type { Input } from './adapters.ts';

/** What is seen of the user NAME, who has a session, a login token, a password link, and the room NAME. */
export const untouched = {
  /** Or the condition with which it has ended. */
  session: 'open',
  /** The password that the server accepts. */
  password: 'secret',
  token: 'valid',
  link: 'valid',
};

export interface Row {
  /** The operation and its input. NAME is the user, DEVICE her device, and ID the `id` that `before` has given. */
  readonly change: readonly [name: string, input: Input | { readonly accounts: readonly Input[] }];
  readonly before?: readonly (readonly [name: string, input: Input])[];
  /** The action, the targets and the details; absent for a change that is refused. */
  readonly record?: string;
  readonly user?: Partial<typeof untouched>;
  /** An operation that reads, and whether its output must have a text. */
  readonly shows?: readonly [name: string, input: Input, has: 'has' | 'lacks', text: string];
  /** Where the released form of an interface differs. */
  readonly except?: Readonly<Record<string, Partial<Row>>>;
}

const [account, nobody, room] = ['NAME@localhost', 'no-NAME@localhost', 'NAME@rooms.localhost'];
const [password, domain] = ['a new password', 'NAME.test'];
const shutOut = { password: 'none', token: 'void', link: 'void' };
const group = 'NAME';

export const rows: readonly Row[] = [
  {
    change: ['accounts.add', { account: nobody, password }],
    record: `add-user ${nobody}`,
    shows: ['accounts.list', { search: nobody }, 'has', nobody],
  },
  { change: ['accounts.add', { account, password }] },
  {
    change: [
      'accounts.addMany',
      {
        accounts: [
          { account, password },
          { account: nobody, password },
        ],
      },
    ],
    record: `add-user ${nobody}`,
    shows: ['accounts.list', { search: nobody }, 'has', nobody],
  },
  { change: ['accounts.addMany', { accounts: [{ account: nobody, password }, { account: nobody }] }] },
  {
    change: ['accounts.setPassword', { account, password }],
    record: `change-user-password ${account}`,
    user: { ...shutOut, session: 'reset', password },
  },
  { change: ['accounts.setPassword', { account: nobody, password }] },
  {
    change: ['accounts.disable', { account }],
    record: `disable-user ${account}`,
    user: { ...shutOut, session: 'policy-violation' },
  },
  { change: ['accounts.disable', { account: nobody }] },
  {
    before: [['accounts.disable', { account }]],
    change: ['accounts.enable', { account }],
    record: `reenable-user ${account}`,
    user: { session: 'policy-violation' },
  },
  {
    change: ['accounts.remove', { account }],
    record: `delete-user ${account}`,
    user: { ...shutOut, session: 'not-authorized' },
  },
  { change: ['accounts.remove', { account: nobody }] },
  {
    change: ['accounts.passwordLink', { account }],
    record: `create-password-link ${account} expires=TIME`,
    user: { link: 'void' },
  },
  {
    change: ['sessions.end', { session: 'SESSION' }],
    record: 'end-session SESSION',
    user: { session: 'undefined-condition' },
    except: { 'ad-hoc commands': { record: 'end-user-session SESSION' } },
  },
  {
    change: ['devices.revoke', { account, device: 'DEVICE' }],
    record: `revoke-device ${account} ID`,
    user: { session: 'reset', token: 'void' },
  },
  {
    change: ['invitations.create', { name: 'no-NAME' }],
    record: 'create-invitation ID no-NAME expires=TIME',
    shows: ['invitations.list', {}, 'has', 'no-NAME'],
  },
  { change: ['invitations.create', { name: 'NAME' }] },
  {
    before: [['invitations.create', { name: 'no-NAME' }]],
    change: ['invitations.revoke', { id: 'ID' }],
    record: 'revoke-invitation ID no-NAME',
    shows: ['invitations.list', {}, 'lacks', 'no-NAME'],
  },
  {
    change: ['rooms.create', { room: `new-${room}`, whois: 'anyone' }],
    record: `create-room new-${room} whois=anyone`,
    shows: ['rooms.describe', { room: `new-${room}` }, 'has', '"whois":"anyone"'],
  },
  { change: ['rooms.create', { room }] },
  {
    change: ['rooms.configure', { room, name: 'Hall', password }],
    record: `configure-room ${room} name=Hall passwordProtected=true`,
    shows: ['rooms.describe', { room }, 'has', '"hasPassword":true'],
  },
  {
    change: ['rooms.setMember', { room, account, affiliation: 'outcast' }],
    record: `set-room-member ${room} ${account} affiliation=outcast`,
    shows: ['rooms.members', { room }, 'has', 'outcast'],
  },
  {
    before: [['rooms.setMember', { room, account: `@${domain}`, affiliation: 'member' }]],
    change: ['rooms.setMember', { room, account: domain, affiliation: 'none' }],
    record: `set-room-member ${room} ${domain} affiliation=none`,
    shows: ['rooms.members', { room }, 'lacks', domain],
  },
  {
    change: ['rooms.setMember', { room, account: nobody, affiliation: 'owner' }],
    record: `set-room-member ${room} ${nobody} affiliation=owner`,
    shows: ['rooms.members', { room }, 'has', nobody],
  },
  { change: ['rooms.unsubscribe', { room, account }], record: `unsubscribe ${room} ${account}` },
  {
    change: ['rooms.destroy', { room }],
    record: `destroy-room ${room}`,
    shows: ['rooms.list', { search: room }, 'lacks', room],
  },
  {
    change: ['links.block', { domain }],
    record: `block-domain ${domain}`,
    shows: ['links.blocked', {}, 'has', domain],
  },
  {
    before: [['links.block', { domain }]],
    change: ['links.unblock', { domain }],
    record: `unblock-domain ${domain}`,
    shows: ['links.blocked', {}, 'lacks', domain],
  },
  {
    change: ['accounts.revokePasswordLink', { account }],
    record: `revoke-password-link ${account}`,
    user: { link: 'void' },
  },
  {
    change: ['accounts.setName', { account, name: 'Jane NAME' }],
    record: `set-display-name ${account} name=Jane NAME`,
    shows: ['accounts.list', { search: 'Jane NAME' }, 'has', account],
  },
  {
    change: ['groups.create', { group }],
    record: 'create-group NAME room=none',
    shows: ['groups.list', {}, 'has', group],
  },
  {
    before: [['groups.create', { group }]],
    change: ['groups.setRoom', { group, room }],
    record: `set-group-room NAME room=${room}`,
    shows: ['groups.describe', { group }, 'has', room],
  },
  {
    before: [['groups.create', { group }]],
    change: ['groups.remove', { group }],
    record: 'remove-group NAME',
    shows: ['groups.list', {}, 'lacks', group],
  },
  {
    before: [['groups.create', { group }]],
    change: ['groups.addMember', { group, account }],
    record: `add-group-member NAME ${account}`,
    shows: ['groups.members', { group }, 'has', account],
  },
  {
    before: [
      ['groups.create', { group }],
      ['groups.addMember', { group, account }],
    ],
    change: ['groups.removeMember', { group, account }],
    record: `remove-group-member NAME ${account}`,
    shows: ['groups.members', { group }, 'lacks', account],
  },
  { change: ['server.clearLoginDelay', { ip: '192.0.2.1' }], record: 'clear-login-delay 192.0.2.1' },
  { change: ['server.enableWebhooks', {}], record: 'enable-webhooks' },
  { change: ['server.announce', { text: 'Peace' }], record: 'announce' },
  {
    change: ['tokens.create', { name: 'NAME' }],
    record: 'create-token NAME id=ID',
    shows: ['tokens.list', {}, 'has', 'NAME'],
  },
  {
    before: [['tokens.create', { name: 'NAME' }]],
    change: ['tokens.revoke', { id: 'ID' }],
    record: 'revoke-token NAME id=ID',
    shows: ['tokens.list', {}, 'lacks', 'NAME'],
  },
];
