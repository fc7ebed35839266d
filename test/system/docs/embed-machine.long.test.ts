/** The recipes of docs/guides/embed-machine.md on deployments and on XState, run as they are printed. Not here: its
 *  example servers (test/system/examples). @module */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { SimulatedClock, createActor } from 'xstate';
import { routeMachine } from '../../../machines/index.ts';
import { temporaryFolder } from '../../src/embedded/embedded.ts';
import { codeBlocks, root } from './pages.ts';

const blockWith = (text: string): string =>
  codeBlocks.find(({ page, code }) => page.endsWith('/embed-machine.md') && code.includes(text))?.code
  ?? expect.fail(`The guide has no block with ${text}.`);

function run(code: string) {
  const options = ['--conditions=waystate-source', '--input-type=module-typescript', '--eval', code];
  const child = spawn(process.execPath, options, { cwd: root });
  onTestFinished(() => void child.kill('SIGKILL'));
  let output = '';
  child.stdout.on('data', (text) => (output += text));
  const ended = once(child, 'close').then(([exitCode]) => ({ exitCode, output }));
  return { child, ended, started: once(child.stdout, 'data') };
}

test('the older of two processes returns a new message and exits, and the newer one stops at SIGTERM', async () => {
  const file = JSON.stringify(join(temporaryFolder(), 'messages.sqlite'));
  const code = `${blockWith('onReplaced').replace("'messages.sqlite'", file)}
    process.stdin.on('data', () => accounts.send('juliet', { type: 'message.accepted', message: 'Hi', from: 'romeo' }));
    console.log('started');`;
  const older = run(code);
  await older.started;
  const newer = run(code);
  await newer.started;
  older.child.stdin.write('\n');
  expect(await older.ended).toEqual({ exitCode: 0, output: expect.stringContaining("type: 'return'") });
  newer.child.kill('SIGTERM');
  expect(await newer.ended).toEqual({ exitCode: 0, output: 'started\n' });
});

test('a login that was saved while it drained closes inside the restored machine', async () => {
  const { exitCode, output } = await run(blockWith('fromResource')).ended;
  expect([exitCode, output.trim().split('\n').slice(-3)]).toEqual([0, ['speakForRoom', 'closeRoute', 'offline']]);
});

test('a bare route waits for no room, and never closes once it is restored', () => {
  const clock = new SimulatedClock();
  const route = createActor(routeMachine, { clock }).start();
  route.send({ type: 'answer.owed' });
  route.send({ type: 'drain.begun' });
  const restored = createActor(routeMachine, { clock, snapshot: route.getPersistedSnapshot() }).start();
  clock.increment(0);
  expect(route.getSnapshot().value).toBe('closed');
  clock.increment(3_600_000);
  expect(restored.getSnapshot().value).toBe('draining');
});
