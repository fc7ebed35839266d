/** A PostgreSQL that nodes reach over TCP, and whose address can pass to a synchronous standby. @module */
import { execFile } from 'node:child_process';
import { chownSync, mkdtempSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Cluster, password } from '../../src/stores/postgres/cluster.ts';
import { until } from './until.ts';

export class Database {
  primary: Cluster;
  readonly url: string;
  /** That of a second domain. */
  readonly siblingUrl: string;
  readonly #hasSibling: boolean;
  readonly #settings: readonly string[];
  readonly #all: Cluster[];

  constructor(host: string, hasSibling = false) {
    this.#hasSibling = hasSibling;
    this.#settings = ['fsync=off', 'shared_buffers=16MB', `listen_addresses=${host}`];
    this.primary = new Cluster(this.#settings);
    this.#all = [this.primary];
    this.url =
      `postgres://waystate:${encodeURIComponent(password)}@` + `${host}:${this.primary.port}/waystate?sslmode=disable`;
    this.siblingUrl = this.url.replace('/waystate?', '/sibling?');
  }

  async create(): Promise<void> {
    await this.primary.create();
    if (this.#hasSibling) await this.primary.sql('CREATE DATABASE sibling OWNER waystate');
    this.primary.file(
      'data/pg_hba.conf',
      'local all,replication all trust\nhost waystate,sibling waystate all scram-sha-256\n',
    );
    await this.primary.sql('SELECT pg_reload_conf()');
  }

  /** Makes a standby, lets the primary crash once each commit waits for that, and promotes it. */
  async failOver(): Promise<void> {
    const { primary } = this;
    const standby = await this.#copy();
    // It counts as started when it takes writes.
    await Promise.all([
      standby.start('listen_addresses='),
      (async () => {
        await this.#untilStandbyIs('async');
        await primary.sql("ALTER SYSTEM SET synchronous_standby_names = '*'");
        await primary.sql('SELECT pg_reload_conf()');
        await this.#untilStandbyIs('sync');
        // Behind this commit the standby has all that was confirmed without it, too.
        await primary.sql('CHECKPOINT');
        await primary.sql("COMMENT ON DATABASE waystate IS 'replicated'");
        await primary.dispose();
        this.#all.shift();
        await standby.sql('SELECT pg_promote(false)');
      })(),
    ]);
    await standby.stop();
    await standby.start();
    this.primary = standby;
  }

  async dispose(): Promise<void> {
    for (const each of this.#all.splice(0)) await each.dispose();
  }

  async #copy(): Promise<Cluster> {
    const { directory, port } = this.primary;
    const { uid, gid } = statSync(directory);
    const standby = new Cluster(this.#settings);
    this.#all.push(standby);
    standby.directory = mkdtempSync(join(tmpdir(), 'waystate-standby-'));
    chownSync(standby.directory, uid, gid);
    const options = [
      '-h',
      directory,
      '-p',
      String(port),
      '-U',
      'admin',
      '-D',
      'data',
      '--write-recovery-conf',
      '--checkpoint=fast',
      '--no-sync',
    ];
    await promisify(execFile)('pg_basebackup', options, { uid, gid, cwd: standby.directory });
    return standby;
  }

  #untilStandbyIs(state: string): Promise<void> {
    const query =
      `SELECT FROM pg_stat_replication WHERE state = 'streaming' AND `
      + `sync_state = '${state}' AND application_name <> 'pg_basebackup'`;
    return until(async () => ((await this.primary.sql(query)).length > 0 ? [] : [`the standby is not ${state}`]), 100);
  }
}
