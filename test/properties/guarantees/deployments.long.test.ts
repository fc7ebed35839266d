/** The guarantees in the deployments that a default run draws seldom or never, and how a failure of one deployment is
 *  shrunk and played again. Not here: the faults that they find (faults.full.test.ts). @module */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { delivery, first, guarantees } from '../../../properties/guarantees.property.ts';
import { tellHistory } from '../../../properties/guarantees/check.ts';
import { BUILT_IN } from '../../../properties/guarantees/deployments/parts.ts';
import type { Deployment, Deployments } from '../../../properties/guarantees/deployments/parts.ts';
import { PHONE } from '../../../properties/guarantees/history.ts';
import type { History } from '../../../properties/guarantees/history.ts';
import { startServers } from '../../../properties/guarantees/servers.ts';
import { deploymentFaults } from '../../../properties/mutants/code/deployment-faults.ts';
import { pathOf } from '../../../properties/mutants/code/fault.ts';
import { DOMAINS } from '../../../properties/simulator/world.ts';
import { draw } from '../../../properties/support/fast-check.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { withPostgres } from '../../src/stores/postgres/suite.ts';
import { runs } from '../../support/effort.ts';

const always = (...fixed: Deployment): Deployments => ({
  fixed,
  drawn: BUILT_IN.drawn.filter((part) => !fixed.includes(part)),
});

withPostgres('the guarantees on PostgreSQL', (cluster, open) => {
  const databaseOf = (domain: string): string => (domain === DOMAINS[0] ? 'waystate' : 'second');

  test('both hold, with one process and with two workers', { timeout: 600_000 }, async () => {
    await (await open({ url: await cluster.database('second') })).close();
    let opened = 0;
    const postgres = async (domain: string) => {
      opened += 1;
      await cluster.empty(databaseOf(domain));
      return open({ url: cluster.url(databaseOf(domain)) });
    };
    for (const deployments of [always('postgres'), always('postgres', 'workers')])
      // The sweep would wait for thousands of commits. It runs on the other stores.
      for (const { checkWith } of guarantees) await checkWith({ deployments, postgres, sweep: [] }, { runs: runs(12) });
    // Two servers in each play, and three plays for the two guarantees.
    expect(opened).toBeGreaterThanOrEqual(2 * 2 * 3 * runs(12));
  });
});

test.for(guarantees)('with sibling domains and two workers: $statement', async ({ checkWith }) => {
  const counts = await checkWith({ deployments: always('siblings', 'workers') }, { runs: runs(24) });
  expect(Math.max(...Object.values(counts))).toBeGreaterThan(0);
});

test.for<{ deployment: Deployment }>([{ deployment: ['siblings'] }, { deployment: ['siblings', 'workers'] }])(
  'at a stop, the room of a sibling says its goodbye itself ($deployment)',
  async ({ deployment }) => {
    const room = 'hall@rooms.mantua.test';
    await using servers = await startServers([PHONE], { deployment, rooms: [room] });
    servers.client(PHONE).send(`<presence to="${room}/juliet"><x xmlns="${NS.muc}"/></presence>`);
    await servers.settle();
    servers.stop?.(DOMAINS[0]);
    await servers.settle();
    const goodbyes = servers.client(PHONE).read.filter(({ attrs }) => attrs.type === 'unavailable');
    expect(goodbyes.map(({ attrs }) => attrs.from)).toEqual([`${room}/juliet`]);
    // The server's own goodbye in a room's name has this status.
    expect(String(goodbyes[0])).not.toContain('code="333"');
  },
);

test('the story of a failure with workers tells what the clients have read', async () => {
  const tamper = (xml: string): string[] => (xml.includes(' id="m1"') ? [] : [xml]);
  const chat = { by: PHONE, does: 'message', to: 'romeo@verona.test', type: 'chat', content: 'text' } as const;
  const history: History = { deployment: ['workers'], traits: {}, rounds: [[chat]] };
  const [scheduler] = draw(fc.scheduler(), { seed: 1, numRuns: 1 });
  const story = await tellHistory(first({ tamper }), delivery, [history, scheduler!], 'workers', 'workers');
  expect(story).toMatch(/writes m1 to Romeo[^]*Romeo was owed message m1, and it never came/);
  expect(story).not.toContain('logged:');
});

test('each written fault of a deployment still applies to the source', () => {
  expect(() => deploymentFaults.map(pathOf)).not.toThrow();
});

test('a failure shrinks to the one part that it needs, and its path plays it at once', async () => {
  // Only with the part `subjects` may a subscriber change the subject.
  const tamper = (xml: string): string[] => (xml.includes('<subject>') && xml.includes('<event') ? [] : [xml]);
  const storyOf = async (path?: string) => {
    let output = '';
    const checked = guarantees[0].checkWith(
      { sweep: [], print: (text) => (output += text) },
      { tamper, ...(path && { path }) },
    );
    const { message } = (await checked.catch((error: unknown) => error)) as Error;
    return { story: message.slice(message.indexOf('\n')), plays: /\n {2}(\.*)/.exec(output)?.[1]?.length };
  };
  const found = await storyOf();
  expect(found.story).toMatch(/; the servers have subscriptions to all nodes of a room( \(|\n)/);
  const replayed = await storyOf(/path: '([\d:]+)'/.exec(found.story)?.[1]);
  expect(replayed.story).toBe(found.story);
  // The plainer part of the property, and the whole.
  expect(replayed.plays).toBeLessThanOrEqual(2);
});
