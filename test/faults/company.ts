/** Six people who are each other's contacts and sit in one room: they chat during faults, and are asked afterwards.
 *  @module */
import { Dice } from './dice.ts';
import { illusions, Judge } from './judge.ts';
import { Person } from './person.ts';
import { until } from './until.ts';

/** One for each of six shards. */
const names = ['valentine', 'sampson', 'mercutio', 'nurse', 'juliet', 'romeo'];
/** Between two messages of the company; and how many of one person may wait for their acknowledgement. */
const pauseMs = 12;
const mostBacklog = 20;

export class Company {
  readonly judge = new Judge();
  readonly people: readonly Person[];
  /** What went over the wires in this round and the one before. */
  readonly transcript: string[] = [];
  readonly #dice: Dice;
  #roundBegan = 0;
  #calls = 0;

  constructor(hosts: readonly string[], seed: string) {
    const dice = (this.#dice = new Dice(`company ${seed}`));
    this.people = names.map(
      (name, index) =>
        new Person({
          name,
          judge: this.judge,
          keepsResource: index % 2 === 0,
          nextHost: () => dice.pick(hosts),
          record: (line) => void this.transcript.push(`${Date.now()} ${name} ${line}`),
        }),
    );
  }

  async gather(): Promise<void> {
    for (const { client } of this.people) void client.run();
    await until(() => this.#busy());
    await until(() => {
      const missing = illusions(this.people);
      if (missing.length > 0 && this.#busy().length === 0)
        for (const person of this.people) for (const other of othersOf(person)) person.subscribe(other);
      return missing;
    }, 500);
  }

  async chatDuring(faults: () => Promise<void>): Promise<void> {
    this.transcript.splice(0, this.#roundBegan);
    this.#roundBegan = this.transcript.length;
    const timer = setInterval(() => this.#act(), pauseMs);
    await faults().finally(() => clearInterval(timer));
  }

  /** Waits for all that is owed, and reads the archives.
   *  @throws (rejects) with what is wrong */
  async account(): Promise<void> {
    const { judge, people } = this;
    await until(() => (judge.violations.length > 0 ? [] : [...this.#busy(), ...judge.owed(), ...illusions(people)]));
    if (judge.violations.length === 0) {
      await Promise.all([this.#callRoom(), ...people.map((person) => person.readArchive())]);
      judge.verdict();
    }
    if (judge.violations.length > 0) throw new Error(judge.violations.slice(0, 20).join('\n'));
  }

  leave(): void {
    for (const { client } of this.people) client.stop();
  }

  #act(): void {
    const person = this.#dice.pick(this.people);
    const { client } = person;
    const chance = this.#dice.between(0, 1);
    if (!client.isOnline) return;
    if (chance < 0.005) client.hangUp();
    else if (client.backlog >= mostBacklog) return;
    else if (chance < 0.03) person.sayInRoom('Peace!');
    else person.write(this.#dice.pick(othersOf(person)));
  }

  /** All may believe in a room that has forgotten them. */
  #callRoom(): Promise<void> {
    const call = `Call ${(this.#calls += 1)}`;
    return until(() => {
      const deaf = this.people.filter(({ heardInRoom }) => heardInRoom !== call);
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

const othersOf = ({ name }: Person): readonly string[] => names.filter((other) => other !== name);
