/** What a new password, disabling and the removal of an account do to its connections, and to what others keep of it.
 *  Spec: XEP-0077 §3.2, §3.3, decision 0021, docs/explanation/failure-model.md. @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import { PASSWORD } from '../../simulator/client/login.ts';
import type { Random } from '../../world/random.ts';
import { JULIET, ROMEO, ROOM } from '../cast.ts';
import { someHomes } from '../homes/single-node.ts';
import type { Model } from '../model.ts';
import { bindXml, enableXml, endedBy } from './connection.ts';
import type { Connection } from './connection.ts';
import { Scene } from './scene.ts';

const account = JULIET;
const IGNORED = /^(a |asked|enabled|challenge|result romeo)/;

const iq = (type: string, payload: string, to = ''): string =>
  `<iq type="${type}" id="romeo" ${to && `to="${to}"`}>${payload}</iq>`;
const registerXml = (children: string): string =>
  `<iq type="set" id="register"><query xmlns="${NS.register}">${children}</query></iq>`;
const credentialsXml = registerXml(`<username>juliet</username><password>${PASSWORD}</password>`);
const membersXml = (type: string, jid = ''): string =>
  iq(type, `<query xmlns="${NS.mucAdmin}"><item affiliation="member" ${jid}/></query>`, ROOM);
const readersXml = (type: string, children = ''): string =>
  iq(type, `<pubsub xmlns="${NS.pubsubOwner}"><affiliations node="diary">${children}</affiliations></pubsub>`);

interface Client {
  readonly connection: Connection;
  /** `barred`: its login has begun before the account was changed. */
  state: 'challenged' | 'barred' | 'authenticated' | 'bound' | 'away';
}

class Account {
  clients: Client[] = [];
  exists = true;
  /** It has been removed in the last minute. */
  wasRemoved = false;
  /** The removal that is under way. */
  removal: { readonly asker: Client | undefined } | undefined;
  /** Where romeo finds it: in his shared group, his room, his node, and among those who have his presence. */
  readonly known = { group: true, room: false, node: false, presence: false };
  /** What the observer is to be told. */
  readonly outcomes: string[] = [];

  /** Accounts have several homes, and logins are served before them. */
  readonly isSpread: boolean;

  constructor(isSpread: boolean) {
    this.isSpread = isSpread;
  }

  /** With several homes, the news of any outcome bars the logins that are under way. */
  report(outcome: string): void {
    this.outcomes.push(outcome);
    for (const client of this.clients) if (this.isSpread && client.state === 'challenged') client.state = 'barred';
  }

  /** Only the account's own home knows that a removal is under way, and the login is over by then. */
  get refusal(): string[] {
    return this.isSpread && this.removal ? endedBy('not-authorized') : ['failure not-authorized'];
  }

  get admits(): boolean {
    return this.exists && this.removal === undefined;
  }

  endSessions(condition: string, spared?: Client): void {
    for (const client of this.clients) {
      if (client.state === 'challenged') client.state = 'barred';
      else if (client !== spared && client.state !== 'away' && client.state !== 'barred')
        client.connection.due.push(...endedBy(condition));
    }
    this.clients = this.clients.filter((client) => client === spared || client.state === 'barred');
  }

  beginRemoval(asker?: Client): void {
    if (!this.exists) return this.report('unknown');
    if (this.removal !== undefined) return;
    this.removal = { asker };
    this.known.group = false;
    this.endSessions('not-authorized', asker);
  }

  /** The contacts are told first, then the rooms; the store is last. A failure only suspends the removal. */
  endRemoval(failure: 'none' | 'at the contacts' | 'at the store'): void {
    const asker = this.clients.find((client) => client === this.removal?.asker);
    const isDone = failure === 'none';
    this.removal = isDone ? undefined : { asker: undefined };
    this.report(isDone ? 'removed' : 'failed');
    asker?.connection.due.push(isDone ? 'result register' : 'refused internal-server-error register');
    this.known.room &&= failure === 'at the contacts';
    this.endSessions('not-authorized');
    if (!isDone) return;
    Object.assign(this, { exists: false, wasRemoved: true });
    Object.assign(this.known, { node: false, presence: false });
  }
}

/** What can happen to the account as it is, each with its weight. */
function actsOn(scene: Scene, model: Account, random: Random, romeo: Connection) {
  const { isSpread } = model;
  const { faults, site, run, choice: act } = scene;
  const { driver } = site.server;
  const among = (...states: Client['state'][]): Client | undefined =>
    model.clients.findLast((client) => states.includes(client.state) && client !== model.removal?.asker);
  const [user, challenged] = [among('bound'), among('challenged', 'barred')];
  const remove = (asker?: Client): void => {
    if (model.admits) faults.hold('account.list');
    if (asker === undefined) driver.feed({ type: 'account.removing', account });
    else asker.connection.stream.send(registerXml('<remove/>'));
    model.beginRemoval(asker);
  };
  const failure = random.pick(['none', 'none', 'at the contacts', 'at the store'] as const);
  const isDisabled = random.chance(0.5);
  return [
    act(model.exists ? 6 : 1.5, 'a client comes', async () => {
      const name = `device${scene.now}`;
      const connection = scene.connect(`binds ${name}`).logIn(bindXml(name) + enableXml('resume="true"'));
      connection.due.push(...(model.admits ? ['bound'] : model.refusal));
      if (!model.admits) return;
      model.clients.push({ connection, state: 'bound' });
      model.known.group = true;
      await scene.pass();
      run.expect('it has the name that it has asked for', connection.resourcepart === name, !model.wasRemoved);
    }),
    act(challenged === undefined && 2, 'a client comes', () => {
      const connection = scene.connect('begins to log in').begin(`<auth xmlns="${NS.sasl}" mechanism="PLAIN"/>`);
      model.clients.push({ connection, state: 'challenged' });
    }),
    act(challenged && 2, `${challenged?.connection.name} sends its password`, () => {
      challenged?.connection.respond();
      if (challenged?.state === 'challenged' && model.admits) return void (challenged.state = 'authenticated');
      challenged?.connection.due.push(...(challenged.state === 'barred' ? ['failure not-authorized'] : model.refusal));
      model.clients = model.clients.filter((client) => client !== challenged);
    }),
    act(user && 1.5, `${user?.connection.name} loses its connection`, () => {
      user?.connection.stream.cut('reset');
      Object.assign(user as Client, { state: 'away' });
    }),
    act(user && 2, `${user?.connection.name} changes the password`, () => {
      user?.connection.stream.send(credentialsXml);
      user?.connection.due.push('result register');
      model.endSessions('reset', user);
    }),
    act(1.5, `the operator has ${isDisabled ? 'disabled the account' : 'changed the password'}`, () => {
      driver.feed({ type: 'password.changed', account, isDisabled });
      model.endSessions(isDisabled ? 'policy-violation' : 'reset');
    }),
    act(user && 2, `${user?.connection.name} asks for the removal`, () => remove(user)),
    act(model.removal ? 3 : 1.5, 'the operator asks for the removal', () => remove()),
    act(!model.removal && !among('bound', 'away') && 0.7, 'the operator asks for a removal that fails at once', () => {
      faults.fail('account.read', { account });
      driver.feed({ type: 'account.removing', account });
      model.report('failed');
    }),
    act(model.removal && 6, `the removal goes on; failure: ${failure}`, async () => {
      if (failure === 'at the store') faults.fail('account.remove');
      faults.release(failure === 'at the contacts' ? 'fail' : 'perform');
      model.endRemoval(failure);
      // Other homes clear their nodes before the store is asked.
      if (isSpread && failure === 'at the store') model.known.node = false;
      if (failure === 'none') return;
      faults.hold('account.list');
      await scene.pass();
      remove();
    }),
    act(!model.exists && 3, 'somebody registers the name', () => {
      scene.connect('registers').begin(credentialsXml).due.push('result register');
      model.exists = model.known.group = true;
    }),
    act(!model.exists && 3, 'the account is made in the store, without a word to the server', () => {
      model.exists = true;
      return site.addAccount(account);
    }),
    act(model.admits && !model.known.room && 5, 'romeo admits juliet to his room, his node and his presence', () => {
      const reader = `<affiliation jid="${JULIET}" affiliation="member"/>`;
      romeo.stream.send(
        `${membersXml('set', `jid="${JULIET}"`)}${readersXml('set', reader)}<presence to="${JULIET}/x"/>`,
      );
      Object.assign(model.known, { room: true, node: true, presence: true });
    }),
  ];
}

export const accountsEnd: Model = {
  number: 'T8',
  name: 'nothing outlasts a new password or the removal of its account',
  statement:
    'A new password, disabling and a removal end every session and every login of the account, but for the session '
    + 'that has asked. One removal runs at a time, and each attempt is reported once. If it fails, the account stays '
    + 'shut until it goes on. Then nobody keeps anything of it, and its successor gets other full JIDs.',
  spec: ['XEP-0077 §3.2', 'XEP-0077 §3.3'],
  histories: 45,
  async play(run) {
    const isSpread = run.random.chance(0.4);
    // Logins to the removed account fail, and the delay for too many failures is not the subject.
    const scene = await new Scene(run).start(
      { config: { registration: true, 'auth.freeFailures': 100 } },
      { node: isSpread ? someHomes(run) : undefined },
    );
    const { core, driver } = scene.site.server;
    const model = new Account(isSpread);
    const outcomes: string[] = [];
    core.observe({ onRemoval: ({ outcome }) => void outcomes.push(outcome) });
    if (run.has('group')) driver.feed({ type: 'groups.changed', groups: { All: ['@all'] } });
    const romeo = scene.connect('binds, and opens a room and a node', ROMEO);
    const form = `<query xmlns="${NS.mucOwner}"><x xmlns="${NS.dataForms}" type="submit"/></query>`;
    const room = `<presence to="${ROOM}/romeo"><x xmlns="${NS.muc}"/></presence>${iq('set', form, ROOM)}`;
    romeo.logIn(bindXml('desk') + room + iq('set', `<pubsub xmlns="${NS.pubsub}"><create node="diary"/></pubsub>`));
    await scene.step(/./);
    for (const random of run.steps(12)) {
      await random.weighted(actsOn(scene, model, random, romeo))();
      await scene.pass();
      romeo.stream.send(iq('get', `<query xmlns="${NS.roster}"/>`) + membersXml('get') + readersXml('get'));
      await scene.step(IGNORED);
      const [group, inRoom, node] = romeo.elements.slice(-3).map((answer) => answer.toString().includes(JULIET));
      const { directed = 0, resources, accounts } = core.census();
      // Another home hears of a removal only when the contacts have been told.
      const known = { ...model.known, ...(isSpread && model.removal && { group }) };
      known.group &&= run.has('group');
      run.expect('romeo finds juliet in', { group, room: inRoom, node, presence: directed > 1 }, known);
      // The home that has passed a request on reports its failure, too.
      const told = outcomes.splice(0);
      run.expect('the observer is told', isSpread ? [...new Set(told)] : told, model.outcomes.splice(0));
      const sessions = model.clients.filter(({ state }) => state === 'bound' || state === 'away');
      run.expect("juliet's sessions in memory", resources - 1, sessions.length);
      if (model.clients.length === 0 && !model.removal) run.expect('accounts in memory', accounts, 1);
    }
    await run.rest();
  },
};
