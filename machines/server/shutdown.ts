/** How one core ends: its clients leave first, and then it closes its links, so that other servers hear of each client
 *  that has left. A core that moves keeps the sessions for the next core, on another node or after a restart.
 *  Spec: RFC 6120 §4.9.3.20, XEP-0198 §5, DESIGN D5. Not here: when a home of a cluster asks for each step (home.ts).
 *  @module */
import { setup } from 'xstate';
import { stepOf } from '../engine/step.ts';
import type { Cite } from '../engine/step.ts';

/** What happens to a core that is to end. */
export type ShutdownEvent =
  /** The core is to stop, and its sessions end with it. */
  | { readonly type: 'stop.requested' }
  /** The core is to stop, and to keep its sessions for the next start. */
  | { readonly type: 'restart.requested' }
  /** The core is a home whose sessions go to another node. Its links stay open until `close.requested`. */
  | { readonly type: 'move.requested' }
  /** A home that moves is to end the streams that it still has. */
  | { readonly type: 'close.requested' }
  /** No client has a stream. */
  | { readonly type: 'clients.left' };

const stop = { spec: 'RFC 6120 §4.9.3.20' } as const;
const move = { spec: 'XEP-0198 §5' } as const;
const links = { spec: 'DESIGN D5' } as const;

/** What the server asks of a state. */
type ShutdownTag = 'serving' | 'stopping' | 'moving' | 'closed';

/** The statechart; {@link stepShutdown} advances it.
 *  @example
 *  import { createActor } from 'xstate';
 *  const core = createActor(shutdownMachine).start();
 *  core.send({ type: 'stop.requested' });
 *  core.getSnapshot().value; // 'stopping' */
export const shutdownMachine = setup({
  types: { events: {} as ShutdownEvent, tags: '' as ShutdownTag, meta: {} as Cite },
  actions: {
    /** Ends every client's stream with `system-shutdown`, and every session. */
    shutDownStreams: () => {},
    /** Ends every client's stream, and keeps the sessions that can be resumed. */
    detachClients: () => {},
    /** Stops waiting for the clients' closing tags. */
    disconnectClients: () => {},
    /** Ends the links, and the streams of other servers and components. */
    closeLinks: () => {},
  },
}).createMachine({
  id: 'shutdown',
  initial: 'serving',
  states: {
    serving: {
      tags: 'serving',
      description: 'Nobody has asked the core to end.',
      meta: stop,
      on: {
        'stop.requested': { target: 'stopping', meta: stop, actions: 'shutDownStreams' },
        'restart.requested': { target: 'moving.closing', meta: move, actions: 'detachClients' },
        'move.requested': { target: 'moving.draining', meta: move, actions: 'detachClients' },
      },
    },
    stopping: {
      tags: 'stopping',
      description: 'The clients leave. The links stay open for their unavailable presence.',
      meta: stop,
      on: {
        'stop.requested': { meta: stop, actions: 'shutDownStreams' },
        'clients.left': { target: 'stopped', meta: links, actions: 'closeLinks' },
      },
    },
    stopped: {
      tags: 'closed',
      description: 'A link that opens now closes at once. A message with a note waits for the next core.',
      meta: links,
      on: { 'stop.requested': { meta: stop, actions: ['shutDownStreams', 'closeLinks'] } },
    },
    moving: {
      tags: 'moving',
      description: 'The next core takes over the sessions, so an account may have any number of detached ones.',
      meta: move,
      initial: 'draining',
      states: {
        draining: {
          description: 'The clients leave. The links stay open until the home is asked to close.',
          meta: move,
          on: { 'close.requested': { target: 'closing', meta: move, actions: 'disconnectClients' } },
        },
        closing: {
          description: 'The links stay open until the last client has left.',
          meta: links,
          on: {
            'restart.requested': { meta: move, actions: 'detachClients' },
            'close.requested': { meta: move, actions: 'disconnectClients' },
            'clients.left': { target: 'closed', meta: links, actions: 'closeLinks' },
          },
        },
        closed: {
          tags: 'closed',
          description: 'The links are closed as in `stopped`, and the sessions and rooms can be stored.',
          meta: links,
          on: {
            'restart.requested': { meta: move, actions: ['detachClients', 'closeLinks'] },
            'close.requested': { meta: move, actions: ['disconnectClients', 'closeLinks'] },
          },
        },
      },
    },
  },
});

/** Advances the end of one core by one event; performs nothing.
 *  @example
 *  const { state: stopping } = stepShutdown(stepShutdown.initial, { type: 'stop.requested' });
 *  stepShutdown(stopping, { type: 'clients.left' }).effects; // [{ type: 'closeLinks' }] */
export const stepShutdown = stepOf(shutdownMachine);

/** Whether a core has closed its links, and leaves what still waits for them to the next core. */
export const hasClosedLinks = (state: typeof stepShutdown.initial): boolean => state.hasTag('closed');
