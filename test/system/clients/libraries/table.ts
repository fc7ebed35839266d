/** Plays the table of docs/reference/libraries.md against a server: a row is a library (libraries.ts) on a transport,
 *  and a column is a program (bots.ts). @module */
import { referenceProgram, transports } from '../claims.ts';
import { startClient } from '../client.ts';
import type { Client } from '../client.ts';
import { password, startServer } from '../server.ts';
import type { Services, TestServer } from '../server.ts';
import { echoBot, sender, slowLogins, visits } from './bots.ts';
import type { Counts, Effort, Parties, Program } from './bots.ts';
import { libraries, startLibrary } from './libraries.ts';
import type { Library } from './libraries.ts';

/** A running server of any make. */
export interface Target extends Pick<TestServer, 'services' | 'trust'> {
  stop(): Promise<unknown>;
}

export interface Row {
  readonly library: Library;
  readonly over: keyof Services;
}

export interface Column {
  readonly title: string;
  readonly program: Program;
}

export interface Outcome extends Counts {
  /** How many stanzas the library has left out of its count because they came in one read with `<enabled/>`. */
  readonly uncounted: number;
}

/** What a program has counted, or why it broke off; undefined where the library can't run the program. */
export type Cell = Outcome | Error | undefined;

export interface Plan extends Effort {
  readonly server: Target;
  readonly manager: Client;
  readonly columns: readonly Column[];
}

export const withoutPresence: Column = { title: 'Logins without presence', program: visits({ presence: false }) };
export const allColumns: readonly Column[] = [
  { title: 'Sender', program: sender },
  { title: 'Echo bot', program: echoBot },
  { title: 'Logins', program: visits({ presence: true }) },
  withoutPresence,
  { title: 'Logins with roster', program: visits({ roster: true, presence: true }) },
  { title: 'Slow logins', program: slowLogins },
];
export const allRows = libraries.flatMap((library) => library.transports.map((over): Row => ({ library, over })));

export const titleOf = ({ library, over }: Row): string => `${library.name} over ${transports[over]}`;

export const canRun = ({ library }: Row, { program }: Column): boolean => !library.onlySends || program === sender;

/** Each cell has an account of its own. */
const accountOf = (row: Row, column: Column): string => `bot${allRows.indexOf(row)}x${allColumns.indexOf(column)}`;

export const accountsOf = (rows: readonly Row[], columns: readonly Column[]): string[] => [
  'manager',
  ...rows.flatMap((row) => columns.map((column) => accountOf(row, column))),
];

/** Starts the default server with BOSH switched on, and with further settings. */
export const startWaystate = (accounts: readonly string[], more: object = {}): Promise<TestServer> =>
  startServer(accounts, {
    domain: 'localhost',
    host: '127.0.0.1',
    port: 0,
    settings: { bosh: { enabled: true }, ...more },
  });

/** Logs in the counterpart of all programs. */
export async function startManager({ services, trust }: Target): Promise<Client> {
  const manager = startClient(referenceProgram, trust, 90_000);
  await manager.connect({ service: services.starttls, username: 'manager', password, resource: 'desk' });
  await manager.presence();
  return manager;
}

/** Plays the cells of a row in one process, since a start costs more than a program. Rows can run at the same time. */
export async function playRow(plan: Plan, row: Row): Promise<Cell[]> {
  await row.library.build?.();
  const cells: Cell[] = [];
  let bot = startLibrary(row.library, plan.server);
  for (const column of plan.columns) {
    try {
      cells.push(canRun(row, column) ? await play(column.program, partiesOf(plan, row, column, bot)) : undefined);
    } catch (error) {
      cells.push(error as Error);
      await bot.end();
      bot = startLibrary(row.library, plan.server);
    }
  }
  await bot.end();
  return cells;
}

async function play(program: Program, parties: Parties): Promise<Outcome> {
  const uncounted = (): number => parties.bot.count({ kind: 'uncounted' });
  const before = uncounted();
  return { ...(await program(parties)), uncounted: uncounted() - before };
}

function partiesOf({ server, manager, logins, patienceMs }: Plan, row: Row, column: Column, bot: Client): Parties {
  const [username, service] = [accountOf(row, column), server.services[row.over]];
  const acknowledges = row.library.acknowledges === true;
  const logIn: Parties['logIn'] = (steps, through = service) =>
    bot.connect({ service: through, username, password, defaults: { ...steps, acknowledges } });
  const botJid = `${username}@localhost`;
  return { bot, botJid, service, logIn, manager, managerJid: 'manager@localhost', logins, patienceMs };
}
