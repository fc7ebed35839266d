/** Gajim on a desktop of its own: the settings that it starts with, and the history that it keeps. @module */
import { cp, mkdir, writeFile } from 'node:fs/promises';
import { createConnection } from 'node:net';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { inDatabase, network, openDesktop, writeNetwork } from './desktop.ts';
import type { Desktop } from './desktop.ts';
import type { Place } from './server.ts';

/** How a program on a desktop gets in, as Romeo. */
export interface Entrance {
  /** Where it finds the server, with STARTTLS. */
  readonly port: number;
  readonly password: string;
  /** The certificate that it trusts. */
  readonly certificate: string;
}

/** Starts Gajim. */
export function openGajim(entrance: Entrance): Promise<Desktop> {
  return openDesktop(command, (home) => furnish(home, entrance, 'localhost', ['romeo'], {}));
}

/** Starts Gajim with a plug-in that obeys, and with OMEMO.
 *  @param place where it finds the server: it reads addresses from files of its own
 *  @param names the accounts that it has */
export function openObedientGajim(entrance: Entrance, place: Place, names: readonly string[]): Promise<Desktop> {
  return openDesktop(
    command,
    async (home) => {
      await furnish(home, entrance, place.domain, names, { omemo: { active: true }, [orders]: { active: true } });
      await cp(new URL(`programs/${orders}`, import.meta.url), join(home, 'plugins', orders), { recursive: true });
      await writeNetwork(home, place, entrance.certificate);
    },
    network,
  );
}

const orders = 'gajim_orders';
const command = (home: string): readonly string[] => ['gajim', '--config-path', home, '--verbose'];

async function furnish(
  home: string,
  { port, password, certificate }: Entrance,
  domain: string,
  names: readonly string[],
  plugins: object,
): Promise<void> {
  settings(
    home,
    plugins,
    names.map((name) => ({
      active: true,
      name,
      hostname: domain,
      account_label: name,
      resource: 'desktop',
      password,
      use_custom_host: true,
      custom_host: domain,
      custom_port: port,
      custom_type: 'START TLS',
    })),
  );
  await mkdir(join(home, 'cert_store'));
  await writeFile(join(home, 'cert_store', domain), certificate);
}

/** The settings of Gajim, as it keeps them itself, with accounts that it connects when it starts. */
function settings(home: string, plugins: object, accounts: readonly { readonly name: string }[]): void {
  const database = new DatabaseSync(join(home, 'settings.sqlite'));
  database.exec(
    'CREATE TABLE settings (name TEXT UNIQUE, settings TEXT); '
      + 'CREATE TABLE account_settings (account TEXT UNIQUE, settings TEXT); PRAGMA user_version = 5',
  );
  const app = {
    use_keyring: false,
    check_for_update: false,
    plugins_update_check: false,
    plugins_repository_enabled: false,
  };
  const workspaces = { 'd4565fa7-4d72-4749-b3d3-740edbf87770': {} };
  const add = database.prepare('INSERT INTO settings VALUES (?, ?)');
  for (const [name, value] of Object.entries({
    app,
    soundevents: {},
    status_presets: {},
    proxies: {},
    plugins,
    workspaces,
  }))
    add.run(name, JSON.stringify(value));
  const addAccount = database.prepare('INSERT INTO account_settings VALUES (?, ?)');
  for (const account of accounts)
    addAccount.run(account.name, JSON.stringify({ account, contact: {}, group_chat: {} }));
  database.close();
}

/** Has the plug-in of Gajim do something (programs/gajim_orders).
 *  @throws when it can't */
export async function order<R>({ home }: Desktop, name: string, ...given: readonly unknown[]): Promise<R> {
  const connection = createConnection(join(home, 'orders')).setEncoding('utf8');
  connection.write(`${JSON.stringify([name, ...given])}\n`);
  const { result, problem } = JSON.parse((await connection.toArray()).join('')) as {
    readonly result: R;
    readonly problem?: string;
  };
  if (problem !== undefined) throw new Error(`${name}: ${problem}`);
  return result;
}

/** What Gajim has in its history, in the order in which it shows it: `<` or `>` before each message that was received
 *  or sent. */
export function gajimHistory({ home }: Desktop): readonly string[] {
  // The kind of a message that was sent in a chat (KindConstant.CHAT_MSG_SENT).
  return inDatabase(
    join(home, 'logs.db'),
    "SELECT iif(kind = 6, '> ', '< ') || message FROM logs WHERE message IS NOT NULL ORDER BY time, log_line_id",
  );
}

/** The messages that one account of Gajim has decrypted or encrypted with OMEMO. */
export function gajimEncryptedHistory({ home }: Desktop, account: string): readonly string[] {
  return inDatabase(
    join(home, 'logs.db'),
    `SELECT message FROM logs JOIN jids ON jids.jid_id = account_id
     WHERE jids.jid = '${account}' AND additional_data LIKE '%OMEMO%'`,
  );
}

/** Whether Gajim has told the server that it has a message. If it ends before, the server sends that once more, and
 *  Gajim shows both (XEP-0198 §4). */
export function gajimHasAcknowledged({ said }: Desktop, body: string): boolean {
  const log = said();
  const at = log.lastIndexOf(`<body>${body}</body>`);
  // The server's own are written without a space.
  return at >= 0 && /<a xmlns="urn:xmpp:sm:3" h="\d+" \/>/.test(log.slice(at));
}
