/** The inspector of a cluster, put together: the page of one core, with answers that are gathered from all nodes.
 *  @module */
import type { AskAll, Replies } from '../../cluster/node/admin-queries.ts';
import type { Status } from '../../cluster/node/status.ts';
import { FIRST_SHARD, shardOf } from '../../core/store/shards.ts';
import { parseJid } from '../../core/stanzas/jid.ts';
import { Door } from '../http/door.ts';
import type { Gate } from '../http/gate.ts';
import type { SharedInspector } from '../http/port.ts';
import { demoOnDemand } from '../server.ts';
import type { Visibility } from '../views/sight.ts';
import { found, Site } from '../http/site.ts';
import type { Found } from '../http/site.ts';
import type { TraceSources } from '../views/traces.ts';
import { ClusterFeed } from './feed.ts';
import type { Questions } from './questions.ts';
import { seenAcross } from './sight.ts';
import { summed } from './views.ts';

/** The inspected cluster. */
export interface InspectedCluster {
  readonly ask: AskAll<Questions>;
  readonly status: () => Promise<Status>;
  readonly shards: number;
  /** The domains whose addresses are spread over the shards. */
  readonly domains: readonly string[];
  readonly traces: TraceSources;
}

const mostPeople = 20;

const all = <T>({ answers }: Replies<readonly T[]>): readonly T[] => [...answers.values()].flat();
const asJson = (value: unknown): Found => found(JSON.stringify(value), 'application/json');

export function clusterInspector(gate: Gate, cluster: InspectedCluster): SharedInspector {
  const site = new Site(
    undefined,
    { ...cluster.traces, session: async (key) => all(await cluster.ask('inspector.trace', key))[0] },
    [],
    'cluster',
  );
  const find = async (path: string, params: URLSearchParams): Promise<Found> =>
    (await gather(cluster, path, (name) => params.get(name) ?? '').catch(() => ({
      status: 500,
      sentence: "The server can't read the answer of a node.",
    }))) ?? site.find(path, params);
  const feed = new ClusterFeed(cluster.ask);
  const { demo, stop } = demoOnDemand(Date.now);
  const handler = new Door(gate, { find }, { feed, demo }, '/');
  return {
    path: `/?token=${gate.token}`,
    answer: (request, response) => handler.answer(request, response),
    upgrade: (request, socket, head) => handler.upgrade(request, socket, head),
    stop() {
      feed.stop();
      stop();
    },
  };
}

/** @returns undefined for a path that needs no other node */
async function gather(
  cluster: InspectedCluster,
  path: string,
  param: (name: string) => string,
): Promise<Found | undefined> {
  const { ask } = cluster;
  switch (path) {
    case '/cluster':
      return asJson({ ...(await cluster.status()), sought: shardFor(cluster, param('address')) });
    case '/scenario':
      return found(all(await ask('inspector.scenario', param('open')))[0], 'text/plain; charset=utf-8');
    case '/people':
      return asJson([...new Set(all(await ask('inspector.people', param('part'))))].slice(0, mostPeople));
    case '/why':
      return why(cluster, param('watcher'), param('contact'));
    case '/monitors':
      return verdicts(cluster);
    default:
      return undefined;
  }
}

function shardFor({ domains, shards }: InspectedCluster, address: string): number | undefined {
  const jid = parseJid(address);
  if (jid?.local === undefined) return undefined;
  return domains.includes(jid.domain) ? shardOf(jid.bare, shards) : FIRST_SHARD;
}

async function why({ ask, shards }: InspectedCluster, watcher: string, contact: string): Promise<Found> {
  if (parseJid(contact) === undefined || parseJid(watcher || contact) === undefined)
    return { status: 400, sentence: 'Give two addresses, such as juliet@localhost.' };
  const seenBy = (jid: string): Promise<Visibility> =>
    seenAcross(async (pair) => all(await ask('inspector.sight', pair))[0], shards, jid, contact);
  if (watcher !== '') return asJson({ answer: await seenBy(watcher), watchers: [] });
  const peers = all(await ask('inspector.peers', contact));
  return asJson({
    watchers: await Promise.all(peers.map((jid) => seenBy(jid).then(({ answer, text }) => ({ jid, answer, text })))),
  });
}

async function verdicts({ ask }: InspectedCluster): Promise<Found | undefined> {
  const nodes = all(await ask('inspector.verdicts', null));
  const byTheorem = Map.groupBy(
    nodes.flatMap(({ lights }) => lights),
    ({ name }) => name,
  );
  return nodes.length === 0
    ? undefined
    : asJson({
        lights: [...byTheorem.values()].map((lights) => ({
          ...lights[0],
          ...summed({ premises: 0, violations: 0 }, lights),
        })),
        violations: nodes.flatMap(({ violations }) => violations).sort((a, b) => a.at - b.at),
      });
}
