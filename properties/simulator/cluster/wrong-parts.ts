/** Parts of a cluster with one fault each, made from the real ones from outside. Not here: what refutes them
 *  (controls.ts). @module */
import { Node } from '../../../src/cluster/node/node.ts';
import type { ArchivePage } from '../../../src/core/store/archive-operations.ts';
import type { Effect } from '../../../src/core/effect.ts';
import type { ShardRequest } from '../../../src/core/kernel/shard-request.ts';
import type { AnyOrder, Input } from '../../../src/core/input.ts';
import { contentsOf } from '../../random/world/contents.ts';
import { Database } from './database.ts';
import type { Incarnation } from './database.ts';
import type { Request } from './event.ts';
import { asking, operationOf } from './tap.ts';
import type { Between } from './node.ts';

type Arrival = Extract<AnyOrder, { type: 'errand.arrived' }>;

const isShardRequest = (told: Input | AnyOrder, type: ShardRequest['type']): told is Arrival =>
  told.type === 'errand.arrived' && told.errand.type === type;
const isSentAgain = (told: Input | AnyOrder): told is Arrival =>
  isShardRequest(told, 'stanza.route') && 'doubtedSince' in told.errand;
const answerTo = ({ id }: Arrival): Effect => asking(0, { op: 'home.answer', errand: id, reply: null });

export const answersAtOnce = (): Between => (told, step) =>
  isShardRequest(told, 'stanza.route') ? [answerTo(told), ...step(told)] : step(told);

export const getsNothingAgain = (): Between => (told, step) => (isSentAgain(told) ? [] : step(told));

export const dropsForStaleRoutes = (): Between => (told, step) => (isSentAgain(told) ? [answerTo(told)] : step(told));

export const keepsOldSessions = (): Between => (told, step) =>
  isShardRequest(told, 'account.bar') ? [answerTo(told)] : step(told);

export function delaysFirstRepetition(): Between {
  let first: Arrival | undefined;
  return (told, step) => {
    if (first !== undefined || !isSentAgain(told))
      return step(told.type === 'timer.fired' && told.timer === 'repetition' ? (first ?? told) : told);
    first = told;
    return [answerTo(told), { type: 'startTimer', timer: 'repetition', delayMs: 1_000 }];
  };
}

export function notesByName(): Between {
  const names = new Map<string, string>();
  return (told, step) =>
    step(told).map((effect) => {
      const operation = operationOf(effect);
      if (effect.type !== 'store' || (operation?.op !== 'note.write' && operation?.op !== 'note.remove')) return effect;
      if (operation.op === 'note.write' && operation.text.includes('"shown"')) names.set(operation.key, operation.text);
      return asking(effect.request, { ...operation, key: names.get(operation.key) ?? operation.key });
    });
}

export class BlindToEpochs extends Node {
  readonly #epochs = new Map<string, number>();

  override step(...[told, at]: Parameters<Node['step']>): readonly Effect[] {
    if (told.type === 'shard.taken') this.#epochs.set(String(told.shard), told.epoch);
    if (told.type !== 'frame.received') return super.step(told, at);
    return super.step(
      {
        ...told,
        frame: told.frame.replace(
          /\["home",(\d+),\d+/g,
          (_, shard: string) => `["home",${shard},${this.#epochs.get(shard) ?? 0}`,
        ),
      },
      at,
    );
  }
}

export class TrustsTheNetwork extends Node {
  readonly #sent = new Set<string>();

  override frames(): ReturnType<Node['frames']> {
    return super.frames().filter(({ to, frame }) => {
      const number = frame.split(' ')[0];
      return number === '0' || (!this.#sent.has(`${to} ${number}`) && this.#sent.add(`${to} ${number}`));
    });
  }
}

export class WithoutFence extends Database {
  override admits(): boolean {
    return true;
  }
}

/** A database that finds a message again only while that waits to be delivered. */
export class KeyGoesWithRow extends Database {
  override perform(request: Request): unknown {
    const reply = super.perform(request);
    if (request.op !== 'archive.read' || request.with === undefined) return reply;
    const waiting = this.contents.offline(request.owner).map(({ archived }) => archived);
    return { more: false, messages: (reply as ArchivePage).messages.filter(({ id }) => waiting.includes(id)) };
  }
}

/** After a failover this database takes every shard for free, whoever has a lease. */
export class GivesTwice extends Database {
  override failOver(): void {
    for (const shard of this.shards.keys()) this.give(shard, [...this.incarnations][0]);
  }
}

export class LaggingStandby extends Database {
  readonly #log: Request[] = [];

  override perform(request: Request): unknown {
    this.#log.push(request);
    return super.perform(request);
  }

  override failOver(): void {
    super.failOver();
    this.contents = contentsOf(this.accounts);
    for (const request of this.#log.slice(
      0,
      this.#log.findLastIndex(({ op }) => op === 'archive.append'),
    ))
      super.perform(request);
  }
}

export class EpochsByClock extends Database {
  protected override epochAfter = (_: number, { clock }: Incarnation): number =>
    3_600_000 + this.simulation.now + clock;
}

export class NamesComeAgain extends Database {
  override nameFor(machine: string): string {
    return machine;
  }
}

export class ListsNoSessions extends Database {
  override perform(request: Request): unknown {
    return request.op === 'note.list' ? [] : super.perform(request);
  }
}

export class KeepsSessions extends Database {
  override perform(request: Request): unknown {
    return request.op === 'note.remove' ? null : super.perform(request);
  }
}
