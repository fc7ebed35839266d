/** The admin queries for `waystate status`, `waystate account` and the metrics. Not here: the inspector's questions
 *  (src/inspector/cluster). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { AskAll } from '../../cluster/node/admin-queries.ts';
import type { RunningMember } from '../../cluster/node/member.ts';
import { statusOf, type NodeState, type Report, type Status } from '../../cluster/node/status.ts';
import { PRE_AUTH, shardOf } from '../../core/store/shards.ts';
import type { Driver } from '../../runtime/driver/driver.ts';
import type { Metric, Metrics } from '../../runtime/driver/metrics.ts';
import { version } from '../../support/version.ts';
import { BackendError } from '../calls/backend-error.ts';
import { clusterMetrics } from './cluster-metrics.ts';

interface Questions {
  report(given: null): Report;
  metrics(given: null): readonly Metric[];
  /** There is a new account. */
  regroup(added: BareJid | null): null;
}

/** The member that answers. */
interface Own {
  readonly domain: string;
  readonly shards: number;
  readonly member: RunningMember;
  readonly metrics: Metrics | undefined;
  readonly state: () => NodeState;
  readonly failed: (error: unknown) => void;
}

/** The deadline of a query: half of Prometheus's default timeout. */
const answerMs = 5_000;

export class Overview {
  /** The member's driver; set before the ports open. */
  driver: Pick<Driver, 'feed' | 'streams'> | undefined;
  readonly #own: Own;
  readonly #ask: AskAll<Questions>;

  constructor(own: Own) {
    this.#own = own;
    this.#ask = own.member.adminQueries.open<Questions>(
      {
        report: () => this.#report(),
        metrics: () => own.metrics?.values() ?? [],
        regroup: (added) => {
          this.driver?.feed({ type: 'groups.changed', ...(added && { edit: { added } }) });
          return null;
        },
      },
      answerMs,
      own.failed,
    );
  }

  async status(): Promise<Status> {
    return statusOf(this.#own.domain, this.#own.shards, await this.#ask('report', null));
  }

  async metrics(): Promise<readonly Metric[]> {
    const [status, { answers }] = await Promise.all([this.status(), this.#ask('metrics', null)]);
    return clusterMetrics(status, answers);
  }

  async regroup(added?: BareJid): Promise<void> {
    await this.#ask('regroup', added ?? null);
  }

  async requireHome(account: BareJid, otherwise: string): Promise<void> {
    const shard = shardOf(account, this.#own.shards);
    const { shards } = await this.status();
    if (shards[shard]?.state !== 'serving')
      throw new BackendError(
        'service-unavailable',
        `${otherwise}: shard ${shard}, which has ${account}, is not served. See waystate status, then try again.`,
      );
  }

  #report(): Report {
    const {
      member: { node },
      shards,
      state,
    } = this.#own;
    const { cores, requests, frames } = node.snapshot();
    const homes = cores
      .filter(({ address }) => address.shard !== PRE_AUTH)
      .map((home) => ({
        shard: home.address.shard,
        state: home.state,
        epoch: home.address.epoch,
        sessions: home.core.census().resources,
      }));
    const errands = Array.from({ length: shards }, (_, shard) => sum(cores.map(({ sender }) => sender.openFor(shard))));
    const waiting = { requests, errands: sum(errands), frames };
    return {
      homes,
      removals: cores.flatMap(({ core }) => core.removals?.() ?? []),
      errands,
      node: {
        release: version,
        state: state(),
        connections: this.driver?.streams ?? 0,
        sessions: sum(homes.map(({ sessions }) => sessions)),
        waiting,
      },
    };
  }
}

const sum = (numbers: readonly number[]): number => numbers.reduce((all, each) => all + each, 0);
