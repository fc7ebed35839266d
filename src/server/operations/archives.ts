/** What the operations on archived messages share. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { parseJid } from '../../core/stanzas/jid.ts';
import { BackendError } from '../calls/backend-error.ts';
import { userOf } from '../calls/addresses.ts';
import type { ArchiveServer } from '../conversations/list.ts';
import { addressIn } from './addresses.ts';
import type { Context } from './operation.ts';

/** @throws BackendError if the server has no archives */
export function archivesOf({ store, secret, config, log }: Context): ArchiveServer {
  const { archive } = config();
  if (secret === undefined || !(archive?.accounts || archive?.rooms))
    throw new BackendError('feature-not-implemented', 'Archives are off.');
  return { store, secret, config, log };
}

/** The server itself, or a gateway, can be the other side too.
 *  @throws BackendError */
export function peerIn(name: string, domain: string, field?: string): BareJid {
  const service = name === domain || name.startsWith('@') ? parseJid(name.replace(/^@/, '')) : undefined;
  return service?.bare ?? addressIn(() => userOf(name, domain), field);
}
