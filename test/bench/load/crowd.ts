/** People as they are: they come and go, lose the network, write to each other whether the other is there or not, and
 *  talk in rooms. Not here: what is measured meanwhile (../soak.ts). @module */
import { attributeOf, Client } from './client.ts';
import type { Place } from './job.ts';
import { inParallel } from './sessions.ts';

/** How often something is done. */
const TICK_MS = 50;
/** How long somebody stays away at the most. */
const AWAY_MS = 20_000;
const RETRY_MS = 500;
const CONCURRENT = 20;
/** People of one room. */
const ROOM = 20;
/** Contacts on each side. */
const NEIGHBOURS = 5;

interface Person {
  readonly name: string;
  readonly place: Place;
  readonly room: string;
  /** Some clients can't resume a session (XEP-0198). */
  readonly acknowledges: boolean;
  client: Client | undefined;
  /** The session that was lost, if it can be resumed. */
  lost: Client | undefined;
  /** When somebody who is away comes back. */
  backAt: number;
  /** On the way in or out. */
  isMoving: boolean;
}

/** Numbers from 0 to 1, the same for the same seed. */
function random(seed: number): () => number {
  let state = seed;
  return () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return state / 2 ** 32;
  };
}

/** The contacts of a crowd: each knows those whose names are near. */
export function neighbours(names: readonly string[]): [string, string][] {
  return names.flatMap((name, i) =>
    Array.from({ length: NEIGHBOURS }, (_, d): [string, string] => [name, names[(i + d + 1) % names.length] ?? name]),
  );
}

/** What somebody who is there does, and how often. Nobody waits for an answer: whoever asks may be gone when it
 *  comes. */
const actions: readonly (readonly [share: number, act: (crowd: Crowd, person: Person, client: Client) => void])[] = [
  [
    0.45,
    (crowd, _, client) =>
      client.send(
        `<message type='chat' to='${crowd.anybody.name}@localhost'><body>${'How are you? '.repeat(6)}</body></message>`,
      ),
  ],
  [
    0.2,
    (crowd, _, client) =>
      client.send(
        `<presence><show>${crowd.random() < 0.5 ? 'away' : 'chat'}</show><status>${crowd.random()}</status></presence>`,
      ),
  ],
  [
    0.1,
    (_, person, client) =>
      client.send(`<message type='groupchat' to='${person.room}'><body>${'Hello, all! '.repeat(6)}</body></message>`),
  ],
  [0.05, (_, __, client) => client.send("<iq type='get' id='roster'><query xmlns='jabber:iq:roster'/></iq>")],
  [0.1, (crowd, person) => void crowd.leave(person)],
  [0.1, (crowd, person, client) => crowd.lose(person, client)],
];

export class Crowd {
  readonly random: () => number;
  /** What was done so far. */
  actions = 0;
  logins = 0;
  readonly #people: readonly Person[];
  readonly #perSecond: number;
  #due = 0;
  #timer: NodeJS.Timeout | undefined;
  #moves = new Set<Promise<void>>();

  /** @param places people are spread over them in turn
   *  @param perSecond what all of them do together */
  constructor(names: readonly string[], places: readonly Place[], perSecond: number, seed: number) {
    this.random = random(seed);
    this.#perSecond = perSecond;
    this.#people = names.flatMap((name, i) => {
      const place = places[i % places.length];
      const room = `room${Math.floor(i / ROOM)}@rooms.localhost`;
      return place === undefined
        ? []
        : [
            {
              name,
              place,
              room,
              acknowledges: i % 4 !== 0,
              client: undefined,
              lost: undefined,
              backAt: 0,
              isMoving: false,
            },
          ];
    });
  }

  get anybody(): Person {
    return this.#people[Math.floor(this.random() * this.#people.length)] as Person;
  }

  /** Begins, or goes on. */
  go(): void {
    this.#timer = setInterval(() => this.#tick(), TICK_MS);
  }

  /** Brings everybody in, and has them do nothing. */
  async gather(): Promise<void> {
    clearInterval(this.#timer);
    await Promise.all(this.#moves);
    await inParallel(
      CONCURRENT,
      this.#people.filter(({ client }) => client === undefined),
      (person) => this.#enter(person),
    );
  }

  /** Ends every session. */
  async disperse(): Promise<void> {
    clearInterval(this.#timer);
    await Promise.all(this.#moves);
    await inParallel(CONCURRENT, this.#people, (person) => this.leave(person));
  }

  /** Somebody logs out, and comes back after a while. */
  leave(person: Person): Promise<void> {
    const { client } = person;
    if (client === undefined) return Promise.resolve();
    this.#away(person);
    return this.#move(person, () => client.close());
  }

  /** Somebody loses the network. */
  lose(person: Person, client: Client): void {
    client.cut();
    person.lost = person.acknowledges && this.random() < 0.5 ? client : undefined;
    this.#away(person);
  }

  #away(person: Person): void {
    person.client = undefined;
    person.backAt = performance.now() + this.random() * AWAY_MS;
  }

  #tick(): void {
    const now = performance.now();
    for (const person of this.#people)
      if (person.client === undefined && !person.isMoving && person.backAt <= now) void this.#enter(person);
    for (this.#due += (this.#perSecond * TICK_MS) / 1000; this.#due >= 1; this.#due--) this.#act();
  }

  #act(): void {
    const person = this.anybody;
    const { client } = person;
    if (client === undefined || person.isMoving) return;
    let left = this.random();
    const [, act] = actions.find(([share]) => (left -= share) < 0) ?? [0, () => {}];
    act(this, person, client);
    this.actions++;
  }

  #enter(person: Person): Promise<void> {
    return this.#move(person, async () => {
      const client = new Client(person.place);
      client.onStanza = (xml) => respond(person, client, xml);
      const { lost } = person;
      person.lost = undefined;
      this.logins++;
      if (lost !== undefined) await client.resume(lost);
      else {
        await client.login(person.name, this.random() < 0.5 ? 'PLAIN' : 'SCRAM-SHA-1');
        if (person.acknowledges) await client.acknowledge();
        client.send('<presence/>');
        enterRoom(person, client);
      }
      person.client = client;
    });
  }

  async #move(person: Person, work: () => Promise<void>): Promise<void> {
    person.isMoving = true;
    const move = work();
    this.#moves.add(move);
    await move;
    this.#moves.delete(move);
    person.isMoving = false;
  }
}

function enterRoom({ room, name }: Person, client: Client): void {
  client.send(`<presence to='${room}/${name}'><x xmlns='http://jabber.org/protocol/muc'/></presence>`);
}

/** Opens a room that was made by entering it (XEP-0045 §10.1.2); others try again until it is open. */
function respond(person: Person, client: Client, xml: string): void {
  if (!xml.startsWith('<presence')) return;
  if (attributeOf(xml, 'type') === 'error') setTimeout(() => client.ended || enterRoom(person, client), RETRY_MS);
  else if (/\scode=['"]201/.test(xml))
    client.send(
      `<iq type='set' id='open' to='${person.room}'><query xmlns='http://jabber.org/protocol/muc#owner'>`
        + `<x xmlns='jabber:x:data' type='submit'/></query></iq>`,
    );
}
