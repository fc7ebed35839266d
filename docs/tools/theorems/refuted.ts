/** What the checks have refuted or missed: wrong servers, mutants, and the failures of the campaign. Not here: the
 *  statements (details.ts). @module */
import { wrongSites } from '../../../properties/checker/schedules/wrong-sites.ts';
import { controls as wrongClusters } from '../../../properties/simulator/cluster/controls.ts';
import labels from '../../../properties/mutants/code/labels.json' with { type: 'json' };
import { isFound } from '../../../properties/mutants/code/report.ts';
import type { Labels } from '../../../properties/mutants/code/report.ts';
import survivors from '../../../properties/mutants/survivors.json' with { type: 'json' };
import type { TheoremsSheet } from '../../../src/inspector/data/theorems.ts';
import { wrongShares } from '../../../test/src/runtime/turns/nobody-waits.ts';
import { countsOf, numbersIn } from './details.ts';
import type { Entry, Section } from './details.ts';
import { readReport } from './reports.ts';

const wrongServers = ({ controls }: TheoremsSheet): readonly Entry[] => [
  ...controls.map(({ name, about, refutes, steps }) => ({
    name,
    text: about,
    numbers: numbersIn(refutes),
    facts: {
      'refuted by': `${refutes} of the composed system, in ${steps} steps`,
    },
  })),
  ...wrongSites.map(({ name, refutes, programme, moves }) => ({
    name: `a server that ${name}`,
    text: `Refuted by ${refutes.join(', ')} of two cores, ${moves} moves after the start of "${programme}".`,
    numbers: refutes,
  })),
  ...wrongClusters.map(({ name, refutedBy }) => ({
    name: `a cluster that ${name}`,
    text: `Refuted by ${refutedBy}.`,
    numbers: ['T11'],
  })),
  ...Object.values(wrongShares).map(({ about }) => ({
    name: `a server that ${about}`,
    text: 'Refuted by random floods.',
    numbers: ['T14'],
  })),
];

function wrongMachines(): Section {
  return {
    name: 'wrong machines',
    about:
      '`npm run mutants`: every transition, guard, action, timer and initial state is dropped, weakened, doubled, '
      + 'swapped or led elsewhere. A mutant that is equivalent in scope was compared with its machine in lockstep, in '
      + 'the scopes of a pull request. A statement is credited with the mutants that it refutes in scopes of at most '
      + '50,000 states. Those of `visit` were compared only in the scopes of the tests, and count only for the first '
      + 'statement that refutes them.',
    reports: ['mutants'],
    entries: Object.entries(readReport('mutants').machines).map(
      ([name, { mutants, killed, sameTable, equivalentInScope, survivors: left }]) => ({
        name,
        text: countsOf({
          mutants,
          killed,
          'same table': sameTable,
          'equivalent in scope': equivalentInScope,
          survivors: left,
        }),
      }),
    ),
    shared: { Survivors: survivors.map(({ name, reason }) => ({ name, text: reason })) },
  };
}

function codeSurvivors(): Section {
  return {
    name: 'survivors',
    about: 'The mechanical mutants of the code that `npm run properties` did not find. They are model-labelled.',
    reports: ['generated-mutants'],
    entries: readReport('generated-mutants').results.flatMap(({ name, place, properties: outcome }) => {
      if (outcome === undefined || outcome.result === 'gone' || isFound(outcome)) return [];
      const { label = 'unlabelled', reason = '' } = (labels as Labels)[name] ?? {};
      return { name, text: reason, facts: { place, result: outcome.result, label } };
    }),
  };
}

export const refutedSections = (sheet: TheoremsSheet): readonly Section[] => [
  { name: 'wrong servers', about: 'Each is wrong on purpose, and must be refuted.', entries: wrongServers(sheet) },
  wrongMachines(),
  codeSurvivors(),
  {
    name: 'failures',
    about: 'The histories that failed in the campaign.',
    reports: ['campaign'],
    entries: readReport('campaign').failures.map(({ name, cause }) => ({ name, text: cause })),
  },
];
