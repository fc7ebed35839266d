/** Judges refusals: a message is refused only for a reason, and one that is refused doesn't arrive. Also counts the
 *  runs of handlers. Not here: that a confirmed message arrives (messages.ts). @module */
import { room } from './history.ts';
import type { Client, World } from './world.ts';

interface Message {
  readonly sender: Client;
  readonly to: string;
  /** Something has happened to it for which a server may refuse it. */
  mayBeRefused: boolean;
  /** The server may have forgotten that it has accepted it. */
  isForgotten: boolean;
  isRefused: boolean;
  reader?: Client;
}

export class AnswerJudge {
  readonly #world: World;
  readonly #messages = new Map<string, Message>();
  /** The requests to a handler, and how many runs they may have had: a crash allows each one more. */
  #asked = 0;
  #allowedRuns = 0;

  constructor(world: World) {
    this.#world = world;
  }

  /** A server need not keep messages for a user who is away, if it tells their senders. */
  sent(sender: Client, to: string, text: string, isFailing: boolean): void {
    const { connected, lingering } = this.#world;
    const isTo = ({ user }: Client): boolean => user === to;
    const isAway = to !== room && (!connected.some(isTo) || lingering.some(isTo));
    const mayBeRefused = isFailing || isAway || (to !== room && sender.state !== 'connected');
    this.#messages.set(text, { sender, to, mayBeRefused, isForgotten: false, isRefused: false });
    if (!mayBeRefused) this.#world.judge('requests succeed', undefined);
  }

  /** A client has ended, or its user is removed: what it has sent may be refused. */
  excuse(client: Client): void {
    this.#excuse(({ sender }) => sender === client);
  }

  /** A client may be out of the room. */
  excuseRoom(client: Client): void {
    this.#excuse(({ sender, to }) => sender === client && to === room);
  }

  /** A client was cut, or has begun to close. */
  disconnected(client: Client): void {
    this.#excuse(({ sender, to }) => to === client.user || (sender === client && to !== room));
  }

  asked(): void {
    this.#asked += 1;
    this.#allowedRuns += 1;
  }

  handled(runs: number): void {
    const fault = `the server's handler has run ${runs} times, and clients have asked for ${this.#asked}`;
    this.#world.fail('no duplicates', this.#asked > 0 && runs > this.#allowedRuns && fault);
  }

  crashed(): void {
    this.#allowedRuns += this.#asked;
    for (const message of this.#messages.values()) message.isForgotten = true;
  }

  shown(client: Client, text: string): void {
    const message = this.#messages.get(text);
    if (message === undefined || client.user === message.sender.user) return;
    message.reader ??= client;
    this.#judge(text, message);
  }

  refused(client: Client, text: string): void {
    const message = this.#messages.get(text);
    if (message?.sender !== client) return;
    message.isRefused = true;
    this.#world.fail('requests succeed', !message.mayBeRefused && `${text} of ${client.name} is refused for no reason`);
    this.#judge(text, message);
  }

  #judge(text: string, { sender, reader, isRefused, isForgotten }: Message): void {
    if (!isRefused || isForgotten) return;
    const fault = reader && `${sender.name} is told that ${text} was not delivered, and ${reader.name} shows it`;
    this.#world.judge('answers are true', fault);
  }

  #excuse(isConcerned: (message: Message) => boolean): void {
    for (const message of this.#messages.values()) message.mayBeRefused ||= isConcerned(message);
  }
}
