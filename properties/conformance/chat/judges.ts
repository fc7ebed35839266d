/** The judges of one history, and the screens through which the clients report to them. @module */
import { AccessJudge } from './access.ts';
import type { ChatScreen } from './adapter.ts';
import { AnswerJudge } from './answers.ts';
import { GoodbyeJudge } from './goodbye.ts';
import { room, users } from './history.ts';
import { MessageJudge } from './messages.ts';
import { PresenceJudge } from './presence.ts';
import { SecondRoomJudge } from './second-room.ts';
import type { Client, World } from './world.ts';

export class Judges {
  readonly world: World;
  readonly messages: MessageJudge;
  readonly presence: PresenceJudge;
  readonly goodbye: GoodbyeJudge;
  readonly access: AccessJudge;
  readonly answers: AnswerJudge;
  readonly secondRoom: SecondRoomJudge;
  /** Whether the clients can set a status; presence is judged only then. */
  hasStatuses = false;
  /** What clients show while the server is being stopped is not judged. */
  isOver = false;
  /** Told of each message that a client shows, while an act waits to cut a client at that moment. */
  onMessage: ((reader: Client, text: string) => void) | undefined;

  constructor(world: World) {
    this.world = world;
    this.messages = new MessageJudge(world);
    this.presence = new PresenceJudge(world);
    this.goodbye = new GoodbyeJudge(world);
    this.access = new AccessJudge(world);
    this.answers = new AnswerJudge(world);
    this.secondRoom = new SecondRoomJudge(world);
  }

  /** Notes a new message, and returns its text.
   *  @param isFailing the store or a callback may fail for it */
  sent(sender: Client, to: string, isFailing: boolean): string {
    const text = this.messages.sent(sender, to);
    this.access.sent(sender, to, text);
    this.answers.sent(sender, to, text, isFailing);
    return text;
  }

  /** No client of a user can count on being in the room. */
  leave(user: string): void {
    for (const client of this.world.clients.filter((each) => each.user === user)) {
      this.messages.left(client);
      this.answers.excuseRoom(client);
    }
  }

  /** @param program the sender of the program's messages, which nobody sends again */
  crashed(program: Client): void {
    this.messages.crashed(program);
    this.access.crashed();
    this.answers.crashed();
  }

  /** A client stops being connected. */
  disconnect(client: Client, state: Client['state']): void {
    client.state = state;
    client.since = this.world.now;
    this.messages.disconnected(client);
    this.answers.disconnected(client);
  }

  /** Nothing is on its way. */
  settled(): void {
    this.messages.settled();
    this.goodbye.settled();
    if (this.hasStatuses) this.presence.settled();
  }

  screenOf(client: Client): ChatScreen {
    const show = (what: string, judge: () => void, isStatus = false): void => {
      if (this.isOver) return;
      this.world.steps.at(-1)?.shown.push({ to: client.name, what, isStatus });
      judge();
    };
    const presence: ChatScreen['presence'] = (user, status) => {
      if (user === client.user || status === this.presence.statusAt(client, user)) return;
      const judge = (): void => this.presence.shown(client, user, status, this.hasStatuses);
      show(`${user} is ${status ?? 'offline'}`, judge, true);
    };
    const people: ChatScreen['people'] = (statuses) => users.forEach((user) => presence(user, statuses[user]));
    const left = (): void => {
      this.messages.left(client);
      this.goodbye.left(client);
    };
    return {
      message: (text) =>
        show(text, () => {
          if (this.secondRoom.shown(client, text)) return;
          this.messages.shown(client, text);
          this.access.shown(client, text);
          this.answers.shown(client, text);
          this.onMessage?.(client, text);
        }),
      refused: (text) =>
        show(`${text} was not delivered`, () => {
          this.messages.refused(client, text);
          this.answers.refused(client, text);
        }),
      presence,
      people,
      left: (name) => show(`left the ${name}`, () => name === room && left()),
      reset: () => {
        // The first session of a client replaces none.
        if (client.since === -Infinity) return;
        show('a new session has begun', () => {
          // The server may keep the old session until its time is over.
          this.world.clients.push({ ...client, state: 'cut' });
          left();
        });
      },
      closed: () =>
        show('closed', () => {
          this.goodbye.closed(client);
          if (client.state === 'connected') this.disconnect(client, 'closed');
          if (client.state === 'closing') client.state = 'closed';
        }),
    };
  }
}
