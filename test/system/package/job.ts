/** What an installed package is for, done by the `waystate` command as an operator does it: two servers with accounts,
 *  and clients that log in and write to each other. The clients are of this checkout. @module */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { readLog, type Facts } from '../../src/cli/server-process.ts';
import { referenceProgram } from '../clients/claims.ts';
import { startClient } from '../clients/client.ts';
import type { Client } from '../clients/client.ts';
import { createAuthority } from '../peers/authority.ts';
import type { Authority } from '../peers/authority.ts';

/** An installed command. */
export interface Command {
  /** Its words. */
  readonly words: readonly string[];
  /** Where what it makes may be; it is found there, too. */
  readonly folder: string;
  /** The Node that `#!/usr/bin/env node` finds. */
  readonly node: string;
}

/** What came of the job; each message as it was seen. */
export interface Done {
  readonly mechanism: string;
  /** Of whom a message comes back that the store has refused. */
  readonly refused: string | undefined;
  /** Whether the message that was stored after it comes with its time. */
  readonly isStampedLate: boolean;
  /** Whether the one that found its addressee at hand does. */
  readonly isStampedLive: boolean;
  /** Who wrote from the other server. */
  readonly far: string | undefined;
  /** With what each server has ended, and what it complained of. */
  readonly ends: readonly (readonly [code: number | null, ...complaints: string[]])[];
}

const password = 'art thou not Romeo';
/** Statements that make the store refuse one message, as a damaged file or a full disk does. */
const refusal = ['offline', 'archive']
  .map(
    (table) =>
      `CREATE TRIGGER refusal_${table} BEFORE INSERT ON ${table} WHEN `
      + `new.xml LIKE '%refuse me%' BEGIN SELECT RAISE(FAIL, 'refused'); END;`,
  )
  .join('\n');

/** Does the job.
 *  @throws Error of what has not come to pass */
export async function doJob(command: Command): Promise<Done> {
  const authority = await createAuthority();
  writeFileSync(join(command.folder, 'authority.pem'), authority.cert);
  const started: Domain[] = [];
  const clients: Client[] = [];
  const logIn = async ({ name, c2s }: Domain, username: string): Promise<Client & { readonly mechanism: string }> => {
    const client = startClient(referenceProgram, { NODE_EXTRA_CA_CERTS: join(command.folder, 'authority.pem') });
    clients.push(client);
    // With STARTTLS, under the name of the domain.
    const { mechanism } = await client.connect({
      service: `xmpp://${c2s}`,
      domain: name,
      username,
      password,
      resource: 'here',
    });
    return { ...client, mechanism };
  };
  try {
    const mantua = await Domain.start(command, 'mantua.test', authority, {});
    started.push(mantua);
    const verona = await Domain.start(command, 'verona.test', authority, { 'mantua.test': mantua.s2s });
    started.push(verona);
    await Promise.all([verona.addAccount('juliet'), verona.addAccount('romeo'), mantua.addAccount('benvolio')]);
    const [juliet, benvolio] = await Promise.all([logIn(verona, 'juliet'), logIn(mantua, 'benvolio')]);

    verona.change(refusal);
    await juliet.message('romeo@verona.test', 'refuse me');
    const refused = await juliet.see({ kind: 'message' });
    await juliet.message('romeo@verona.test', 'stored');
    const romeo = await logIn(verona, 'romeo');
    await romeo.presence();
    const late = await romeo.see({ kind: 'message' });
    await juliet.message('romeo@verona.test', 'live');
    const live = await romeo.see({ kind: 'message', body: 'live' });
    await juliet.message('benvolio@mantua.test', 'far');
    const far = await benvolio.see({ kind: 'message', body: 'far' });
    return {
      mechanism: juliet.mechanism,
      refused: refused.from,
      far: far.from?.replace(/(\/here)\/.*/s, '$1'), // the rest of the resourcepart is the server's (XEP-0386 §3.2.1)
      isStampedLate: late.body === 'stored' && late.delay !== undefined,
      isStampedLive: live.delay !== undefined,
      ends: await Promise.all([verona, mantua].map((domain) => domain.stop())),
    };
  } finally {
    await Promise.all([...clients.map((client) => client.end()), ...started.map((domain) => domain.stop())]);
  }
}

/** What comes of it when all is well. */
export const wellDone: Done = {
  mechanism: 'SCRAM-SHA-1',
  refused: 'romeo@verona.test',
  isStampedLate: true,
  isStampedLive: false,
  far: 'juliet@verona.test/here',
  ends: [[0, 'the store failed', 'the store failed'], [0]],
};

/** A server of a domain, as the command has started it. */
class Domain {
  readonly name: string;
  readonly c2s: string;
  readonly s2s: string;
  readonly addAccount: (name: string) => Promise<void>;
  readonly stop: () => Promise<[number | null, ...string[]]>;
  readonly #directory: string;

  private constructor(
    name: string,
    directory: string,
    { c2s = '', s2s = '' }: Facts,
    does: Pick<Domain, 'addAccount' | 'stop'>,
  ) {
    this.name = name;
    this.c2s = c2s;
    this.s2s = s2s;
    this.#directory = directory;
    this.addAccount = does.addAccount;
    this.stop = does.stop;
  }

  /** With a certificate by which alone others believe it. */
  static async start(
    { words: [program = '', ...words], folder, node }: Command,
    name: string,
    authority: Authority,
    targets: Readonly<Record<string, string>>,
  ): Promise<Domain> {
    const directory = join(folder, name);
    mkdirSync(directory);
    const { key, cert } = await authority.issue([name, `rooms.${name}`]);
    writeFileSync(join(directory, 'key.pem'), key);
    writeFileSync(join(directory, 'cert.pem'), cert);
    writeFileSync(
      join(directory, 'waystate.json'),
      JSON.stringify({
        domain: name,
        host: '127.0.0.1',
        data: 'data',
        tls: { keyFile: 'key.pem', certFile: 'cert.pem' },
        ports: { c2s: 0, c2sTls: false, http: false, https: false, s2s: 0, s2sTls: false },
        s2s: { ca: '../authority.pem', dialback: false, targets },
      }),
    );
    const env = { ...process.env, PATH: [dirname(node), process.env['PATH']].join(delimiter) };
    const run = (...args: readonly string[]) =>
      spawn(program, [...words, ...args, '--config', join(directory, 'waystate.json')], {
        cwd: folder,
        env,
        stdio: ['pipe', 'ignore', 'pipe'],
      });

    const server = run('serve');
    const ended = once(server, 'exit') as Promise<[number | null]>;
    const { log, addresses } = readLog(server.stderr);
    return new Domain(name, directory, await addresses, {
      async addAccount(username) {
        const adding = run('account', 'add', `${username}@${name}`, '--password-stdin');
        adding.stdin.end(password);
        const [code] = (await once(adding, 'exit')) as [number | null];
        if (code !== 0) throw new Error(`no account for ${username}: ${code}`);
      },
      async stop() {
        server.kill('SIGTERM');
        const [code] = await ended;
        return [code, ...log.filter(({ level }) => level !== 'info').map(({ msg, line }) => msg ?? line ?? '')];
      },
    });
  }

  /** Changes the store's file behind the server's back. */
  change(sql: string): void {
    const database = new DatabaseSync(join(this.#directory, 'data', 'waystate.db'), { timeout: 5_000 });
    database.exec(sql);
    database.close();
  }
}
