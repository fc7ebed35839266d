/** Whatever a stranger sends over a link, the bystanders get each other's messages once, and stay in their rooms
 *  (DESIGN D30). The peers have Debian's limits for other servers. `WAYSTATE_LINK_MINUTES` plays further rounds for
 *  that long, each with the next seed; `WAYSTATE_SEED` replays a round. @module */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ping } from '../../../properties/simulator/client/stanzas.ts';
import { draw } from '../../../properties/support/fast-check.ts';
import { startRelay } from '../../support/relay.ts';
import { Connection } from '../../support/world/connection.ts';
import { libraries, smack, startLibrary } from '../clients/libraries/libraries.ts';
import { trustIn } from '../clients/server.ts';
import { createAuthority } from './authority.ts';
import { until, withLibrary, withPlainClient } from './bystanders.ts';
import type { Bystander } from './bystanders.ts';
import { startEjabberd } from './ejabberd.ts';
import { installedPeers } from './installed.ts';
import { both, loopback } from './loopback.ts';
import { password } from './person.ts';
import type { Home } from './person.ts';
import { startProsody } from './prosody.ts';
import { visits } from './visits.ts';
import type { Visit } from './visits.ts';
import { startWaystate } from './waystate.ts';

const firstSeed = Number(process.env['WAYSTATE_SEED'] ?? 1);
const lengthMs = Number(process.env['WAYSTATE_LINK_MINUTES'] ?? 0) * 60_000;
/** In each direction of a round. */
const visitCount = 12;

const slixmpp = libraries[0]!;
const peers = [
  {
    name: 'prosody',
    start: startProsody,
    own: loopback.waystate,
    modules: ['limits', 'smacks', 'dialback'],
    bidi: 's2s_bidi',
  },
  { name: 'ejabberd', start: startEjabberd, own: loopback.spare, modules: ['mod_s2s_dialback'], bidi: 'mod_s2s_bidi' },
] as const;
const lacks = [...installedPeers().missing, smack.lacks ?? [], slixmpp.lacks ?? []].flat().join(', ');

/** A bystander's message, and who is to read it. */
interface Line {
  readonly body: string;
  readonly readers: readonly Bystander[];
}

/** Each bystander writes to those at the other server, and speaks in each room. */
async function talk(people: readonly Bystander[], rooms: readonly string[], when: string): Promise<Line[]> {
  const lines: Line[] = [];
  for (const author of people) {
    for (const reader of people.filter(({ home }) => home !== author.home)) {
      const body = `${author.name} to ${reader.name}, ${when}`;
      await author.message(reader.jid, body);
      lines.push({ body, readers: [reader] });
    }
    for (const room of rooms) {
      const body = `${author.name} in ${room}, ${when}`;
      await author.say(room, body);
      lines.push({ body, readers: people });
    }
  }
  return lines;
}

/** Waits until each line has arrived, and fails unless its readers have it once and nobody else has it. */
async function expectOnce(lines: readonly Line[], people: readonly Bystander[]): Promise<void> {
  const hasArrived = ({ body, readers }: Line): boolean => readers.every((reader) => reader.count({ body }) > 0);
  await until(() => lines.findLast((line) => !hasArrived(line)) === undefined);
  const faults = lines.flatMap(({ body, readers }) =>
    people.flatMap((person) => {
      const count = person.count({ body });
      return count === Number(readers.includes(person)) ? [] : [`${person.name} has "${body}" ${count} times`];
    }),
  );
  if (faults.length > 0) throw new Error(faults.join('\n'));
}

/** Logs in unless her server refuses her names, sends, says farewell, and leaves once her server has handled it. */
async function pay(home: Home, { name, resource, entry, stanza, times }: Visit, to: Bystander): Promise<void> {
  await home.addAccount(name, password).catch(() => {});
  const connection = await Connection.open(`${home.c2s.host}:${home.c2s.port}`, 'plain', home.domain);
  connection.isLenient = home.domain !== 'waystate.test';
  const bytes = Buffer.from(name).toString('latin1');
  if (await connection.logIn(bytes, password, resource).catch(() => false)) {
    connection.send(entry + stanza.repeat(times));
    connection.send(`<message to="${to.jid}" type="chat"><body>Farewell</body></message>`);
    connection.send(`<iq to="${home.domain}" type="get" id="handled">${ping}</iq>`);
    // A peer may end the stream of its own client instead.
    await until(() => connection.heard.includes('handled') || connection.hasEnded);
  }
  connection.drop();
}

/** The visit as JSON, with long repetitions as counts. */
const describeVisit = (home: Home, visit: Visit): string =>
  `from ${home.domain}: ${JSON.stringify(visit)}`.replace(/(.{1,17}?)\1{30,}/gu, (all, unit: string) => {
    return `[${all.length / unit.length} × ${unit}]`;
  });

async function playRound({ name, start, own, modules, bidi }: (typeof peers)[number], seed: number): Promise<void> {
  await using started = new AsyncDisposableStack();
  const hosts = { ...both('waystate.test', own), ...both(`${name}.test`, loopback[name]) };
  const options = { hosts, auth: 'external', authority: await createAuthority() } as const;
  const stop = (server: { stop(): Promise<void> }): Promise<void> => server.stop();
  const end = (client: Pick<Bystander, 'end'>): Promise<void> => client.end();
  const all = seed % 2 === 1 ? [...modules, bidi] : modules;
  const peer = started.adopt(await start({ ...options, address: loopback[name], modules: all }), stop);
  const here = started.adopt(await startWaystate('waystate.test', { ...options, address: own }), stop);
  const { port } = started.adopt(await startRelay(here.c2s), stop);
  const trusted = join(peer.directory, 'trusted.pem');
  await writeFile(trusted, options.authority.cert);
  const [java, python] = [smack, slixmpp].map((each) =>
    started.adopt(startLibrary(each, { trust: trustIn(trusted) }), end),
  );
  const people = await Promise.all([
    withPlainClient(peer, 'romeo'),
    withLibrary(java!, here, 'smack', port),
    withLibrary(python!, here, 'slixmpp', port),
  ]);
  started.adopt(people[0], end);
  const rooms = [`hall@${here.rooms}`, `hall@${peer.rooms}`];
  for (const person of people) for (const room of rooms) await person.enter(room, person.name);

  const directions = [here, peer].map((home, index) => {
    const others = people.filter((person) => person.home !== home);
    // Smack 4.4.8 answers an unknown request with XML that is not well-formed, which must end its stream.
    const addresses = others.map(({ name: user, jid }) => (user === 'smack' ? `smack@${here.domain}` : jid));
    const targets = { people: addresses, rooms, nicks: people.map((person) => person.name) };
    const drawn = draw(visits(targets), { seed: 2 * seed + index, numRuns: visitCount, unbiased: true });
    return { home, witness: others[0]!, drawn };
  });
  const said: Line[] = [];
  let latest: string[] = [];
  try {
    for (let step = 0; step < visitCount; step += 1) {
      for (const { home, witness, drawn } of directions) {
        latest = [describeVisit(home, drawn[step]!), ...latest.slice(0, 1)];
        const when = `visit ${step} from ${home.domain}`;
        const visit = pay(home, drawn[step]!, witness);
        const [during] = await Promise.all([talk(people, rooms, `during ${when}`), visit]);
        const lines = [...during, ...(await talk(people, rooms, `after ${when}`))];
        // A repetition may come after the lines that were waited for.
        await expectOnce([...said.slice(-lines.length), ...lines], people);
        said.push(...lines);
      }
    }
    await expectOnce(said, people);
    // A later guest gets what the strangers have left in the history.
    const withGuest = [...people, started.adopt(await withPlainClient(peer, 'paris'), end)];
    await withGuest.at(-1)!.enter(rooms[0]!, 'paris');
    await expectOnce(await talk(withGuest, rooms.slice(0, 1), 'with a later guest'), withGuest);
  } catch (error) {
    throw new Error(`${String(error)}\nThe last visit, ${latest.join('\nThe visit before, ')}`, { cause: error });
  }
  // A server that shuts every stranger out would protect the bystanders too.
  for (const { home, witness } of directions)
    expect(witness.count({ body: 'Farewell' }), `farewells from ${home.domain}`).toBeGreaterThan(visitCount / 4);
}

test.skipIf(lacks !== '' && process.env['WAYSTATE_REQUIRE_ALL'] === undefined).concurrent.each(peers)(
  `bystanders lose nothing to a stranger on a link to $name${lacks && ` (needs ${lacks})`}`,
  { timeout: lengthMs + 600_000 },
  async (peer) => {
    const deadline = Date.now() + lengthMs;
    const failures: string[] = [];
    let seed = firstSeed;
    do await playRound(peer, seed).catch((error: unknown) => failures.push(`WAYSTATE_SEED=${seed}: ${String(error)}`));
    while (Date.now() < deadline && ++seed);
    expect(failures.length, failures.join('\n\n')).toBe(0);
  },
);
