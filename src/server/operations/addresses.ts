/** The addresses in the input of operations. Not here: how they are read (../calls/addresses.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { noSuchAccount } from '../../core/accounts/changes.ts';
import { BackendError } from '../calls/backend-error.ts';
import { localOf } from '../calls/addresses.ts';
import { backendErrorOf } from '../changes/change-host.ts';
import type { OperatedServer } from './operation.ts';
import { text } from '../calls/schema.ts';

/** The member of an input that names an account. */
export const accountName = text('The account, as juliet or juliet@example.org.', { minLength: 1 });

/** Reads an address with a function that throws a TypeError for a malformed one.
 *  @param field the member of the input that a refusal names
 *  @throws BackendError */
export function addressIn<T>(read: () => T, field?: string): T {
  try {
    return read();
  } catch (error) {
    const prefix = field === undefined ? '' : `"${field}": `;
    throw error instanceof TypeError ? new BackendError('bad-request', `${prefix}${error.message}.`) : error;
  }
}

/** The address of an account of this server, which need not exist.
 *  @throws BackendError */
export const accountIn = (server: OperatedServer, name: string, field?: string): BareJid =>
  addressIn(() => localOf(name, server.config().domain), field);

/** @throws BackendError if the address belongs to a built-in service, which has no users */
export function refuseService(server: OperatedServer, address: string): void {
  const { rooms, pubsub, files } = server.config();
  const domain = address.slice(address.indexOf('@') + 1);
  if ([rooms.domain, pubsub?.enabled && pubsub.domain, files?.enabled && files.domain].includes(domain))
    throw new BackendError('bad-request', `${address} is no user: ${domain} is a service of this server.`);
}

export const noAccount = (account: string): BackendError => backendErrorOf(noSuchAccount(account));

/** @throws (rejects) BackendError unless the name is that of an existing account */
export async function existingAccountIn(server: OperatedServer, name: string): Promise<BareJid> {
  const account = accountIn(server, name);
  if (!(await server.store.perform({ op: 'account.read', account })).exists) throw noAccount(account);
  return account;
}
