/** The inspector of one node shows what the homes of all nodes do. Not here: the page (browser.long.test.ts).
 *  @module */
import { expect, onTestFinished, test, vi } from 'vitest';
import { createCore } from '../../../src/core/server.ts';
import { HomeInspector } from '../../../src/inspector/cluster/home-inspector.ts';
import { Recorder } from '../../../src/inspector/record/recorder.ts';
import { queryOf, type List, type Opened } from '../../../src/inspector/views/view.ts';
import { ask, cookieOf, Listening, password, person } from '../../src/inspector/looking.ts';
import { Connection } from '../../support/world/connection.ts';
import { worldConfig } from '../../support/world/in-process.ts';
import { juliet, nameAt, pair, patience, romeo, type Seat } from './pair.ts';

interface Told {
  readonly list: List;
  readonly opened?: Opened | null;
  readonly silent: readonly string[];
}

interface Browser {
  get(path: string): Promise<string>;
  listen(query: Record<string, string>): Promise<Listening>;
}

async function browserAt({ server: { inspector = '' } }: Seat): Promise<Browser> {
  const cookie = await cookieOf(inspector);
  return {
    get: async (path) => (await ask(inspector, { path, headers: { cookie } })).text,
    async listen(query) {
      const page = new Listening(inspector, cookie, String(new URLSearchParams(query)));
      onTestFinished(page.close);
      await page.tells('"silent":[]');
      return page;
    },
  };
}

const lastOf = ({ events }: Listening): Told => events.at(-1) as Told;
const rowsOf = (page: Listening): readonly string[] =>
  lastOf(page).list.rows.map(({ name, place }) => `${name}, ${place}`);

test(
  'sessions, rooms and messages of all nodes are listed with their homes, and can be opened',
  { timeout: 60_000 },
  async () => {
    const { east, west } = await pair();
    const browser = await browserAt(east);
    const sessions = await browser.listen({ sort: 'oldest' });
    const [she, he] = [await person(west.server, juliet, 'balcony'), await person(east.server, romeo, 'orchard')];
    await expect
      .poll(() => rowsOf(sessions), patience)
      .toEqual([`${juliet}@localhost/balcony, shard 0 on east`, `${romeo}@localhost/orchard, shard 1 on west`]);
    expect(rowsOf(await browser.listen({ sort: 'oldest', offset: '1', limit: '1' }))).toEqual(
      rowsOf(sessions).slice(1),
    );

    const key = lastOf(sessions).list.rows[1]?.key ?? '';
    const opened = await browser.listen({ open: key, kind: 'message' });
    he.send(`<message to='${juliet}@localhost' type='chat' id='m1'><body>It is the east</body></message>`);
    await she.hears('It is the east');
    await expect
      .poll(() => lastOf(opened).opened?.messages, patience)
      .toMatchObject([{ id: 'm1', fate: 'delivered', place: 'shard 0 on east' }]);
    await opened.tells('<body>..............</body>');
    expect(opened.text).not.toContain('It is the east');
    expect(
      lastOf(await browser.listen({ open: `message ${lastOf(opened).list.messages[0]?.n}` })).list.message?.id,
    ).toBe('m1');
    for (const path of ['/scenario?open=', '/traces/session%3A'])
      expect(await browser.get(path + encodeURIComponent(key))).toContain('<message');

    const hall = `${nameAt(1, 'hall', 'rooms.localhost')}@rooms.localhost`;
    await she
      .send(`<presence to='${hall}/jules'><x xmlns='http://jabber.org/protocol/muc'/></presence>`)
      .hears('code="110"');
    expect(rowsOf(await browser.listen({ kind: 'room' }))).toEqual([`${hall}, shard 1 on west`]);
    expect(JSON.parse(await browser.get(`/cluster?address=${hall}`))).toMatchObject({ sought: 1 });
    expect(JSON.parse(await browser.get('/monitors'))).toMatchObject({
      violations: [],
      lights: expect.arrayContaining([expect.objectContaining({ name: 'every message has one fate', premises: 1 })]),
    });
    for (const path of ['/cluster', '/live'])
      expect((await ask(east.server.inspector ?? '', { path })).status).toBe(401);

    east.cluster.send = () => {};
    await expect.poll(() => lastOf(sessions), patience).toMatchObject({ silent: ['west'], list: { matched: 1 } });
  },
);

test('a page follows a shard that moves, and finds the resumed session at its new home', async () => {
  const { east, west } = await pair();
  const sessions = await (await browserAt(west)).listen({ q: romeo });
  const he = await person(west.server, romeo, 'orchard');
  await he.send("<enable xmlns='urn:xmpp:sm:3' resume='true'/>").hears('resume="true"');
  await sessions.tells('shard 1 on west');
  await west.member.drain(1, true);
  await west.member.close(1);
  east.member.take(1, 8);
  const again = await Connection.open(west.server.addresses.c2s, 'plain');
  onTestFinished(() => again.drop());
  await again.authenticate(romeo, password);
  expect(
    (
      await again.ask(
        `<resume xmlns='urn:xmpp:sm:3' h='0' previd='${/<enabled[^>]* id="([^"]+)/.exec(he.text)?.[1]}'/>`,
      )
    ).name,
  ).toBe('resumed');
  await expect.poll(() => rowsOf(sessions), patience).toEqual([`${romeo}@localhost/orchard, shard 1 on east`]);
});

test('why one sees another is answered from the homes of both', async () => {
  const { east, west } = await pair();
  const browser = await browserAt(west);
  const [she, he] = [await person(east.server, juliet, 'balcony'), await person(west.server, romeo, 'orchard')];
  const why = (watcher = `${juliet}@localhost`): Promise<string> =>
    browser.get(`/why?watcher=${watcher}&contact=${romeo}@localhost`);
  for (const client of [she, he]) await client.send('<presence/>').hears('<presence');
  expect(await why()).toMatch(/"answer":"no".*is not subscribed/);
  he.send(`<presence to='${juliet}@localhost'/>`);
  await she.hears('orchard');
  for (const answer of [await why(), await why('')]) expect(answer).toContain('"answer":"yes"');
  await she
    .send(
      `<iq type='set' id='block'><block xmlns='urn:xmpp:blocking'>`
        + `<item jid='${romeo}@localhost/orchard'/></block></iq>`,
    )
    .hears('id="block"');
  expect(await why()).toMatch(/"answer":"no".*the block list blocks/);
  expect(await why('@')).toContain('Give two addresses');
  expect(JSON.parse(await browser.get('/people?part='))).toEqual([`${juliet}@localhost`, `${romeo}@localhost`]);
});

test('a home records only while some page asks', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const home = { shards: 2, shard: 1, epoch: 1 };
  const recorder = new Recorder(createCore({ ...worldConfig, home }, []), { keepBodies: false });
  const inspector = new HomeInspector(recorder, home, 'west');
  expect(recorder.isLooking).toBe(false);
  for (const [ms, isLooking] of [
    [9_000, true],
    [9_000, true],
    [10_000, false],
  ] as const) {
    inspector.view({ query: queryOf(new URLSearchParams()), about: undefined });
    vi.advanceTimersByTime(ms);
    expect(recorder.isLooking).toBe(isLooking);
  }
});
