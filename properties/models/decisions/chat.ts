/** The exports for programs without XMPP: one connection, and the hub. Spec: DESIGN D1, D6, D7, D11. @module */
import { createHubClient } from '../../../src/hub/client.ts';
import type { ChatClock, TestedChat } from '../../conformance/chat/adapter.ts';
import { checkChat } from '../../conformance/chat/check.ts';
import { SteppedClock } from '../../random/world/stepped-clock.ts';
import { decision } from './decision.ts';
import type { Machines } from './decision.ts';

const RESUMPTION_MS = 1_000;
const deeds = ['deliver', 'deliver', 'deliver', 'deliver', 'show', 'hide', 'acknowledge', 'lose', 'resume'] as const;

export const connectionLosesNothing = decision({
  number: 'T3',
  name: 'an embedded connection writes each message, or gives it back',
  statement:
    'A message is written at once while the client has a socket, whatever its status. What it has not acknowledged '
    + 'is written again when it resumes, and given back in order when it ends or stays away. Others see its last '
    + 'status until then.',
  spec: ['DESIGN D1', 'DESIGN D6', 'DESIGN D11'],
  histories: 30,
  exports: ['createConnection'],
  judge(run, { createConnection }) {
    const clock = new SteppedClock();
    const acknowledged = run.random.chance(0.5);
    const actual = { written: [] as number[], kept: [] as number[], status: undefined as number | undefined, ends: 0 };
    const expected = structuredClone(actual);
    const connection = createConnection<number, number>(
      {
        say: (message) => actual.written.push(message),
        keep: (messages) => actual.kept.push(...messages),
        tellOthers: (status) => (actual.status = status),
        closed: () => (actual.ends += 1),
      },
      { acknowledged, clock, resumptionTimeout: RESUMPTION_MS },
    );
    /** The messages are numbered from 1, and the client is known to have the first `received`. */
    let [sent, received, isAway] = [0, 0, false];
    const unreceived = (): number[] => Array.from({ length: sent - received }, (_, index) => received + index + 1);
    for (const random of run.steps(25)) {
      const deed = random.pick(deeds);
      if (deed !== 'deliver' && isAway !== (deed === 'resume')) continue;
      run.say(deed);
      if (deed === 'deliver') connection.deliver((sent += 1));
      else if (deed === 'show') connection.show((expected.status = random.below(3)));
      else if (deed === 'hide') connection.hide();
      else if (deed === 'acknowledge') connection.received((received = random.between(received, sent)));
      else if (deed === 'lose') connection.lost();
      else connection.resume();
      if (deed === 'hide') expected.status = undefined;
      if (deed === 'lose' || deed === 'resume') isAway = deed === 'lose';
      if (deed === 'resume') expected.written.push(...unreceived());
      if (deed === 'deliver' && !isAway) expected.written.push(sent);
      if (!acknowledged && !isAway) received = sent;
      run.expect('the callbacks', actual, expected);
    }
    if (isAway) while (clock.step(RESUMPTION_MS));
    else connection.end();
    connection.deliver((sent += 1));
    run.expect('at the end', actual, { ...expected, kept: unreceived(), status: undefined, ends: 1 });
  },
});

function hubOn(clock: ChatClock, { createHub, createMemoryHubStore }: Machines): TestedChat {
  const hub = createHub<string>({ clock, defaultStatus: 'online', store: createMemoryHubStore() });
  return {
    advance: clock.advance,
    connect(user, screen, carry) {
      const client = createHubClient<string>({
        clock,
        retryDelay: () => Infinity,
        connect(link) {
          const server = hub.accept(user, { send: carry(link.receive), close: carry(link.closed) });
          link.opened();
          return { send: carry(server.receive), close: carry(server.closed) };
        },
        onEvent(event) {
          if (event.type === 'message') screen.message(event.message);
          if (event.type === 'presence') screen.presence(event.user, event.status ?? undefined);
          if (event.type === 'left' && event.user === user) screen.left(event.room);
          if (event.type === 'connected' && !event.resumed) screen.reset();
          if (event.type === 'closed') screen.closed();
        },
      });
      return {
        ...client,
        send: (to, text) => client.send({ user: to }, text),
        sendToRoom: (room, text) => client.send({ room }, text),
        setStatus: (status) => client.setStatus(status === 'hidden' ? null : status),
        resume: client.reconnect,
      };
    },
  };
}

export const hubKeepsItsTheorems = decision({
  number: 'T1',
  name: 'the hub keeps the theorems of a chat server',
  statement: 'The hub, its store and its client pass `checkChat`: both guarantees, no loss, no duplicates, and order.',
  spec: ['DESIGN D7'],
  histories: 10,
  exports: ['createHub', 'createMemoryHubStore'],
  async judge(run, machines) {
    const options = { runs: 1, seed: run.random.next(), burst: 10, secondRoom: true };
    const { failures, premises } = await checkChat((clock) => hubOn(clock, machines), options);
    for (const line of failures[0]?.story.split('\n') ?? []) run.say(line);
    run.check(failures[0] && `${failures[0].theorem}: ${failures[0].fault}`);
    run.check(Object.values(premises).every((count) => count === 0) && 'nothing was judged');
  },
});
