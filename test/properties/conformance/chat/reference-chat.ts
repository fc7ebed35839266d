/** A right chat that shares no code with the hub, and wrong ones that differ from it in one rule each. Unlike the hub
 *  it keeps status and rooms for each session, and lets presence choose one client for a message. It notices a dead
 *  socket after 10 s, and keeps the session for 30 s more. @module */
import type { ChatClock, TestedChat } from '../../../../properties/index.ts';
import type { ChatScreen, ChatStatus } from '../../../../properties/conformance/chat/adapter.ts';

export type Mistake =
  | 'holds messages for hidden users'
  | 'closes before it says left'
  | 'neither says left nor closes'
  | 'closes the connection of a hidden user'
  | 'forgets the queue of an expired session'
  | 'queues no room message for a detached session'
  | 'drops what is written while cut'
  | 'takes a resent message for a new one'
  | 'shows a replayed message again'
  | 'replays a queue backwards'
  | 'tells nobody of an expired session'
  | 'sends no statuses after a resumption'
  | 'begins each session as online'
  | 'throws when a session has expired';

interface Message {
  readonly text: string;
  readonly isOfRoom: boolean;
}

interface Session {
  readonly user: string;
  status: ChatStatus;
  isInRoom: boolean;
  queue: Message[];
  isAttached: boolean;
  timer?: number;
  write: (show: (screen: ChatScreen) => void) => void;
  deliver: (message: Message) => void;
}

const rank = { online: 0, away: 1, hidden: 2 };

export function referenceChat(clock: ChatClock, mistake?: Mistake): TestedChat {
  const sessions = new Set<Session>();
  const accepted = new Set<string>();
  let stored: { to: string; message: Message }[] = [];
  const best = (user: string) =>
    [...sessions].filter((each) => each.user === user).sort((a, b) => rank[a.status] - rank[b.status])[0];

  function announce(): void {
    const visible = [...sessions].filter(({ status }) => status !== 'hidden');
    const people = Object.fromEntries(visible.map(({ user }) => [user, best(user)?.status]));
    for (const session of sessions) session.write((screen) => screen.people(people));
  }

  function enqueue(session: Session, message: Message): void {
    session.queue.push(message);
    session.deliver(message);
  }

  function route(to: string, message: Message): void {
    const session = best(to);
    const isHeld = mistake === 'holds messages for hidden users' && session?.status === 'hidden';
    if (session === undefined || isHeld) stored.push({ to, message });
    else enqueue(session, message);
  }

  function broadcast(text: string): void {
    const isQueued = mistake !== 'queues no room message for a detached session';
    for (const each of sessions) {
      if (each.isInRoom && (each.isAttached || isQueued)) enqueue(each, { text, isOfRoom: true });
    }
  }

  function end(session: Session, isExpired: boolean): void {
    sessions.delete(session);
    if (!isExpired || mistake !== 'tells nobody of an expired session') announce();
    if (isExpired && mistake === 'forgets the queue of an expired session') return;
    for (const message of session.queue) if (!message.isOfRoom) route(session.user, message);
  }

  function connect(user: string, screen: ChatScreen): ReturnType<TestedChat['connect']> {
    let session!: Session;
    let socket = { isAlive: false };
    let status: ChatStatus = 'online';
    const shown = new Set<Message>();
    const unconfirmed = new Map<string, string>();
    const transmit = (arrive: () => void, over = socket) =>
      void (over.isAlive && clock.setTimeout(() => over.isAlive && arrive()));

    function deliver(message: Message): void {
      transmit(() => {
        if (!shown.has(message) || mistake === 'shows a replayed message again') screen.message(message.text);
        shown.add(message);
        transmit(() => void (session.queue = session.queue.filter((each) => each !== message)));
      });
    }

    function submit(to: string, text: string): void {
      transmit(() => {
        const isNew = !accepted.has(text) || mistake === 'takes a resent message for a new one';
        if (isNew && to !== 'lobby') route(to, { text, isOfRoom: false });
        else if (isNew && session.isInRoom) broadcast(text);
        else if (isNew) session.write(() => screen.refused(text));
        accepted.add(text);
        transmit(() => unconfirmed.delete(text));
      });
    }

    function send(to: string, text: string): void {
      if (socket.isAlive || mistake !== 'drops what is written while cut') unconfirmed.set(text, to);
      submit(to, text);
    }

    function attach(): void {
      socket = { isAlive: true };
      if (sessions.has(session)) {
        clock.clearTimeout(session.timer);
        session.isAttached = true;
        if (mistake !== 'sends no statuses after a resumption') announce();
        (mistake === 'replays a queue backwards' ? session.queue.toReversed() : session.queue).forEach(deliver);
      } else {
        if (session !== undefined && mistake === 'throws when a session has expired') throw new Error('no session');
        screen.reset();
        const write: Session['write'] = (show) => transmit(() => show(screen));
        session = { user, status: 'online', isInRoom: false, queue: [], isAttached: true, write, deliver };
        sessions.add(session);
        if (mistake === 'begins each session as online') announce();
        session.status = status;
        announce();
        const waiting = stored;
        stored = [];
        for (const { to, message } of waiting) route(to, message);
      }
      unconfirmed.forEach(submit);
    }

    function leave(room: string): void {
      if (session.isInRoom) session.write(() => screen.left(room));
      session.isInRoom = false;
    }

    function close(): void {
      if (mistake === 'closes before it says left') session.write(screen.closed);
      if (mistake !== 'neither says left nor closes') {
        leave('lobby');
        session.write(screen.closed);
      }
      // What was written before the close has been confirmed by then.
      session.deliver = () => {};
      clock.setTimeout(() => clock.setTimeout(() => end(session, false)));
    }

    attach();
    return {
      send,
      setStatus(next) {
        status = next;
        transmit(() => {
          session.status = next;
          announce();
          if (next === 'hidden' && mistake === 'closes the connection of a hidden user') close();
        });
      },
      join: () => transmit(() => void (session.isInRoom = true)),
      leave: (room) => transmit(() => leave(room)),
      sendToRoom: send,
      cut() {
        socket.isAlive = false;
        session.isAttached = false;
        session.timer = clock.setTimeout(() => {
          session.timer = clock.setTimeout(() => end(session, true), 30_000);
        }, 10_000);
      },
      resume: attach,
      close: () => transmit(close),
    };
  }

  return { connect, advance: clock.advance };
}
