/** Which push services an account has: what adds a registration, and what ends one. A call after each step shows them,
 *  since it wakes every registered device at once. Not here: a service that refuses (refusals.ts). @module */
import type { StoreRequest } from '../../../src/core/store/store.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Device } from '../../simulator/client/device.ts';
import { PASSWORD } from '../../simulator/client/login.ts';
import type { Session } from '../../simulator/client/session.ts';
import { plainProfile } from '../../simulator/generator/settings.ts';
import type { Profile } from '../../simulator/generator/settings.ts';
import type { Random } from '../../random/world/random.ts';
import { JULIET } from '../cast.ts';
import type { Model } from '../model.ts';
import { CALL, SERVICE, Scene, enabling } from './scene.ts';

const MOST_SERVICES = 10;
const MOST_CHARACTERS = 4_096;
/** After so long the server repeats a revocation that its store has refused. */
const RETRY_MS = 10_000;

const SERVICES = [SERVICE, SERVICE, `app@${SERVICE}`, `app@${SERVICE}/2`];
const NODES = ['a', 'b', ''];

const where = (request: StoreRequest): boolean => 'space' in request && request.space === NS.push;

interface Registration {
  readonly service: string;
  readonly node: string;
  readonly secret: string | undefined;
  readonly by: Session;
  readonly device: Device;
}

class History extends Scene {
  /** The oldest first. */
  #all: Registration[] = [];

  /** The same service and node replace an earlier registration. An eleventh replaces those of its device at that
   *  service, or is refused. */
  async enable(random: Random, device = this.#deviceOf(random), node = random.pick(NODES)): Promise<void> {
    const by = await this.online(device);
    const [service, secret] = [random.pick(SERVICES), random.chance(0.5) ? random.text(4) : undefined];
    const field = `<field var="secret"><value>${secret}</value></field>`;
    const form = secret === undefined ? '' : `<x xmlns="${NS.dataForms}" type="submit">${field}</x>`;
    // Sometimes node and form are as long as they may be, or one character longer.
    const surplus = random.chance(0.15) ? random.below(2) : undefined;
    const padded = surplus === undefined ? node : node.padEnd(MOST_CHARACTERS + surplus - form.length, 'n');
    const others = this.#all.filter((each) => !isNamed(service, padded)(each));
    const isOwn = (each: Registration): boolean => each.device === device && each.service === service;
    const kept = others.length < MOST_SERVICES ? others : others.filter((each) => !isOwn(each));
    if (surplus === 1 || kept.length >= MOST_SERVICES)
      return this.set(by, enabling(padded, service, form), 'resource-constraint');
    if (!(await this.#change(by, enabling(padded, service, form), random))) return;
    this.#all = [...kept, { service, node: padded, secret, by, device }];
  }

  async enableMany(random: Random): Promise<void> {
    for (let count = random.between(8, 11); count > 0; count -= 1) await this.enable(random, undefined, `n${count}`);
  }

  async disable(random: Random): Promise<void> {
    const session = await this.online(this.#deviceOf(random));
    const { service, node, attribute } = this.#named(random);
    const request = `<disable xmlns="${NS.push}" jid="${service}"${attribute}/>`;
    if (this.#all.some(isNamed(service, node)) && random.chance(0.3)) {
      this.#fail('document.write');
      await this.set(session, request, 'internal-server-error');
      return;
    }
    if (await this.#change(session, request, random)) this.#drop(service, node);
  }

  async askWrongly(random: Random): Promise<void> {
    const request = `<${random.pick(['enable', 'disable'])} xmlns="${NS.push}"${random.pick(['', ' jid="a@@b"'])}/>`;
    await this.set(await this.online(this.#deviceOf(random)), request, 'jid-malformed');
  }

  /** Only the service itself cancels a registration, and only by the affiliation `none` (§8). */
  async cancel(random: Random): Promise<void> {
    const { service, node, attribute } = this.#named(random);
    const from = random.chance(0.8) ? service : `other@${SERVICE}`;
    const affiliation = random.chance(0.7) ? 'none' : 'publish-only';
    const child = `<affiliation jid="${JULIET}" affiliation="${affiliation}"/>`;
    const pubsub = `<pubsub xmlns="${NS.pubsub}"${attribute}>${child}</pubsub>`;
    this.run.say(`${from}: affiliation ${affiliation}${attribute}`);
    this.service.send(`<message from="${from}" to="${JULIET}">${pubsub}</message>`);
    await this.run.rest();
    if (affiliation === 'none') this.#drop(from, node);
  }

  /** What remains is what the session that sets the password has enabled itself, and what is enabled afterwards. */
  async changePassword(random: Random): Promise<void> {
    const device = this.#deviceOf(random);
    const session = random.chance(0.7) ? await this.online(device) : undefined;
    const failures = random.pick([0, 0, 1, 1, 2]);
    this.#fail('document.write', failures);
    const fields = `<username>juliet</username><password>${PASSWORD}</password>`;
    if (session !== undefined) await this.set(session, `<query xmlns="${NS.register}">${fields}</query>`);
    else await this.order({ type: 'password.changed', account: JULIET });
    const hasRoom = this.#all.length < MOST_SERVICES;
    this.#all = this.#all.filter(({ by }) => by === session);
    if (failures === 0) return;
    if (failures === 1) {
      this.faults.heal();
      // The registrations that are to end still count towards the limit until the retry.
      if (hasRoom && random.chance(0.6)) await this.enable(random, device, 'later');
      if (random.chance(0.5)) await this.leave(device.session);
    }
    await this.run.rest(failures * RETRY_MS);
  }

  async comeOrGo(random: Random): Promise<void> {
    const device = this.#deviceOf(random);
    await (device.session === undefined ? this.online(device) : this.leave(device.session));
  }

  /** Registrations outlive a restart, also for a session that begins while the store can't read them. */
  async restartServer(random: Random): Promise<void> {
    await this.restart();
    if (random.chance(0.3)) return;
    if (random.chance(0.7)) this.#fail('document.read');
    await this.online(this.#deviceOf(random));
  }

  async removeAccount(): Promise<void> {
    await this.order({ type: 'account.removing', account: JULIET });
    await this.site.addAccount(JULIET);
    this.#all = [];
  }

  async probe(random: Random): Promise<void> {
    this.faults.heal();
    const calls = Array.from({ length: random.pick([1, 1, 2]) }, () => this.write(JULIET, 'chat', CALL));
    await this.run.rest();
    const told = this.take().map(({ service, node, options }) => lineOf(service, node, options));
    const due = this.#all.map(({ service, node, secret }) => lineOf(service, node, secret && { secret }));
    this.run.expect('the services are told', told.sort(), calls.flatMap(() => due).sort());
  }

  /** Asks for a change. Its session may end while the store writes it, and the write may fail.
   *  @returns whether the change is made */
  async #change(session: Session, payload: string, random: Random): Promise<boolean> {
    if (!this.run.interrupts || random.chance(0.6)) return this.set(session, payload).then(() => true);
    this.faults.hold('document.write', { where });
    this.request(session, ['set', payload]);
    await this.settle();
    await this.leave(session, 'cut');
    const outcome = this.faults.held.length > 0 && random.chance(0.4) ? 'fail' : 'perform';
    await this.act(`the store is to ${outcome} the write`, () => this.faults.release(outcome));
    this.faults.heal();
    return outcome === 'perform';
  }

  #deviceOf(random: Random): Device {
    return random.pick([this.phone, this.desk]);
  }

  /** A service with one node or with all; mostly one that is registered. */
  #named(random: Random): { service: string; node: string | undefined; attribute: string } {
    const { service, node } = random.pick([...this.#all, { service: random.pick(SERVICES), node: 'b' }]);
    return random.chance(0.3)
      ? { service, node: undefined, attribute: '' }
      : { service, node, attribute: ` node="${node}"` };
  }

  #drop(service: string, node: string | undefined): void {
    this.#all = this.#all.filter((each) => !isNamed(service, node)(each));
  }

  #fail(op: 'document.read' | 'document.write', count = 1): void {
    if (count > 0) this.run.say(`the store is to refuse ${op} of the registrations, ${count} times`);
    this.faults.fail(op, { where, count });
  }
}

const isNamed = (service: string, node: string | undefined) => (each: Registration) =>
  each.service === service && (node ?? each.node) === each.node;

const lineOf = (service: string, node: string, options: unknown): string =>
  `${service} ${node.slice(0, 8)} (${node.length}) ${JSON.stringify(options)}`;

const acts = [
  [7, 'enable'],
  [0.6, 'enableMany'],
  [3, 'disable'],
  [1, 'askWrongly'],
  [2, 'cancel'],
  [3, 'changePassword'],
  [2, 'comeOrGo'],
  [1.5, 'restartServer'],
  [0.6, 'removeAccount'],
] as const;

export const registrations: Model = {
  number: 'T16',
  name: 'the services that are notified are those that are registered',
  statement:
    'A call notifies each of up to ten registrations once, with its publish options. A registration lasts, also '
    + 'through restarts and failures of the store, until a client disables it, its service cancels it, the account is '
    + 'removed, or the password is changed by another than the session that has enabled it.',
  unless: 'the store has refused a revocation, and the server has not repeated it yet',
  spec: ['XEP-0357 §5', 'XEP-0357 §6', 'XEP-0357 §8', 'XEP-0357 §9'],
  histories: 25,
  async play(run) {
    const profileOf = (login: Profile['login']): Profile => ({ ...plainProfile, management: 'acks', login });
    const profiles = [profileOf(run.random.pick(['plain', 'plain', 'sasl2'])), profileOf('plain')];
    const history = await new History(run).start({ profiles, store: run.vary('store', 'memory', 'batched') });
    for (const random of run.steps(run.has('registration') ? 2 : 0)) await history.enable(random);
    for (const random of run.steps(8)) {
      await history[random.weighted(acts)](random);
      await history.probe(random);
    }
  },
};
