/** What the models of sessions add to the stage: connections with what is due to each, and a clock in slots. @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { ClientStream } from '../../simulator/client/stream.ts';
import { DOMAIN, JULIET, NURSE } from '../cast.ts';
import { Stage } from '../stage.ts';
import { Connection } from './connection.ts';

/** The length of a step. The models' timers have whole seconds, and none of them fires near the end of a slot. */
export const SLOT_MS = 700;

/** A request that holds up its stream for as long as `Scene.holdSlowRequests` is in force. */
export const slowRequest = `<iq type="get" id="slow" to="${NURSE}"><vCard xmlns="${NS.vcardTemp}"/></iq>`;
export const SLOW_ANSWER = 'refused service-unavailable slow';

export class Scene extends Stage {
  /** The beginning of the present slot. */
  now = 0;
  readonly #connections: Connection[] = [];

  /** @param deed what it is about to do, for the dialogue */
  connect(deed: string, account: string = JULIET): Connection {
    const stream = this.world.connect(DOMAIN, { kind: 'client', transport: 'tls' }) as ClientStream;
    const connection = new Connection(`${account}#${this.#connections.length + 1}`, stream, account);
    this.#connections.push(connection);
    this.run.say(`${connection.name} ${deed}`);
    return connection;
  }

  holdSlowRequests(): void {
    this.faults.hold('document.read', { account: NURSE, count: Infinity });
  }

  /** An entry for `Random.weighted` that tells the dialogue what it does. */
  readonly choice = (weight: number | false | undefined, words: string, deed: () => unknown) =>
    [weight || 0, () => (words && this.run.say(words), deed())] as const;

  /** Lets a slot pass. */
  async pass(): Promise<void> {
    await this.world.loop.pass(SLOT_MS);
    this.now += SLOT_MS;
  }

  /** Each connection has read what is due to it, and nothing else.
   *  @param ignored words that the model says nothing about */
  judge(ignored = /^a /): void {
    for (const { name, read } of this.#connections)
      if (read.length > 0) this.run.say(`    ${name} ← ${read.join(', ')}`);
    for (const { name, read, due } of this.#connections) {
      const heard = read.splice(0).filter((words) => !ignored.test(words));
      if (heard.length + due.length > 0) this.run.expect(`${name} reads`, heard, due.splice(0));
    }
  }

  /** `pass`, then `judge`. */
  async step(ignored?: RegExp): Promise<void> {
    await this.pass();
    this.judge(ignored);
  }
}
