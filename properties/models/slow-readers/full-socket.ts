/** Two clients of one account stop reading and go on, while others write to them. Not here: the rule (backlog.ts).
 *  @module */
import type { Session } from '../../simulator/client/session.ts';
import { ping } from '../../simulator/client/stanzas.ts';
import { enter } from '../../simulator/perform/clients.ts';
import type { Random } from '../../random/world/random.ts';
import { FULL_SOCKET, JULIET, NURSE, ROMEO, ROOM, patient } from '../cast.ts';
import type { Model } from '../model.ts';
import { Stage } from '../stage.ts';
import { labelOf, noStore } from '../stanzas.ts';
import { Backlog } from './backlog.ts';
import type { Reader } from './backlog.ts';

type Client = Reader & { readonly session: Session };

class History {
  readonly #stage: Stage;
  readonly #phone: Client;
  readonly #desk: Client;
  readonly #romeo: Session;
  readonly #nurse: Session;
  readonly #backlog: Backlog;
  /** The label of the presence of each sender that is available. */
  readonly #shown = new Map<Session, string>();
  /** By `id`, the type of the answer to each request. */
  readonly #answers = new Map<string, string | undefined>();

  constructor(stage: Stage, [phone, desk, romeo, nurse]: readonly [Session, Session, Session, Session]) {
    const readerOf = (session: Session): Client => {
      return { session, jid: session.jid, priority: session.priority, isFull: false, denied: undefined, written: [] };
    };
    this.#stage = stage;
    this.#phone = readerOf(phone);
    this.#desk = readerOf(desk);
    this.#romeo = romeo;
    this.#nurse = nurse;
    this.#backlog = new Backlog([this.#phone, this.#desk]);
  }

  get #readers(): Client[] {
    return [this.#phone, this.#desk].filter((reader) => this.#backlog.readers.includes(reader));
  }

  async step(random: Random): Promise<void> {
    const reader = random.chance(0.7) && this.#readers.length > 1 ? this.#phone : this.#desk;
    const act = random.weighted<() => unknown>([
      [reader.isFull ? 1 : 8, () => this.#toggleReading(reader)],
      [7, () => this.#write(random)],
      [2, () => this.#toggleList(reader)],
      [reader.priority === undefined ? 0 : 2, () => this.#update(reader)],
      [reader === this.#phone && reader.isFull ? 1 : 0, () => this.#withdraw()],
      [reader === this.#phone && reader.isFull ? 1 : 0, () => this.#endPhone(random)],
    ]);
    await act();
    await this.#judge();
  }

  async finish(): Promise<void> {
    for (const reader of this.#readers.filter(({ isFull }) => isFull)) {
      this.#toggleReading(reader);
      await this.#judge();
    }
  }

  #toggleReading(reader: Client): void {
    reader.isFull = !reader.isFull;
    if (reader.isFull) return this.#stage.stall(reader.session, FULL_SOCKET);
    this.#stage.readOn(reader.session);
    this.#backlog.release();
  }

  #write(random: Random): void {
    const sender = random.pick([this.#romeo, this.#nurse]);
    const from = sender.jid;
    const isDenied = this.#readers.some(({ denied }) => denied === from);
    for (let count = random.between(1, 4); count > 0; count -= 1) {
      const kind = random.pick(['chat', 'chat', 'headline', 'request', 'presence', 'presence'] as const);
      const [to, label] = [random.pick(this.#readers), `${kind}${this.#stage.world.nextNumber()}`];
      const attributes = `id="${label}" to="${to.jid}"`;
      // Who takes a message that a list denies is the subject of the model of the log (../inbox).
      if (kind === 'presence' || isDenied || (kind !== 'request' && sender === this.#nurse)) {
        this.#broadcast(sender, label, random.chance(0.4));
        continue;
      }
      // A reset would repeat an archived message that the client has read.
      const message = `<message type="${kind}" ${attributes}><body>x</body>${noStore().toString()}</message>`;
      this.#send(sender, kind === 'request' ? `<iq type="get" ${attributes}>${ping}</iq>` : message);
      this.#backlog.offer({ kind, label, from, to });
    }
  }

  #broadcast(sender: Session, id: string, mayGo: boolean): void {
    const isGone = mayGo && this.#shown.delete(sender);
    if (!isGone) this.#shown.set(sender, `${sender.jid} ${id}`);
    this.#send(sender, isGone ? '<presence type="unavailable"/>' : `<presence id="${id}"/>`);
    for (const reader of this.#readers) if (reader.denied !== sender.jid) this.#tell(reader, sender, isGone);
  }

  #tell(to: Reader, sender: Session, isGone: boolean): void {
    const { jid: from } = sender;
    const label = isGone ? `${from} gone` : this.#shown.get(sender);
    if (to.priority !== undefined && label !== undefined)
      this.#backlog.offer({ kind: isGone ? 'unavailable' : 'available', label, from, to });
  }

  #toggleList(reader: Client): void {
    const denies = reader.denied === undefined;
    this.#stage.run.say(`${reader.jid} ${denies ? 'activates' : 'declines'} a list that denies ${NURSE}`);
    this.#stage.world.blocks.list(reader.session, NURSE, denies);
    if (denies) this.#backlog.deny(reader, this.#nurse.jid);
    else reader.denied = undefined;
    if (this.#shown.has(this.#nurse)) this.#tell(reader, this.#nurse, denies);
  }

  /** Its own presence comes back at once, and takes nothing that is held with it. */
  #update({ session, jid: from, priority, written }: Client): void {
    const id = `presence${this.#stage.world.nextNumber()}`;
    const label = `${from} ${id}`;
    this.#send(session, `<presence id="${id}"><priority>${priority}</priority></presence>`);
    written.push(label);
    for (const to of this.#readers)
      if (to.jid !== from && to.priority !== undefined) this.#backlog.offer({ kind: 'available', label, from, to });
  }

  #withdraw(): void {
    if (this.#phone.priority === undefined) return;
    this.#leave(this.#phone, () => this.#phone.session.broadcast(undefined));
  }

  #leave(reader: Client, act: () => void): void {
    const isInRoom = reader.session.rooms.has(ROOM);
    this.#stage.run.say(`${reader.jid} is available no more`);
    act();
    this.#backlog.withdraw(reader);
    if (isInRoom) this.#backlog.offer({ kind: 'unavailable', label: `${ROOM}/j gone`, from: ROOM, to: reader });
  }

  async #endPhone(random: Random): Promise<void> {
    const phone = this.#phone;
    const { stream } = phone.session;
    const isOrderly = random.chance(0.6);
    this.#stage.run.say(`${phone.jid} ${isOrderly ? 'closes its stream' : 'loses its connection'}`);
    this.#leave(phone, () => (isOrderly ? stream.close() : stream.cut('reset')));
    // The room's goodbye waits for nothing either.
    this.#backlog.withdraw(phone);
    this.#backlog.readers = [this.#desk];
    this.#backlog.release();
    if (!isOrderly) return;
    await this.#stage.run.rest();
    this.#stage.readOn(phone.session);
    phone.isFull = false;
  }

  #send(sender: Session, xml: string): void {
    this.#stage.run.say(`${sender.name}: ${xml}`);
    sender.send(xml);
  }

  async #judge(): Promise<void> {
    const [run, stage, { ends, entries }] = [this.#stage.run, this.#stage, this.#backlog];
    await run.rest();
    for (const { session, written } of [this.#phone, this.#desk].filter(({ isFull }) => !isFull)) {
      const stanzas = stage.stanzas(session, 'message', 'presence', 'iq');
      const ofOthers = stanzas.filter(({ name, attrs }) => name !== 'iq' || attrs.from?.includes('/') === true);
      const labels = ofOthers.map((each) => labelOf(each, session));
      run.expectReads(`${session.name} reads`, labels, written.splice(0));
    }
    for (const { attrs } of [this.#romeo, this.#nurse].flatMap((sender) => stage.stanzas(sender, 'iq', 'message')))
      this.#answers.set(attrs.id ?? '', attrs.type);
    for (const label of [...ends.keys(), ...entries.map((entry) => entry.label)])
      run.expect(`the end of ${label}`, this.#endOf(label), ends.get(label) ?? '');
  }

  /** What observers and the sender have learned about a message or a request. */
  #endOf(id: string): string {
    const { refusals } = this.#stage.world.reports;
    const answer = this.#answers.get(id);
    const reports = this.#stage.fatesOf(id);
    const fates = reports.flatMap(({ fate, reason, routes = [] }) => [fate, reason?.code, ...routes.toSorted()]);
    const said = answer && (answer === 'result' ? 'answered' : 'refused');
    return [...fates, said, refusals.get(id)?.reason.code].filter(Boolean).join(' ');
  }
}

export const fullSocket: Model = {
  number: 'T4',
  name: 'what waits for a full socket keeps its order',
  statement:
    'Stanzas for a client whose socket is full are held back. They go on in their order when it reads or its session '
    + 'ends, and its privacy list is asked again. Held presence comes before its own unavailable presence, and a '
    + 'request that is never written is refused.',
  spec: ['RFC 6120 §10.1', 'RFC 6121 §8.5', 'XEP-0016 §2.10'],
  histories: 30,
  async play(run) {
    const stage = await new Stage(run).start({ contacts: 'both', config: patient });
    const sessions = await stage.logInAll(
      [`${JULIET}/phone`, { presence: run.random.below(2) }],
      [`${JULIET}/desk`, { presence: 0 }],
      [`${ROMEO}/phone`],
      [`${NURSE}/phone`],
    );
    if (run.random.chance(0.3)) enter(sessions[0], ROOM, 'j');
    await run.rest();
    for (const session of sessions) run.take(session);
    const history = new History(stage, sessions);
    for (const random of run.steps(14)) await history.step(random);
    await history.finish();
  },
};
