/** The two guarantees of Waystate. Four clients act at once, on two real servers and in a room of the second.
 *  fast-check chooses what they do and the order of all packets and store requests, and shrinks what fails. Only what
 *  clients read is judged. Nothing fails here, so nothing is exempt.
 *
 *      npm run guarantees                  # both hold
 *      npm run guarantees -- --openfire    # both fail, where a route lasts only as long as presence
 *  @module */
import fc from 'fast-check';
import { assert, expect, test } from 'vitest';
import { startServers } from './guarantees/servers.ts';
import type { Client, Servers } from './guarantees/servers.ts';

const CLIENTS = [
  'juliet@verona.test/phone',
  'romeo@verona.test/phone',
  'juliet@verona.test/desk',
  'nurse@mantua.test/desk',
];
const USERS = ['romeo@verona.test', 'juliet@verona.test', 'nurse@mantua.test'];
const ROOM = 'hall@rooms.mantua.test';

const userOf = (jid: string): string => jid.replace(/\/.*/, '');
const occupantOf = (jid: string): string => `${ROOM}/${CLIENTS.indexOf(jid)}`;

/** What a client can do; after `close`, its next step begins with a login. The first client does most. */
const by = fc.oneof(fc.constant('juliet@verona.test/phone'), fc.constantFrom(...CLIENTS));
const step = fc.oneof(
  fc.record({ by, does: fc.constant('message'), to: fc.constantFrom(...USERS, ...CLIENTS) }),
  fc.record({ by, does: fc.constant('available'), priority: fc.constantFrom(0, 1, -1) }),
  fc.record({ by, does: fc.constantFrom('join', 'join', 'leave') }),
  fc.record({ by, does: fc.constantFrom('unavailable', 'unavailable', 'close') }),
);
type Step = typeof step extends fc.Arbitrary<infer Value> ? Value : never;

/** The steps of one round race with each other. Between two rounds everything comes to rest. */
const rounds = fc.array(fc.array(step, { maxLength: 10 }), { maxLength: 8 });

function perform(client: Client, step: Step, id: string): void {
  const occupant = occupantOf(client.jid);
  if (step.does === 'message') client.send(`<message to="${step.to}" type="chat" id="${id}"><body>Hi</body></message>`);
  if (step.does === 'available') client.send(`<presence><priority>${step.priority}</priority></presence>`);
  if (step.does === 'unavailable') client.send('<presence type="unavailable"/>');
  if (step.does === 'join')
    client.send(`<presence to="${occupant}"><x xmlns="http://jabber.org/protocol/muc"/></presence>`);
  if (step.does === 'leave') client.send(`<presence to="${occupant}" type="unavailable"/>`);
  if (step.does === 'close') client.close();
}

/** Plays one round, and returns its messages. */
async function play(servers: Servers, round: readonly Step[], number: number) {
  const steps = round.map((each, index) => ({ ...each, id: `${number}.${index}` }));
  for (const each of steps) perform(servers.client(each.by), each, each.id);
  await servers.settle();
  return steps.filter((each) => each.does === 'message');
}

/** The last step of a client that is of one of these kinds. */
const lastOf = (steps: readonly Step[], jid: string, ...kinds: Step['does'][]): Step | undefined =>
  steps.findLast((each) => each.by === jid && kinds.includes(each.does));

test('Presence may choose which of your resources gets a message; it never decides whether you get it', async () => {
  const optsOut = (step: Step | undefined): boolean => step?.does === 'available' && step.priority < 0;
  const property = fc.asyncProperty(rounds, fc.scheduler(), async (history, scheduler) => {
    await using servers = await startServers(CLIENTS, { scheduler });
    const readersOf = (id: string): string[] =>
      servers.clients
        .filter(({ read }) => read.some(({ attrs }) => attrs.id === id && attrs.type === 'chat'))
        .map(({ jid }) => jid);
    const sent = [];
    for (const [number, round] of history.entries()) {
      const before = history.slice(0, number).flat();
      // Who stays connected through this round, with or without presence. Only a negative priority opts out.
      const connected = CLIENTS.filter((jid) => servers.client(jid).isConnected && !lastOf(round, jid, 'close'));
      const willing = connected.filter((jid) => {
        const presence = lastOf(before, jid, 'available', 'unavailable', 'close');
        return ![presence, ...round.filter((each) => each.by === jid)].some(optsOut);
      });
      for (const { id, to } of await play(servers, round, number)) {
        sent.push({ id, to });
        if (connected.includes(to)) expect(readersOf(id), `the readers of message ${id}`).toEqual([to]);
        if (willing.map(userOf).includes(userOf(to)))
          expect(readersOf(id).map(userOf), `the readers of message ${id}`).toContain(userOf(to));
      }
    }
    // Any other message has found nobody, or has raced with a login, a logout or an opt-out. It comes now.
    for (const client of servers.clients) client.send('<presence/>');
    await servers.settle();
    for (const { id, to } of sent)
      expect(readersOf(id).map(userOf), `the readers of message ${id}`).toContain(userOf(to));
  });
  await fc.assert(property);
});

test("Nobody's route closes before they have been told that they left", async () => {
  const property = fc.asyncProperty(rounds, fc.scheduler(), async (history, scheduler) => {
    await using servers = await startServers(CLIENTS, { scheduler });
    for (const [number, round] of history.entries()) {
      await play(servers, round, number);
      const steps = history.slice(0, number + 1).flat();
      for (const { jid, streams } of servers.clients) {
        const hasLeft = {
          [jid]: lastOf(steps, jid, 'available', 'unavailable', 'close')?.does !== 'available',
          [occupantOf(jid)]: lastOf(steps, jid, 'join', 'leave', 'unavailable', 'close')?.does !== 'join',
        };
        // The last that a stream has brought of the client itself, and of its place in the room, is that it has left.
        for (const { read, hasEnded } of streams) {
          for (const from of [jid, occupantOf(jid)].filter((each) => hasEnded || hasLeft[each])) {
            const told = read.filter(
              ({ name, attrs }) => name === 'presence' && attrs.from === from && attrs.type !== 'error',
            );
            const last = told.map(({ attrs }) => attrs.type ?? 'available').at(-1);
            assert(last !== 'available', `${jid} was never told that ${from} has left`);
          }
        }
      }
    }
  });
  await fc.assert(property);
});
