/** C7 and C8: who is believed to be there, and what is left of who is not. Spec: THEOREMS T11, RFC 6121 §4.5.2,
 *  XEP-0045 §7.14. @module */
import { shardOf } from '../../../../src/core/store/shards.ts';
import type { Client } from '../client.ts';
import { BYSTANDER } from '../operator.ts';
import { ROOM, accountOf } from '../plan.ts';
import type { World } from '../world.ts';
import type { ClusterTheorem } from './theorem.ts';

/** The addresses that a client should take for available, each with its status; a room is told none. */
function truthFor({ person }: Client, { clients }: World): ReadonlyMap<string, string | undefined> {
  const all = [...clients.values()];
  const occupants = all.filter((other) => person.isInRoom === true && other.person.isInRoom === true);
  return new Map([
    ...all.map(({ session, status }) => [session?.jid ?? '', String(status)] as const),
    ...occupants.map(({ occupant }) => [occupant, undefined] as const),
  ]);
}

export const ownGeneration: ClusterTheorem = {
  name: 'C7',
  title: 'Each clean-up names a generation',
  statement:
    'The end of a session takes nothing from a later one: that has its note, its contacts know its last status, '
    + 'and its room shows it. When all have left, no note and no session remains.',
  watch: (world, demand) => ({
    atRest() {
      for (const [name, client] of world.clients) {
        const jid = client.session?.jid;
        demand(
          world.database.notes.all.some(({ text }) => text.includes('"shown"') && text.includes(`"${jid}"`)),
          () => `${jid} is connected, and the notes have forgotten it`,
        );
        for (const [address, status] of truthFor(client, world)) {
          const believed = client.beliefs.get(address);
          demand(
            believed !== undefined && believed === (status ?? believed),
            () =>
              `${address} is there, and ${name} ${believed === undefined ? 'does not know' : 'knows an old status'}`,
          );
        }
      }
    },
    atEnd() {
      const [note] = world.database.notes.all;
      demand(note === undefined, () => `a note about ${note?.owner} is left: ${note?.text}`);
      for (const [name, { node }] of world.machines) {
        const { streams, resources, accounts, requests } = node.census();
        demand(
          streams + resources + accounts + requests === 0,
          () => `machine ${name} still has ${JSON.stringify({ streams, resources, accounts, requests })}`,
        );
      }
    },
  }),
};

export const oneGoodbye: ClusterTheorem = {
  name: 'C8',
  title: 'One goodbye to each who was told',
  statement:
    'In the end nobody believes in a session or an occupant that is gone. '
    + 'A contact hears the goodbye of a session once.',
  exempt: 'it may come once more for each home of the two that has died, or has missed a deadline of its move',
  watch(world, demand, skip) {
    const { shards } = world.database;
    const times = new Map<string, number>();
    const deathsOf = (jid: string): number => shards[shardOf(jid.replace(/\/.*/, ''), shards.length)]?.deaths ?? 0;
    return {
      see(event) {
        if (event.type !== 'heard' || event.element.attrs.type !== 'unavailable') return;
        const { from = '' } = event.element.attrs;
        // Only the session of a contact owes a single goodbye.
        if (!from.includes('/') || from.startsWith(ROOM) || from.startsWith(BYSTANDER)) return;
        if (!/\/r\d+$/.test(from)) return skip('sessions share their full JID');
        const key = `${event.who} ${world.clients.get(event.who)?.sessions} ${from}`;
        const count = (times.get(key) ?? 0) + 1;
        times.set(key, count);
        demand(
          count === 1,
          () => `${event.who} hears the goodbye of ${from} ${count} times`,
          count <= 1 + deathsOf(from) + deathsOf(accountOf(event.who)) && 'a home has died',
        );
      },
      atRest() {
        for (const [name, client] of world.clients) {
          const truth = truthFor(client, world);
          for (const address of client.beliefs.keys())
            demand(truth.has(address), () => `${address} is gone, and ${name} is never told`);
        }
      },
    };
  },
};
