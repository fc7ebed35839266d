/** When one device is woken, as its app freezes, reads again, loses its connection and comes back. Something happens
 *  every ten seconds, so no act meets the end of the 15 seconds for which the server waits. @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Session } from '../../simulator/client/session.ts';
import type { Heard } from '../../simulator/client/stream.ts';
import type { Random } from '../../random/world/random.ts';
import { JULIET } from '../cast.ts';
import type { Model } from '../model.ts';
import { App } from './app.ts';
import type { Message, State } from './app.ts';
import { CALL, SERVICE, Scene, enabling, resumingProfile } from './scene.ts';

const STEP_SECONDS = 10;
/** Two messages with this padding are more than one page of stored messages, which is no longer than a queue. */
const PADDING = `<pad xmlns="urn:example:other">${'x'.repeat(16_000)}</pad>`;
const config = { 'resumption.queueBytes': 30_000 };

const actsOf = {
  awake: ['write', 'freeze', 'freeze', 'freeze', 'cut', 'close', 'close', 'close'],
  frozen: [
    'write',
    'write',
    'acknowledge one',
    'acknowledge one',
    'enable',
    'enable',
    'read',
    'cut',
    'close',
    'miscount',
  ],
  behind: ['write', 'write', 'write', 'read what is stored', 'read what is stored', 'read', 'cut'],
  'caught up': ['write', 'write', 'read', 'cut'],
  detached: ['write', 'log in'],
  absent: ['write', 'log in', 'log in and freeze', 'log in and freeze', 'log in and freeze'],
} as const satisfies Record<State, readonly string[]>;

type Act = (typeof actsOf)[State][number];

class History {
  readonly phone = new App('awake');
  readonly desk = new App('absent');
  readonly sent: Message[] = [];
  readonly #scene: Scene;
  /** What was sent to the frozen app; undefined stands for the answer to a request. */
  #unread: (Message | undefined)[] = [];
  #hasAcknowledged = false;

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  isPossible(act: Act): boolean {
    if (act === 'read what is stored') return this.phone.hasPending;
    // What an ended session has not received is for the account from then on. An app that is behind has not read how
    // to resume its session.
    const endsSession = act === 'close' || act === 'miscount' || (act === 'cut' && this.phone.state === 'behind');
    if (endsSession) return this.phone.state === 'awake' || !this.desk.isRegistered;
    if (act === 'acknowledge one') return !this.#hasAcknowledged && this.#unread.length > 0;
    return act !== 'enable' || (!this.phone.isRegistered && !this.#hasAcknowledged);
  }

  perform(act: Act, random: Random): void {
    const { phone } = this;
    const device = this.#scene.phone;
    const session = device.sessions.at(-1) as Session;
    switch (act) {
      case 'write':
        return this.write(random);
      case 'freeze':
        session.stream.readAt(0);
        [phone.state, this.#unread, this.#hasAcknowledged] = ['frozen', [], false];
        return this.write(random);
      case 'read':
        session.stream.readAt(Infinity);
        return phone.readAll();
      case 'read what is stored':
        phone.state = 'caught up';
        return this.#readUntilAsked(session);
      case 'acknowledge one': {
        const first = this.#unread.shift();
        this.#hasAcknowledged = true;
        session.stream.send(`<a xmlns="${NS.streamManagement}" h="${(session.counts?.heard ?? 0) + 1}"/>`);
        return first && phone.acknowledge(first);
      }
      case 'enable':
        session.request(['set', enabling(device.name)]);
        phone.isRegistered = true;
        for (const message of this.#unread) if (message !== undefined) phone.send(message);
        return void this.#unread.push(undefined);
      case 'cut':
      case 'close':
        // Its count must not fall behind what it has acknowledged.
        if (phone.state === 'frozen' && this.#hasAcknowledged && session.counts) session.counts.heard += 1;
        if (act === 'close') session.stream.close();
        if (act === 'cut' || phone.state !== 'awake') session.stream.line.loop.io(1, () => session.stream.cut('reset'));
        phone.state = act === 'cut' ? 'detached' : 'absent';
        return phone.notify();
      case 'miscount':
        // The server ends a session whose acknowledgement has no count.
        session.stream.send(`<a xmlns="${NS.streamManagement}"/>`);
        session.stream.line.loop.io(5, () => session.stream.cut('reset'));
        phone.state = 'absent';
        return phone.notify();
      case 'log in':
        device.logIn(true);
        return phone.readAll();
      case 'log in and freeze':
        for (const text of ['first', 'second']) this.#send('chat', `<body>${text}</body>${PADDING}`, text);
        device.online(({ stream }) => stream.readAt(0));
        phone.state = 'behind';
    }
  }

  write(random: Random): void {
    // An app that reads would race with the next message.
    for (let count = this.phone.state === 'awake' ? 1 : random.between(1, 3); count > 0; count -= 1) {
      const [type, text] = [random.pick(['chat', 'normal']), random.text(4)];
      const kind = random.pick(['text', 'text', 'text', 'text', 'call', 'receipt']);
      if (kind === 'text') this.#send(type, `<body>${text}</body>`, text);
      else if (kind === 'call') this.#send(type, CALL, 'Incoming call');
      else this.#send(type, '<received xmlns="urn:xmpp:receipts" id="x"/>', undefined);
    }
  }

  /** The client still answers the first `<r/>`. */
  #readUntilAsked({ stream }: Session): void {
    const { world } = this.#scene;
    const { judges } = world;
    const heard = (_session: Session, element: Heard): void => {
      if (typeof element === 'string' || element.name !== 'r') return;
      world.judges = judges;
      stream.readAt(0);
    };
    world.judges = [...judges, { heard }];
    stream.readAt(Infinity);
  }

  #send(type: string, xml: string, text: string | undefined): void {
    const scene = this.#scene;
    const isToSession = this.phone.state !== 'absent' && this.sent.length % 2 === 0;
    const message = { id: scene.write(isToSession ? scene.phone.jid : JULIET, type, xml), text };
    this.sent.push(message);
    this.#unread.push(message);
    this.phone.send(message);
    if (type === 'chat' || !isToSession) this.desk.send(message);
  }
}

export const timely: Model = {
  number: 'T16',
  name: 'a device is woken once, and at the time that its state asks for',
  statement:
    'A device without a connection is woken at once for each message, and any device for a call. One that has not '
    + 'acknowledged is woken after 15 s, or when its connection ends, once for all such messages: also for those that '
    + 'are held back for it, or were under way when it enabled push.',
  spec: ['XEP-0357 §7', 'XEP-0198 §4'],
  histories: 50,
  async play(run) {
    const scene = await new Scene(run).start({ config, profiles: [resumingProfile] });
    const history = new History(scene);
    const { phone, desk } = history;
    const { loop } = scene.world;
    [phone.isRegistered, desk.isRegistered] = [run.random.chance(0.7), run.random.chance(0.4)];
    if (desk.isRegistered) await scene.register(scene.desk);
    if (desk.isRegistered) await scene.leave(scene.desk.session);
    await (phone.isRegistered ? scene.register(scene.phone) : scene.online(scene.phone));
    const start = loop.now;
    const pass = async (): Promise<void> => {
      await loop.pass(STEP_SECONDS * 1_000);
      const published = scene.take();
      for (const [name, app] of Object.entries({ phone, desk })) {
        const told = published.flatMap(({ node, at, text }) => {
          return node === name ? `${Math.round((at - start) / 1_000)} s: ${text}` : [];
        });
        app.pass(STEP_SECONDS);
        run.expect(`the ${name} is woken`, told, app.due.splice(0));
      }
    };
    // In these 80 seconds the server does not give a frozen app up.
    for (const random of run.steps(7)) {
      const act = random.pick(actsOf[phone.state].filter((each) => history.isPossible(each)));
      run.say(`at ${phone.now} s, the phone is ${phone.state}: ${act}`);
      history.perform(act, random);
      await pass();
    }
    await pass();
    await run.rest();
    const explained = history.sent.flatMap(({ id }) => {
      return scene.explanationsOf(id).flatMap((each) => (each === `push-sent ${SERVICE}` ? id : []));
    });
    run.expect('observers learn of a notification for', explained.sort(), [...phone.notified, ...desk.notified].sort());
  },
};
