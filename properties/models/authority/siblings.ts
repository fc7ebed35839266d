/** What becomes of a removed account's rights at another domain of its process. Spec: DESIGN D27, XEP-0077 §3.2.
 *  Not here: its own domain (removal.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { readRemoval } from '../../../src/core/accounts/stored-removal.ts';
import type { Store } from '../../../src/core/store/store.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Random } from '../../random/world/random.ts';
import type { Device } from '../../simulator/client/device.ts';
import { roomCommands } from '../../simulator/client/stanzas.ts';
import { Site } from '../../simulator/environment/site.ts';
import { SharedProcess } from '../../simulator/siblings.ts';
import { DOMAINS } from '../../simulator/world.ts';
import { JULIET, ROOM } from '../cast.ts';
import type { Model } from '../model.ts';
import { Stage } from '../stage.ts';
import { formXml } from '../stanzas.ts';

const PARIS = `paris@${DOMAINS[1]}` as BareJid;

/** More requests than a removal makes, so that a crash can also come behind the last. */
const MOST_REQUESTS = 45;

const pubsub = (child: string, xmlns: string = NS.pubsub): string => `<pubsub xmlns="${xmlns}">${child}</pubsub>`;

/** What Juliet sends for each right: the payload of a request and its address, or a stanza. */
const grants = {
  membership: [roomCommands['make member']('', PARIS), ROOM],
  node: [
    pubsub(
      `<affiliations node="diary"><affiliation jid="${PARIS}" affiliation="member"/></affiliations>`,
      NS.pubsubOwner,
    ),
    JULIET,
  ],
  approval: `<presence to="${PARIS}" type="subscribed"/>`,
} as const;

type Right = keyof typeof grants;

class Scene extends Stage {
  readonly rights = new Set<Right>();
  /** Of each account that has had the name, the present one last. */
  readonly occupantIds: (string | undefined)[] = [undefined];
  juliet!: Device;
  paris!: Device;

  /** The site of Paris. */
  get far(): Site {
    return this.world.sites[1] as Site;
  }

  /** His store, without faults. */
  get farStore(): Store {
    return this.faults.stores[1] as Store;
  }

  async exists(): Promise<boolean> {
    return (await this.farStore.perform({ op: 'account.read', account: PARIS })).exists;
  }

  async ask(device: Device, type: 'get' | 'set', [payload, to]: readonly [string, string]): Promise<string> {
    const answer = this.request(await this.online(device), [type, payload, to]);
    await this.settle();
    return answer();
  }

  async grant(right: Right): Promise<void> {
    const grant = grants[right];
    if (typeof grant === 'string') await this.send(await this.online(this.juliet), grant);
    else this.run.expect('the answer', await this.ask(this.juliet, 'set', grant), 'result');
    this.rights.add(right);
  }

  /** Paris tries each right. */
  async judge(): Promise<void> {
    const { run, rights, occupantIds } = this;
    const session = await this.online(this.paris);
    run.take(session);
    await this.enter(session);
    const own = this.stanzas(session, 'presence').findLast((each) => String(each).includes('code="110"'));
    const affiliation = own?.getChild('x', NS.mucUser)?.getChild('item')?.attrs['affiliation'];
    run.expect('his affiliation', affiliation, rights.has('membership') ? 'member' : 'none');
    const id = own?.getChild('occupant-id', NS.occupantIds)?.attrs.id;
    run.expect('his occupant id', id, occupantIds.pop() ?? id);
    run.check(occupantIds.includes(id) && 'he has the occupant id of a removed account');
    occupantIds.push(id);
    const reading = await this.ask(this.paris, 'get', [pubsub('<items node="diary"/>'), JULIET]);
    run.expect('he reads the node', reading === 'result', rights.has('node'));
    const { records } = await this.store.perform({ op: 'roster.read', account: JULIET });
    run.expect(
      'he is approved',
      records.some(({ approved }) => approved),
      rights.has('approval'),
    );
  }

  /** Ends the process of both domains, and starts another. */
  async restart(signal: 'SIGTERM' | 'SIGKILL', whileDown?: () => Promise<void>): Promise<void> {
    this.run.say(`the server ${signal === 'SIGTERM' ? 'stops' : 'is killed'}`);
    if (whileDown !== undefined) Site.restartWithCommand(this.world.sites, signal, () => {}, whileDown);
    else for (const site of this.world.sites) site.restart(signal, () => {});
    await this.settle();
  }
}

/** The two stores carry out so many requests of the removal, and stall until the server is killed, or they heal. */
async function removeAtStalledStores(scene: Scene, random: Random): Promise<void> {
  const { faults, run, world, far } = scene;
  const [requests, isKilled] = [random.below(MOST_REQUESTS), random.chance(0.6)];
  const order = (): void => far.server.driver.feed({ type: 'account.removing', account: PARIS });
  run.say(`the stores carry out ${requests} requests`);
  faults.hold('any', { skip: requests, count: Infinity });
  order();
  await world.loop.pass(2_000);
  const isFree = !(await scene.exists());
  const isStored = (await scene.farStore.perform(readRemoval(PARIS))) !== null;
  // The name is taken as soon as it is free, so what the sibling has not done by then is inherited.
  const heal = async (): Promise<void> => {
    faults.release(isKilled ? 'fail' : 'perform');
    faults.heal();
    if (isFree) await far.addAccount(PARIS);
  };
  await (isKilled ? scene.restart('SIGKILL', heal) : heal());
  if (isFree) return;
  if (isKilled && !isStored) order();
  await run.rest(20_000);
  run.check((await scene.exists()) && "the removal doesn't go on");
  await far.addAccount(PARIS);
}

async function remove(scene: Scene, random: Random): Promise<void> {
  const { run, far, site } = scene;
  await scene.leave(scene.paris.session, random.pick(['close', 'cut'] as const));
  const way = random.pick(['running', 'stalled', 'stalled', 'SIGTERM', 'SIGKILL'] as const);
  run.say(`${PARIS} is removed (${way}), and somebody else gets the name`);
  if (way === 'stalled') await removeAtStalledStores(scene, random);
  else if (way === 'running') {
    far.server.driver.feed({ type: 'account.removing', account: PARIS });
    await scene.settle();
    await far.addAccount(PARIS);
  } else await scene.restart(way, () => far.removeOffline(PARIS, [site]).then(() => far.addAccount(PARIS)));
  scene.rights.clear();
  scene.occupantIds.push(undefined);
}

export const siblingsForget: Model = {
  number: 'T18',
  name: 'a new account inherits nothing at a sibling',
  statement:
    'At another domain of its process, the next account of a name has neither the affiliation in a room, the place on '
    + "a node's whitelist, the approval nor the occupant id of the removed one, whether the server was running, "
    + 'stopped or killed, or the stores stalled at any request. An account that stays keeps them all.',
  spec: ['XEP-0077 §3.2', 'XEP-0045 §10.4'],
  histories: 10,
  async play(run) {
    const config = { 'resumption.acrossRestarts': run.random.chance(0.7) };
    const siblings = new SharedProcess(() => run.world);
    const scene = await new Scene(run).start({ servers: 2, areSiblings: true, config }, { siblings });
    await scene.addRoom();
    await scene.far.addAccount(PARIS);
    scene.juliet = scene.device(`${JULIET}/phone`, { management: 'resumption' });
    scene.paris = scene.device(`${PARIS}/phone`, { management: 'resumption' });
    const closed = formXml(`${NS.pubsub}#node_config`, { 'pubsub#access_model': 'whitelist' });
    const creation = pubsub(`<create node="diary"/><configure>${closed}</configure>`);
    run.expect('the answer', await scene.ask(scene.juliet, 'set', [creation, JULIET]), 'result');
    for (const random of run.steps(6)) {
      for (const right of Object.keys(grants) as Right[]) if (random.chance(0.6)) await scene.grant(right);
      await scene.judge();
      await (random.chance(0.8) ? remove(scene, random) : scene.restart(random.pick(['SIGTERM', 'SIGKILL'] as const)));
      await scene.judge();
    }
  },
};
