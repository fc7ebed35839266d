/** `npm run libraries`: plays the table of libraries against Waystate, Prosody and the guide's example, and prints it
 *  for docs/reference/libraries.md. @module */
import { readCommandLine, refuse } from '../../../../properties/support/command-line.ts';
import { prosody } from '../../../bench/servers/prosody.ts';
import { transports } from '../claims.ts';
import { isOverWebSocket, startExample } from './example.ts';
import { startProsody } from './prosody.ts';
import { accountsOf, allColumns, allRows, playRow, startManager, startWaystate, titleOf } from './table.ts';
import type { Cell, Row } from './table.ts';

const starters = { waystate: startWaystate, prosody: startProsody, example: startExample };
type ServerName = keyof typeof starters;
const names = Object.keys(starters) as ServerName[];

const { values } = readCommandLine({
  name: 'libraries',
  about: 'Runs small programs on common client libraries, and counts the messages that are lost or repeated.',
  options: {
    servers: { type: 'list', value: 'NAME', choices: names, default: names, about: 'the servers' },
    only: { type: 'string', value: 'TEXT', about: 'only the rows whose library or transport has this text' },
    logins: { type: 'integer', min: 1, default: 10, about: 'how often a program logs in' },
    'patience-ms': { type: 'integer', min: 1, default: 8_000, about: 'how long a program waits for a message' },
  },
});

const lineOf = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;

function textOf(cell: Cell): string {
  if (cell === undefined) return '–';
  return cell instanceof Error ? 'fails' : `${cell.lost} / ${cell.repeated}`;
}

async function play(name: ServerName, rows: readonly Row[]): Promise<Cell[][]> {
  const server = await starters[name](accountsOf(rows, allColumns));
  try {
    const manager = await startManager(server);
    const plan = { server, manager, columns: allColumns, logins: values.logins, patienceMs: values['patience-ms'] };
    return await Promise.all(rows.map((row) => playRow(plan, row))).finally(() => manager.end());
  } finally {
    await server.stop();
  }
}

function print(rows: readonly Row[], table: readonly Cell[][]): void {
  const titles = ['Library', 'Transport', ...allColumns.map(({ title }) => title)];
  console.log(`${lineOf(titles)}\n|${'---|'.repeat(titles.length)}`);
  for (const [index, { library, over }] of rows.entries())
    console.log(lineOf([library.name, transports[over], ...(table[index] ?? []).map(textOf)]));
  for (const [index, row] of rows.entries())
    for (const cell of table[index] ?? []) if (cell instanceof Error) console.error(`${titleOf(row)}: ${cell.message}`);
}

const chosen = allRows.filter((row) =>
  titleOf(row)
    .toLowerCase()
    .includes(values.only?.toLowerCase() ?? ''),
);
for (const lacks of new Set(chosen.flatMap(({ library }) => library.lacks ?? [])))
  console.error(`Skipped: ${lacks} is not installed.`);
const rows = chosen.filter(({ library }) => library.lacks === undefined);
if (rows.length === 0) refuse('--only matches no library that is installed.');
const missing = values.servers.includes('prosody') ? prosody.missing() : undefined;
if (missing !== undefined) refuse(`${missing}. Install it, or give --servers waystate.`);

for (const name of values.servers) {
  console.log(`\nMessages lost / repeated with ${name}:\n`);
  const own = name === 'example' ? rows.filter(isOverWebSocket) : rows;
  const table = await play(name, own);
  print(own, table);
  const hasLoss = table.flat().some((cell) => cell instanceof Error || (cell?.lost ?? 0) > 0);
  if (name !== 'prosody' && hasLoss) process.exitCode = 1;
}
