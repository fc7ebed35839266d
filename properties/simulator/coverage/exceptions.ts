/** The inputs and transitions that a run need not reach, each by its whole name and with its reason. @module */
import { embeddingOnly, transitionsIn } from './counts.ts';
import recorded from './rare.json' with { type: 'json' };

export interface Exception {
  /** `impossible`: the server never does it. `elsewhere`: the simulation can't reach it, and other checks do.
   *  `unreached`: it could, and no recorded history has. `rare`: it occurs, but not in every run. */
  readonly kind: 'impossible' | 'elsewhere' | 'unreached' | 'rare';
  readonly reason: string;
}

/** The names are those that `npm run properties -- --coverage` lists. `npm run simulate -- --update-rare` records the
 *  last two lists. */
export const exceptions: readonly (Exception & { readonly names: readonly string[] })[] = [
  {
    kind: 'elsewhere',
    reason: 'only in a cluster',
    names: [
      'errand.arrived',
      'home: opening / close.requested → closing',
      'home: opening / move.requested → closing',
      'home: opening / drain.requested → closing',
      'home: opening / work.done → serving',
      'home: serving / close.requested → closing',
      'home: serving / move.requested → draining',
      'home: serving / drain.requested → draining',
      'home: draining / close.requested → closing',
      'home: draining / close.requested → settling',
      'home: draining / work.done → drained',
      'home: drained / close.requested → closing',
      'home: drained / close.requested → settling',
      'home: settling / work.done → packing',
      'home: packing / work.done → closed',
      'home: closing / work.done → closed',
      'removal: running.rooms / home.opened → running.fencing',
      'removal: running.deleting / home.opened → running.fencing',
      'visit: visiting / session.replacing → owedToFormer',
      'shutdown: serving / move.requested → moving.draining',
      'shutdown: stopping / stop.requested',
      'shutdown: stopped / stop.requested',
      'shutdown: moving.draining / close.requested → moving.closing',
      'shutdown: moving.closing / close.requested',
      'shutdown: moving.closed / close.requested',
    ],
  },
  {
    kind: 'elsewhere',
    reason: 'a simulated jump of the clock stands for one that has lasted, so that data expires',
    names: ['clock.checked'],
  },
  {
    kind: 'elsewhere',
    reason: 'needs a program that tells a core twice to stop',
    names: ['shutdown: moving.closing / restart.requested', 'shutdown: moving.closed / restart.requested'],
  },
  {
    kind: 'impossible',
    reason: 'the core does not report each use of a room that stays occupied',
    names: ['residence: occupied / room.used'],
  },
  {
    kind: 'elsewhere',
    reason:
      'needs a client that enables acknowledgements late, or leaves before its first, as the account’s vectors do',
    names: [
      'login: listening / acks.enabled → complete',
      'login: listening / acks.enabled → unacknowledged',
      'login: unacknowledged / session.ended → complete',
      'login: unacknowledged / close.received → complete',
    ],
  },
  {
    kind: 'elsewhere',
    reason: 'a log steps whole ranges of messages and tells no observer, so its own model judges these',
    names: transitionsIn('message'),
  },
  { kind: 'impossible', reason: 'for programs that embed the machine', names: embeddingOnly },
  {
    kind: 'elsewhere',
    reason: 'needs a port on loopback, where SASL may come before TLS',
    names: [
      'stream: negotiating.unsecured / auth.requested → negotiating.authenticating',
      'stream: negotiating.unauthenticated / tls.requested → negotiating.securing',
    ],
  },
  {
    kind: 'elsewhere',
    reason: 'needs a peer that sends one false dialback key after another',
    names: ['peer: negotiating.offered / key.rejected → closing', 'peer: established / key.rejected → closing'],
  },
  { kind: 'unreached', reason: 'the machine’s golden table and mutants cover it', names: recorded.unreached },
  { kind: 'rare', reason: 'in under 1 % of histories', names: recorded.rare },
];

export const exceptionOf = (name: string): Exception | undefined =>
  exceptions.find(({ names }) => names.includes(name));
