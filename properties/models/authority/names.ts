/** Who can take a name: strangers register names that rooms, nodes and lists have named, or that were removed.
 *  Spec: DESIGN D32, XEP-0077 §3.1, XEP-0445. Not here: what a removal takes away (removal.ts, siblings.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { idOf, issue } from '../../../src/core/modules/features/invitations/records.ts';
import { runTask } from '../../../src/core/store/run-task.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Random } from '../../random/world/random.ts';
import type { Device } from '../../simulator/client/device.ts';
import { openSecurely, PASSWORD } from '../../simulator/client/login.ts';
import { ask } from '../../simulator/client/scripted-peers.ts';
import { roomCommands } from '../../simulator/client/stanzas.ts';
import type { ClientStream } from '../../simulator/client/stream.ts';
import type { Site } from '../../simulator/environment/site.ts';
import { SharedProcess } from '../../simulator/siblings.ts';
import { DOMAINS } from '../../simulator/world.ts';
import { DOMAIN, JULIET, ROOM } from '../cast.ts';
import { someHomes } from '../homes/single-node.ts';
import type { Model } from '../model.ts';
import { Stage } from '../stage.ts';
import { conditionOf, joinXml } from '../stanzas.ts';

/** A temporary room, which only its home knows. */
const PORCH = `porch@rooms.${DOMAIN}`;
const SERVICE = `pubsub.${DOMAIN}`;

type Request = (name: string, isOn: boolean) => readonly [payload: string, to: string];

const inRoom =
  (room: string, command: 'make member' | 'ban'): Request =>
  (name, isOn) => [roomCommands[isOn ? command : 'revoke affiliation']('', name), room];

const atNode =
  (owner: string): Request =>
  (name, isOn) => {
    const item = `<affiliation jid="${name}" affiliation="${isOn ? 'member' : 'none'}"/>`;
    return [`<pubsub xmlns="${NS.pubsubOwner}"><affiliations node="diary">${item}</affiliations></pubsub>`, owner];
  };

/** How Juliet names somebody, and takes that back. */
const mentions = {
  member: inRoom(ROOM, 'make member'),
  guest: inRoom(PORCH, 'make member'),
  reader: atNode(JULIET),
  follower: atNode(SERVICE),
  contact: (name, isOn) => [
    `<query xmlns="${NS.roster}"><item jid="${name}"${isOn ? '' : ' subscription="remove"'}/></query>`,
    JULIET,
  ],
  exception(name, isOn) {
    const item = isOn ? `<item type="jid" value="${name}/phone" action="allow" order="1"/>` : '';
    return [`<query xmlns="${NS.privacy}"><list name="open">${item}</list></query>`, JULIET];
  },
} satisfies Record<string, Request>;

type Mention = keyof typeof mentions;

class Scene extends Stage {
  juliet!: Device;
  #tokens = 0;

  async ask([payload, to]: ReturnType<Request>): Promise<void> {
    const answer = this.request(await this.online(this.juliet), ['set', payload, to]);
    await this.settle();
    this.run.expect('the answer', answer(), 'result');
  }

  async openPorch(): Promise<void> {
    this.world.hasDefaultRooms = true;
    await this.send(await this.online(this.juliet), joinXml(`${PORCH}/juliet`));
  }

  async restart(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    if (this.world.sites.length === 1) return this.restartSite(signal);
    this.run.say(`the server ${signal === 'SIGTERM' ? 'stops' : 'is killed'}`);
    for (const site of this.world.sites) site.restart(signal, () => {});
    await this.settle();
  }

  /** A stranger asks for a name, with or without an open invitation.
   *  @returns `result`, or the condition of the error */
  async register(account: string, isInvited: boolean): Promise<string> {
    const [name = '', domain = ''] = account.split('@');
    const token = `token${(this.#tokens += 1)}`;
    const invitation = { id: idOf(token), at: 0, expires: Number.MAX_SAFE_INTEGER, mayRegister: true };
    if (isInvited) await runTask((this.world.siteOf(domain) as Site).disk.direct, issue(domain, invitation));
    const stream = this.world.connect(domain, { kind: 'client', transport: 'starttls' }) as ClientStream;
    let outcome = 'none';
    const converse = async (): Promise<void> => {
      await openSecurely(stream, `to='${domain}' version='1.0'`);
      if (isInvited) await ask(stream, `<iq type="set" id="p"><preauth xmlns="${NS.preauth}" token="${token}"/></iq>`);
      const fields = `<username>${name}</username><password>${PASSWORD}</password>`;
      const answer = await ask(stream, `<iq type="set" id="r"><query xmlns="${NS.register}">${fields}</query></iq>`);
      outcome = conditionOf(answer) ?? 'result';
      stream.cut('reset');
    };
    await this.act(`a stranger registers ${account}${isInvited ? ' with an open invitation' : ''}`, () => {
      converse().catch(() => (outcome = 'no answer'));
    });
    return outcome;
  }

  async judge(account: string, expected: string, random: Random): Promise<void> {
    this.run.expect(`the registration of ${account}`, await this.register(account, random.chance(0.4)), expected);
  }
}

/** The name is refused until Juliet has taken back her last mention of it. */
async function nameAndRelease(scene: Scene, account: string, random: Random): Promise<void> {
  let given = random.shuffle(Object.keys(mentions) as Mention[]).slice(0, random.below(3));
  for (const mention of given) await scene.ask(mentions[mention](account, true));
  if (random.chance(0.3)) {
    await scene.restart('SIGKILL');
    given = given.filter((mention) => mention !== 'guest');
    await scene.openPorch();
  }
  for (const mention of given) {
    await scene.judge(account, 'conflict', random);
    await scene.ask(mentions[mention](account, false));
  }
  await scene.judge(account, 'result', random);
}

/** The name of a removed account is only the operator's to give, and its ban goes with it. */
async function removeAndGive(scene: Scene, account: string, random: Random): Promise<void> {
  const site = scene.world.siteOf(account) as Site;
  const isBanned = random.chance(0.5);
  if (isBanned) await scene.ask(inRoom(ROOM, 'ban')(account, true));
  await scene.act(`${account} is removed`, () =>
    site.server.driver.feed({ type: 'account.removing', account: account as BareJid }),
  );
  if (random.chance(0.3)) {
    await scene.restart(random.pick(['SIGTERM', 'SIGKILL'] as const));
    await scene.openPorch();
  }
  await scene.judge(account, 'conflict', random);
  await site.addAccount(account);
  const session = await scene.logIn(`${account}/phone`);
  await scene.enter(session);
  const refusal = scene.stanzas(session, 'presence').flatMap((each) => conditionOf(each) ?? []);
  scene.run.expect('the errors of the room', refusal, isBanned ? ['forbidden'] : []);
  await scene.leave(session);
}

export const namesAreKept: Model = {
  number: 'T18',
  name: 'nobody registers a name that would inherit something',
  statement:
    'A registration, with or without an open invitation, is refused while a stored or temporary room, a node, a roster '
    + 'or a privacy list names the address, and succeeds once none does. The name of a removed account is refused for '
    + 'good, and its ban holds for whoever the operator gives it to. That is so at a sibling, with several homes, and '
    + 'after a crash.',
  spec: ['XEP-0077 §3.1', 'XEP-0045 §9.2'],
  histories: 10,
  async play(run) {
    const shape = run.random.pick(['one core', 'homes', 'siblings'] as const);
    const config = { openRegistration: true, registration: true };
    const scene = new Scene(run);
    if (shape === 'siblings')
      await scene.start({ servers: 2, areSiblings: true, config }, { siblings: new SharedProcess(() => run.world) });
    else await scene.start({ config }, { node: shape === 'homes' ? someHomes(run) : undefined });
    await scene.addRoom();
    scene.juliet = scene.device(`${JULIET}/phone`, { management: 'resumption' });
    for (const owner of [JULIET, SERVICE])
      await scene.ask([`<pubsub xmlns="${NS.pubsub}"><create node="diary"/></pubsub>`, owner]);
    await scene.openPorch();
    for (const random of run.steps(6)) {
      const account = `name${run.stepCount}@${shape === 'siblings' ? DOMAINS[1] : DOMAIN}`;
      await nameAndRelease(scene, account, random);
      if (random.chance(0.5)) await removeAndGive(scene, account, random);
    }
  },
};
