/** The common libraries, each on every transport that it has. @module */
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { installed } from '../../../bench/server.ts';
import { newestSlixmpp, referenceProgram, strophe } from '../claims.ts';
import { startClient } from '../client.ts';
import type { Client } from '../client.ts';
import type { Services, TestServer } from '../server.ts';
import { compiled } from './compiled.ts';

export interface Library {
  readonly name: string;
  readonly command: readonly string[];
  readonly transports: readonly (keyof Services)[];
  readonly env?: Readonly<Record<string, string>>;
  /** Switches XEP-0198 on, where that is a plugin. */
  readonly acknowledges?: true;
  readonly onlySends?: true;
  /** Makes the program that `command` names. */
  readonly build?: () => Promise<void>;
  /** What is missing here, so that nothing can be tested. */
  readonly lacks?: string | undefined;
}

const programAt = (path: string): string => fileURLToPath(new URL(`../programs/${path}`, import.meta.url));

/** The folders into which `.ci/run` installs slixmpp, xmpppy, and the jars of ../programs/smack/pom.xml. */
const { WAYSTATE_SLIXMPP: packages, WAYSTATE_PYTHON_PACKAGES: others = '', WAYSTATE_SMACK: jars } = process.env;

const python = {
  command: newestSlixmpp,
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
  { name: 'slixmpp 1.18', ...python, transports: ['starttls', 'tls'] },
  { name: 'slixmpp 1.18 with `xep_0198`', ...python, transports: ['starttls'], acknowledges: true },
  { name: '`@xmpp/client` 0.14', command: referenceProgram, transports: ['starttls', 'tls', 'ws', 'wss'] },
  { name: 'StanzaJS 12', command: [process.execPath, programAt('stanza.ts')], transports: ['wss', 'ws', 'bosh'] },
  smack,
  { name: 'Strophe.js 5', command: strophe, transports: ['wss', 'ws', 'bosh'] },
  {
    name: 'xmpppy 0.7',
    command: ['python3', programAt('xmpppy_client.py')],
    transports: ['starttls'],
    env: { PYTHONPATH: others },
    lacks: existsSync(`${others}/xmpp`) ? undefined : 'xmpppy (WAYSTATE_PYTHON_PACKAGES)',
  },
  {
    name: 'sendxmpp 1.24',
    command: [process.execPath, programAt('sendxmpp.ts')],
    transports: ['starttls'],
    onlySends: true,
    lacks: installed('sendxmpp') ? undefined : 'sendxmpp',
  },
  { name: 'gloox 1.0', ...compiled(programAt('gloox.cpp'), ['gloox', 'Qt5Core']), transports: ['starttls'] },
  {
    name: 'QXmpp 1.4',
    ...compiled(programAt('qxmpp.cpp'), ['qxmpp', 'Qt5Network', 'Qt5Xml']),
    transports: ['starttls'],
  },
];

/** Starts a library's program. Many start at once, so it gets more time than usual. */
export const startLibrary = ({ command, env }: Library, { trust }: Pick<TestServer, 'trust'>): Client =>
  startClient(command, { ...trust, ...env }, 90_000);
