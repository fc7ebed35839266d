/** What holds now of a message that was stored, in words. Not here: how that is found (../record/stored-account.ts).
 *  @module */
import type { StoredState } from '../record/message-entry.ts';
import type { Reason } from './reason.ts';

type Status = Readonly<Record<'fate' | 'reason' | 'summary', string>>;

const wordings: Readonly<
  Record<Exclude<StoredState, 'waits'>, readonly [fate: string, summary: string, text: string]>
> = {
  'account-disabled': [
    'stored',
    'account is disabled',
    'The account is disabled: nobody can log in and fetch the message until it is enabled again.',
  ],
  'only-archived': [
    'stored',
    'only in the archive',
    'The account is listed under the key archiveOnly, so the message is in its archive, and waits for no client.',
  ],
  'account-removed': ['removed', 'account was removed', 'The account has been removed since, with its messages.'],
  'left-store': [
    'removed',
    'no longer in the store',
    'It has left the store since. A client has read it in the archive or deleted it, it has expired, or it has ended '
      + 'with its room, a membership or an earlier account of this name.',
  ],
};

/** Of a message that only the store knows. */
export const unrecordedSummary = 'waits in the store';
export const unrecordedStep = {
  step: 'fate',
  text: 'It waits in the store until a client of the account fetches it. A session with a negative priority does not.',
  spec: 'XEP-0160 §2',
};

/** @returns undefined where the recorded status still holds */
export function statusNow(state: StoredState | undefined): Status | undefined {
  if (state === undefined || state === 'waits') return undefined;
  const [fate, summary] = wordings[state];
  return { fate, reason: state, summary };
}

/** The row of a stored message with its present state, which is its last step. */
export function withState<Row extends Status & { readonly why: readonly Reason[] }>(
  row: Row,
  state: StoredState | undefined,
): Row {
  if (state === undefined || state === 'waits') return row;
  return { ...row, ...statusNow(state), why: [...row.why, { step: 'now', text: wordings[state][2], spec: '' }] };
}
