/** The removal of one account. It is stored first, so that it goes on after a stop, a crash or a failure of the store.
 *  The account itself is deleted last, so that its name stays taken while anybody grants it a right.
 *  Spec: XEP-0077 §3.2, XEP-0045 §10.4, RFC 6121 §3.2. Not here: the end of each session (../session.ts). @module */
import { setup } from 'xstate';
import { stepOf } from '../engine/step.ts';
import type { Cite } from '../engine/step.ts';

/** What happens in the removal of an account. */
export type RemovalEvent =
  /** The user, the operator or a program asks for the removal. */
  | { readonly type: 'removal.requested' }
  /** A core that starts has found the removal in the store. */
  | { readonly type: 'removal.recovered' }
  /** All work of the present state is done. */
  | { readonly type: 'work.done' }
  /** The store has failed. `isStored`: it has the removal. */
  | { readonly type: 'work.failed'; readonly isStored: boolean }
  /** A batch of contacts or rooms is done, and there are more. */
  | { readonly type: 'batch.done' }
  /** The time for the next batch, or for the next attempt, has come. */
  | { readonly type: 'pause.ended' }
  /** The core stops or moves, and is between two batches. */
  | { readonly type: 'stop.requested' }
  /** A home of a cluster has opened since the others were told, and may have granted a right. */
  | { readonly type: 'home.opened' }
  /** The store has deleted the account, although it had reported a failure. */
  | { readonly type: 'account.gone' };

/** The events with data, as the checks send them: one for each answer that a guard can give. */
export const removalExamples: readonly RemovalEvent[] = [
  { type: 'work.failed', isStored: true },
  { type: 'work.failed', isStored: false },
];

const removal = { spec: 'XEP-0077 §3.2' } as const;
const contacts = { spec: 'RFC 6121 §3.2' } as const;
const rooms = { spec: 'XEP-0045 §10.4' } as const;
const homes = { spec: 'DESIGN D13' } as const;
const fairness = { spec: 'DESIGN D12' } as const;

/** What the server asks of a state. `leaving`: the account can't log in, gain a right or get a message. */
type RemovalTag = 'leaving' | 'suspended' | 'removed';

/** The statechart; {@link stepRemoval} advances it.
 *  @example
 *  import { createActor } from 'xstate';
 *  const tybalt = createActor(removalMachine).start();
 *  tybalt.send({ type: 'removal.requested' });
 *  tybalt.getSnapshot().hasTag('leaving'); // true */
export const removalMachine = setup({
  types: { events: {} as RemovalEvent, tags: '' as RemovalTag, meta: {} as Cite },
  actions: {
    /** Ends the account's sessions and logins, but a session that awaits the answer, and takes it out of its groups. */
    endSessions: () => {},
    /** Writes the removal to the store. */
    storeRemoval: () => {},
    /** Asks the store whether it still has the account of this removal. */
    checkRemoval: () => {},
    /** Disables the account in the store, and has the other homes refuse it every right. */
    fenceAccount: () => {},
    /** Ends the subscriptions of the next batch of contacts. */
    leaveContacts: () => {},
    /** Takes the account out of the next batch of rooms; with the first one, also out of the other services. */
    leaveRooms: () => {},
    /** Deletes the account and its own data. */
    deleteAccount: () => {},
    /** Lets other work go before the next batch. */
    scheduleBatch: () => {},
    /** Waits before the next attempt, and longer after each failure. */
    scheduleRetry: () => {},
    /** Tells the observers that the store has failed. */
    reportFailure: () => {},
    /** Answers the requests that wait for the removal with an error. */
    refuseWaiting: () => {},
    /** Lets the account log in and gain rights again. */
    restoreAccount: () => {},
    /** Clears the account from memory, tells the observers, and answers the requests that wait. */
    finishRemoval: () => {},
  },
  guards: { isStored: ({ event }) => event.type === 'work.failed' && event.isStored },
}).createMachine({
  id: 'removal',
  initial: 'registered',
  states: {
    registered: {
      description: 'The account is in use.',
      meta: removal,
      on: {
        'removal.requested': { target: 'running.storing', meta: removal, actions: ['endSessions', 'storeRemoval'] },
        'removal.recovered': { target: 'suspended', meta: removal, actions: ['endSessions', 'scheduleRetry'] },
      },
    },
    running: {
      tags: 'leaving',
      description: 'The account cannot log in or gain a right, and its name is taken. A further request waits.',
      meta: removal,
      initial: 'storing',
      on: {
        'work.failed': [
          {
            target: 'suspended',
            guard: 'isStored',
            meta: removal,
            actions: ['scheduleRetry', 'reportFailure', 'refuseWaiting', 'endSessions'],
          },
          { target: 'registered', meta: removal, actions: ['restoreAccount', 'reportFailure', 'refuseWaiting'] },
        ],
        'stop.requested': { target: 'suspended', meta: fairness, actions: ['refuseWaiting', 'endSessions'] },
        'account.gone': { target: 'removed', meta: removal, actions: 'finishRemoval' },
      },
      states: {
        storing: {
          description: 'The removal is written to the store, or read there again. Nothing is deleted before that.',
          meta: removal,
          on: { 'work.done': { target: 'fencing', meta: removal, actions: 'fenceAccount' } },
        },
        fencing: {
          description: 'The account is disabled, and the other homes of a cluster are told.',
          meta: homes,
          on: { 'work.done': { target: 'contacts', meta: contacts, actions: 'leaveContacts' } },
        },
        contacts: {
          description: 'Subscriptions and approvals end, a batch at a time.',
          meta: contacts,
          on: {
            'batch.done': { meta: fairness, actions: 'scheduleBatch' },
            'pause.ended': { meta: contacts, actions: 'leaveContacts' },
            'work.done': { target: 'rooms', meta: rooms, actions: 'leaveRooms' },
          },
        },
        rooms: {
          description: 'Rooms forget the account, a batch at a time.',
          meta: rooms,
          on: {
            'batch.done': { meta: fairness, actions: 'scheduleBatch' },
            'pause.ended': { meta: rooms, actions: 'leaveRooms' },
            'home.opened': { target: 'fencing', meta: homes, actions: 'fenceAccount' },
            'work.done': { target: 'deleting', meta: removal, actions: 'deleteAccount' },
          },
        },
        deleting: {
          description: 'The store deletes the account, and with it the stored removal.',
          meta: removal,
          on: {
            'home.opened': { target: 'fencing', meta: homes, actions: 'fenceAccount' },
            'work.done': { target: '#removal.removed', meta: removal, actions: 'finishRemoval' },
          },
        },
      },
    },
    suspended: {
      tags: ['leaving', 'suspended'],
      description: 'The stored removal waits for its next attempt, which looks for what is left from the beginning.',
      meta: removal,
      on: {
        'pause.ended': { target: 'running.storing', meta: removal, actions: 'checkRemoval' },
        'removal.requested': { target: 'running.storing', meta: removal, actions: 'checkRemoval' },
      },
    },
    removed: {
      type: 'final',
      tags: ['leaving', 'removed'],
      description: 'The name is free.',
      meta: removal,
    },
  },
});

/** Advances the removal of one account by one event; performs nothing.
 *  @example
 *  const { state } = stepRemoval(stepRemoval.initial, { type: 'removal.recovered' });
 *  stepRemoval(state, { type: 'pause.ended' }).effects; // [{ type: 'checkRemoval' }] */
export const stepRemoval = stepOf(removalMachine);
