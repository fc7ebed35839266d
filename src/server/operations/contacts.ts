/** Operations on the contacts of an account. Not here: their steps (../changes/contacts.ts). @module */
import { BackendError } from '../calls/backend-error.ts';
import { inTime } from '../calls/deadline.ts';
import { userOf } from '../calls/addresses.ts';
import { serverContacts, type ServerContacts } from '../changes/contacts.ts';
import { accountIn, accountName, addressIn, refuseService } from './addresses.ts';
import { operation, type Context } from './operation.ts';
import { cutPage, pageOf, paging } from '../calls/page.ts';
import { boolean, listOf, object, oneOf, text } from '../calls/schema.ts';

const contact = text('The contact, as romeo or romeo@example.org.', { minLength: 1 });
const name = text('What the account calls the contact.');
const groups = listOf('The groups in which the account lists the contact.', text('A name.', { minLength: 1 }));

const contactsOf = ({ config, calls }: Context): ServerContacts => serverContacts(config().domain, calls);

function pairIn(context: Context, input: Readonly<Record<'account' | 'contact', string>>): readonly [string, string] {
  const account = accountIn(context, input.account);
  const other = addressIn(() => userOf(input.contact, context.config().domain));
  if (account === other) throw new BackendError('bad-request', `${account} can't be its own contact.`);
  return [account, other];
}

export const contactOperations = {
  set: operation({
    title: 'Make two users contacts',
    description:
      "Makes two users contacts who see each other's presence. Only a user of another server is asked. If a name or "
      + 'groups are given, they replace both former ones.',
    scope: 'contacts',
    writes: true,
    input: object({ account: accountName, contact }, { name, groups }),
    output: object({}),
    async run(context, input) {
      const isDescribed = input.name !== undefined || input.groups !== undefined;
      const details = isDescribed ? { name: input.name ?? '', groups: input.groups ?? [] } : undefined;
      const [account, other] = pairIn(context, input);
      refuseService(context, other);
      await inTime(contactsOf(context).add(account, other, details));
      return {};
    },
  }),
  remove: operation({
    title: 'Remove a contact',
    description: "Removes two users from each other's contacts.",
    scope: 'contacts',
    writes: true,
    input: object({ account: accountName, contact }),
    output: object({ isRemoved: boolean('False if neither had the other.') }),
    run: async (context, input) => ({ isRemoved: await inTime(contactsOf(context).remove(...pairIn(context, input))) }),
  }),
  list: operation({
    title: 'List contacts',
    description: 'Lists the contacts of an account by address, those of shared groups included.',
    scope: 'contacts',
    input: object({ account: accountName }, paging),
    output: pageOf(
      object(
        { contact, groups, subscription: oneOf('Who sees whose presence.', ['none', 'to', 'from', 'both']) },
        { name },
      ),
    ),
    async run(context, input) {
      const all = await inTime(contactsOf(context).list(accountIn(context, input.account)));
      const page = cutPage(all, ({ jid }) => jid, input);
      return { ...page, items: page.items.map(({ jid, ...rest }) => ({ contact: jid, ...rest })) };
    },
  }),
};
