/** The reading of an account's stored texts. An unread text holds up all later stanzas for a session that may take it,
 *  since its sender is unknown, but only until the read is late. Spec: RFC 6120 §10.1, DESIGN D28, D33. Not here: which
 *  texts are read (writer.ts). @module */
import { setup } from 'xstate';
import { stepOf } from '../engine/step.ts';
import type { Cite } from '../engine/step.ts';
import { STORE_RETRY_MS } from '../resource/clock.ts';

/** What happens to a read. */
export type TextsEvent =
  { readonly type: 'read.asked' } | { readonly type: 'read.answered' } | { readonly type: 'read.failed' };

const order = { spec: 'RFC 6120 §10.1' } as const;
const late = { spec: 'DESIGN D28' } as const;

/** The statechart; {@link stepTexts} advances it.
 *  @example
 *  import { createActor } from 'xstate';
 *  const texts = createActor(textsMachine).start();
 *  texts.send({ type: 'read.asked' });
 *  texts.send({ type: 'read.answered' });
 *  texts.getSnapshot().value; // 'idle' */
export const textsMachine = setup({
  types: { events: {} as TextsEvent, tags: '' as 'idle' | 'asked' | 'failed', meta: {} as Cite },
  actions: {
    /** Look again for the messages that later stanzas have passed. */
    rewind: () => {},
  },
  delays: { readTimeout: 5_000, storeRetry: STORE_RETRY_MS },
}).createMachine({
  id: 'texts',
  initial: 'idle',
  states: {
    idle: {
      tags: 'idle',
      description: 'No session lacks a text.',
      meta: order,
      on: { 'read.asked': { target: 'reading', meta: order } },
    },
    reading: {
      tags: 'asked',
      description: 'The store is asked for a page, and later stanzas wait for it.',
      meta: order,
      on: { 'read.answered': { target: 'idle', meta: order }, 'read.failed': { target: 'failed', meta: late } },
      after: { readTimeout: { target: 'late', meta: late } },
    },
    late: {
      tags: ['asked', 'failed'],
      description: 'The store has not answered in time, so later stanzas pass.',
      meta: late,
      on: {
        'read.answered': { target: 'idle', meta: late, actions: 'rewind' },
        'read.failed': { target: 'failed', meta: late },
      },
    },
    failed: {
      tags: 'failed',
      description: 'Later stanzas pass until the store is asked again.',
      meta: late,
      after: { storeRetry: { target: 'idle', meta: late, actions: 'rewind' } },
    },
  },
});

/** Advances the reading of one account's texts by one event; performs nothing.
 *  @example
 *  const { state: reading } = stepTexts(stepTexts.initial, { type: 'read.asked' });
 *  stepTexts(reading, { type: 'read.failed' }).state.value; // 'failed' */
export const stepTexts = stepOf(textsMachine);
