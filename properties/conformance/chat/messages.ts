/** Judges the messages of a history: delivery whatever the status, no loss, no duplicates, and order. @module */
import { Ledger } from '../../../src/judges/ledger.ts';
import { OrderJudge } from '../../../src/judges/order.ts';
import { room } from './history.ts';
import type { Client, World } from './world.ts';

interface Message {
  readonly text: string;
  /** The client that has sent it, or the one that has taken it over. */
  sender: Client;
  /** A user, or the room. */
  readonly to: string;
  /** For a room: the members that have still to show it. */
  readonly members: Set<Client>;
  /** The clients that were not connected at some time since it was sent, and so may have held it back. */
  readonly holders: Set<Client>;
  /** It becomes due when its sender is connected and nothing is on its way: the server must have it then. */
  state: 'sent' | 'due' | 'void';
  isShown: boolean;
  /** Its promise has resolved, so it is due whatever becomes of its sender. */
  isConfirmed: boolean;
  /** The users with a client that has shown it. */
  readonly readers: Set<string>;
  /** The clients that have shown it, and have had the network since, so that the server could learn of it. */
  readonly witnesses: Set<Client>;
  /** A witness has logged out as the last client of its user: no later login has a reason to show it. */
  isRead: boolean;
}

export class MessageJudge {
  /** The clients that are in the room. */
  readonly members = new Set<Client>();
  readonly #world: World;
  readonly #messages = new Map<string, Message>();
  readonly #ledger = new Ledger();
  readonly #order = new OrderJudge();

  constructor(world: World) {
    this.#world = world;
  }

  /** The recipients of the messages that are due, and neither shown nor refused. */
  get waitingFor(): Set<string> {
    return new Set(this.#waiting().map(({ to }) => to));
  }

  get nextText(): string {
    return `m${this.#messages.size + 1}`;
  }

  /** Notes a new message, and returns its text. */
  sent(sender: Client, to: string): string {
    const text = this.nextText;
    const members = new Set(to === room ? [...this.members].filter(({ user }) => user !== sender.user) : []);
    const holders = new Set(this.#world.lingering);
    this.#messages.set(text, {
      text,
      sender,
      to,
      members,
      holders,
      state: 'sent',
      isShown: false,
      isConfirmed: false,
      readers: new Set(),
      witnesses: new Set(),
      isRead: false,
    });
    this.#ledger.accepted(text);
    if (to === room) this.#ledger.excuse(text);
    this.#order.sent(`${sender.name} ${to}`, text);
    return text;
  }

  shown(client: Client, text: string): void {
    const message = this.#messages.get(text);
    if (message === undefined) return this.#world.fail('no loss', `${client.name} shows "${text}", which nobody sent`);
    // A copy for the sender's clients is no delivery.
    if (message.to !== room && message.to !== client.user) return;
    const replay = `${client.name} shows ${text}, which ${client.user} had read before logging out`;
    this.#world.fail('no duplicates', message.isRead && replay);
    if (message.to !== room && client.state === 'connected') message.witnesses.add(client);
    message.isShown = true;
    message.readers.add(client.user);
    message.members.delete(client);
    const twice = this.#ledger.read(client.name, text);
    this.#world.judge('no duplicates', twice);
    if (twice !== undefined) return;
    const before = this.#order.premises;
    const late = this.#order.read(client.name, text);
    // A message that has waited for another client of the user comes here only when that one is given up.
    const mayBeLate = [...message.holders].some((each) => each !== client && each.user === client.user);
    if (this.#order.premises > before) this.#world.judge('order', !mayBeLate && late);
  }

  refused(client: Client, text: string): void {
    const message = this.#messages.get(text);
    if (message?.sender !== client) return;
    this.#ledger.excuse(text);
    message.members.clear();
  }

  confirmed(text: string): void {
    const message = this.#messages.get(text);
    if (message === undefined) return;
    message.isConfirmed = true;
    if (message.state === 'void') message.state = 'sent';
  }

  /** A client starts from what another has saved, and sends what that one has not. */
  continued(earlier: Client, client: Client): void {
    for (const message of this.#messages.values())
      if (message.sender === earlier && message.state === 'sent' && message.to !== room) message.sender = client;
  }

  /** A crash loses what the program has just sent, and a user's further copies of what one of her clients has. */
  crashed(program: Client): void {
    for (const message of this.#messages.values()) {
      const { sender, state, isConfirmed, members, readers } = message;
      message.witnesses.clear();
      message.isRead = false;
      if (sender === program && state === 'sent' && !isConfirmed) message.state = 'void';
      for (const member of members) if (readers.has(member.user)) members.delete(member);
    }
  }

  /** A client was cut, or has begun to close. */
  disconnected(client: Client): void {
    for (const { holders, witnesses } of this.#messages.values()) {
      holders.add(client);
      if (client.state === 'cut') witnesses.delete(client);
    }
  }

  /** A client is not in the room any more, so that it can expect no message from there. */
  left(client: Client): void {
    this.members.delete(client);
    for (const { members } of this.#messages.values()) members.delete(client);
  }

  /** Nothing is on its way. */
  settled(): void {
    const { connected, lingering } = this.#world;
    const present = new Set(
      [...connected, ...lingering].flatMap(({ user, state }) => (state === 'closed' ? [] : user)),
    );
    const open = new Set(this.#ledger.open);
    for (const message of this.#messages.values()) {
      message.isRead ||= message.witnesses.size > 0 && !present.has(message.to);
      if (message.state === 'sent' && message.sender.state === 'connected') {
        message.state = 'due';
        // The judge of answers decides about a refusal.
        if (message.to !== room && (message.isShown || open.has(message.text))) this.#judgeDelivery(message);
      }
      if (message.state === 'sent' && message.isConfirmed) message.state = 'due';
      // Its sender may come back in a new session, which is in no room.
      if (message.state === 'sent' && message.to === room) message.state = 'void';
      if (message.state === 'due') this.#judgeMembers(message);
    }
  }

  /** Each recipient is connected, and the server has given up all other clients. */
  ended(): void {
    const waiting = new Set(this.#waiting());
    for (const message of this.#messages.values()) {
      const { text, to, sender, state, isConfirmed } = message;
      const lost = waiting.has(message) && `no client of ${to} shows ${text}`;
      if (state === 'due') this.#world.judge('no loss', lost && `${lost}, and ${sender.name} is not told`);
      if (isConfirmed) this.#world.judge('answers are true', lost && `${lost}, which was confirmed to ${sender.name}`);
    }
  }

  #waiting(): Message[] {
    return this.#ledger.open.flatMap((text) => this.#messages.get(text) ?? []).filter(({ state }) => state === 'due');
  }

  #judgeDelivery({ text, to, isShown }: Message): void {
    const { connected, lingering } = this.#world;
    const client = connected.find(({ user }) => user === to);
    // Presence may choose a client that is cut; the message then waits for it.
    if (client === undefined || lingering.some(({ user, state }) => user === to && state !== 'closed')) return;
    const fault = `${client.name} is connected and ${client.status}, but no client of ${to} shows ${text}`;
    this.#world.judge('delivery whatever the status', !isShown && fault);
  }

  #judgeMembers({ text, members }: Message): void {
    const client = [...members].find(({ state }) => state === 'connected');
    this.#world.fail('no loss', client && `${client.name} is connected and in the ${room}, but does not show ${text}`);
  }
}
