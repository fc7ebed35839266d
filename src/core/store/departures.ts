/** Recently removed accounts. Work that began before a removal must not affect a new account of the same name. Not
 *  here: the removal (sessions/removal.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { StoreRequest } from './store.ts';
import { sharingIn } from './shared-operations.ts';

const changes: ReadonlySet<StoreRequest['op']> = new Set([
  'account.remove',
  'credentials.write',
  'roster.write',
  'roster.remove',
  'offline.append',
  'offline.remove',
  'inbox.save',
  'document.write',
  'privacy.write',
  'node.write',
  'node.remove',
  'item.write',
  'item.remove',
]);

/** The removed accounts, each with the number of the last store request before its removal. */
export class Departures {
  readonly #last = new Map<BareJid, number>();

  note(account: BareJid, lastRequest: number): void {
    this.#last.set(account, lastRequest);
  }

  forget(account: BareJid): void {
    this.#last.delete(account);
  }

  get accounts(): readonly BareJid[] {
    return [...this.#last.keys()];
  }

  has(account: BareJid): boolean {
    return this.#last.has(account);
  }

  /** Whether a request would change an account that was removed after the request's task began.
   *  @param since the last request that was made before that */
  isOutdated(request: StoreRequest, since: number): boolean {
    if (this.#last.size === 0) return false;
    const hasGone = (account: BareJid): boolean => (this.#last.get(account) ?? 0) > since;
    if (request.op === 'archive.append') return request.entries.some(({ owner }) => hasGone(owner));
    const sharing = sharingIn(request);
    if (sharing !== undefined) return sharing.accounts.some(hasGone);
    return (
      changes.has(request.op)
      && (('account' in request && hasGone(request.account)) || ('owner' in request && hasGone(request.owner)))
    );
  }
}
