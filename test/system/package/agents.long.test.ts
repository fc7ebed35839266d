/** docs/examples/agent-*.ts, against the installed package: a client writes to each, and has its answer.
 *  docs/guides/extensions.md. @module */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { client, xml } from '@xmpp/client';
import type { Element } from 'ltx';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { serve } from '../../stored/serving.ts';
import { Visitor } from '../../stored/visitor.ts';
import { installedBy } from '../docs/installs.ts';
import { Project } from './installed.ts';
import '../clients/programs/native-scram.ts';

let project: Project;
const children: ChildProcess[] = [];
beforeAll(() => {
  project = new Project(installedBy('docs/guides/extensions.md'), { isHoisted: false });
  cpSync(join(import.meta.dirname, '../../../docs/examples'), join(project.folder, 'examples'), { recursive: true });
});
afterEach(() => children.splice(0).forEach((child) => child.kill()));
afterAll(() => project.remove());

async function run(name: string, args: readonly string[], env: Readonly<Record<string, string>> = {}): Promise<string> {
  const child = spawn(process.execPath, [name, ...args], {
    cwd: project.folder,
    stdio: ['ignore', 'pipe', 'inherit'],
    env: { ...process.env, ...env },
  });
  children.push(child);
  const [line] = (await once(createInterface(child.stdout), 'line')) as [string];
  return line;
}

/** What a client hears that adds an agent as a contact and asks it something. */
async function ask(port: string, agent: string): Promise<readonly string[]> {
  const juliet = client({
    service: `xmpp://127.0.0.1:${port}`,
    domain: 'localhost',
    username: 'juliet',
    password: 'secret',
  });
  juliet.reconnect.stop();
  juliet.on('error', () => {});
  const heard: string[] = [];
  juliet.on(
    'stanza',
    ({ name, attrs, ...rest }: Element) =>
      void (
        attrs.from?.startsWith(agent)
        && heard.push(
          `${name} ${attrs.type ?? ''}${name === 'message' ? `: ${(rest.children[0] as Element).getText()}` : ''}`,
        )
      ),
  );
  await juliet.start();
  await juliet.send(xml('presence'));
  await juliet.send(xml('presence', { to: agent, type: 'subscribe' }));
  await expect.poll(() => heard.length).toBe(1);
  await juliet.send(xml('message', { to: agent, type: 'chat' }, xml('body', {}, 'how many words')));
  await expect.poll(() => heard.length).toBe(2);
  await juliet.stop();
  return heard;
}

test('an agent as an extension is online, and answers', async () => {
  const [, port = ''] = /port (\d+)/.exec(await run('examples/agent-extension.ts', ['0'])) ?? [];
  expect(await ask(port, 'agent.localhost')).toEqual(['presence ', 'message chat: 3 words, as far as I can see.']);
});

test('an agent as a component is online, and answers (XEP-0114)', async () => {
  project.write(
    'waystate.json',
    JSON.stringify({
      domain: 'localhost',
      memory: true,
      openRegistration: true,
      components: [{ domain: 'agent.localhost', secret: 'of the agent' }],
      ports: { c2s: false, c2sTls: 0, http: false, https: false, s2s: false, s2sTls: false, component: 0 },
      inspector: { enabled: false },
    }),
  );
  const server = await serve(['--config', 'waystate.json'], { cwd: project.folder });
  try {
    const { component = '', c2sTls = '' } = server.addresses;
    await run('examples/agent-component.ts', ['agent.localhost', component], { SECRET: 'of the agent' });
    await Visitor.register(c2sTls, 'juliet', 'secret');
    const juliet = await Visitor.logIn(c2sTls, 'juliet', 'secret');
    juliet.send('<presence/><presence to="agent.localhost" type="subscribe"/>');
    const { attrs } = await juliet.until(
      (stanza) => stanza.is('presence') && stanza.attrs.from === 'agent.localhost' && stanza.attrs.type === undefined,
    );
    expect(attrs.to).toMatch(/^juliet@localhost/);
    juliet.send('<message to="agent.localhost" type="chat"><body>how many words</body></message>');
    const answer = await juliet.until((stanza) => stanza.is('message'));
    expect([answer.attrs.from, answer.getChildText('body')]).toEqual([
      'agent.localhost',
      '3 words, as far as I can see.',
    ]);
  } finally {
    await server.stop();
  }
});
