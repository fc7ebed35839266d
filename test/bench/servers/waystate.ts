/** Waystate itself, as users run it: the command of `npm start`, the built code with the embedded store, in a temporary folder. A profile is of the
 *  sources. @module */
import { execFileSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { KeyAndCertificate } from '../../../src/runtime/tls/certificate.ts';
import type { Recipe } from '../server.ts';

const ROOT = join(import.meta.dirname, '../../..');

/** How to start Waystate. */
export interface WaystateOptions {
  /** Keep accounts in memory instead of SQLite; they then end with the server. */
  readonly memory: boolean;
  /** Where to write CPU profiles; no profile when it is left out. */
  readonly profiles?: string;
  /** For Node. */
  readonly flags?: readonly string[];
  /** Whether it has the inspector and the monitors. A public server has neither, although `localhost` has both. */
  readonly inspector?: boolean;
  readonly name?: string;
  /** Settings beside those of the benchmark. */
  readonly settings?: object;
  /** A checkout; this one when it is left out. */
  readonly root?: string;
}

/** This repository's server. */
export function waystate(options: WaystateOptions): Recipe {
  const { memory, profiles, flags = [], inspector = false, name = 'Waystate', root = ROOT, settings } = options;
  // An older checkout has these scripts in `docs`.
  const scripts = join(root, existsSync(join(root, 'src/build')) ? 'src/build' : 'docs');
  const start = join(scripts, 'start.js');
  // A still older one has none.
  const main = profiles === undefined && existsSync(start) ? start : join(root, 'src/cli/main.ts');
  return {
    name,
    missing: () => (existsSync(main) ? undefined : `${name} has no ${main}`),
    prepare(directory, port, { certificate, archive = false }) {
      const config = join(directory, 'waystate.json');
      writeFileSync(config, JSON.stringify({
        ...configuration(port, directory, memory),
        archive: { accounts: archive, rooms: archive },
        ...(certificate && secured(port, directory, certificate)),
        inspector: { enabled: inspector },
        ...settings,
      }));
      const profiling =
        profiles === undefined ? [] : ['--cpu-prof', '--cpu-prof-interval=500', `--cpu-prof-dir=${profiles}`];
      // Does nothing where it is done; without it `serve` would run the sources.
      if (profiles === undefined) execFileSync(process.execPath, [join(scripts, 'build.ts')], { cwd: root });
      return { argv: [process.execPath, ...flags, ...profiling, main, 'serve', '--config', config] };
    },
  };
}

function secured(port: number, directory: string, { key, cert }: KeyAndCertificate): object {
  const [keyFile, certFile] = [join(directory, 'key.pem'), join(directory, 'cert.pem')];
  writeFileSync(keyFile, key, { mode: 0o600 });
  writeFileSync(certFile, cert);
  return { ports: { c2s: false, c2sTls: port, http: false, https: false }, tls: { keyFile, certFile } };
}

/** The rates are as good as off, like the shapers of the peers: a benchmark measures the server, not
 *  its patience. */
function configuration(port: number, directory: string, memory: boolean): object {
  return {
    domain: 'localhost',
    host: '127.0.0.1',
    ports: { c2s: port, c2sTls: false, http: false, https: false },
    ...(memory ? { memory } : { data: join(directory, 'data') }),
    openRegistration: true,
    insecurePlain: true,
    limits: { stanzasPerSecond: 1_000_000, bytesPerSecond: 1_000_000_000, maxConnectionsPerAddress: 50_000 },
    logLevel: 'warn',
  };
}
