/** A throw-away ejabberd as the benchmark's peer: on loopback, limits off, no epmd, with a PostgreSQL of its own. Runs
 *  as its own user when root runs the benchmark. @module */
import { spawnSync } from 'node:child_process';
import { chmodSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { freePort } from '../../support/free-port.ts';
import { Cluster, isInstalled as hasPostgres, password } from '../../src/stores/postgres/cluster.ts';
import { withDescendants } from '../load/process.ts';
import { installed, start } from '../server.ts';
import type { Ensemble, Pin, Recipe } from '../server.ts';

const USER = 'ejabberd';
/** Without it ejabberd starts, and never listens. */
const DRIVER = '/usr/lib/erlang/lib/p1_pgsql-*';
const SCHEMA = '/usr/share/ejabberd/sql/pg.sql';

/** ejabberd, as packaged by Debian. PostgreSQL shares its core, and its CPU time counts as that of the server. */
export function ejabberd(): Ensemble {
  // With PostgreSQL's own settings: it waits for the disk.
  const postgres = new Cluster([]);
  const recipe = recipeWith(postgres);
  let database: number | undefined;
  return {
    name: recipe.name,
    missing: () => recipe.missing(),
    async start(directory, pin, terms) {
      database ??= await create(postgres, pin);
      const running = await start(recipe, directory, pin, terms);
      return { ...running, pid: [running.pid, database], port: [running.port] };
    },
    dispose: () => postgres.dispose(),
  };
}

/** @returns the first process of PostgreSQL, whose children inherit its core */
async function create(postgres: Cluster, pin: Pin): Promise<number> {
  await postgres.create();
  await postgres.tool('psql', '--dbname=waystate', '--command=SET ROLE waystate', `--file=${SCHEMA}`);
  const pid = parseInt(readFileSync(join(postgres.directory, 'data/postmaster.pid'), 'utf8'));
  const core = pin('server').at(-1);
  if (core !== undefined) for (const each of withDescendants(pid)) spawnSync('taskset', ['-pc', core, String(each)]);
  return pid;
}

const recipeWith = (postgres: Cluster): Recipe => ({
  name: 'ejabberd',
  missing: () => (installed('ejabberdctl') && hasPostgres && globSync(DRIVER).length > 0
    ? undefined
    : 'ejabberd or its database is not installed (Debian: apt-get install ejabberd erlang-p1-pgsql postgresql)'),
  async prepare(directory, port, { certificate, archive = false }) {
    const file = (name: string): string => join(directory, name);
    mkdirSync(file('db'), { recursive: true });
    mkdirSync(file('log'), { recursive: true });
    if (certificate !== undefined) writeFileSync(file('certificate.pem'), certificate.key + certificate.cert, { mode: 0o600 });
    const settings = configuration(port, archive, certificate && file('certificate.pem'));
    writeFileSync(file('ejabberd.yml'), storage(postgres) + settings);
    writeFileSync(file('ejabberdctl.cfg'), control(directory, await freePort()));
    writeFileSync(file('inetrc'), '');
    const options = ['--config-dir', directory, '--ctl-config', file('ejabberdctl.cfg'), '--config', file('ejabberd.yml'), '--spool', file('db'), '--logs', file('log'), 'foreground'];
    return { argv: [...asUser(directory), 'ejabberdctl', ...options], env: { HOME: directory }, pidFile: file('pid') };
  },
});

/** ejabberdctl's own change of user lowers the limit on open files; setpriv leaves it. */
function asUser(directory: string): string[] {
  if (process.getuid?.() !== 0) return [];
  chmodSync(dirname(directory), 0o755);
  chmodSync(directory, 0o755);
  spawnSync('chown', ['-R', USER, directory]);
  return ['setpriv', '--reuid', USER, '--regid', USER, '--init-groups'];
}

const control = (directory: string, distributionPort: number): string => `
EJABBERD_PID_PATH=${directory}/pid
EJABBERD_CONFIG_PATH=${directory}/ejabberd.yml
ERLANG_NODE=peerbench@localhost
ERL_DIST_PORT=${distributionPort}
INET_DIST_INTERFACE=127.0.0.1
`;

const storage = ({ host, port }: Cluster): string => `
default_db: sql
auth_method: sql
sql_type: pgsql
sql_server: "${host}"
sql_port: ${port}
sql_database: waystate
sql_username: waystate
sql_password: ${JSON.stringify(password)}`;

// The backlog of 5 that is the default loses connections when 50 arrive at once.
// The caches hold all sessions of the realistic scenario.
const configuration = (port: number, archive: boolean, certificate?: string): string => `
hosts: [localhost]${certificate === undefined ? '' : `\ncertfiles: [${JSON.stringify(certificate)}]`}
loglevel: warning
cache_size: 20000
auth_password_format: scram
listen:
  - port: ${port}
    ip: "127.0.0.1"
    module: ejabberd_c2s
    backlog: 4096
    max_stanza_size: 262144
    shaper: none
    access: all
    ${certificate === undefined ? 'starttls: false' : 'tls: true'}
disable_sasl_mechanisms: ["digest-md5", "X-OAUTH2"]
access_rules:
  local: { allow: all }
shaper_rules:
  max_user_sessions: infinity
  max_user_offline_messages: infinity
registration_timeout: infinity
modules:
  mod_adhoc: {}
  mod_blocking: {}
  mod_caps: {}
  mod_carboncopy: {}
  mod_client_state: {}
  mod_disco: {}
  mod_last: {}${archive ? '\n  mod_mam: { default: always }' : ''}
  mod_muc: { host: "rooms.localhost", access: [{ allow: all }], access_create: local, default_room_options: { mam: ${archive} } }
  mod_offline: { access_max_user_messages: max_user_offline_messages }
  mod_ping: {}
  mod_privacy: {}
  mod_private: {}
  mod_pubsub: { plugins: [flat, pep] }
  mod_register: { ip_access: all, access: all }
  mod_roster: { versioning: true }
  mod_stream_mgmt: { resend_on_timeout: if_offline }
  mod_vcard: { search: false }
  mod_vcard_xupdate: {}
  mod_version: {}
`;
