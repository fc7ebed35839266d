/** Which session gives way when a client binds a resource. Spec: RFC 6120 §7.6, §7.7, XEP-0386 §3.2, decision 0007,
 *  docs/reference/operations.md. Not here: how long a binding waits for what it replaces (replacement.ts).
 *  @module */
import type { Random } from '../../random/world/random.ts';
import type { Model } from '../model.ts';
import { bind2Xml, bindXml, enableXml, endedBy } from './connection.ts';
import type { Connection } from './connection.ts';
import { Scene, slowRequest } from './scene.ts';

/** How long the clients of a full account have to answer. */
const ANSWER_MS = 3_000;
/** How many stanzas of a stream may wait before the server stops reading it. */
const BACKLOG = 3;

interface Client {
  readonly connection: Connection;
  /** Equal for two clients exactly if they get the same full JID. */
  readonly place: string;
  readonly installation: number | undefined;
  readonly isInline: boolean;
  readonly isResumable: boolean;
  /** `silent`: it has been asked for a sign of life, and has given none. `unread`: so much of what it has sent waits
   *  that the server would not read its answer. */
  state: 'there' | 'silent' | 'unread' | 'away';
}

class Places {
  /** The oldest first. */
  sessions: Client[] = [];
  /** Who waits for the answers of the connected clients, and until when. */
  waiting: Client[] = [];
  deadline: number | undefined;
  readonly #limit: number;

  constructor(limit: number) {
    this.#limit = limit;
  }

  get connected(): Client[] {
    return this.sessions.filter(({ state }) => state !== 'away');
  }

  request(client: Client, now: number): void {
    const hasPlace = !this.#isFullFor(client) || this.connected.some((each) => isSameInstallation(each, client));
    if (hasPlace || (this.deadline === undefined && this.#silent !== undefined)) return this.#bind(client);
    this.waiting.push(client);
    if (this.deadline !== undefined) return;
    this.deadline = now + ANSWER_MS;
    for (const each of this.connected.filter(({ state }) => state !== 'unread')) {
      each.connection.due.push('asked');
      if (each.connection.isMute) each.state = 'silent';
    }
  }

  passTo(now: number): void {
    if (now < (this.deadline ?? Infinity)) return;
    this.deadline = undefined;
    for (const client of this.waiting.splice(0)) this.#bind(client);
  }

  end(client: Client, words: readonly string[]): void {
    if (client.state !== 'away') client.connection.due.push(...words);
    this.sessions = this.sessions.filter((each) => each !== client);
    this.waiting = this.waiting.filter((each) => each !== client);
  }

  get #silent(): Client | undefined {
    return this.sessions.find(({ state }) => state === 'silent');
  }

  #isFullFor({ place }: Client): boolean {
    return this.connected.length >= this.#limit && !this.sessions.some((each) => each.place === place);
  }

  #bind(client: Client): void {
    const { due } = client.connection;
    for (const each of this.sessions) if (isSameInstallation(each, client)) this.end(each, endedBy('conflict'));
    const isFull = this.#isFullFor(client);
    const replaced = isFull ? this.#silent : this.sessions.find(({ place }) => place === client.place);
    // A login that can't bind succeeds without a resource.
    if (isFull && replaced === undefined) return void (client.isInline || due.push('refused resource-constraint bind'));
    if (replaced !== undefined) this.end(replaced, endedBy('conflict'));
    this.sessions.push(client);
    due.push('bound');
  }
}

const isSameInstallation = (one: Client, other: Client): boolean =>
  one.installation !== undefined && one.installation === other.installation;

function arrive(scene: Scene, random: Random): Client {
  const [isInline, isResumable] = [random.chance(0.4), random.chance(0.4)];
  const name = random.pick(isInline ? ['', 'tablet'] : ['', '', 'phone', 'desk']);
  const installation = isInline && random.chance(0.7) ? random.below(2) : undefined;
  const how = isInline ? `with the login of installation ${installation}` : 'after the login';
  const connection = scene.connect(`binds "${name}" ${how}${isResumable ? ', resumably' : ''}`);
  const enable = isResumable ? enableXml('resume="true"') : '';
  if (isInline) connection.logInWith(bind2Xml(name, enable), installation);
  else connection.logIn(bindXml(name) + enable);
  const isStable = isInline ? installation !== undefined : name !== '';
  const place = isStable ? `${name} ${installation}` : connection.name;
  if ((connection.isMute = random.chance(0.4))) scene.run.say(`${connection.name} will answer nothing`);
  return { connection, place, installation, isInline, isResumable, state: 'there' };
}

export const placesOfResources: Model = {
  number: 'T8',
  name: 'a binding replaces its predecessor or a dead client, and nobody else',
  statement:
    'A binding ends the session with its full JID, and those of its installation. At a full account the clients are '
    + 'asked once for a sign of life; after three seconds each binding takes the place of the oldest that has given '
    + 'none, or is refused. A session that is away takes no place.',
  spec: ['RFC 6120 §7.6.2.1', 'RFC 6120 §7.7.2.2', 'XEP-0386 §3.2'],
  histories: 60,
  async play(run) {
    const limit = run.random.between(1, 3);
    const scene = await new Scene(run).start({
      config: {
        'accounts.resourceLimit': limit,
        'resumption.sessions': 20,
        'accounts.backlogLimit': BACKLOG,
      },
    });
    scene.holdSlowRequests();
    const model = new Places(limit);
    const names = new Map<string, string>();
    for (const random of run.steps(16)) {
      const present = [...model.connected, ...model.waiting].filter(({ state }) => state !== 'unread');
      const sender = model.connected.findLast(({ state }) => state !== 'unread');
      if (sender !== undefined && random.chance(0.05)) {
        run.say(`${sender.connection.name} sends many slow requests`);
        sender.connection.stream.send(slowRequest.repeat(BACKLOG + 2));
        sender.state = 'unread';
      } else if (present.length > 0 && random.chance(0.25)) {
        const client = random.pick(present);
        run.say(`${client.connection.name} loses its connection`);
        client.connection.stream.cut('reset');
        if (client.isResumable && model.sessions.includes(client)) client.state = 'away';
        else model.end(client, []);
      } else if (model.waiting.length < 2 && random.chance(0.8)) model.request(arrive(scene, random), scene.now);
      await scene.pass();
      model.passTo(scene.now);
      scene.judge(/^(a|enabled|failed) /);
      run.expect('sessions in memory', scene.census.resources, model.sessions.length);
      for (const { place, connection } of model.sessions) {
        run.expect(
          `the name of ${connection.name}`,
          connection.resourcepart,
          names.get(place) ?? connection.resourcepart,
        );
        names.set(place, connection.resourcepart);
      }
      run.expect('different names', new Set(names.values()).size, names.size);
    }
    await run.rest();
  },
};
