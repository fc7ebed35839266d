/** `waystate status`: asks the server that has a data directory for its own status and its cluster's. Not here: how the
 *  server collects it (overview.ts). @module */
import type { Status } from '../../cluster/node/status.ts';
import type { Config } from '../../config/config.ts';
import { statusAt } from '../../server/control/control.ts';
import { limitWarnings } from '../../server/monitoring/limits.ts';
import { ownerOf } from '../../stores/sqlite/owner.ts';
import { chosenOrAll, type Domains } from '../domains.ts';
import { counted, done, failed, joined, type Outcome } from '../terminal/outcome.ts';
import { tableOf } from '../terminal/table.ts';
import { withControl } from './running.ts';

/** Shows the chosen domain, or all. As JSON, the further ones are in the first one's member `domains`. */
export async function showDomains(domains: Domains, json: boolean): Promise<Outcome> {
  const [first = domains.all[0], ...others] = chosenOrAll(domains);
  const top = await showStatus(first, json);
  // Without the configuration, a folder that no server has is that of a domain which was removed.
  const further = others.filter(({ data }) => !domains.areFound || ownerOf(data) !== undefined);
  if (top.output === undefined || further.length === 0) return top;
  const outcomes = await Promise.all(
    further.map(async (config): Promise<Outcome> => {
      const { complaint, ...outcome } = await showStatus(config, json);
      return { ...outcome, ...(complaint && { complaint: `${config.domain}: ${complaint}` }) };
    }),
  );
  const all = joined([top, ...outcomes], '\n\n');
  if (!json) return all;
  const statuses = outcomes.flatMap(({ output }) => (output === undefined ? [] : [JSON.parse(output) as Status]));
  return { ...all, output: JSON.stringify({ ...(JSON.parse(top.output) as Status), domains: statuses }, undefined, 2) };
}

export function showStatus(config: Config, json: boolean): Promise<Outcome> {
  const show = async (control: string): Promise<Outcome> => {
    const status = await statusAt(control);
    return {
      ...(status.problems.length === 0 ? done() : failed(status.problems.join(' '))),
      output: json ? JSON.stringify(status, undefined, 2) : textOf(status),
    };
  };
  return withControl(config, show, 'the key health.port');
}

function textOf({ domain, problems, nodes, silent, shards, keys, limits = [], removals }: Status): string {
  const parts =
    shards.length === 0
      ? 'one process'
      : `${counted(nodes.length + silent.length, 'node')}, ${counted(shards.length, 'shard')}`;
  const summary = `${domain} is ${problems.length === 0 ? 'served' : 'not fully served'}: ${parts}, ${counted(
    nodes.reduce((sum, { sessions }) => sum + sessions, 0),
    'session',
  )}.`;
  const ofNodes = tableOf(
    ['NODE', 'STATE', 'RELEASE', 'CONNECTIONS', 'SESSIONS', 'WAITING'],
    [
      ...nodes.map(({ name, state, release, connections, sessions, waiting: { requests, errands, frames } }) => [
        name,
        state,
        release,
        connections,
        sessions,
        waitingOf({ 'store request': requests, errand: errands, frame: frames }),
      ]),
      ...silent.map((name) => [name, 'no answer', '-', '-', '-', '-']),
    ],
  );
  const ofShards = tableOf(
    ['SHARD', 'STATE', 'NODE', 'EPOCH', 'SESSIONS', 'WAITING'],
    shards.map((each) => [
      each.shard,
      each.state,
      ...('node' in each ? [each.node, each.epoch, each.sessions] : ['-', '-', '-']),
      waitingOf({ errand: each.errands }),
    ]),
  );
  const notes = [
    ...(removals ? [removalsText(removals)] : []),
    ...(keys ? [keysText(keys)] : []),
    ...limitWarnings(limits),
  ];
  return [summary, ofNodes, ...(shards.length === 0 ? [] : [ofShards]), ...notes].join('\n\n');
}

const removalsText = (removals: NonNullable<Status['removals']>): string =>
  tableOf(
    ['BEING REMOVED', 'SINCE', 'STAGE', 'ROOMS DONE'],
    removals.map(({ account, since, stage, rooms, isSuspended }) => [
      account,
      new Date(since).toISOString(),
      isSuspended ? `${stage} (suspended)` : stage,
      rooms,
    ]),
  );

function keysText({ missing, locked }: NonNullable<Status['keys']>): string {
  const have = (count: number): string => counted(count, 'account has', 'accounts have');
  return [
    ...Object.entries(missing).map(([name, count]) => `${have(count)} no keys for ${name}, so it is not offered.`),
    ...(locked === 0 ? [] : [`${have(locked)} no password, and can't log in.`]),
    'To list them: waystate account list --missing-keys',
  ].join('\n');
}

const waitingOf = (counts: Readonly<Record<string, number>>): string =>
  Object.entries(counts)
    .flatMap(([noun, count]) => (count === 0 ? [] : counted(count, noun)))
    .join(', ') || '-';
