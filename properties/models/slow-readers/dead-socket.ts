/** Clients of one account stop reading, and their connections die with messages that have not left the process. Not
 *  here: the rule (receipts.ts). @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Session } from '../../simulator/client/session.ts';
import type { CoreWrapper } from '../../simulator/environment/server.ts';
import type { Random } from '../../random/world/random.ts';
import { JULIET, NURSE, ROMEO, patient } from '../cast.ts';
import type { Model } from '../model.ts';
import { Stage } from '../stage.ts';
import { noStore, text } from '../stanzas.ts';
import { Receipts } from './receipts.ts';
import type { Holder, Message } from './receipts.ts';

const NAMES = ['phone', 'desk', 'tablet'];
const SENDER = `${ROMEO}/phone`;

/** The kernel takes `BUFFER` bytes, so what follows a longer answer stays in the process. All of a history is
 *  too little to be held back. */
const BUFFER = 4_096;

/** A node that dies with its sockets gives nothing back, so the core has only the confirmations (decision 0045). */
const withoutReturns: CoreWrapper = (core) => ({
  ...core,
  order: (order, at) => (order.type === 'stream.unsent' ? [] : core.order(order, at)),
});

type Client = Holder & { readonly session: Session };

class Scene extends Stage {
  readonly #receipts = new Receipts();
  readonly #online = new Map<string, Client>();

  async step(random: Random, names: readonly string[]): Promise<void> {
    const jid = `${JULIET}/${random.pick(names)}`;
    const client = this.#online.get(jid);
    const act = random.weighted<() => unknown>([
      [4, () => this.#write(random, jid)],
      [client === undefined ? 5 : 0, () => this.arrive(random, jid)],
      [client === undefined ? 0 : client.isStalled ? 1 : 5, () => client && this.#toggleReading(client)],
      [client?.unread.length ? 6 : 0, () => client && this.#die(random, client)],
      [client?.isStalled === false ? 0.7 : 0, () => client && this.#answer(client)],
    ]);
    await act();
    await this.judge();
  }

  async arrive(random: Random, jid: string): Promise<void> {
    const [priority, acknowledges, hasCarbons] = [random.pick([0, 0, 1]), random.chance(0.25), random.chance(0.5)];
    const management = acknowledges ? 'acks' : 'none';
    const session = await this.logIn(jid, { management, carbons: hasCarbons });
    const client = { session, jid, priority: undefined, acknowledges, hasCarbons, isStalled: false, unread: [] };
    this.#online.set(jid, client);
    this.#receipts.bind(client);
    await this.judge();
    if (random.chance(0.5)) this.#toggleReading(client);
    this.broadcast(session, priority);
    this.#receipts.announce(client, priority);
    await this.judge();
  }

  /** All connections die that have stalled, and somebody reads what is left. */
  async finish(random: Random): Promise<void> {
    for (const client of [...this.#online.values()].filter(({ isStalled }) => isStalled)) {
      await this.#die(random, client);
      await this.judge();
    }
    if (this.#online.size === 0) await this.arrive(random, `${JULIET}/last`);
  }

  async judge(): Promise<void> {
    await this.run.rest();
    this.#receipts.flush();
    for (const client of [...this.#online.values()].filter(({ isStalled }) => !isStalled))
      this.run.expectReads(`${client.session.name} reads`, this.messages(client.session), this.#receipts.read(client));
    for (const message of this.#receipts.messages)
      this.run.expect(`the reports of ${message.id}`, this.#reportsOf(message), message.reports);
    const waiting = new Set(this.world.reports.waiting.map(({ id }) => id));
    const unreceived = this.#receipts.messages.filter(({ open, receivers }) => open.size > 0 && receivers.size === 0);
    this.run.expect('listed as waiting', [...waiting].toSorted(), unreceived.map(({ id }) => id).toSorted());
    this.run.expect('held back', this.census.held, 0);
  }

  #toggleReading(client: Client): void {
    client.isStalled = !client.isStalled;
    if (client.isStalled) this.stall(client.session, BUFFER + 1_000);
    else this.readOn(client.session);
  }

  async #write(random: Random, jid: string): Promise<void> {
    for (let count = random.between(1, 2); count > 0; count -= 1) {
      const kind = random.pick(['text', 'text', 'no-store', 'headline'] as const);
      this.#send(kind, kind !== 'headline' && random.chance(0.3) ? jid : JULIET);
      // The next message would race with the report of the full socket.
      if (this.#receipts.mayStall) await this.judge();
    }
  }

  #send(kind: Message['kind'], to: string): void {
    const id = `${kind}${this.world.nextNumber()}`;
    const attrs = { type: kind === 'headline' ? kind : 'chat', id, from: SENDER, to };
    this.submit('message', attrs, text('body', 1), ...(kind === 'no-store' ? [noStore()] : []));
    this.#receipts.send(id, kind, to);
  }

  /** The copy of what the account sends is no message for it, and is not decided about again. */
  #answer(client: Client): void {
    const id = `answer${this.world.nextNumber()}`;
    this.run.say(`${client.session.name}: ${id} to ${NURSE}`);
    client.session.send(`<message type="chat" id="${id}" to="${NURSE}"><no-store xmlns="${NS.hints}"/></message>`);
    for (const other of this.#online.values())
      if (other !== client && other.hasCarbons) other.unread.push({ label: `${id} copy` });
  }

  /** The socket may outlive its session, and the next session under that name may have begun. */
  async #die(random: Random, client: Client): Promise<void> {
    const { session, jid, acknowledges } = client;
    const before = acknowledges ? 'nothing' : random.pick(['nothing', 'nothing', 'close', 'replace']);
    this.#online.delete(jid);
    if (before !== 'nothing') this.#receipts.end(client);
    if (before === 'replace') await this.arrive(random, jid);
    else if (before === 'close') await this.act(`${session.name} closes its stream`, () => session.stream.close());
    await this.judge();
    this.run.say(`the connection of ${session.name} is reset`);
    session.stream.cut('reset');
    this.#receipts.giveBack(client);
  }

  #reportsOf({ id, kind, to }: Message): string[] {
    const name = [kind === 'headline' ? kind : 'chat', SENDER, to].join();
    return (this.world.reports.byId.get(id) ?? []).flatMap((report) => {
      if ([report.type, report.from, report.to].join() !== name) return 'a report under another name';
      if ('fate' in report) return `${report.fate} ${report.reason?.code}`;
      const { event } = report;
      return event.code === 'returned'
        ? `returned by ${event.session}${event.isFateWithdrawn ? ', withdrawn' : ''}`
        : [];
    });
  }
}

export const deadSocket: Model = {
  number: 'T3',
  name: 'what a dead socket gives back goes on once',
  statement:
    'A message that has not left the process when a connection dies is decided about again, in its order and with a '
    + 'delay stamp, exactly when no other session has it or may acknowledge it. If only others may, a session '
    + 'that is chosen now gets it too. So does one that logs in before the connection dies. A stored '
    + 'message stays stored. Observers are told of each return, and of a new fate for each that is withdrawn.',
  spec: ['RFC 6121 §8.5', 'XEP-0198 §4', 'XEP-0203', 'XEP-0280 §6'],
  histories: 40,
  async play(run) {
    // Each client sends presence two rests after its login, and the model offers it nothing before that.
    const config = { ...patient, 'offline.waitMs': 60_000 };
    const options = run.vary('sockets at another node', false, true) ? { wrapCore: withoutReturns } : {};
    const scene = await new Scene(run).start({ bufferBytes: BUFFER, config }, options);
    const names = NAMES.slice(0, run.random.pick([1, 2, 2, 3]));
    const last = run.random.fork();
    for (const name of names) await scene.arrive(run.random, `${JULIET}/${name}`);
    for (const random of run.steps(10)) await scene.step(random, names);
    await scene.finish(last);
  },
};
