/** A case for each operation of the table, by its name. What follows the name after a comma is a variant.
 *  An operation that only reads, and needs no more than an account or a room, gets its case without an entry.
 *  cases.test.ts fails for any other that has none. @module */
import { accountsAt, statusAt } from '../../../src/server/control/control.ts';
import { operationsByName } from '../../../src/server/operations/all.ts';
import { PASSWORD } from '../load/job.ts';
import { TokenLogin } from '../load/token-login.ts';
import type { Case, Subject } from './subject.ts';

/** What the input of a call is made of. */
interface Given {
  readonly subject: Subject;
  /** A stored account, one of its contacts, a stranger, and a room that the account owns. */
  readonly account: string;
  readonly contact: string;
  readonly stranger: string;
  readonly room: string;
  /** A name that nothing has yet. */
  readonly fresh: string;
}

type Input = (given: Given) => object | Promise<object>;

const none: Input = () => ({});
const ofAccount: Input = ({ account }) => ({ account });
const ofRoom: Input = ({ room }) => ({ room });
const ofDomain: Input = ({ fresh }) => ({ domain: `${fresh}.localhost` });

/** The same input, which another operation is given first. */
const after =
  (operation: string, input: Input): Input =>
  async (given) => {
    const made = await input(given);
    await given.subject.perform(operation, made);
    return made;
  };

/** A message that has just been sent. */
async function sent({ subject, account: from, contact: to }: Given): Promise<object> {
  return { from, to, id: (await subject.perform<{ id: string }>('messages.send', { from, to, body: 'Hi' })).id };
}

/** The id of what another operation has created. */
const idOf =
  (operation: string, input: Input): Input =>
  async (given) => ({ id: (await given.subject.perform<{ id: string }>(operation, await input(given))).id });

const newAccount = after('accounts.add', ({ fresh }) => ({ account: fresh }));
const newGroup = after('groups.create', ({ fresh }) => ({ group: fresh }));
const membership: Input = async (given) => ({ ...(await newGroup(given)), account: given.account });
const fullGroup: Input = async (given) => (await after('groups.addMember', membership)(given), { group: given.fresh });
const named: Input = ({ fresh }) => ({ name: fresh });

/** The cases for which the server is started anew, with these settings. They come behind all others. */
export const settingsOfCases: Readonly<Partial<Record<string, object>>> = {
  'accounts.find': {
    jwt: { issuer: 'bench', audience: 'chat', algorithms: ['HS256'], secret: 'x'.repeat(32) },
    openRegistration: false,
  },
};

const inputs: Readonly<Record<string, Input>> = {
  'accounts.list': ({ account }) => ({ after: `${account}@localhost` }),
  'accounts.list, a search': ({ account }) => ({ search: account }),
  'accounts.list, a search for a display name': ({ account }) => ({ search: account.replace('user', 'person ') }),
  'accounts.add': ({ fresh }) => ({ account: fresh, password: PASSWORD }),
  'accounts.addMany': ({ fresh }) => ({
    accounts: Array.from({ length: 3 }, (_, n) => ({ account: `${fresh}-${n}`, name: fresh })),
  }),
  'accounts.remove': ({ subject }) => ({ account: `user${subject.spent()}` }),
  'accounts.disable': newAccount,
  'accounts.enable': after('accounts.disable', newAccount),
  'accounts.setPassword': ({ account }) => ({ account, password: PASSWORD }),
  'accounts.setName': ({ account, fresh }) => ({ account, name: fresh }),
  'accounts.passwordLink': ofAccount,
  'accounts.passwordLinks': none,
  'accounts.revokePasswordLink': after('accounts.passwordLink', ofAccount),
  'sessions.list': none,
  'sessions.end': async ({ subject, account }) => ({ session: (await subject.client().login(account, 'PLAIN')).jid }),
  async 'devices.revoke'({ subject, account }) {
    await new TokenLogin(account, 'phone').login(subject.client());
    const { items } = await subject.perform<{ items: { device: string }[] }>('devices.list', { account });
    return { account, device: items[0]?.device };
  },
  'invitations.create': named,
  'invitations.list': none,
  'invitations.revoke': idOf('invitations.create', named),
  'rooms.list': ({ room }) => ({ after: room }),
  'rooms.list, a search': ({ room }) => ({ search: room.slice(0, room.indexOf('@')) }),
  'rooms.create': ({ fresh }) => ({ room: fresh }),
  'rooms.configure': ({ room, fresh }) => ({ room, description: fresh }),
  'rooms.members': ofRoom,
  'rooms.setMember': ({ room, stranger }) => ({ room, account: stranger, affiliation: 'member' }),
  'rooms.unsubscribe': ({ room, account }) => ({ room, account }),
  'rooms.destroy': ({ subject }) => ({ room: `room${subject.spent()}` }),
  'links.list': none,
  'links.test': () => ({ domain: 'peer.localhost' }),
  'links.block': ofDomain,
  'links.unblock': after('links.block', ofDomain),
  'links.blocked': none,
  'messages.explain': ({ account }) => ({ to: `${account}@localhost` }),
  'messages.send': ({ account, contact, fresh }) => ({ from: account, to: contact, body: 'Hi', idempotencyKey: fresh }),
  'messages.send, to a room': ({ account, room }) => ({ from: account, to: room, body: 'Hi' }),
  'messages.correct': async (given) => ({ ...(await sent(given)), body: 'Hello' }),
  'messages.retract': sent,
  'messages.erase': sent,
  'files.delete, of none': () => ({ url: `https://localhost/files/${'0'.repeat(36)}/a` }),
  'messages.history': ({ account, contact }) => ({ account, with: contact }),
  'conversations.list': ofAccount,
  'conversations.create': ({ account, contact, fresh }) => ({ id: fresh, members: [account, contact] }),
  'conversations.markRead': ({ account, contact }) => ({ account, with: contact }),
  'contacts.set': ({ account, stranger }) => ({ account, contact: stranger }),
  'contacts.remove': after('contacts.set', ({ account, stranger }) => ({ account, contact: stranger })),
  'contacts.list': ofAccount,
  'server.warnings': none,
  'server.enableWebhooks': none,
  'server.clearLoginDelay': () => ({ ip: '127.0.0.1' }),
  'server.announce': () => ({ text: 'Back soon' }),
  'server.reports': none,
  'server.audit': none,
  'tokens.create': named,
  'tokens.list': none,
  'tokens.revoke': idOf('tokens.create', named),
  // Last, since a server with groups has more to do for each account.
  'groups.create': ({ fresh }) => ({ group: fresh }),
  'groups.list': none,
  'groups.describe': fullGroup,
  'groups.members': fullGroup,
  'groups.setRoom': async (given) => ({ ...(await newGroup(given)), room: given.fresh }),
  'groups.addMember': membership,
  'groups.removeMember': after('groups.addMember', membership),
  'groups.remove': fullGroup,
  'accounts.add, with groups': ({ fresh }) => ({ account: fresh, password: PASSWORD }),
  'accounts.remove, with groups': newAccount,
  'accounts.find': ({ account }) => ({ subject: account }),
};

const isGiven = (member: string): member is 'account' | 'room' => member === 'account' || member === 'room';

/** The inputs of the operations that need no entry, and have none. */
const plainInputs = [...operationsByName].flatMap(([name, { input, audit, writes }]): [string, Input][] => {
  const { required = [] } = input;
  if (name in inputs || audit !== undefined || writes === true || !required.every(isGiven)) return [];
  return [[name, (given) => Object.fromEntries(required.map((member) => [member, given[member]]))]];
});

export const operationIn = (name: string): string => name.replace(/,.*/, '');

const caseOf =
  (name: string, input: Input): Case =>
  async (subject, n) => {
    const number = subject.stored(n);
    const made = await input({
      subject,
      account: `user${number}`,
      contact: `user${number + 1}`,
      stranger: `user${number + 5}`,
      room: `room${number}@rooms.localhost`,
      fresh: subject.fresh(),
    });
    return () => subject.perform(operationIn(name), made);
  };

export const operationCases: ReadonlyMap<string, Case> = new Map(
  [...plainInputs, ...Object.entries(inputs)].map(([name, input]) => [name, caseOf(name, input)]),
);

/** What operators ask of a server beside the table. */
export const operatorCases = new Map<string, Case>([
  ['status', (subject) => () => statusAt(subject.control)],
  ['metrics', (subject) => async () => (await fetch(`http://127.0.0.1:${subject.healthPort}/metrics`)).text()],
]);

export const listDisabled = (subject: Subject): Promise<unknown> =>
  accountsAt(subject.control).listDisabled('localhost');
