/** Operations on the tokens with which programs use the HTTP API. Not here: how they are stored
 *  (src/console/api-tokens.ts). @module */
import { ApiTokens, maxTokens } from '../../console/api-tokens.ts';
import { allScopes, scopesOf } from '../../console/scopes.ts';
import { isInForce } from '../../core/accounts/grant.ts';
import { runTask } from '../../core/store/run-task.ts';
import { BackendError } from '../calls/backend-error.ts';
import { grantOf } from './issuer.ts';
import { operation, type Context } from './operation.ts';
import { cutPage, pageOf, paging } from '../calls/page.ts';
import { boolean, listOf, object, oneOf, text, time } from '../calls/schema.ts';

const id = text('The ID of the token. It is no secret.');
const name = text('What the log calls the program: up to 64 letters, digits, spaces and punctuation marks.', {
  minLength: 1,
  examples: ['billing'],
});
const scopes = listOf(`What the token may do: ${allScopes.join(', ')}.`, oneOf('A scope.', allScopes));

function tokensOf({ store, config }: Pick<Context, 'store' | 'config'>): ApiTokens {
  return new ApiTokens(store, config().domain);
}

export const tokenOperations = {
  /** Creates a token for the HTTP API, and returns its secret, only this once. Rejects with `conflict` when the name is
   *  taken. */
  create: operation({
    title: 'Create an API token',
    description:
      'Creates a token with which a program may use the operations of its scopes over HTTP, except this one. The '
      + 'scope is admin unless given; only the command line and the embedding program can give others. The token of an '
      + 'administrator ends when she is removed or disabled, or her password changes.',
    input: object({ name }, { scopes }),
    output: object({ id, token: text('The secret for "Authorization: Bearer". It is shown only this once.') }),
    audit: {
      action: 'create-token',
      targets: (input) => [input.name],
      details: (input, made) => ({ id: made.id, ...(input.scopes && { scopes: input.scopes.join(' ') }) }),
    },
    async run(context, input) {
      const { by, tokenId } = context;
      // The new token would outlive the revocation of its maker, and the removal of that token's administrator.
      if (tokenId !== undefined) throw new BackendError('forbidden', "A token can't create another token.");
      const wanted = allScopes.filter((scope) => scopesOf(input).includes(scope));
      const lacking = wanted.find((scope) => !scopesOf(context).includes(scope));
      if (lacking !== undefined)
        throw new BackendError('forbidden', `Only "waystate admin tokens create" can give the scope ${lacking}.`);
      if (wanted.length === 0) throw new BackendError('bad-request', 'A token needs a scope.');
      if (!/^[\p{L}\p{M}\p{N}\p{P} ]{1,64}$/u.test(input.name) || input.name.trim() === '')
        throw new BackendError('bad-request', 'A name has up to 64 letters, digits, spaces and punctuation marks.');
      const tokens = tokensOf(context);
      const all = await tokens.list();
      if (all.some((other) => other.name === input.name))
        throw new BackendError('conflict', `There is already a token named ${input.name}.`);
      if (all.length >= maxTokens)
        throw new BackendError('resource-constraint', `There are ${maxTokens} tokens already. Revoke one first.`);
      return tokens.create({ name: input.name, by, scopes: wanted, grant: await grantOf(context) });
    },
  }),
  /** Lists the tokens by name, without their secrets. */
  list: operation({
    title: 'List API tokens',
    description: 'Lists the tokens by name, without their secrets.',
    input: object({}, paging),
    output: pageOf(
      object({
        id,
        name,
        scopes,
        by: text('Who has created it.'),
        created: time('When it was created.'),
        isValid: boolean('False if its administrator has been removed or disabled, or has another password.'),
      }),
    ),
    async run(context, input) {
      const { admins = [] } = context.config();
      const page = cutPage(await tokensOf(context).list(), (token) => `${token.name} ${token.id}`, input);
      const items = page.items.map(async (token) => ({
        id: token.id,
        name: token.name,
        scopes: scopesOf(token),
        by: token.by,
        created: new Date(token.at).toISOString(),
        isValid: token.grant === undefined || (await runTask(context.store, isInForce(token.grant, admins))),
      }));
      return { ...page, items: await Promise.all(items) };
    },
  }),
  /** Revokes a token. Rejects with `item-not-found` when there is none with this ID. */
  revoke: operation({
    title: 'Revoke an API token',
    description: 'Revokes a token with its invitations and password links, at once and on every node.',
    input: object({ id }),
    output: object({ name }),
    audit: { action: 'revoke-token', targets: (_input, revoked) => [revoked.name], details: (input) => input },
    async run(context, input) {
      const tokens = tokensOf(context);
      const token = (await tokens.list()).find((each) => each.id === input.id);
      if (token !== undefined && (await tokens.revoke(token.id))) return { name: token.name };
      throw new BackendError('item-not-found', 'There is no token with this ID.');
    },
  }),
};
