/** Tells an administrator that the store is away. Its requests wait for half a minute, which suits a client's message,
 *  but not a person who looks for the cause. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { BackendError } from '../calls/backend-error.ts';
import { within } from '../calls/deadline.ts';
import type { OpenedStore } from '../data/store.ts';

/** How long a read may take: of a store that reports a problem, and of one that doesn't. */
const probeMs = { troubled: 1_000, otherwise: 8_000 };
/** How long work may take before the store is probed. */
const patienceMs = 500;

/** Why the store can't be read now, in a sentence. One with a full disk has a problem, but no outage. */
export async function outageOf(store: OpenedStore): Promise<string | undefined> {
  const deadlineMs = (await store.problem?.()) === undefined ? probeMs.otherwise : probeMs.troubled;
  try {
    await within(deadlineMs, store.perform({ op: 'account.read', account: 'nobody@invalid' as BareJid }), '');
    return undefined;
  } catch {
    return (await store.problem?.()) ?? 'The database does not answer.';
  }
}

/** The result of some work, unless the store is away. The work itself goes on.
 *  @param consequence is added to the cause
 *  @throws (rejects) BackendError with the cause */
export function unlessOutage<T>(store: OpenedStore, work: Promise<T>, consequence = ''): Promise<T> {
  return new Promise((resolve, reject) => {
    const refuse = (outage: string | undefined): void => {
      if (outage !== undefined) reject(new BackendError('service-unavailable', `${outage} ${consequence}`.trim()));
    };
    const timer = setTimeout(() => void outageOf(store).then(refuse, reject), patienceMs);
    void work.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}
