/** Six people who are each other's contacts and sit in one room: they chat during faults, also with people of another
 *  server or without presence, and are asked afterwards. @module */
import { Random } from '../../../properties/random/world/random.ts';
import { visitDesk } from './desk.ts';
import { illusions, Judge } from './judge.ts';
import { Person } from './person.ts';
import { PEER_DOMAIN, SIBLING_DOMAIN } from './site.ts';
import type { Site } from './site.ts';
import { until } from './until.ts';

/** One for each of six shards. */
const names = ['valentine', 'sampson', 'mercutio', 'nurse', 'juliet', 'romeo'];
/** Those of the second domain, where the server has one. */
const capulets = ['sampson', 'nurse', 'juliet'];
const foreigners = ['laurence', 'john'];
const withoutPresence = ['peter', 'abram', 'gregory', 'balthasar'];
/** Between two messages of the company; and how many of one person may wait for their acknowledgement. */
const pauseMs = 12;
const mostBacklog = 20;

export class Company {
  readonly judge = new Judge();
  readonly people: readonly Person[];
  readonly #locals: readonly Person[];
  /** What went over the wires in this round and the one before. */
  readonly transcript: string[] = [];
  readonly #random: Random;
  #roundBegan = 0;
  #calls = 0;

  constructor({ hosts, peerHost, hasSiblings }: Site, seed: number, hasPeopleWithoutPresence = false) {
    const random = (this.#random = new Random(seed).fork());
    const guests = [
      ...(peerHost === undefined ? [] : foreigners),
      ...(hasPeopleWithoutPresence ? withoutPresence : []),
    ];
    const homeOf = (name: string): string => (hasSiblings && capulets.includes(name) ? SIBLING_DOMAIN : 'localhost');
    this.people = [...names, ...guests].map(
      (name, index) =>
        new Person({
          name,
          domain: foreigners.includes(name) ? PEER_DOMAIN : homeOf(name),
          isRemote: foreigners.includes(name),
          judge: this.judge,
          keepsResource: index % 2 === 0,
          hasPresence: !withoutPresence.includes(name),
          nextHost: () => (foreigners.includes(name) ? (peerHost ?? '') : random.pick(hosts)),
          record: (line) => void this.transcript.push(`${Date.now()} ${name} ${line}`),
        }),
    );
    this.#locals = this.people.slice(0, names.length);
  }

  async gather(): Promise<void> {
    for (const { client } of this.people) void client.run();
    await until(() => this.#busy());
    await until(() => {
      const missing = illusions(this.#locals);
      if (missing.length > 0 && this.#busy().length === 0)
        for (const person of this.#locals) for (const other of othersOf(person, this.#locals)) person.subscribe(other);
      return missing;
    }, 500);
    for (const person of this.#locals) person.keepRoom();
    await until(() => this.#busy());
  }

  async chatDuring(faults: () => Promise<void>): Promise<void> {
    this.transcript.splice(0, this.#roundBegan);
    this.#roundBegan = this.transcript.length;
    // One session is detached for the whole round.
    const { client: away } = this.#random.pick(this.#locals);
    away.isAway = true;
    away.hangUp();
    const timer = setInterval(() => this.#act(), pauseMs);
    await faults().finally(() => clearInterval(timer));
    away.isAway = false;
  }

  /** Waits for all that is owed, and reads the archives.
   *  @throws (rejects) with what is wrong */
  async account(): Promise<void> {
    const { judge, people } = this;
    await until(() =>
      judge.violations.length > 0 ? [] : [...this.#busy(), ...judge.owed(), ...illusions(this.#locals)],
    );
    if (judge.violations.length === 0) {
      await Promise.all([this.#callRoom(), ...people.map((person) => person.readArchive())]);
      await until(() => this.#busy());
      await this.#locals[0]?.readArchive('room');
      await Promise.all(people.filter(({ hasPresence }) => !hasPresence).map(visitDesk));
      judge.verdict();
    }
    if (judge.violations.length > 0) throw new Error(judge.violations.slice(0, 20).join('\n'));
  }

  leave(): void {
    for (const { client } of this.people) client.stop();
  }

  #act(): void {
    const person = this.#random.pick(this.people);
    const { client } = person;
    const chance = this.#random.fraction();
    if (!client.isOnline) return;
    if (chance < 0.005) client.hangUp();
    else if (client.backlog >= mostBacklog) return;
    else if (chance < 0.1 && this.#locals.includes(person)) person.sayInRoom('Peace!');
    else person.write(this.#random.pick(othersOf(person, this.people)));
  }

  /** All may believe in a room that has forgotten them. */
  #callRoom(): Promise<void> {
    const call = `Call ${(this.#calls += 1)}`;
    return until(() => {
      const deaf = this.#locals.filter(({ heardInRoom }) => heardInRoom !== call);
      if (this.#busy().length === 0) deaf[0]?.sayInRoom(call);
      return deaf.map(({ name }) => `${name} does not hear the room`);
    });
  }

  #busy(): readonly string[] {
    return this.people
      .filter(({ client }) => !client.isOnline || client.backlog > 0)
      .map(({ name, client }) => `${name} ${client.isOnline ? 'waits for an acknowledgement' : 'has no session'}`);
  }
}

const othersOf = (person: Person, all: readonly Person[]): readonly Person[] => all.filter((other) => other !== person);
