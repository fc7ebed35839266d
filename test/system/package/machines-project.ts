/** A project with the package `waystate-machines`, and the tests of its example. @module */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { client, xml } from '@xmpp/client';
import * as fc from 'fast-check';
import type { Element } from 'ltx';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { checkServer, serverTheorems, serverTheoremsWith, webSocketServer } from '../../../properties/index.ts';
import type { Act, Deed } from '../../../properties/random/arbitrary/history.ts';
import type { TestedServer } from '../../../properties/index.ts';
import '../clients/programs/native-scram.ts';

const root = join(import.meta.dirname, '../../..');
const room = 'garden@rooms.localhost';

/** Installs the package before the tests that surround the call. */
export function machinesProject() {
  const project = mkdtempSync(join(tmpdir(), 'waystate-project-'));
  const installed = join(project, 'node_modules/waystate-machines');
  const run = (program: string, ...args: string[]) => execFileSync(program, args, { cwd: project, encoding: 'utf8' });
  beforeAll(() => {
    const archive = run(process.execPath, join(root, 'src/build/pack-machines.ts')).trim();
    mkdirSync(installed, { recursive: true });
    run('tar', '-xzf', archive, '-C', installed, '--strip-components=1');
    for (const name of ['xstate', 'ws', 'ltx'])
      cpSync(join(root, 'node_modules', name), join(project, 'node_modules', name), { recursive: true });
    cpSync(join(installed, 'examples/xmpp-server.ts'), join(project, 'xmpp-server.ts'));
    writeFileSync(join(project, 'package.json'), '{ "type": "module" }');
  });
  afterAll(() => rmSync(project, { recursive: true }));

  return { project, installed, run };
}

async function logIn(service: string, username: string) {
  const xmpp = client({ service, domain: 'localhost', resource: 'a', username, password: 'secret', timeout: 60_000 });
  const heard: string[] = [];
  xmpp.reconnect.stop();
  xmpp.on('stanza', (stanza: Element) => {
    if (stanza.is('message')) heard.push(stanza.getChildText('body') ?? '');
    if (stanza.is('presence')) heard.push(`${stanza.attrs.from} ${stanza.attrs.type ?? 'available'}`);
  });
  await xmpp.start();
  return {
    heard,
    stop: () => xmpp.stop(),
    write: (to: string, text: string) => xmpp.send(xml('message', { to, type: 'chat' }, xml('body', {}, text))),
    show: (attributes = {}) => xmpp.send(xml('presence', attributes)),
    async hears(...lines: string[]) {
      await expect.poll(() => heard).toEqual(lines);
      heard.length = 0;
    },
  };
}

/** Waits for answers where the adapter waits for silence, which a busy machine can fake. */
function withRoundTrips(server: TestedServer): TestedServer {
  const waits = new Set<() => Promise<unknown>>();
  return {
    ...server,
    async connect(jid, hear) {
      let answer = Promise.withResolvers<void>();
      const closed = Promise.withResolvers<void>();
      const line = await server.connect(jid, (text) => {
        if (text.includes('"round-trip"')) return answer.resolve();
        hear(text);
        if (text.startsWith('</')) closed.resolve();
      });
      const wait = async () => {
        answer = Promise.withResolvers();
        await line.send('<iq type="get" id="round-trip"><ping xmlns="urn:xmpp:ping"/></iq>');
        await Promise.race([answer.promise, closed.promise]);
      };
      waits.add(wait);
      return line;
    },
    async advance(ms) {
      await server.advance(ms);
      for (const wait of [...waits, ...waits]) await wait();
    },
  };
}

const act = (name: string, deed: Deed): Act => ({ by: { name, resource: 'a' }, deed });

/** One history with the premise of each theorem. test/system/examples/xmpp-server.long.test.ts plays random ones. */
const history = [
  act('juliet', { do: 'roster' }),
  act('juliet', { do: 'message', to: 'romeo@localhost', type: 'chat' }),
  act('romeo', { do: 'roster' }),
  act('juliet', { do: 'message', to: 'romeo@localhost/a', type: 'chat' }),
  act('romeo', { do: 'available', priority: 0 }),
  act('juliet', { do: 'message', to: 'romeo@localhost', type: 'normal' }),
];

/** Declares the tests of the example under one runtime.
 *  @param program undefined if the runtime is not installed */
export function testExample(project: string, name: string, program: string | undefined, args: readonly string[]): void {
  const title = `the example under ${name}${program === undefined ? ` (skipped: ${name} is not installed)` : ''}`;
  describe.runIf(program !== undefined || process.env['WAYSTATE_REQUIRE_ALL'])(title, () => {
    async function start(): Promise<string> {
      const command = [...args, 'xmpp-server.ts', '0'];
      const server = spawn(program ?? name, command, { cwd: project, stdio: ['ignore', 'pipe', 'inherit'] });
      onTestFinished(() => void server.kill('SIGKILL'));
      return (await once(createInterface(server.stdout), 'line'))[0];
    }

    test('messages arrive before, between and after the initial presence of two users', async () => {
      const url = await start();
      const [juliet, romeo] = [await logIn(url, 'juliet'), await logIn(url, 'romeo')];
      const talk = async () => {
        await juliet.write('romeo@localhost', 'Romeo!');
        await romeo.write('juliet@localhost', 'Juliet!');
        await Promise.all([romeo.hears('Romeo!'), juliet.hears('Juliet!')]);
      };
      await talk();
      for (const [user, each] of Object.entries({ juliet, romeo })) {
        await each.show();
        await each.hears(`${user}@localhost/a available`);
        await talk();
      }
      await Promise.all([juliet.stop(), romeo.stop()]);
    });

    test("a room's late goodbye reaches a client that has become unavailable, or closed its stream", async () => {
      const url = await start();
      const [juliet, romeo] = [await logIn(url, 'juliet'), await logIn(url, 'romeo')];
      await Promise.all([juliet.show(), romeo.show()]);
      await juliet.show({ to: `${room}/Juliet` });
      await juliet.hears('juliet@localhost/a available', `${room}/Juliet available`);
      await romeo.show({ to: `${room}/Romeo` });
      await romeo.hears('romeo@localhost/a available', `${room}/Juliet available`, `${room}/Romeo available`);
      await juliet.hears(`${room}/Romeo available`);
      await juliet.show({ type: 'unavailable' });
      await juliet.hears('juliet@localhost/a unavailable', `${room}/Juliet unavailable`);
      await romeo.hears(`${room}/Juliet unavailable`);
      await Promise.all([juliet.stop(), romeo.stop()]);
      expect(romeo.heard).toEqual(['romeo@localhost/a unavailable', `${room}/Romeo unavailable`]);
    });

    test('it passes checkServer', async () => {
      const make = webSocketServer(await start(), { password: 'secret', quietMs: 5 });
      const server = async () => withRoundTrips(await make());
      for (const theorem of serverTheoremsWith({ selfPresence: true, room })) {
        const given = serverTheorems.includes(theorem) ? fc.constant(history) : theorem.given;
        const { failure, premises } = await checkServer({ ...theorem, given }, server, { runs: 1, seed: 1 });
        expect([failure, premises > 0], theorem.name).toEqual([undefined, true]);
      }
    });
  });
}
