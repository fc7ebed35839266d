/** Starts a server of the hub's benchmarks (server.ts), and gives it orders. @module */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';

export async function start(...args: string[]) {
  const child = fork(join(import.meta.dirname, 'server.ts'), args, { execArgv: ['--expose-gc'] });
  child.on('exit', (code) => code === 0 || process.exit(1));
  const answer = async () => (await once(child, 'message'))[0] as { port: number; cpu: number; heap: number };
  const { port } = await answer();
  return { port, ask: (order: string) => (child.send(order), answer()), stop: () => child.disconnect() };
}
