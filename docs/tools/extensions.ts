/** `node docs/tools/extensions.ts` writes what the server speaks: waystate.doap, for programs that compare servers
 *  (XEP-0453), and docs/reference/compliance.md, for people (XEP-0479). Both follow from the headers of the sources:
 *  who adds a XEP names it there behind `Spec:`, and runs this. @module */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import packageFile from '../../package.json' with { type: 'json' };
import { knownXeps } from './extensions/known.ts';
import type { KnownXep } from './extensions/known.ts';
import { spoken } from './extensions/spoken.ts';
import { mainFiles, suites } from './extensions/suites.ts';
import type { SuiteRow } from './extensions/suites.ts';

const root = join(import.meta.dirname, '..', '..');
const isSpoken = spoken();

/** The XEPs that the server speaks. */
export const spokenXeps: readonly KnownXep[] = knownXeps.filter(([number]) => isSpoken.has(`XEP-${number}`));

/** Those that the XSF publishes too. */
const rfcs = [6120, 6121, 7395, 7590, 7622].filter((number) => isSpoken.has(`RFC ${number}`));

const escaped = (text: string): string => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;');

/** The description of the project (XEP-0453 §4). */
export function doap(): string {
  const xeps = spokenXeps.flatMap(([number, title, version, status = 'complete', note]) => [
    `    <!-- ${title} -->`,
    '    <implements>',
    '      <xmpp:SupportedXep>',
    `        <xmpp:xep rdf:resource="https://xmpp.org/extensions/xep-${number}.html"/>`,
    `        <xmpp:status>${status}</xmpp:status>`,
    `        <xmpp:version>${version}</xmpp:version>`,
    ...(note === undefined ? [] : [`        <xmpp:note xml:lang="en">${escaped(note)}</xmpp:note>`]),
    '      </xmpp:SupportedXep>',
    '    </implements>',
  ]);
  return `${[
    '<?xml version="1.0" encoding="UTF-8"?>',
    '<!-- Generated from the sources; run: node docs/tools/extensions.ts -->',
    '<rdf:RDF xmlns:rdf="http://www.w3.org/1999/02/22-rdf-syntax-ns#" '
      + 'xmlns="http://usefulinc.com/ns/doap#" xmlns:xmpp="https://linkmauve.fr/ns/xmpp-doap#">',
    '  <Project>',
    '    <name>Waystate</name>',
    `    <shortdesc xml:lang="en">${escaped(packageFile.description)}</shortdesc>`,
    '    <license rdf:resource="https://spdx.org/licenses/MIT"/>',
    '    <programming-language>TypeScript</programming-language>',
    '    <os>Linux</os>',
    '    <category rdf:resource="https://linkmauve.fr/ns/xmpp-doap#category-server"/>',
    ...rfcs.map((number) => `    <implements rdf:resource="https://xmpp.org/rfcs/rfc${number}.html"/>`),
    ...xeps,
    '  </Project>',
    '</rdf:RDF>',
  ].join('\n')}\n`;
}

/** Whether the server does what a row asks. */
export function answerOf({ providers, isForClients }: SuiteRow): 'yes' | 'in part' | 'no' | 'for clients' {
  const done = providers.filter((provider) => isSpoken.has(provider)).length;
  if (done === providers.length) return 'yes';
  return isForClients === true ? 'for clients' : done > 0 ? 'in part' : 'no';
}

function whereOf(provider: string, row: SuiteRow): string {
  const [first] = isSpoken.get(provider) ?? [];
  const file = first && (mainFiles.get(provider) ?? first);
  if (file !== undefined) return `${provider}: \`${file}\``;
  return row.isForClients === true ? provider : `${provider}: not yet`;
}

/** docs/reference/compliance.md. */
export function compliancePage(): string {
  const tables = [...Map.groupBy(suites, ({ suite }) => suite)].flatMap(([suite, rows]) => [
    `## ${suite}`,
    '',
    '| Feature | Supported | Specifications |',
    '|---|---|---|',
    ...rows.map(
      (row) =>
        `| ${row.feature} | ${answerOf(row)} | ${row.providers.map((provider) => whereOf(provider, row)).join('; ')} |`,
    ),
    '',
  ]);
  return `${[
    '# Compliance suites',
    '',
    '<!-- Generated from the headers of the sources; run: node docs/tools/extensions.ts -->',
    '',
    'The XMPP Compliance Suites (XEP-0479) list what a modern server and a modern client need. '
      + 'The tables contain every row of the advanced level,',
    'with the source file to begin with for each specification. *For clients* marks rows that ask nothing of a server.',
    '',
    '`waystate.doap` lists all supported XEPs with their versions, for programs that compare servers (XEP-0453).',
    '',
    ...tables,
    '## Beyond the suites',
    '',
    'The tester at [compliance.conversations.im](https://compliance.conversations.im) also looks for a proxy for file',
    'transfers (XEP-0065). Waystate has one, which [you turn on](../guides/gateways.md#send-files-through-a-proxy).',
  ]
    .join('\n')
    .trimEnd()}\n`;
}

/** The files as they ought to be, by their paths from the root. */
export const files = (): ReadonlyMap<string, string> =>
  new Map([
    ['waystate.doap', doap()],
    ['docs/reference/compliance.md', compliancePage()],
  ]);

if (process.argv[1] === import.meta.filename) for (const [path, text] of files()) writeFileSync(join(root, path), text);
