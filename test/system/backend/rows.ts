/** Compares the lists from a store's rows with those that are worked out from all archives, amid random changes.
 *  @module */
import * as fc from 'fast-check';
import { expect } from 'vitest';
import { draw } from '../../../properties/support/fast-check.ts';
import { jid } from '../../src/stores/fixtures.ts';
import { wrapStore } from '../../../src/core/store/wrap.ts';
import type { Store } from '../../../src/core/store/store.ts';
import { drain, joining } from '../../src/embedded/embedded.ts';
import { publish, withBackend } from './backend.ts';

const rooms = ['small', 'large', 'open'].map((name) => `${name}@rooms.localhost`);
const peers = ['romeo@localhost', 'shop@localhost'];
const crowd = Object.fromEntries(Array.from({ length: 40 }, (_, n) => [`user${n}`, 'member' as const]));

export async function expectSameLists(inner: Store, seed: number): Promise<void> {
  let offersRows = true;
  // Without rows, a list is a first one that finds nothing saved, and saves nothing.
  const store = wrapStore(inner, async (request, next) => {
    if (offersRows) return next(request);
    if (request.op === 'conversation.save') return true;
    if (request.op === 'conversation.page') return next({ ...request, terms: 'others' });
    if (request.op !== 'conversation.find') return next(request);
    return (await next(request)).map((facts) => ({ ...facts, summary: null, position: null }));
  });
  const { server, online } = await withBackend({ store });
  const [{ conversations, messages }, juliet] = [server.admin, await online('juliet')];
  const sent: { message: { from: string; to: string; id: string }; at: number }[] = [];
  const pick = <T>(all: readonly T[], n: number): T => all[n % all.length] as T;
  async function create(room: string) {
    await server.rooms.create(room);
    if (room !== rooms[2]) await server.rooms.setMembers(room, { ...(room === rooms[1] && crowd), juliet: 'member' });
  }
  async function send(from: string, to: string) {
    const { id } = await messages.send({ from, to, body: `${sent.length}` });
    sent.push({ message: { from, to, id }, at: Date.now() });
  }
  const tell = (xml: string) => (juliet.send(xml), drain(juliet));
  const unlessRefused = (work: Promise<unknown>) =>
    work.catch(({ condition }) => expect(['forbidden', 'item-not-found']).toContain(condition));
  const affiliations = ['member', 'none', 'outcast', 'admin'] as const;
  const acts: ((room: string, n: number) => Promise<unknown>)[] = [
    (room) => send('romeo', room),
    (room) => send('shop', room),
    (_, n) => send(pick(peers, n), 'juliet'),
    (_, n) => send('juliet', pick(peers, n)),
    (room, n) => unlessRefused(conversations.markRead({ account: 'juliet', with: pick([room, ...peers], n) })),
    (_, n) => unlessRefused(messages.retract(pick(sent.slice(-3), n).message)),
    (room, n) => server.rooms.setMembers(room, { juliet: pick(affiliations, n) }),
    (room, n) => server.rooms.setMembers(room, { '@localhost': pick(affiliations.slice(0, 2), n) }),
    (room, n) => server.rooms.configure(room, { name: `${n}`, membersOnly: n % 3 === 0 }),
    (room) => tell(joining(room.replace(/@.*/, ''), 'J')),
    (room) => tell(`<presence to="${room}/J" type="unavailable"/>`),
    (room) => publish(juliet, 'urn:xmpp:bookmarks:1', room, '<conference xmlns="urn:xmpp:bookmarks:1"/>'),
    () => inner.perform({ op: 'item.remove', owner: jid('juliet@localhost'), node: 'urn:xmpp:bookmarks:1' }),
    async (room, n) => n % 3 === 0 && server.rooms.destroy(room).then(() => create(room)),
    (_, n) => inner.perform({ op: 'archive.expire', before: pick(sent, n).at, limit: 999 }),
  ];
  async function pages(withRows: boolean, after?: string): Promise<{ items: readonly { with: string }[] }[]> {
    offersRows = withRows;
    const page = await conversations.list({ account: 'juliet', limit: 2, after });
    offersRows = true;
    return [page, ...(page.next === undefined ? [] : await pages(withRows, page.next))];
  }
  for (const room of rooms) await create(room).then(() => send('romeo', room));
  const lengths = new Set<number>();
  const number = fc.noBias(fc.nat(9_999));
  for (const [step, [act, room, n]] of draw(fc.tuple(number, number, number), { seed, numRuns: 200 }).entries()) {
    await pick(acts, act)(pick(rooms, room), n);
    if (step % 3 === 0) continue;
    const expected = await pages(false);
    const only = pick([...rooms, ...peers], n);
    const single = expected.flatMap(({ items }) => items).filter((each) => each.with === only);
    if (step % 3 === 1) expect((await conversations.list({ account: 'juliet', with: only })).items).toEqual(single);
    expect(await pages(true), `step ${step}: ${String(pick(acts, act))}`).toEqual(expected);
    lengths.add(expected.length);
  }
  expect(lengths.size).toBeGreaterThan(1);
}
