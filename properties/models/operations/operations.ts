/** A model of every operation that changes something, and of each such call of the control socket. @module */
import { draftInvitation } from '../../../src/server/changes/invitations.ts';
import { findPasswordLink } from '../../../src/server/changes/password-links.ts';
import { PASSWORD } from '../../simulator/client/login.ts';
import { plainProfile } from '../../simulator/generator/settings.ts';
import type { Random } from '../../random/world/random.ts';
import { DOMAIN, JULIET, ROMEO, ROOM } from '../cast.ts';
import type { Model } from '../model.ts';
import { createConversation, markRead, unsubscribe } from './conversations.ts';
import { deleteFile } from './files.ts';
import { sendAndEdit } from './messages.ts';
import { GROUP_ROOM, OTHER_DOMAIN, State } from './state.ts';

/** Operations read the real clock, so the simulated one runs ahead of it: no login token looks expired. The ids of
 *  files have room for the days up to 2097. */
const LEAD_MS = 60 * 365 * 86_400_000;
const NAMES = ['paris', 'tybalt'];
const account = JULIET;

/** Does what its name says, and changes the state as the server should have changed. */
type Step = (state: State, name: string, random: Random) => Promise<void>;

const unless = (thing: unknown): string | false => !thing && 'item-not-found';

/** Changes the account by an operation, or by the call of the control socket that does the same.
 *  @returns whether it is changed */
async function change(state: State, name: string, input: object, call: () => Promise<unknown>): Promise<boolean> {
  const refusal = name.endsWith('.add') ? state.account !== undefined && 'conflict' : unless(state.account);
  if (name.startsWith('control.')) state.run.expect(name, await state.finish(call()), !refusal);
  else await state.operate(name, { account, ...input }, refusal);
  return !refusal;
}

const setPassword: Step = async (state, name, random) => {
  const password = random.pick([PASSWORD, PASSWORD, PASSWORD, 'another password']);
  const call = async (): Promise<unknown> => {
    const keys = await state.site.server.operated.deriveCredentials(password);
    if (name !== 'control.add') return state.control.changePassword(account, keys, true);
    // The account is missing only after its removal, of which the operator must be told.
    const added = await state.control.add(account, keys);
    return typeof added === 'object' ? added.warning.includes('a removed account') : added && 'no warning';
  };
  if (!(await change(state, name, { password }, call))) return;
  state.account = { isDisabled: state.account?.isDisabled ?? false, isPasswordKnown: password === PASSWORD };
  state.connected.clear();
  state.withToken.clear();
};

const setDisabled: Step = async (state, name, random) => {
  const isDisabled = name.startsWith('control.') ? random.chance(0.3) : name === 'accounts.disable';
  await change(state, name, {}, () => state.control.setDisabled(account, isDisabled));
  if (state.account !== undefined) state.account.isDisabled = isDisabled;
  if (isDisabled) state.connected.clear();
};

const remove: Step = async (state, name) => {
  if (!(await change(state, name, {}, () => state.control.remove(account)))) return;
  if (state.room !== undefined && state.room.affiliation !== 'outcast') state.room.affiliation = 'none';
  state.conversation?.delete(account);
  state.account = undefined;
  state.connected.clear();
  state.withToken.clear();
};

const create: Step = async (state, name, random) => {
  const [ids, chosen] = [name === 'tokens.create' ? state.tokens : state.invitations, random.pick(NAMES)];
  // An invitation replaces the former one with its name, if that is confirmed.
  const confirm = ids === state.invitations && random.chance(0.5);
  const refusal = ids.has(chosen) && !confirm && (ids === state.tokens ? 'conflict' : 'unexpected-request');
  const made = await state.operate(name, { name: chosen, ...(confirm && { confirm }) }, refusal);
  if (made !== undefined) ids.set(chosen, made['id'] as string);
};

const revoke: Step = async (state, name, random) => {
  const [ids, chosen] = [name === 'tokens.revoke' ? state.tokens : state.invitations, random.pick(NAMES)];
  await state.operate(name, { id: ids.get(chosen) ?? '00' }, unless(ids.delete(chosen)));
};

const inviteAndRevoke: Step = async (state) => {
  const { control, run, site } = state;
  const draft = draftInvitation(site.config, {});
  if (typeof draft === 'string') return run.check(draft);
  await state.finish(control.invite(DOMAIN, draft.invitation));
  for (const isOpen of [true, false])
    run.expect('the invitation is open', await state.finish(control.revoke(DOMAIN, draft.invitation.id)), isOpen);
};

const configure: Step = async (state, name, random) => {
  const settings = { name: random.pick(NAMES), membersOnly: random.chance(0.4) };
  const refusal = name === 'rooms.create' ? state.room !== undefined && 'conflict' : unless(state.room);
  if (await state.operate(name, { room: ROOM, ...settings }, refusal))
    state.room = { affiliation: 'none', ...state.room, ...settings };
};

const setBlocked: Step = async (state, name) => {
  await state.operate(name, { domain: OTHER_DOMAIN }, unless(name === 'links.block' || state.isBlocked));
  state.isBlocked = name === 'links.block';
};

const linkAndRevoke: Step = async (state) => {
  const { config, disk } = state.site;
  const refusal = state.account?.isDisabled ? 'not-allowed' : unless(state.account);
  const made = await state.operate('accounts.passwordLink', { account }, refusal);
  for (const expected of made === undefined ? [] : [account, undefined]) {
    const link = await findPasswordLink(disk.direct, config, new URL(made?.['url'] as string).pathname);
    state.run.expect('the account of the link', link?.account, expected);
    await state.operate('accounts.revokePasswordLink', { account }, unless(expected));
  }
};

const changeGroup: Step = async (state, name, random) => {
  const refusal = name === 'groups.create' ? state.group !== undefined && 'conflict' : unless(state.group);
  const [hasRoom, hasRomeo] = [name !== 'groups.remove' && random.chance(0.6), state.group?.hasRomeo === true];
  const answer = await state.operate(name, { group: 'House', ...(hasRoom && { room: GROUP_ROOM }) }, refusal);
  if (answer === undefined) return;
  state.run.expect('a warning that the room exists', 'warning' in answer, hasRoom && state.groupRoom !== undefined);
  state.group = name === 'groups.remove' ? undefined : { hasRomeo, hasRoom };
  if (hasRoom) state.groupRoom = { hasRomeo: hasRomeo || state.groupRoom?.hasRomeo === true };
};

const setGroupMember: Step = async (state, name) => {
  const [hasRomeo, hasRoom] = [name === 'groups.addMember', state.group?.hasRoom === true];
  const refusal = unless(hasRomeo ? state.group : state.group?.hasRomeo);
  const answer = await state.operate(name, { group: 'House', account: 'romeo' }, refusal);
  if (answer === undefined) return;
  state.run.expect('the room that has changed', answer['room'], hasRoom ? GROUP_ROOM : undefined);
  state.group = { hasRomeo, hasRoom };
  if (hasRoom) state.groupRoom = { hasRomeo };
};

const setAndRemoveContact: Step = async (state, _name, random) => {
  if (state.account === undefined) return;
  const pair = { account, contact: ROMEO };
  const expect = async (...expected: unknown[]): Promise<void> =>
    state.run.expect<unknown>('the contacts', await state.finish(state.list('contacts.list', { account })), expected);
  const details = random.pick([{}, { name: 'R' }, { groups: ['G'] }, { name: 'R', groups: ['G'] }]);
  await state.operate('contacts.set', { account, contact: account }, 'bad-request');
  for (const input of [{ ...pair, ...details }, pair]) await state.operate('contacts.set', input);
  await expect({ contact: ROMEO, subscription: 'both', groups: [], ...details });
  for (const isRemoved of [true, false])
    state.run.expect<unknown>('the answer', await state.operate('contacts.remove', pair), { isRemoved });
  await expect();
};

/** By the name of the operation, or `control.` and the name of the call. A test compares the names with the source. */
export const steps: Readonly<Record<string, Step>> = {
  'accounts.add': setPassword,
  async 'accounts.addMany'(state, name) {
    await state.operate(name, {
      accounts: [
        { account, password: PASSWORD },
        { account: 'romeo', password: 'other' },
      ],
    });
    state.account ??= { isDisabled: false, isPasswordKnown: true };
  },
  'accounts.setPassword': setPassword,
  'accounts.disable': setDisabled,
  'accounts.enable': setDisabled,
  'accounts.remove': remove,
  'accounts.passwordLink': linkAndRevoke,
  'accounts.revokePasswordLink': linkAndRevoke,
  async 'accounts.setName'(state, name, random) {
    await state.operate(name, { account: 'romeo', name: (state.displayName = random.pick(NAMES)) });
  },
  'groups.create': changeGroup,
  'groups.setRoom': changeGroup,
  'groups.remove': changeGroup,
  'groups.addMember': setGroupMember,
  'groups.removeMember': setGroupMember,
  'contacts.set': setAndRemoveContact,
  'contacts.remove': setAndRemoveContact,
  'control.add': setPassword,
  'control.changePassword': setPassword,
  'control.setDisabled': setDisabled,
  'control.remove': remove,
  // Only a directory's logins read the binding, so here nothing that a client sees may change.
  'control.rebind': async (state, name) => void (await change(state, name, {}, () => state.control.rebind(account))),
  'control.invite': inviteAndRevoke,
  'control.revoke': inviteAndRevoke,
  async 'sessions.end'(state, name, random) {
    const device = random.pick(state.devices);
    await state.operate(name, { session: device.jid }, unless(state.connected.delete(device)));
  },
  async 'devices.revoke'(state, name, random) {
    const device = random.pick(state.devices);
    const listed = state.account && (await state.finish(state.list('devices.list', { account })));
    const id = listed?.find(({ session }) => session === device.jid)?.['device'] ?? '0'.repeat(32);
    if (await state.operate(name, { account, device: id }, unless(state.connected.delete(device))))
      state.withToken.delete(device);
  },
  'invitations.create': create,
  'invitations.revoke': revoke,
  'tokens.create': create,
  'tokens.revoke': revoke,
  'rooms.create': configure,
  'rooms.configure': configure,
  async 'rooms.setMember'(state, name, random) {
    const affiliation = random.pick(['member', 'none', 'outcast']);
    const confirm = random.chance(0.5);
    const liftsBan = state.room?.affiliation === 'outcast' && affiliation !== 'outcast';
    const refusal = unless(state.room) || (liftsBan && !confirm && 'unexpected-request');
    if ((await state.operate(name, { room: ROOM, account, affiliation, confirm }, refusal)) && state.room !== undefined)
      state.room.affiliation = affiliation;
  },
  async 'rooms.destroy'(state, name) {
    await state.operate(name, { room: ROOM }, unless(state.room));
    state.room = undefined;
  },
  'rooms.unsubscribe': unsubscribe,
  'conversations.create': createConversation,
  'conversations.markRead': markRead,
  'messages.send': sendAndEdit,
  'messages.correct': sendAndEdit,
  'messages.retract': sendAndEdit,
  'messages.erase': sendAndEdit,
  'files.delete': deleteFile,
  'links.block': setBlocked,
  'links.unblock': setBlocked,
  async 'server.announce'(state, name, random) {
    const text = `notice ${random.next()}`;
    await state.operate(name, { text });
    for (const session of state.devices.flatMap((device) => device.session ?? [])) {
      const copies = state.run.take(session).filter((heard) => String(heard).includes(text));
      state.run.expect(`the announcements for ${session.name}`, copies.length, 1);
    }
  },
  async 'server.enableWebhooks'(state, name) {
    state.run.expect<unknown>('an endpoint was disabled', (await state.operate(name, {}))?.['wasDisabled'], false);
  },
  async 'server.clearLoginDelay'(state, name) {
    const answer = await state.operate(name, { ip: '192.0.2.1' });
    state.run.expect<unknown>('there were failed logins', answer?.['hadFailures'], state.hasFailedLogins);
    state.hasFailedLogins = false;
  },
};

/** A history keeps to two subjects, so that its steps meet what earlier ones have made. */
const subjects = [...Map.groupBy(Object.entries(steps), ([name]) => name.split('.')[0]).values()];

export const operationsTakeEffect: Model = {
  number: 'T8',
  name: 'an operation does what it says, and nothing else',
  statement:
    'An operation is refused exactly if its input is invalid, its scope is lacking, or its object is missing '
    + 'or exists already; only a conversation can be '
    + 'created again. Afterwards every list shows its effect, in pages of any length; the sessions that it concerns '
    + 'have ended, and no others; and a client can log in, enter a room and reach another server exactly if it may. '
    + 'The effect lasts across a stop or a crash.',
  spec: ['XEP-0133 §4', 'XEP-0045 §10', 'XEP-0484 §3.6'],
  histories: 70,
  async play(run) {
    const profile = { ...plainProfile, login: 'token' } as const;
    const config = {
      'invitations.enabled': true,
      'auth.maxDelayMs': 0,
      'ports.https': 5443,
      'files.url': `https://${DOMAIN}/files`,
    };
    const state = await new State(run).start({ servers: 2, config, guardsLogins: true, profiles: [profile, profile] });
    const chosen = [run.random.pick(subjects), run.random.pick(subjects)].flat();
    state.site.clockSkewMs = LEAD_MS;
    const creations = chosen.filter(([name]) => name.endsWith('.create'));
    for (const random of run.steps(Math.min(12, 2 * chosen.length))) {
      const creation = random.chance(0.8) ? creations[run.stepCount - 1] : undefined;
      const [name, step] = creation ?? random.pick(chosen);
      run.say(name);
      await step(state, name, random);
      if (random.chance(0.2)) {
        await state.restartSite(random.pick(['SIGTERM', 'SIGKILL'] as const));
        // The simulated process lacks these steps of src/server/start.ts.
        for (const query of ['groups.read', 'links.readBlocked'] as const)
          await state.finish(state.site.server.operated.askNodes(query, null));
        state.connected.clear();
        state.hasFailedLogins = false;
      }
      await state.judgeLists(random.pick([1, 2, 50]));
      await state.judgeClient(random.pick(state.devices));
    }
  },
};
