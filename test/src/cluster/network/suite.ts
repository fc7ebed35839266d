/** Tests that need PostgreSQL and NATS. They run where both are installed; with WAYSTATE_REQUIRE_ALL they have to be.
 *  @module */
import { afterAll, beforeAll, beforeEach, describe, expect } from 'vitest';
import { Membership } from '../../../../src/cluster/network/membership.ts';
import type { NodeOptions } from '../../../../src/cluster/network/options.ts';
import type { Log } from '../../../../src/runtime/log.ts';
import type { Cluster } from '../../stores/postgres/cluster.ts';
import { withPostgres } from '../../stores/postgres/suite.ts';
import { FakeMember, Witness } from './member.ts';
import { isInstalled, Nats } from './nats.ts';

export const secret = 'what light through yonder window breaks';
export const eventually = <T>(look: () => T) => expect.poll(look, { timeout: 50_000, interval: 20 });
export const sharesOf = (...members: readonly FakeMember[]) =>
  eventually(() => members.map(({ shards }) => shards.size));

export function logInto(lines: string[]): Log {
  const line = (facts: object, sentence: string): void => void lines.push(`${sentence} ${JSON.stringify(facts)}`);
  return { debug: line, info: line, warn: line, error: line };
}

export class Nodes {
  readonly database: Cluster;
  readonly nats = new Nats();
  witness = new Witness();

  constructor(database: Cluster) {
    this.database = database;
  }

  /** By default with a lease that no loaded machine loses. */
  async open(name: string, options: Partial<NodeOptions> = {}): Promise<FakeMember> {
    const logged: string[] = [];
    const usual = {
      name,
      release: '1.0.0',
      secret,
      domain: 'capulet.example',
      shards: 6,
      leaseMs: 120_000,
      nats: [this.nats.url],
      log: logInto(logged),
    };
    return new FakeMember(
      await Membership.open({ ...usual, database: { url: this.database.url(), busyTimeoutMs: 50_000 }, ...options }),
      this.witness,
      logged,
    );
  }

  async start(name: string, options: Partial<NodeOptions> = {}): Promise<FakeMember> {
    const member = await this.open(name, options);
    await member.cluster.begin(member);
    return member;
  }

  /** Two that have shared the shards out; the options are the second's. */
  async pair(options: Partial<NodeOptions> = {}): Promise<readonly [FakeMember, FakeMember]> {
    const pair = [await this.start('a'), await this.start('b', options)] as const;
    await sharesOf(...pair).toEqual([3, 3]);
    return pair;
  }
}

/** In each of the tests, no shard ever has two homes or an epoch twice. */
export function withNodes(title: string, tests: (nodes: Nodes) => void): void {
  if (!isInstalled) console.warn('Not tested, because it is not installed: nats-server (apt-get install)');
  describe.runIf(isInstalled || process.env['WAYSTATE_REQUIRE_ALL'])(
    `nodes${isInstalled ? '' : ' (not tested, for want of nats-server)'}`,
    () =>
      withPostgres(title, (database) => {
        const nodes = new Nodes(database);
        beforeAll(() => nodes.nats.start());
        afterAll(() => nodes.nats.stop());
        beforeEach(() => async () => {
          const { members, faults } = nodes.witness;
          nodes.witness = new Witness();
          await Promise.all(members.map(({ cluster }) => cluster.end()));
          await database.sql('DELETE FROM life; DELETE FROM note');
          expect(faults).toEqual([]);
        });
        tests(nodes);
      }),
  );
}
