/** The common libraries, each on every transport that it has. @module */
import { fileURLToPath } from 'node:url';
import { referenceProgram, slixmpp } from './claims.ts';
import { startClient } from './client.ts';
import type { Client } from './client.ts';
import type { Services, TestServer } from './server.ts';

export interface Library {
  readonly name: string;
  readonly command: readonly string[];
  readonly transports: readonly (keyof Services)[];
  readonly env?: Readonly<Record<string, string>>;
  /** Switches XEP-0198 on, where that is a plugin. */
  readonly acknowledges?: true;
  /** What is missing here, so that nothing can be tested. */
  readonly lacks?: string | undefined;
}

const programAt = (path: string): string => fileURLToPath(new URL(`programs/${path}`, import.meta.url));

/** The folders into which `.ci/run` installs slixmpp, and the jars of programs/smack/pom.xml. */
const { WAYSTATE_SLIXMPP: packages, WAYSTATE_SMACK: jars } = process.env;

const python = {
  command: slixmpp,
  env: { PYTHONPATH: packages ?? '' },
  lacks: packages === undefined ? 'slixmpp from PyPI (WAYSTATE_SLIXMPP)' : undefined,
};

/** A short program gains nothing from the optimizing compiler or a parallel collector. */
const java = ['java', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'];

export const smack: Library = {
  name: 'Smack 4.4',
  command: [...java, '-cp', `${jars}/*`, programAt('smack/SmackClient.java')],
  transports: ['starttls', 'bosh'],
  lacks: jars === undefined ? 'Smack (WAYSTATE_SMACK)' : undefined,
};

export const libraries: readonly Library[] = [
  { name: 'slixmpp 1.17', ...python, transports: ['starttls', 'tls'] },
  { name: 'slixmpp 1.17 with `xep_0198`', ...python, transports: ['starttls'], acknowledges: true },
  { name: '`@xmpp/client` 0.14', command: referenceProgram, transports: ['starttls', 'tls', 'ws', 'wss'] },
  { name: 'StanzaJS 12', command: [process.execPath, programAt('stanza.ts')], transports: ['wss', 'ws', 'bosh'] },
  smack,
];

/** Starts a library's program. Many start at once, so it gets more time than usual. */
export const startLibrary = ({ command, env }: Library, { trust }: TestServer): Client =>
  startClient(command, { ...trust, ...env }, 90_000);
