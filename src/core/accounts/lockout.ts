/** When the operator has last ended an account's sessions. A server that is stopped at that time learns it from this
 *  document, when it restores the sessions that it has saved. Not here: ending them (sessions/expel.ts). @module */
import { parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { StoreRequest } from '../store/store.ts';
import { ask } from '../store/task.ts';
import type { Task } from '../store/task.ts';
import { isDisabledMark, readDisabled } from './disabled.ts';

const document = { space: 'urn:waystate:lockout', key: '' } as const;

/** Why the sessions of an account must end. */
export type Lockout = 'disabled' | 'outdated';

/** The store request that notes the time, in milliseconds since the epoch. */
export function writeLockout(account: BareJid, at: number): Extract<StoreRequest, { op: 'document.write' }> {
  return { op: 'document.write', account, ...document, xml: `<lockout xmlns="${document.space}" at="${at}"/>` };
}

/** The store request that reads the note. Its text changes with each lockout. */
export function readLockout(account: BareJid): Extract<StoreRequest, { op: 'document.read' }> {
  return { op: 'document.read', account, ...document };
}

/** Whether sessions that were saved at a time must end, and why. */
export function* lockoutSince(account: BareJid, savedAt: number): Task<Lockout | undefined> {
  if (isDisabledMark(yield* ask(readDisabled(account)))) return 'disabled';
  const xml = yield* ask(readLockout(account));
  return xml !== null && Number(parse(xml).attrs['at']) >= savedAt ? 'outdated' : undefined;
}
