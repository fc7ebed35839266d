/** The health port and reloads of a server with several domains. @module */
import { once } from 'node:events';
import { connect } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { allDomains, type Monitored } from '../../../src/runtime/siblings/monitored.ts';
import { Client } from '../../src/console/client.ts';
import { createAuthority } from '../peers/authority.ts';
import { club, guests, Hosted, main } from './hosted.ts';
import { linkOf, reload } from './operator.ts';

describe.for([1, 2])('a running server of three domains, with workers: %i', { timeout: 60_000 }, (workers) => {
  const server = new Hosted();
  const get = async (path: string) => (await fetch(`http://${server.addresses['health']}${path}`)).text();

  /** The second name tells one certificate from another. */
  async function certify(file: string, mark: string) {
    const { key, cert } = await (await createAuthority()).issue([club, mark]);
    return { keyFile: server.write(`${file}.key`, key), certFile: server.write(`${file}.pem`, cert) };
  }

  async function namesFor(servername: string): Promise<string | undefined> {
    const socket = connect({ host: '127.0.0.1', port: server.port('c2sTls'), servername, rejectUnauthorized: false });
    await once(socket, 'secureConnect');
    const { subjectaltname } = socket.getPeerCertificate();
    socket.destroy();
    return subjectaltname;
  }

  beforeAll(async () => {
    const ofClub = { tls: await certify('club', 'first.test'), console: { port: 0 } };
    await server.start({ workers, health: { port: 0 }, domains: { [club]: ofClub } });
    await server.register(`ann@${club}`);
  }, 90_000);
  afterAll(() => server.remove());

  it('is ready, and has the metrics of each domain under its name', async () => {
    await server.logIn(`ann@${club}`);
    expect(await get('/ready')).toBe('serving\n');
    const text = await get('/metrics');
    const sessionsAt = (host: string): number[] =>
      [...text.matchAll(new RegExp(`^waystate_resources\\{host="${host}".*\\} (\\d+)$`, 'gm'))].map(([, n]) =>
        Number(n),
      );
    expect([main, club, guests].map((host) => Math.max(...sessionsAt(host)))).toEqual([0, 1, 0]);
    expect(text.split('\n').filter((line) => /^\w/.test(line) && !line.includes('{host="'))).toEqual([]);
    const types = text.match(/^# TYPE .*/gm) ?? [];
    expect(types).toEqual([...new Set(types)]);
  });

  it("takes a further domain's renewed certificate, and shows it for no other", async () => {
    await certify('club', 'renewed.test');
    await reload(server, (same) => same);
    expect(await namesFor(club)).toContain('renewed.test');
    expect(await namesFor(main)).not.toContain(club);
  });

  it("applies a further domain's keys, and says that a new domain needs a restart", async () => {
    const stranger = new Client(await linkOf(server, club, 'Console'));
    expect((await stranger.tryLogIn(`ann@${club}`)).status).not.toBe(200);
    const changes = { admins: [`ann@${club}`], tls: await certify('other', 'other.test'), registration: false };
    const log = await reload(server, ({ domains = {}, ...top }) => ({
      ...top,
      logLevel: 'debug',
      domains: { 'new.test': {}, [club]: { ...domains[club], ...changes, offline: { days: 3 } } },
    }));
    const ofClub = (...keys: readonly string[]) => keys.map((key) => `domains.${club}.${key}`);
    const listed = (field: string) => [log.find((line) => field in line)?.[field]].flat().sort();
    expect(listed('applied')).toEqual([...ofClub('admins', 'tls.certFile', 'tls.keyFile'), 'logLevel']);
    expect(listed('needsRestart')).toEqual([...ofClub('offline.days'), `domains.${guests}`, 'domains.new.test']);
    expect(log.map(({ msg }) => msg)).toContain('the domain new.test is new, and is served after a restart');
    expect((await stranger.tryLogIn(`ann@${club}`)).status).toBe(200);
    expect(await namesFor(club)).toContain('other.test');
    expect(server.complaints).toEqual([]);
  });
});

it('domains: a server is not ready while one of its domains is not', async () => {
  const good: Monitored = { state: () => 'serving', metrics: () => Promise.resolve([]) };
  const beside = (other?: Monitored) => allDomains(new Map(Object.entries({ [main]: good, [club]: other })));
  expect([beside(good).state(), await beside(good).problem?.()]).toEqual(['serving', undefined]);
  expect(beside(undefined).state()).toBe('starting');
  expect(beside({ ...good, state: () => 'without lease' }).state()).toBe('without lease');
  const full = beside({ ...good, problem: () => Promise.resolve('The disk is full.') });
  expect(await full.problem?.()).toBe(`${club}: The disk is full.`);
});
