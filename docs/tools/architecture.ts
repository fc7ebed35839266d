/** The picture of the architecture, drawn from what the files import: a box for each main layer, and an arrow to each
 *  layer of the next row that it builds on. Written by `npm run generate`. @module */
import { writeFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { importsOf, layerOf, mayImport, sourceFiles } from './layers.ts';

const file = join(import.meta.dirname, '..', 'pictures', 'architecture.svg');

/** What each is, in a line, from the top to the bottom. */
const rows: readonly (readonly (readonly [folder: string, about: string])[])[] = [
  [['src/embedded', 'createServer, and the API for backend code'], ['src/cli', 'the command line']],
  [['src/server', 'assembles a server from its configuration, and runs it'], ['properties', 'what must hold']],
  [
    ['src/config', 'keys and their checks'], ['src/runtime', 'sockets, TLS, SASL'], ['src/inspector', 'the page'],
    ['src/stores', 'memory, SQL'], ['src/machine-formats', 'diagrams, SCXML'],
  ],
  [
    ['src/core', 'a whole server without I/O'], ['src/hub', 'chat without XMPP'],
    ['src/account-host', 'accounts for other servers'],
  ],
  [['machines', 'the lifecycles as statecharts, and the tables of delivery']],
];

/** Without a box: the build scripts; the server for tests of clients, which builds on runtime and stores as the command line does; the few theorems that are held against a
 *  running core; the import and export of accounts; the client of `waystate verify`; the console;
 *  the search for counterexamples; an entry point; and what only a cluster loads. */
const aside: readonly string[] = [
  'src/build', 'src/testing', 'src/import-export', 'src/judges', 'properties/conformance/verify',
  'src/console', 'src/console/page', 'src/counterexamples', 'machines/index.ts',
  'src/monitors', 'src/cluster/node', 'src/cluster/workers', 'src/cluster/network',
];

const width = 1020;
const box = { height: 62, gap: 16, between: 46, margin: 20 };

interface Box {
  readonly folder: string;
  readonly about: string;
  readonly x: number;
  readonly y: number;
  readonly width: number;
}

/** Which layers each really imports. */
export function importedBy(folder: string): readonly string[] {
  const layers = mayImport.map(([name]) => name).filter((name) => name !== folder);
  const targets = sourceFiles.filter((each) => layerOf(each) === folder).flatMap(importsOf);
  const imported = new Set(targets.map(layerOf));
  return layers.filter((layer) => imported.has(layer));
}

/** The picture. */
export function architecturePicture(): string {
  const boxes = rows.flatMap((row, index) => row.map(([folder, about], at): Box => {
    const own = (width - 2 * box.margin - (row.length - 1) * box.gap) / row.length;
    const [x, y] = [box.margin + at * (own + box.gap), box.margin + index * (box.height + box.between)];
    return { folder, about, x, y, width: own };
  }));
  const drawn = new Set(boxes.map(({ folder }) => folder));
  const missing = mayImport.map(([folder]) => folder).filter((folder) => !drawn.has(folder) && !aside.includes(folder));
  if (missing.length > 0) throw new Error(`${missing.join(', ')} has no box in docs/tools/architecture.ts`);
  const arrows = boxes.flatMap((from) => {
    const imported = importedBy(from.folder);
    const nextRow = boxes.filter(({ y }) => y === from.y + box.height + box.between);
    return nextRow.filter(({ folder }) => imported.includes(folder)).map((to) => arrow(from, to));
  });
  const height = 2 * box.margin + rows.length * box.height + (rows.length - 1) * box.between;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" role="img" aria-label="The layers, and what each builds on">`,
    '<style>text{font-family:system-ui,"DejaVu Sans",sans-serif;fill:#1d2126}rect{fill:#fff;stroke:#0072b2;stroke-width:1.5}.about{font-size:12px;fill:#5b636e}.name{font:600 14px ui-monospace,"DejaVu Sans Mono",monospace}path{stroke:#5b636e;fill:none;stroke-width:1.5}.tip{fill:#5b636e;stroke:none}@media(prefers-color-scheme:dark){text{fill:#e6e9ed}rect{fill:#1b1f25;stroke:#3a9ad9}.about{fill:#9aa4b0}path{stroke:#9aa4b0}.tip{fill:#9aa4b0}}</style>',
    ...arrows, ...boxes.map(boxOf), '</svg>', '',
  ].join('\n');
}

function boxOf({ folder, about, x, y, width: own }: Box): string {
  return `<rect x="${x}" y="${y}" width="${own}" height="${box.height}" rx="8"/><text class="name" x="${x + 12}" y="${y + 25}">${folder}</text><text class="about" x="${x + 12}" y="${y + 46}">${about}</text>`;
}

/** Straight down where the boxes overlap, and otherwise between their nearest corners. */
function arrow(from: Box, to: Box): string {
  const middle = (Math.max(from.x, to.x) + Math.min(from.x + from.width, to.x + to.width)) / 2;
  const within = ({ x, width: own }: Box): number => Math.round(Math.min(Math.max(middle, x + 24), x + own - 24));
  const [start, x, top, end] = [within(from), within(to), from.y + box.height, to.y - 2];
  const line = `M${start} ${top}V${top + box.between / 2 - 4}H${x}V${end - 7}`;
  return `<path d="${line}"/><path class="tip" d="M${x - 4.5} ${end - 8}h9l-4.5 8z"/>`;
}

/** Whether the picture is not what the files say. */
export const isPictureStale = (): boolean => readFileSync(file, 'utf8') !== architecturePicture();

/** Writes it. */
export const writePicture = (): void => writeFileSync(file, architecturePicture());
