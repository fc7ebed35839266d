/** A NATS server of one's own, from Debian's package. @module */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { freeNetwork, freePort } from '../../../support/free-port.ts';

const program = [...(process.env['PATH'] ?? '').split(delimiter), '/usr/sbin']
  .map((folder) => join(folder, 'nats-server'))
  .find((path) => existsSync(path));
export const isInstalled = program !== undefined;

export class Nats {
  readonly host: string;
  /** The server's port, once it has started. Nobody takes it during a restart. */
  port = -1;
  #process: ChildProcess | undefined;
  readonly #abort = (): void => void this.#process?.kill('SIGKILL');

  constructor(host = `${freeNetwork()}.1`) {
    this.host = host;
  }

  get url(): string {
    return `nats://${this.host}:${this.port}`;
  }

  async start(...options: readonly string[]): Promise<void> {
    if (program === undefined) throw new Error('NATS is not installed: apt-get install nats-server');
    if (this.port === -1) this.port = await freePort();
    const child = spawn(program, ['--addr', this.host, '--port', String(this.port), ...options], {
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    this.#process = child;
    process.on('exit', this.#abort);
    let log = '';
    await new Promise<void>((resolve, reject) => {
      child.stderr
        .setEncoding('utf8')
        .on('data', (text: string) => (log = log.slice(-2000) + text).includes('Server is ready') && resolve());
      child.on('error', reject).on('close', () => reject(new Error(`NATS has not started: ${log}`)));
    });
  }

  /** Makes the server read its configuration file again. */
  reload(): void {
    this.#process?.kill('SIGHUP');
  }

  async stop(): Promise<void> {
    const child = this.#process;
    this.#process = undefined;
    process.off('exit', this.#abort);
    if (child?.kill('SIGKILL')) await once(child, 'close');
  }
}
