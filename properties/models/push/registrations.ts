/** Which push services an account has: what adds a registration, and what ends one. A call after each step shows them,
 *  since it wakes every registered device at once. Not here: a service that refuses (refusals.ts). @module */
import type { AnyRequest } from '../../../src/core/store/operations.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Device } from '../../simulator/client/device.ts';
import { PASSWORD } from '../../simulator/client/login.ts';
import type { Session } from '../../simulator/client/session.ts';
import { plainProfile } from '../../simulator/generator/settings.ts';
import type { Profile } from '../../simulator/generator/settings.ts';
import type { Random } from '../../world/random.ts';
import { JULIET } from '../cast.ts';
import type { Model } from '../model.ts';
import { CALL, SERVICE, Scene, enabling } from './scene.ts';

const MOST_SERVICES = 10;
const MOST_CHARACTERS = 4_096;
/** After so long the server repeats a revocation that its store has refused. */
const RETRY_MS = 10_000;

const SERVICES = [SERVICE, SERVICE, `app@${SERVICE}`, `app@${SERVICE}/2`];
const NODES = ['a', 'b', ''];

const where = (request: AnyRequest): boolean => 'space' in request && request.space === NS.push;

interface Registration {
  readonly service: string;
  readonly node: string;
  readonly secret: string | undefined;
  readonly by: Session;
}

class History {
  /** The oldest first. */
  #all: Registration[] = [];
  readonly #scene: Scene;

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  /** The same service and node replace an earlier registration, and the oldest gives way to the eleventh. */
  async enable(random: Random, device = this.#deviceOf(random), node = random.pick(NODES)): Promise<void> {
    const by = await this.#scene.online(device);
    const [service, secret] = [random.pick(SERVICES), random.chance(0.5) ? random.text(4) : undefined];
    const field = `<field var="secret"><value>${secret}</value></field>`;
    const form = secret === undefined ? '' : `<x xmlns="${NS.dataForms}" type="submit">${field}</x>`;
    // Sometimes node and form are as long as they may be, or one character longer.
    const surplus = random.chance(0.15) ? random.below(2) : undefined;
    const padded = surplus === undefined ? node : node.padEnd(MOST_CHARACTERS + surplus - form.length, 'n');
    if (surplus === 1) return this.#scene.set(by, enabling(padded, service, form), 'resource-constraint');
    if (!(await this.#change(by, enabling(padded, service, form), random))) return;
    this.#drop(service, padded);
    this.#all = [...this.#all, { service, node: padded, secret, by }].slice(-MOST_SERVICES);
  }

  async enableMany(random: Random): Promise<void> {
    for (let count = random.between(8, 11); count > 0; count -= 1) await this.enable(random, undefined, `n${count}`);
  }

  async disable(random: Random): Promise<void> {
    const session = await this.#scene.online(this.#deviceOf(random));
    const { service, node, attribute } = this.#named(random);
    const request = `<disable xmlns="${NS.push}" jid="${service}"${attribute}/>`;
    if (this.#all.some(isNamed(service, node)) && random.chance(0.3)) {
      this.#fail('document.write');
      await this.#scene.set(session, request, 'internal-server-error');
      return;
    }
    if (await this.#change(session, request, random)) this.#drop(service, node);
  }

  async askWrongly(random: Random): Promise<void> {
    const request = `<${random.pick(['enable', 'disable'])} xmlns="${NS.push}"${random.pick(['', ' jid="a@@b"'])}/>`;
    await this.#scene.set(await this.#scene.online(this.#deviceOf(random)), request, 'jid-malformed');
  }

  /** Only the service itself cancels a registration, and only by the affiliation `none` (§8). */
  async cancel(random: Random): Promise<void> {
    const { service, node, attribute } = this.#named(random);
    const from = random.chance(0.8) ? service : `other@${SERVICE}`;
    const affiliation = random.chance(0.7) ? 'none' : 'publish-only';
    const child = `<affiliation jid="${JULIET}" affiliation="${affiliation}"/>`;
    const pubsub = `<pubsub xmlns="${NS.pubsub}"${attribute}>${child}</pubsub>`;
    this.#scene.run.say(`${from}: affiliation ${affiliation}${attribute}`);
    this.#scene.service.send(`<message from="${from}" to="${JULIET}">${pubsub}</message>`);
    await this.#scene.run.rest();
    if (affiliation === 'none') this.#drop(from, node);
  }

  /** What remains is what the session that sets the password has enabled itself, and what is enabled afterwards. */
  async changePassword(random: Random): Promise<void> {
    const device = this.#deviceOf(random);
    const session = random.chance(0.7) ? await this.#scene.online(device) : undefined;
    const failures = random.pick([0, 0, 1, 1, 2]);
    this.#fail('document.write', failures);
    const fields = `<username>juliet</username><password>${PASSWORD}</password>`;
    if (session !== undefined) await this.#scene.set(session, `<query xmlns="${NS.register}">${fields}</query>`);
    else await this.#scene.order({ type: 'password.changed', account: JULIET });
    const hasRoom = this.#all.length < MOST_SERVICES;
    this.#all = this.#all.filter(({ by }) => by === session);
    if (failures === 0) return;
    if (failures === 1) {
      this.#scene.faults.heal();
      // The registrations that are to end still count towards the limit until the retry.
      if (hasRoom && random.chance(0.6)) await this.enable(random, device, 'later');
      if (random.chance(0.5)) await this.#scene.leave(device.session);
    }
    await this.#scene.run.rest(failures * RETRY_MS);
  }

  async comeOrGo(random: Random): Promise<void> {
    const device = this.#deviceOf(random);
    await (device.session === undefined ? this.#scene.online(device) : this.#scene.leave(device.session));
  }

  /** Registrations outlive a restart, also for a session that begins while the store can't read them. */
  async restart(random: Random): Promise<void> {
    await this.#scene.restart();
    if (random.chance(0.3)) return;
    if (random.chance(0.7)) this.#fail('document.read');
    await this.#scene.online(this.#deviceOf(random));
  }

  async removeAccount(): Promise<void> {
    await this.#scene.order({ type: 'account.removing', account: JULIET });
    await this.#scene.site.addAccount(JULIET);
    this.#all = [];
  }

  async probe(random: Random): Promise<void> {
    this.#scene.faults.heal();
    const calls = Array.from({ length: random.pick([1, 1, 2]) }, () => this.#scene.write(JULIET, 'chat', CALL));
    await this.#scene.run.rest();
    const told = this.#scene.take().map(({ service, node, options }) => lineOf(service, node, options));
    const due = this.#all.map(({ service, node, secret }) => lineOf(service, node, secret && { secret }));
    this.#scene.run.expect('the services are told', told.sort(), calls.flatMap(() => due).sort());
  }

  /** Asks for a change. Its session may end while the store writes it, and the write may fail.
   *  @returns whether the change is made */
  async #change(session: Session, payload: string, random: Random): Promise<boolean> {
    const scene = this.#scene;
    if (!this.#scene.run.interrupts || random.chance(0.6)) return scene.set(session, payload).then(() => true);
    scene.faults.hold('document.write', { where });
    scene.request(session, ['set', payload]);
    await scene.settle();
    await scene.leave(session, 'cut');
    const outcome = scene.faults.held.length > 0 && random.chance(0.4) ? 'fail' : 'perform';
    await scene.act(`the store is to ${outcome} the write`, () => scene.faults.release(outcome));
    scene.faults.heal();
    return outcome === 'perform';
  }

  #deviceOf(random: Random): Device {
    return random.pick([this.#scene.phone, this.#scene.desk]);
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
    if (count > 0) this.#scene.run.say(`the store is to refuse ${op} of the registrations, ${count} times`);
    this.#scene.faults.fail(op, { where, count });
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
  [1.5, 'restart'],
  [0.6, 'removeAccount'],
] as const;

export const registrations: Model = {
  number: 'T16',
  name: 'the services that are notified are those that are registered',
  statement:
    'A call notifies each of the last ten registrations once, with its publish options. A registration lasts, also '
    + 'through restarts and failures of the store, until a client disables it, its service cancels it, the account is '
    + 'removed, or the password is changed by another than the session that has enabled it.',
  unless: 'the store has refused a revocation, and the server has not repeated it yet',
  spec: ['XEP-0357 §5', 'XEP-0357 §6', 'XEP-0357 §8', 'XEP-0357 §9'],
  histories: 35,
  async play(run) {
    const profileOf = (login: Profile['login']): Profile => ({ ...plainProfile, management: 'acks', login });
    const profiles = [profileOf(run.random.pick(['plain', 'plain', 'sasl2'])), profileOf('plain')];
    const scene = await new Scene(run).start({ profiles, store: run.vary('store', 'memory', 'batched') });
    const history = new History(scene);
    for (const random of run.steps(run.has('registration') ? 2 : 0)) await history.enable(random);
    for (const random of run.steps(8)) {
      await history[random.weighted(acts)](random);
      await history.probe(random);
    }
  },
};
