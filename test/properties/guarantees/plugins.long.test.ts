/** Plugins on the simulated servers: their start, their stop, and what can't be run. Not here: the command
 *  (test/system/package/own-guarantees.long.test.ts). @module */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { delivery, first, guarantees } from '../../../properties/guarantees.property.ts';
import { configuredBy } from '../../../properties/guarantees/deployments/configured.ts';
import type { Deployment } from '../../../properties/guarantees/deployments/parts.ts';
import type { Step } from '../../../properties/guarantees/history.ts';
import { draw } from '../../../properties/support/fast-check.ts';
import { parseConfig } from '../../../src/config/config.ts';

const folder = mkdtempSync(join(tmpdir(), 'waystate-plugins-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** What the plugins of a test have noted. They are loaded anew, so they reach it by a global. */
const notes: string[] = [];
const KEY = Symbol.for('waystate.test.notes');
Reflect.set(globalThis, KEY, notes);
afterAll(() => void Reflect.deleteProperty(globalThis, KEY));

function pluginOf(source: string): string[] {
  const file = join(folder, 'plugin.mjs');
  const head = `import { setTimeout as sleep } from 'node:timers/promises';
    const notes = globalThis[Symbol.for('${KEY.description}')];`;
  writeFileSync(file, head + source);
  notes.length = 0;
  return [file];
}

const [by, romeo] = ['juliet@verona.test/phone', 'romeo@verona.test/phone'];
const chat: Step = { by, does: 'message', to: 'romeo@verona.test', type: 'chat', content: 'text' };
const stop: Step = { by: 'verona.test', does: 'stop' };

/** What the first guarantee throws for one history, which it plays twice. */
async function faultOf(source: string, rounds: Step[][], deployment: Deployment = []): Promise<string | undefined> {
  const [scheduler] = draw(fc.scheduler(), { seed: 1, numRuns: 1 }) as [fc.Scheduler];
  const result = await first({ plugins: pluginOf(source) }).run([{ traits: {}, rounds, deployment }, scheduler], {});
  return result !== null && 'error' in result ? String(result.error) : undefined;
}

test.for<{ deployment: Deployment; starts: number; leaders: number }>([
  { deployment: [], starts: 3, leaders: 3 },
  { deployment: ['workers'], starts: 5, leaders: 3 },
  { deployment: ['siblings'], starts: 4, leaders: 4 },
])('each process starts and stops its own instance, also at a restart ($deployment)', async (expected) => {
  const source = `let state = 'loaded';
    export async function start(server) {
      await sleep(2);
      await server.accounts.create('bot');
      notes.push('start ' + state, 'leader ' + server.isLeader());
      state = 'started';
      return async () => {
        await sleep(2);
        notes.push('stop ' + (await server.accounts.exists('bot')));
        state = 'stopped';
      };
    }
    export const filter = () => (state === 'started' ? undefined : null);`;
  expect(await faultOf(source, [[chat], [stop], [chat]], expected.deployment)).toBeUndefined();
  const inEachPlay = (note: string): number => notes.filter((each) => each === note).length / 2;
  const { starts, leaders } = expected;
  expect(['start loaded', 'stop true', 'leader true'].map(inEachPlay)).toEqual([starts, starts, leaders]);
});

test('a filter may call the server, between its own I/O', async () => {
  const asking = (call: string): string => `let server;
    export const start = (given) => void (server = given);
    export async function filter({ to }) {
      await sleep(5);
      const isWanted = await ${call};
      await sleep(5);
      return isWanted ? undefined : null;
    }`;
  const rounds: Step[][] = [[{ by: romeo, does: 'close' }], [chat]];
  expect(await faultOf(asking('server.accounts.exists(to)'), rounds)).toBeUndefined();
  const isOnline = 'server.accounts.online().then((all) => all.includes(to))';
  expect(await faultOf(asking(isOnline), rounds)).toContain('arrivals: m1');
});

test('what a listener does after its own I/O is part of the history', async () => {
  const source = `const muted = new Set();
    export const start = (server) => void server.on('message', async ({ from }) => muted.add(await sleep(50, from)));
    export const filter = ({ from }) => (muted.has(from) ? null : undefined);`;
  expect(await faultOf(source, [[chat], [chat]])).toContain('arrivals: m2');
});

test('the messages of a plugin are counted, and stand in for none of a user', async () => {
  const answering = `export function start(server) {
    server.on('message', async ({ from }) => {
      await server.sendMessage({ to: from, body: 'Thank you', id: 'thanks' });
      server.send('<message to="' + from + '"><body>Once more</body></message>');
    });
  }`;
  delivery.allowances.clear();
  expect(await faultOf(answering, [[chat], [{ by, does: 'close' }], [chat]])).toBeUndefined();
  expect(delivery.allowances.get('of-plugin')).toBeGreaterThan(0);
  const renaming = "export const filter = ({ stanza }) => void (stanza.attrs.id = 'thanks');";
  expect(await faultOf(renaming, [[chat]])).toContain('arrivals: m1');
});

test('a start that fails only at a restart is not checked, and the other instances are stopped', async () => {
  const source = `export function start() {
    if (notes.push('start') > 2) throw new Error('the port is in use');
    return () => notes.push('stop');
  }`;
  expect(await faultOf(source, [[stop], [chat]])).toMatch(/^NotChecked: .* in start: the port is in use/);
  expect(notes).toEqual(['start', 'start', 'stop', 'start', 'stop']);
});

test.for([
  ['does not load', 'export const filter = 1;', '"filter" must be a function'],
  ['has an authenticator', 'export const authenticator = { mechanisms() {}, begin() {} };', 'holds for the rest'],
  [
    'swallows the error of a call that the simulation lacks',
    "export const start = (server) => server.on('fate', () => server.admin.server.health().catch(() => {}));",
    'calls server.admin.server.health, which the simulation lacks',
  ],
] as const)('a plugin that %s is not checked', async ([, source, cause]) => {
  const checked = guarantees[source.includes('fate') ? 0 : 1].check({ plugins: pluginOf(source), runs: 1 });
  await expect(checked).rejects.toMatchObject({ name: 'NotChecked', message: expect.stringContaining(cause) });
});

test('each changed key of a configuration is simulated, named as replaced, or not checked', () => {
  const keys = {
    rooms: { defaults: { moderated: true }, creators: 'admins' },
    auth: { tokenDays: 3 },
    archiveOnly: ['bot@localhost'],
  };
  const { config, notes: said, unchecked } = configuredBy(parseConfig(JSON.stringify(keys), 'own.json'), true);
  expect(config).toEqual({ 'rooms.defaults.moderated': true });
  expect(said).toContain('The simulation has its own values for: rooms.creators, auth.');
  expect(unchecked).toEqual(['No history has the key archiveOnly.']);
});
