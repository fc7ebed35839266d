/** The operation that gives the account of a JWT's subject. Not here: the mapping (src/runtime/jwt/names.ts).
 *  @module */
import { nameOf } from '../../runtime/jwt/names.ts';
import { BackendError } from '../calls/backend-error.ts';
import { localOf } from '../calls/addresses.ts';
import { addressIn } from './addresses.ts';
import { operation } from './operation.ts';
import { boolean, object, text } from '../calls/schema.ts';

export const find = operation({
  title: 'Find the account of a subject',
  description: 'Gives the account into which a JWT with this subject logs in. It creates nothing.',
  scope: 'conversations',
  input: object({ subject: text('The value of the claim sub, or of the one in jwt.nameClaim.', { minLength: 1 }) }),
  output: object({
    account: text('The address with which the client logs in.'),
    exists: boolean('False until the first login, or until the account is added.'),
  }),
  async run(context, { subject }) {
    const { jwt, domain } = context.config();
    if (jwt === undefined) throw new BackendError('feature-not-implemented', 'Logins with a JWT are off (jwt).');
    const name = nameOf(subject, jwt);
    if (typeof name !== 'string') throw new BackendError('bad-request', `"subject" ${name.fault}`);
    const account = addressIn(() => localOf(name, domain), 'subject');
    if (jwt.nameClaim === 'jid' && account !== name)
      throw new BackendError('bad-request', `"subject" must be a whole address, as ${account}.`);
    return { account, exists: (await context.store.perform({ op: 'account.read', account })).exists };
  },
});
