/** Numbered messages between two people of two servers, both ways, while the wires between these are cut; and what
 *  becomes of each. @module */
import type { Person } from './person.ts';

const rounds = 5;
const perRound = 12;

/** All numbers, in the order in which they are sent. */
export const numbers: readonly string[] = Array.from({ length: rounds * perRound }, (_, number) => String(number));

/** Somebody who writes, and keeps what comes. */
export class Writer {
  readonly #person: Person;
  readonly #domain: string;
  /** The numbers that have come, and those that have come back, in their order. */
  readonly heard: string[] = [];
  readonly returned: string[] = [];
  #questions = 0;

  constructor(person: Person) {
    this.#person = person;
    this.#domain = person.bareJid.split('@')[1] ?? '';
  }

  write(to: Writer, number: string): void {
    this.#person.send(`<message to="${to.#person.jid}" type="chat" id="${number}"><body>${number}</body></message>`);
  }

  /** Asks a server for something, until it is there: what was sent to it before has arrived by then, or has come
   *  back. */
  async reach(other: Writer): Promise<void> {
    for (let type = ''; type !== 'result';) {
      const id = `question-${(this.#questions += 1)}`;
      this.#person.send(
        `<iq type="get" id="${id}" to="${other.#domain}"><query xmlns="http://jabber.org/protocol/disco#info"/></iq>`,
      );
      const answer = await this.#person.see((stanza) => {
        const { attrs } = stanza;
        if (stanza.getName() === 'message' && numbers.includes(String(attrs['id'])))
          (attrs['type'] === 'error' ? this.returned : this.heard).push(String(attrs['id']));
        return attrs['id'] === id;
      });
      type = String(answer.attrs['type']);
    }
  }
}

/** Has two people write to each other. In each round but the last the wires are cut while messages are on their way;
 *  the next round begins when the servers have found each other again.
 *  @param ready is awaited before each round */
export async function correspond(
  one: Writer,
  other: Writer,
  cut: () => void,
  ready?: () => Promise<void>,
): Promise<void> {
  await Promise.all([one.reach(other), other.reach(one)]);
  for (let round = 0; round < rounds; round += 1) {
    await ready?.();
    for (const number of numbers.slice(round * perRound, (round + 1) * perRound)) {
      one.write(other, number);
      other.write(one, number);
      if (Number(number) % perRound === round) await Promise.all([one.reach(one), other.reach(other)]);
    }
    if (round < rounds - 1) cut();
    await Promise.all([one.reach(other), other.reach(one)]);
  }
  await Promise.all([one.reach(one), other.reach(other)]);
}
