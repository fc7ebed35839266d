/** `waystate serve` as an operator starts it, on loopback. @module */
import { main as ownMain, spawnServer, type Facts } from '../src/cli/server-process.ts';

/** A server that runs. */
export interface Serving {
  /** `host:port` by the kind of the port, as the log has them. */
  readonly addresses: Readonly<Record<string, string>>;
  /** What it has logged as going wrong; what it warns of may be new. */
  readonly complaints: readonly string[];
  /** The standard output so far. */
  readonly output: () => string;
  /** Lets it say goodbye, and waits for its end. */
  stop(): Promise<number | null>;
}

/** Starts a server.
 *  @param main the command's file; that of this checkout unless given
 *  @throws (rejects) with what it has said, when it does not start */
export async function serve(
  options: readonly string[],
  { main = ownMain, cwd = import.meta.dirname } = {},
): Promise<Serving> {
  const complaints: string[] = [];
  const onLog = (facts: Facts): void => {
    if (!['debug', 'info', 'warn'].includes(facts['level'] ?? '')) complaints.push(JSON.stringify(facts));
  };
  const server = spawnServer(options, { program: main, cwd, onLog });
  return { addresses: await server.addresses, complaints, output: server.output, stop: () => server.stop() };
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
