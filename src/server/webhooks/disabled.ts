/** Whether the endpoint is disabled, as Standard Webhooks asks after the answer 410. The store keeps that by the hash
 *  of the address, so it holds for every later sender, and not for another address. A restart is nobody's
 *  decision to try again. Waiting events stay, since a wrong deployment can cause that answer. @module */
import { hash } from 'node:crypto';
import { ServerList } from '../../core/store/server-list.ts';
import type { Store } from '../../core/store/store.ts';

const node = 'urn:waystate:disabled-webhooks';

/** The stored mark of one address. Each method rejects when the store fails. */
export interface DisabledMark {
  /** When the endpoint was disabled, in milliseconds since the epoch; null if it is not. */
  read(): Promise<number | null>;
  write(at: number): Promise<unknown>;
  remove(): Promise<unknown>;
}

export function disabledMarkOf(store: Store, domain: string, url: string): DisabledMark {
  const list = new ServerList(store, domain, node, 1);
  // The address may have a secret.
  const id = hash('sha256', new URL(url).href);
  return {
    read: async () => (await list.read([id]))[0]?.at ?? null,
    write: (at) => list.write({ id, at, xml: '' }),
    remove: () => list.remove(id),
  };
}
