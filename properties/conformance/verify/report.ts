/** The report of a check, for people and for CI. Not here: how it is found (campaign.ts). @module */
import { escapeXML } from 'ltx';
import { standardsIn, withStandards } from '../../../src/machine-formats/citations.ts';
import { dialogueOf } from '../../random/arbitrary/history.ts';
import { ending } from '../server/play.ts';
import { choicesInWords } from '../server/profile.ts';
import { traceOf } from '../server/trace.ts';
import { storyText } from '../../random/story/text.ts';
import { printable } from '../../../src/support/printable.ts';
import { basisOf } from './bug-report.ts';
import type { Finding, Judgement, Outcomes } from './campaign.ts';

/** The dialogue of a fault, as a person reads it. */
export const dialogueIn = ({ history }: Finding): string =>
  [...(history.length > 0 ? [dialogueOf(history)] : []), `  then  ${ending}`].join('\n');

/** The story of a fault, which its trace has too. It ends with the fault. */
const storyIn = ({ theorem }: Judgement, finding: Finding): string =>
  storyText(traceOf(theorem, finding, 'a server').header.story, true);

/** The verdict on a theorem, in one word. */
export const verdictOf = ({ finding, seen }: Judgement): 'holds' | 'fails' | 'not seen' =>
  finding !== undefined ? 'fails' : seen > 0 ? 'holds' : 'not seen';

const countOf = (judgements: readonly Judgement[], verdict: ReturnType<typeof verdictOf>): number =>
  judgements.filter((each) => verdictOf(each) === verdict).length;

/** The command that replays a failure. */
export type CommandOf = (theorem: Judgement['theorem'], finding: Finding) => string;

/** The report as text.
 *  @param hasStories each failure is told as a story, in place of its dialogue */
export function textOf(
  { choices, judgements, played, waits }: Outcomes,
  commandOf: CommandOf,
  hasStories = false,
): string {
  const [hold, fail, unseen] = (['holds', 'fails', 'not seen'] as const).map((each) => countOf(judgements, each));
  return [
    ...(choices === undefined
      ? []
      : [
          'Where RFC 6121 leaves a choice, this server',
          ...choicesInWords(choices).map((sentence) => `  ${sentence}`),
          '',
        ]),
    ...judgements.flatMap((judgement) => paragraphOf(judgement, commandOf, hasStories)),
    '',
    ...(waits === undefined ? [] : waitsInWords(waits)),
    `${played} ${played === 1 ? 'history' : 'histories'}: ${hold} hold, ${fail} fail, ${unseen} not seen`,
  ].join('\n');
}

const waitsInWords = ({ limitMs, longestMs }: NonNullable<Outcomes['waits']>): readonly string[] => [
  `A message counts as lost after a wait of ${limitMs} ms (--wait), and as much again at a second login.`,
  ...(longestMs > 0 ? [`Stanzas came up to ${longestMs} ms after an IQ that was sent later.`] : []),
];

function paragraphOf(judgement: Judgement, commandOf: CommandOf, hasStories: boolean): readonly string[] {
  const {
    theorem: { name, spec, statement, premise = '', counts, trials },
    seen,
    finding,
  } = judgement;
  const head = `${verdictOf(judgement).padEnd(8)}  ${withStandards(name, spec)}`;
  if (finding === undefined)
    return seen > 0
      ? [`${head}; seen ${seen === 1 ? 'once' : `${seen} times`}`, `          Judged: ${counts}`]
      : [head, `          ${trials ? '' : 'To see it, use more --runs. '}It needs this: ${premise}`];
  return [
    '',
    head,
    `  ${statement}`,
    hasStories ? storyIn(judgement, finding) : `  ${printable(finding.fault)}\n${dialogueIn(finding)}`,
    ...(isSteady(finding)
      ? []
      : [
          '  This did not happen each time: '
            + `it happened again in ${finding.again.failed} of ${finding.again.played} attempts.`,
        ]),
    `  This ${basisOf(finding.discrepancy.rule)}. To replay it, and print a bug report:`,
    `    ${commandOf(judgement.theorem, finding)}`,
    '',
  ];
}

const isSteady = ({ again: { failed, played } }: Finding): boolean => failed === played;

/** The report in the format of JUnit, which most CI systems show. */
export function junitOf({ judgements }: Outcomes, server: string, hasStories = false): string {
  const cases = judgements.map((judgement) => {
    const {
      theorem: { name, spec, statement, premise = '' },
      finding,
    } = judgement;
    const verdict = verdictOf(judgement);
    const told = finding && (hasStories ? storyIn(judgement, finding) : `${finding.fault}\n${dialogueIn(finding)}`);
    const inside =
      finding !== undefined
        ? `<failure message="${escaped(finding.fault)}">${escaped(`${statement}\n${told}`)}</failure>`
        : verdict === 'not seen'
          ? `<skipped message="${escaped(`not seen: ${premise}`)}"/>`
          : '';
    const classname = standardsIn(spec) || 'Waystate';
    return `  <testcase classname="${escaped(classname)}" name="${escaped(name)}">${inside}</testcase>`;
  });
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuite name="${escaped(`waystate verify ${server}`)}" tests="${judgements.length}" `
      + `failures="${countOf(judgements, 'fails')}" skipped="${countOf(judgements, 'not seen')}">`,
    ...cases,
    '</testsuite>',
    '',
  ].join('\n');
}

/** XML has no word for most control characters, and a server may have said anything. */
// eslint-disable-next-line no-control-regex
const escaped = (text: string): string => escapeXML(text.replace(/[\0-\x08\x0b\x0c\x0e-\x1f\ufffe\uffff]/g, '?'));
