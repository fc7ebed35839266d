/** Whether the store has an account's ledger as it is in memory. A save follows a change within half a second, and one
 *  runs at a time. Delivery never waits for it, but the sender of a text that the archive lacks does. Spec: XEP-0198
 *  §4, DESIGN D15, D33. Not here: the ledger's sets (needs.ts), what a save contains (storage.ts). @module */
import { setup } from 'xstate';
import { stepOf } from '../engine/step.ts';
import type { Cite } from '../engine/step.ts';

/** What happens to a ledger in memory. */
export type LedgerEvent =
  | { readonly type: 'ledger.changed' }
  /** A sender waits for an unsaved text, no session is left, or the host is leaving. */
  | { readonly type: 'save.wanted' }
  | { readonly type: 'save.confirmed' }
  | { readonly type: 'save.failed' };

const saves = { spec: 'DESIGN D33' } as const;
const fails = { spec: ['XEP-0198 §4', 'DESIGN D15'] } as const;

const onDue = { target: 'saving', meta: saves, actions: 'save' } as const;
const onFailure = { target: 'failed', meta: fails, actions: 'returnUnsaved' } as const;

/** The statechart; {@link stepLedger} advances it.
 *  @example
 *  import { createActor } from 'xstate';
 *  const ledger = createActor(ledgerMachine).start();
 *  ledger.send({ type: 'ledger.changed' });
 *  ledger.send({ type: 'save.wanted' });
 *  ledger.send({ type: 'ledger.changed' });
 *  ledger.getSnapshot().value; // 'outdated' */
export const ledgerMachine = setup({
  types: { events: {} as LedgerEvent, tags: '' as 'saved' | 'changed', meta: {} as Cite },
  actions: {
    /** Bound the ledger, and ask the store to keep it with the needed texts that the archive lacks. */
    save: () => {},
    /** If no session is left, bounce the unreceived messages that the store lacks. */
    returnUnsaved: () => {},
  },
  delays: { saveDelay: 500 },
}).createMachine({
  id: 'ledger',
  initial: 'saved',
  states: {
    saved: {
      tags: 'saved',
      description: 'The store has the ledger, so it may leave memory.',
      meta: saves,
      on: { 'ledger.changed': { target: 'changed', meta: saves } },
    },
    changed: {
      tags: 'changed',
      description: 'Changes gather for the next save. A crash would repeat the messages that were received meanwhile.',
      meta: saves,
      on: { 'save.wanted': onDue },
      after: { saveDelay: onDue },
    },
    failed: {
      tags: 'changed',
      description: 'The store has failed, and is asked again after a pause.',
      meta: fails,
      after: { saveDelay: onDue },
    },
    saving: {
      description: 'The store is asked to keep the ledger.',
      meta: saves,
      on: {
        'ledger.changed': { target: 'outdated', meta: saves },
        'save.confirmed': { target: 'saved', meta: saves },
        'save.failed': onFailure,
      },
    },
    outdated: {
      tags: 'changed',
      description: 'The ledger has changed again, and the store has yet to answer.',
      meta: saves,
      on: { 'save.confirmed': { target: 'changed', meta: saves }, 'save.failed': onFailure },
    },
  },
});

/** Advances the ledger of one account by one event; performs nothing.
 *  @example
 *  const { state: changed } = stepLedger(stepLedger.initial, { type: 'ledger.changed' });
 *  stepLedger(changed, { type: 'save.wanted' }).effects.at(-1); // { type: 'save' } */
export const stepLedger = stepOf(ledgerMachine);
