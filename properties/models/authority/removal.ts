/** What becomes of a removed account's rights: its affiliation in a room, its messages, its session and its upload
 *  slot, and of the room that it has owned. Spec: XEP-0077 §3.2, XEP-0045 §10.4, XEP-0363 §4, decision 0021. Not here:
 *  the connections of an account that is being removed (the simulation, T8). @module */
import { parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { readRemoval } from '../../../src/core/accounts/stored-removal.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Device } from '../../simulator/client/device.ts';
import { roomCommands } from '../../simulator/client/stanzas.ts';
import type { Random } from '../../random/world/random.ts';
import { JULIET, NURSE, ROMEO, ROOM } from '../cast.ts';
import { someHomes, type SingleNode } from '../homes/single-node.ts';
import type { Model } from '../model.ts';
import { Stage } from '../stage.ts';
import { conditionOf, formXml } from '../stanzas.ts';
import { slotFor, statusOf } from '../uploads.ts';

const accounts = [JULIET, ROMEO, NURSE];

/** More store requests than a removal makes here, so that a crash can also come behind the last. */
const MOST_REQUESTS = 30;

/** `registered`: a member by nothing but a nick of its own. */
type Standing = 'owner' | 'admin' | 'member' | 'registered';

interface Slot {
  readonly account: BareJid;
  readonly request: string;
  isValid: boolean;
}

class Scene extends Stage {
  /** In the order in which they were first granted. */
  readonly affiliations = new Map<BareJid, Standing>([[JULIET, 'owner']]);
  readonly slots: Slot[] = [];
  /** The occupant ids of the accounts that there are, and of removed ones. */
  readonly occupantIds = new Map<BareJid, string | undefined>();
  readonly formerIds = new Set<string | undefined>();
  node: SingleNode | undefined;
  readonly #devices = new Map<BareJid, Device>();

  get owner(): BareJid | undefined {
    return [...this.affiliations].find(([, standing]) => standing === 'owner')?.[0];
  }

  deviceOf(account: BareJid): Device {
    return this.#devices.getOrInsertComputed(account, () =>
      this.device(`${account}/phone`, { management: 'resumption' }),
    );
  }

  async ask(account: BareJid, payload: string): Promise<void> {
    const answer = this.request(await this.online(this.deviceOf(account)), ['set', payload, ROOM]);
    await this.settle();
    this.run.expect('the answer', answer(), 'result');
  }

  async has(account: BareJid): Promise<boolean> {
    return (await this.store.perform({ op: 'account.read', account })).exists;
  }

  /** Everybody enters, and is told its affiliation and occupant id. */
  async judgeRoom(): Promise<void> {
    for (const account of accounts) {
      const session = await this.online(this.deviceOf(account));
      this.run.take(session);
      await this.enter(session);
      const own = this.stanzas(session, 'presence').findLast((each) => /code="110"|<error/.test(String(each)));
      const told = own && (conditionOf(own) ?? own.getChild('x', NS.mucUser)?.getChild('item')?.attrs['affiliation']);
      const standing = this.affiliations.get(account) ?? 'none';
      this.run.expect(`the affiliation of ${account}`, told, standing === 'registered' ? 'member' : standing);
      const id = own?.getChild('occupant-id', NS.occupantIds)?.attrs.id;
      this.run.expect(`the occupant id of ${account}`, id, this.occupantIds.get(account) ?? id);
      this.run.check(this.formerIds.has(id) && `${account} has the occupant id of a removed account`);
      this.occupantIds.set(account, id);
    }
  }

  /** The model's side of a removal. */
  forget(account: BareJid): void {
    const wasOwner = this.affiliations.get(account) === 'owner';
    this.affiliations.delete(account);
    this.formerIds.add(this.occupantIds.get(account));
    this.occupantIds.delete(account);
    for (const slot of this.slots) slot.isValid &&= slot.account !== account;
    const firstOf = (wanted: Standing) => [...this.affiliations].find(([, standing]) => standing === wanted);
    const [heir] = (wasOwner && (firstOf('admin') ?? firstOf('member'))) || [];
    if (heir !== undefined) this.affiliations.set(heir, 'owner');
  }
}

async function removeRunning(scene: Scene, account: BareJid, outageMs: number): Promise<void> {
  const { faults, run, site } = scene;
  if (outageMs > 0) faults.fail('room.write', { count: Infinity });
  site.server.driver.feed({ type: 'account.removing', account });
  await scene.world.loop.pass(outageMs);
  if (outageMs > 0 && scene.affiliations.has(account))
    run.check(!(await scene.has(account)) && `the name ${account} is free while the stored room knows it`);
  faults.heal();
  await run.rest(10 * outageMs);
  run.check((await scene.has(account)) && `the removal of ${account} doesn't go on after a failure`);
  await site.addAccount(account);
}

/** The server ends when the store has carried out so many requests of a removal. */
async function removeAcrossRestart(scene: Scene, account: BareJid, requests: number, isKilled: boolean): Promise<void> {
  const { faults, run, site, store, world } = scene;
  run.say(`the store carries out ${requests} requests`);
  faults.hold('any', { skip: requests, count: Infinity });
  await scene.order({ type: 'account.removing', account });
  let [isDeleted, goesOn] = [false, false];
  const restart = scene.restartSite(isKilled ? 'SIGKILL' : 'SIGTERM', async () => {
    faults.release('fail');
    faults.heal();
    isDeleted = !(await scene.has(account));
    // A node repeats its request to the next home until the removal is stored.
    goesOn = !isDeleted && (scene.node !== undefined || (await store.perform(readRemoval(account))) !== null);
    // What is left of the removal must spare the next account of the name.
    if (isDeleted) await site.addAccount(account);
    if (goesOn) faults.hold('account.remove');
  });
  if (!isKilled) faults.heal();
  await restart;
  await world.loop.pass(2_000);
  run.check(!(await scene.has(account)) && `${account} is removed although nobody has asked for it`);
  if (isDeleted) return;
  if (goesOn) return judgeFence(scene, account);
  await scene.judgeRoom();
  await removeRunning(scene, account, 0);
}

/** Judges an account whose removal has passed the room and waits for the store, and then lets that end. */
async function judgeFence(scene: Scene, account: BareJid): Promise<void> {
  const { faults, run, site, world, owner = account } = scene;
  if (owner !== account) {
    const session = await scene.online(scene.deviceOf(owner));
    const answer = scene.request(session, ['set', roomCommands['make member']('', account), ROOM]);
    await world.loop.pass(500);
    run.expect('the answer', answer(), 'conflict');
  }
  faults.heal();
  await scene.settle();
  run.check((await scene.has(account)) && `the removal of ${account} doesn't go on`);
  await site.addAccount(account);
}

async function removeWhileAppointed(scene: Scene, account: BareJid): Promise<void> {
  scene.faults.hold('account.remove');
  scene.site.server.driver.feed({ type: 'account.removing', account });
  await scene.world.loop.pass(2_500);
  await judgeFence(scene, account);
}

/** Says something in the room.
 *  @returns its stanza id */
async function speak(scene: Scene, account: BareJid, children: string): Promise<string> {
  const session = await scene.online(scene.deviceOf(account));
  await scene.enter(session);
  await scene.send(session, `<message to="${ROOM}" type="groupchat">${children}</message>`);
  return scene.stanzas(session, 'message').at(-1)?.getChild('stanza-id')?.attrs.id ?? '';
}

/** A new account retracts a message of the removed one, and one of its own. */
async function judgeRetractions(scene: Scene, account: BareJid, formerId: string): Promise<void> {
  const ownId = await speak(scene, account, '<body>own</body>');
  for (const id of [formerId, ownId]) await speak(scene, account, `<retract xmlns="${NS.retraction}" id="${id}"/>`);
  const last = { owner: ROOM as BareJid, isLast: true, limit: 4, maxLength: 100_000 };
  const page = await scene.store.perform({ op: 'archive.read', ...last });
  const texts = page?.messages.flatMap(({ xml }) => parse(xml).getChildText('body') ?? []);
  scene.run.expect('the archived texts', texts, ['former']);
}

async function remove(scene: Scene, account: BareJid, random: Random): Promise<void> {
  const { run, site, owner = account } = scene;
  const said = await speak(scene, account, '<body>former</body>');
  const device = scene.deviceOf(account);
  const former = await scene.online(device);
  // The error that ends a connected session would keep its client from asking for it again.
  await scene.leave(former, 'cut');
  const way = random.pick(['running', 'running', 'SIGTERM', 'SIGTERM', 'SIGKILL', 'across', 'across'] as const);
  run.say(`${account} is removed, and somebody else gets the name`);
  if (way === 'running' && owner !== account && random.chance(0.6)) await removeWhileAppointed(scene, account);
  else if (way === 'running') await removeRunning(scene, account, random.pick([0, 2_000, 4_000]));
  else if (way === 'across')
    await removeAcrossRestart(scene, account, random.below(MOST_REQUESTS), random.chance(0.75));
  else await scene.restartSite(way, () => site.removeOffline(account).then(() => site.addAccount(account)));
  if (random.chance(0.4)) await scene.restartSite(random.pick(['SIGTERM', 'SIGKILL'] as const));
  scene.forget(account);
  run.check((await scene.logIn(device)) === former && `the next ${account} resumes the session of the former`);
  await judgeRetractions(scene, account, said);
}

async function askForSlot(scene: Scene, account: BareJid): Promise<void> {
  const { put } = await slotFor(scene, await scene.online(scene.deviceOf(account)));
  scene.slots.push({ account, request: put, isValid: true });
}

async function upload(scene: Scene, { account, request, isValid }: Slot, random: Random): Promise<void> {
  const status = await statusOf(scene, `somebody uploads with a slot of ${account}`, request, random);
  scene.run.expect('the status', status, isValid ? '201' : '403');
}

async function step(scene: Scene, random: Random): Promise<void> {
  const { affiliations, owner } = scene;
  const account = random.pick(accounts);
  const standing = affiliations.get(account);
  const appoint = async (to: 'admin' | 'member'): Promise<void> => {
    await scene.ask(owner as BareJid, roomCommands[`make ${to}`]('', account));
    affiliations.set(account, to);
  };
  const register = async (): Promise<void> => {
    const form = formXml(`${NS.muc}#register`, { 'muc#register_roomnick': account.split('@')[0] ?? '' });
    await scene.ask(account, `<query xmlns="${NS.register}">${form}</query>`);
    affiliations.set(account, standing ?? 'registered');
  };
  const mayAppoint = owner !== undefined && owner !== account;
  // A room without anybody becomes temporary, which is not the subject.
  const mayGo = standing === undefined || affiliations.size > 1;
  await random.weighted<() => Promise<void>>([
    [standing === 'owner' ? 0 : 3, register],
    [mayAppoint ? 2 : 0, () => appoint('member')],
    [mayAppoint ? 0.5 : 0, () => appoint('admin')],
    [2, () => askForSlot(scene, account)],
    [
      mayGo ? { owner: 6, admin: 3, member: 3, registered: 2, none: 0.5 }[standing ?? 'none'] : 0,
      () => remove(scene, account, random),
    ],
    [0.5, () => scene.restartSite('SIGTERM')],
  ])();
}

export const nothingInherited: Model = {
  number: 'T18',
  name: 'a new account inherits nothing, and a room no self-appointed owner',
  statement:
    'The next account of a name has neither the affiliation, the session nor the upload slots of the removed one, '
    + 'whether the server was running, stopped or killed, has one home or several, or could not write the room at '
    + 'first. The room of a removed owner goes to its first admin, or else to its first appointed member, and never to '
    + 'one who has only registered a nick. An account gains no affiliation during its removal. The next one has '
    + 'another occupant id, and retracts only its own messages. A removal that a stop or a crash interrupts at any '
    + 'request to the store goes on by itself, or has taken nothing.',
  spec: ['XEP-0077 §3.2', 'XEP-0045 §10.4', 'XEP-0363 §4'],
  histories: 20,
  async play(run) {
    const node = run.random.chance(0.3) ? someHomes(run) : undefined;
    const config = { 'resumption.acrossRestarts': run.random.chance(0.8), 'files.url': 'https://files.test/files' };
    const scene = await new Scene(run).start({ config, sizes: { removalBatch: 1 } }, { node });
    scene.node = node;
    await scene.addRoom();
    await scene.judgeRoom();
    for (const random of run.steps(8)) {
      await step(scene, random);
      await scene.judgeRoom();
    }
    for (const slot of scene.slots) await upload(scene, slot, run.random);
  },
};
