/** A failure as Markdown for the tracker of the server that was checked. Its readers know XMPP and not Waystate, so it
 *  has no name or sentence of a theorem. Not here: the words for each case (../server/discrepancy.ts). @module */
import { printable } from '../../../src/support/printable.ts';
import { version } from '../../../src/support/version.ts';
import type { Rule } from '../server/discrepancy.ts';
import type { Finding, Outcomes } from './campaign.ts';
import { excerptOf } from './excerpt.ts';
import type { Entry } from './transcript.ts';

/** Whether a failure breaks a standard, in a few words. */
export const basisOf = ({ level, section }: Rule, cited: string = section): string =>
  ({
    MUST: `breaks a MUST of ${cited}`,
    SHOULD: `departs from a SHOULD of ${cited}`,
    own: `breaks no standard, but a rule of Waystate that goes beyond ${cited}`,
  })[level];

function linkTo({ section }: Rule): string {
  const [, kind, number, part] = /^(RFC|XEP).(\d+) §(.*)/.exec(section) ?? [];
  const rfc = `https://www.rfc-editor.org/rfc/rfc${number}#section-${part}`;
  return `[${section}](${kind === 'RFC' ? rfc : `https://xmpp.org/extensions/xep-${number}.html`})`;
}

/** What a server has said stays on one line, so that it can't end its block. */
const block = (language: string, lines: readonly string[]): string =>
  [`\`\`\`${language}`, ...lines.map((line) => printable(line.replaceAll('\n', '&#10;'))), '```'].join('\n');
const span = (text: string): string => `\`${printable(text).replaceAll('`', "'")}\``;

function exchange(entries: readonly Entry[]): string {
  const lines = entries.flatMap(({ who, does, xml }, index) => {
    const isSame = entries[index - 1]?.who === who && entries[index - 1]?.does === does;
    return [...(isSame ? [] : [`<!-- ${who} ${does} -->`]), ...(xml === undefined ? [] : [xml])];
  });
  return block('xml', lines);
}

const stanzaWords = {
  missing: ['Missing', 'should receive this, and does not:'],
  late: ['Late', 'receives this too late:'],
  unexpected: ['Unexpected', 'should not receive this, or not in this way:'],
} as const;

function evidenceOf({ discrepancy: { stanza }, transcript, run, fault }: Finding): string[] {
  if (stanza === undefined) return run === undefined ? ['## Error', block('text', [fault])] : [];
  const [heading, sentence] = stanzaWords[stanza.is];
  const { addresses } = transcript;
  return [
    `## ${heading} stanza`,
    `${span(addresses.there(stanza.reader))} ${sentence}`,
    block('xml', [addresses.sent(stanza.xml)]),
  ];
}

/** @param command replays the failure */
export function bugReportOf(finding: Finding, { software, waits }: Outcomes, command: string): string {
  const { title, rule } = finding.discrepancy;
  const [steps, afterwards] = excerptOf(finding.transcript, finding.discrepancy);
  const { failed, played } = finding.again;
  const paragraphs = [
    `# ${title}`,
    `**Server:** ${software === undefined ? 'it does not tell its version (XEP-0092); please add it' : span(software)}`,
    `**This ${basisOf(rule, linkTo(rule))}.** The rule: ${rule.says}`,
    ...evidenceOf(finding),
    '## XML sent and received',
    'The accounts begin with empty rosters. Left out are the logins, received stanzas that have no bearing on the '
      + 'fault, and the IQs with which the clients wait for each step to be processed.'
      + (waits === undefined ? '' : ` A message that is due gets ${waits.limitMs} ms more.`),
    exchange(steps),
    ...(afterwards.length === 0
      ? []
      : [
          'Then each account logs in with presence, to get any stored messages, and all log out. An excerpt:',
          exchange(afterwards),
        ]),
    '## To reproduce',
    `Send the stanzas above, or run this command of Waystate ${version} with the address and domain of your own test `
      + 'server. Its exit code is 1 while the fault is there.',
    block('sh', [command]),
    'It needs three accounts: `--register` makes them (XEP-0077), '
      + 'or `--accounts a:PASSWORD,b:PASSWORD,c:PASSWORD` names them.',
    ...(failed === played ? [] : [`The fault is intermittent: it occurred again in ${failed} of ${played} attempts.`]),
  ];
  return `${paragraphs.join('\n\n')}\n`;
}
