/** The inspector of a cluster, put together: the page of one core, with answers that are gathered from all nodes. @module */
import type { AskAll, Replies } from '../../cluster/inquiries.ts';
import type { Status } from '../../cluster/status.ts';
import { FIRST_SHARD, shardOf } from '../../core/shards.ts';
import { parseJid } from '../../core/stanzas/jid.ts';
import { Door } from '../door.ts';
import type { Gate } from '../gate.ts';
import type { SharedInspector } from '../port.ts';
import { demoOnDemand } from '../server.ts';
import type { Visibility } from '../sight.ts';
import { found, Site } from '../site.ts';
import type { Found } from '../site.ts';
import type { TraceSources } from '../traces.ts';
import { ClusterFeed } from './feed.ts';
import type { Questions } from './questions.ts';
import { seenAcross } from './sight.ts';
import { summed } from './views.ts';

/** The cluster that is looked at. */
export interface Looked {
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

export function clusterInspector(gate: Gate, looked: Looked): SharedInspector {
  const site = new Site(undefined, { ...looked.traces, session: async (key) => all(await looked.ask('inspector.trace', key))[0] }, {}, 'cluster');
  const find = async (path: string, params: URLSearchParams): Promise<Found> =>
    await gather(looked, path, (name) => params.get(name) ?? '').catch(() => ({ status: 500, sentence: 'The server can\'t read the answer of a node.' })) ?? site.find(path, params);
  const feed = new ClusterFeed(looked.ask);
  const { demo, stop } = demoOnDemand(Date.now);
  const door = new Door(gate, { find }, { feed, demo }, '/');
  return {
    path: `/?token=${gate.token}`,
    answer: (request, response) => door.answer(request, response),
    upgrade: (request, socket, head) => door.upgrade(request, socket, head),
    stop() {
      feed.stop();
      stop();
    },
  };
}

/** @returns undefined for what needs no other node */
async function gather(looked: Looked, path: string, param: (name: string) => string): Promise<Found | undefined> {
  const { ask } = looked;
  switch (path) {
    case '/cluster': return asJson({ ...(await looked.status()), sought: shardFor(looked, param('address')) });
    case '/scenario': return found(all(await ask('inspector.scenario', param('open')))[0], 'text/plain; charset=utf-8');
    case '/people': return asJson([...new Set(all(await ask('inspector.people', param('part'))))].slice(0, mostPeople));
    case '/why': return why(looked, param('watcher'), param('contact'));
    case '/monitors': return verdicts(looked);
    default: return undefined;
  }
}

function shardFor({ domains, shards }: Looked, address: string): number | undefined {
  const jid = parseJid(address);
  if (jid?.local === undefined) return undefined;
  return domains.includes(jid.domain) ? shardOf(jid.bare, shards) : FIRST_SHARD;
}

async function why({ ask, shards }: Looked, watcher: string, contact: string): Promise<Found> {
  if (parseJid(contact) === undefined || parseJid(watcher || contact) === undefined) return { status: 400, sentence: 'Give two addresses, such as juliet@localhost.' };
  const seenBy = (jid: string): Promise<Visibility> => seenAcross(async (pair) => all(await ask('inspector.sight', pair))[0], shards, jid, contact);
  if (watcher !== '') return asJson({ answer: await seenBy(watcher), watchers: [] });
  const peers = all(await ask('inspector.peers', contact));
  return asJson({ watchers: await Promise.all(peers.map((jid) => seenBy(jid).then(({ answer, text }) => ({ jid, answer, text })))) });
}

async function verdicts({ ask }: Looked): Promise<Found | undefined> {
  const nodes = all(await ask('inspector.verdicts', null));
  const byTheorem = Map.groupBy(nodes.flatMap(({ lights }) => lights), ({ name }) => name);
  return nodes.length === 0 ? undefined : asJson({
    lights: [...byTheorem.values()].map((lights) => ({ ...lights[0], ...summed({ premises: 0, violations: 0 }, lights) })),
    violations: nodes.flatMap(({ violations }) => violations).sort((a, b) => a.at - b.at),
  });
}
