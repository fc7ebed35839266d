/** `waystate serve` as an operator starts it, on loopback. @module */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

/** A server that runs. */
export interface Serving {
  /** `host:port` by the kind of the port, as the log has them. */
  readonly addresses: Readonly<Record<string, string>>;
  /** What it has logged as going wrong; what it warns of may be new. */
  readonly complaints: readonly string[];
  /** Lets it say goodbye, and waits for its end. */
  stop(): Promise<number | null>;
}

/** Starts a server.
 *  @param main the command's file; that of this checkout unless given
 *  @throws (rejects) with what it has said, when it does not start */
export async function serve(
  options: readonly string[],
  { main = join(import.meta.dirname, '../../src/cli/main.ts'), cwd = import.meta.dirname } = {},
): Promise<Serving> {
  const child = spawn(process.execPath, [main, 'serve', ...options], { cwd, stdio: ['ignore', 'ignore', 'pipe'] });
  const ended = once(child, 'exit') as Promise<[number | null]>;
  const complaints: string[] = [];
  const { promise, resolve, reject } = Promise.withResolvers<Readonly<Record<string, string>>>();
  createInterface(child.stderr)
    .on('line', (line) => {
      const facts = line.startsWith('{') ? (JSON.parse(line) as Readonly<Record<string, string>>) : { level: 'fatal' };
      if (!['debug', 'info', 'warn'].includes(facts['level'] ?? '')) complaints.push(line);
      if (facts['msg'] === 'serving') resolve(facts);
    })
    .on('close', () => reject(new Error(`the server did not start: ${complaints.join('\n')}`)));
  return {
    addresses: await promise,
    complaints,
    async stop() {
      child.kill('SIGTERM');
      return (await ended)[0];
    },
  };
}

/** Starts a server of `localhost` on a data directory.
 *  @param more further options, which override these
 *  @returns where clients connect besides, with TLS from the start */
export async function serveData(
  data: string,
  more: readonly string[] = [],
  main?: string,
): Promise<Serving & { readonly address: string }> {
  const serving = await serve(
    [
      '--data',
      data,
      '--c2s-tls-port',
      '0',
      '--c2s-port',
      'off',
      '--http-port',
      'off',
      '--https-port',
      'off',
      '--inspector-port',
      'off',
      '--open-registration',
      ...more,
    ],
    main === undefined ? {} : { main },
  );
  return { ...serving, address: serving.addresses['c2sTls'] ?? '' };
}
