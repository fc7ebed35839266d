/** The first program of docs/guides/embed-server.md, in an empty strict TypeScript project with the installed package,
 *  beside `waystate serve` of the same package. @module */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import ts from 'typescript';
import { expect, onTestFinished, test } from 'vitest';
import { codeBlocks } from '../docs/pages.ts';
import { Connection } from '../../support/world/connection.ts';
import { Project } from './installed.ts';

/** The only change to either server: tests can't have the usual ports. */
const ports = JSON.stringify({ c2s: 0, c2sTls: 0, http: 0, https: 0 });

/** Everything that a server announces to a client: its stream features, and what service discovery finds. */
async function announced(address: string): Promise<Record<string, string>> {
  const [stranger, client] = [await Connection.open(address, 'tls'), await Connection.open(address, 'tls')];
  const found: Record<string, string> = { stranger: String(await stranger.openStream()) };
  await stranger.ask(
    `<auth xmlns="urn:ietf:params:xml:ns:xmpp-sasl" mechanism="PLAIN">${btoa('\0juliet\0a secret')}</auth>`,
  );
  found['user'] = String(await stranger.openStream());
  await client.logIn('juliet', 'a secret', 'balcony');
  const ask = async (to: string, what: string) => {
    client.send(`<iq id="d" type="get" to="${to}"><query xmlns="http://jabber.org/protocol/disco#${what}"/></iq>`);
    for (;;) {
      const answer = await client.element();
      if (answer.name === 'iq') return answer.getChild('query');
    }
  };
  const services = (await ask('localhost', 'items'))?.getChildren('item').map(({ attrs }) => attrs['jid'] ?? '') ?? [];
  for (const to of ['localhost', 'juliet@localhost', ...services]) found[to] = String(await ask(to, 'info'));
  for (const each of [stranger, client]) each.drop();
  return found;
}

/** Runs a server until the test ends it, and finds its port for direct TLS in its log. */
async function run(project: Project, ...args: readonly string[]) {
  const child = spawn(process.execPath, args, { cwd: project.folder, stdio: ['ignore', 'pipe', 'pipe'] });
  onTestFinished(() => void child.kill('SIGKILL'));
  const [ended, printed] = [once(child, 'close'), once(createInterface(child.stdout), 'line')];
  const lines: string[] = [];
  for await (const line of createInterface(child.stderr)) {
    lines.push(line);
    if (!line.includes('"serving"')) continue;
    child.stderr.resume();
    const address = String(JSON.parse(line).c2sTls);
    return { address, printed: String(await printed), stop: () => (child.kill('SIGINT'), ended) };
  }
  throw new Error(`the server has not started: ${lines.join('\n')}`);
}

test("the guide's server compiles, announces what waystate serve does, and ends by itself", async () => {
  const project = new Project(['@types/node', 'undici-types']);
  onTestFinished(() => project.remove());
  const { code = '' } = codeBlocks.find(({ page }) => page === 'docs/guides/embed-server.md') ?? {};
  const file = project.write('server.ts', code.replace('createServer({ ', `createServer({ ports: ${ports}, `));
  const program = ts.createProgram([file], {
    strict: true,
    exactOptionalPropertyTypes: true,
    types: ['node'],
    typeRoots: [join(project.folder, 'node_modules/@types')],
    module: ts.ModuleKind.NodeNext,
    target: ts.ScriptTarget.ES2024,
    noEmit: true,
    // The declarations themselves are checked in package.long.test.ts.
    skipLibCheck: true,
  });
  expect(ts.getPreEmitDiagnostics(program).map(({ messageText }) => messageText)).toEqual([]);

  const embedded = await run(project, 'server.ts');
  expect(embedded.printed).toMatch(/^Clients connect to 127\.0\.0\.1:\d+\. The welcome was stored\.$/);
  const ofProgram = await announced(embedded.address);
  expect(await embedded.stop()).toEqual([0, null]);

  // It takes over the program's data directory, and so Juliet's account.
  project.write('waystate.json', `{ "ports": ${ports} }`);
  const served = await run(project, 'node_modules/waystate/dist/src/cli/main.js', 'serve', '--config', 'waystate.json');
  expect(ofProgram).toEqual(await announced(served.address));
  await served.stop();
  expect(Object.keys(ofProgram)).toEqual(expect.arrayContaining(['rooms.localhost', 'upload.localhost']));
  for (const feature of ['urn:xmpp:mam:2', 'urn:xmpp:push:0', 'type="pep"'])
    expect(ofProgram['juliet@localhost']).toContain(feature);
}, 120_000);
