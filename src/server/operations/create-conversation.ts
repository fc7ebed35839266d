/** The operation that creates an application's conversation: a room whose name no client can take. Not here: what the
 *  room does for it (src/core/modules/rooms/use-cases/backend.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { conversationName } from '../../core/modules/rooms/creation.ts';
import { nickOf } from '../../core/modules/rooms/state/nick.ts';
import { servedNodes } from '../../core/modules/rooms/state/subscriber-notices.ts';
import { StanzaError } from '../../core/stanzas/error.ts';
import { escapeLocalpart } from '../../core/stanzas/escape.ts';
import { prepareLocalpart } from '../../core/stanzas/jid.ts';
import { BackendError } from '../calls/backend-error.ts';
import { ensureAccount } from '../changes/change-host.ts';
import { accountIn } from './addresses.ts';
import { operation, type Context } from './operation.ts';
import { roomIn, roomsOf, roomSettings } from './rooms.ts';
import { anyObject, boolean, listOf, object, oneOf, text } from '../calls/schema.ts';
import { removalsIn } from '../conversations/archived.ts';

export const createConversation = operation({
  title: 'Create a conversation',
  description:
    'Creates a hidden, archived room for its members only, and invites them. No user owns it. A request with the same '
    + 'id gives the same room: it adds the members that the room lacks, reserves the nicks, subscribes on request, '
    + 'and changes nothing else. '
    + 'With the key jwt, it creates the accounts of members who have never logged in.',
  scope: 'conversations',
  writes: true,
  input: object(
    {
      id: text("Your application's name for it, such as order-17. Capital letters make another.", { minLength: 1 }),
      members: listOf(
        'Accounts of this server, each as juliet or juliet@example.org.',
        text('A name.', { minLength: 1 }),
      ),
    },
    {
      name: roomSettings.name,
      whois: roomSettings.whois,
      nicks: anyObject('For any of the members, a nick that nobody else can take, as in {"juliet": "Seller"}.'),
      subscribe: boolean('Subscribes the members instead of inviting them: they get its messages without joining.'),
      nodes: listOf('What new subscribers get; messages and subject unless given.', oneOf('A node.', servedNodes)),
    },
  ),
  output: object({
    room: text('The address of the room.'),
    isNew: boolean('False if an earlier request had created it.'),
  }),
  async run(context, input) {
    const { id, members: names, name, whois = 'moderators', nicks: wanted = {}, subscribe = false, nodes } = input;
    if (nodes !== undefined && (!subscribe || nodes.length === 0))
      throw new BackendError('bad-request', '"nodes" needs "subscribe": true, and at least one node.');
    const room = roomOf(context, id);
    const { fieldCharacters, affiliations } = context.config().rooms.limits;
    if (name !== undefined && name.length > fieldCharacters)
      throw new BackendError('bad-request', `"name" has more than ${fieldCharacters} characters.`);
    const members = [...new Set(names.map((each) => memberIn(context, each)))];
    if (members.length === 0 || members.length > affiliations)
      throw new BackendError('bad-request', `"members" must have from 1 to ${affiliations} users.`);
    const nicks = nicksIn(context, wanted, new Set(members));
    await provideAccounts(context, members);
    const settings = { ...(name !== undefined && { name }), whois, membersOnly: true, public: false };
    const removals = subscribe ? await Promise.all(members.map((each) => removalsIn(context, each))) : undefined;
    const subscription = removals && { predecessors: removals.map(({ length }) => length), nodes };
    const isNew = await roomsOf(context).ensure(room, settings, members, nicks, subscription);
    const [removed] = await roomsOf(context).dropMissing(room, members);
    if (removed !== undefined) throw new BackendError('conflict', `The account ${removed} has just been removed.`);
    return { room, isNew };
  },
});

function roomOf(context: Context, id: string): string {
  const name = prepareLocalpart(conversationName(escapeLocalpart(id) ?? ''));
  if (name === undefined) throw new BackendError('bad-request', '"id" is too long for the address of a room.');
  return roomIn(context, name);
}

/** Only accounts of this server: an e-mail address must not be taken for a user of another, who would be invited. */
function memberIn(context: Context, name: string): BareJid {
  const { domain, jwt } = context.config();
  if (jwt?.emailNames === true && name.includes('@') && !name.toLowerCase().endsWith(`@${domain}`)) {
    const hint = 'accounts.find gives the account of an e-mail address.';
    throw new BackendError('bad-request', `"members": '${name}' is not an address of ${domain}. ${hint}`);
  }
  return accountIn(context, name, 'members');
}

function nicksIn(context: Context, wanted: Readonly<Record<string, unknown>>, members: ReadonlySet<BareJid>) {
  const { limits } = context.config().rooms;
  const [nicks, keys] = [new Map<BareJid, string>(), new Set<string>()];
  for (const [name, value] of Object.entries(wanted)) {
    const member = accountIn(context, name, 'nicks');
    const refusal = (fault: string) => new BackendError('bad-request', `"nicks": ${member} ${fault}.`);
    if (!members.has(member)) throw refusal('is not in "members"');
    if (nicks.has(member)) throw refusal('is named twice');
    const nick = nickOf(typeof value === 'string' ? value : undefined, limits);
    if (nick instanceof StanzaError) throw refusal(`needs a text of 1 to ${limits.nickCharacters} visible characters`);
    if (keys.has(nick.key)) throw refusal('has the nick of another member');
    nicks.set(member, nick.nick);
    keys.add(nick.key);
  }
  return nicks;
}

/** A member needs an account, or she would miss the invitation, and whoever got her name would get her place. */
async function provideAccounts(context: Context, members: readonly BareJid[]): Promise<void> {
  const { jwt, admins = [] } = context.config();
  const rooms = roomsOf(context);
  const areMissing = await Promise.all(members.map((member) => rooms.isMissing(member)));
  const missing = members.filter((_, index) => areMissing[index]);
  // No JWT opens the account of an administrator.
  const unknown = missing.find((member) => jwt === undefined || admins.includes(member));
  if (unknown !== undefined) throw new BackendError('item-not-found', `"members": there is no account ${unknown}.`);
  await Promise.all(missing.map((member) => ensureAccount(context, member)));
}
