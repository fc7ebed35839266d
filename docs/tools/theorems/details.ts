/** Every statement of every check, with its bounds and counts. The page of the theorems sums them up (page.ts), and
 *  `npm run report -- --show` prints them (show.ts). Not here: wrong servers and mutants (refuted.ts). @module */
import { standardsIn } from '../../../src/machine-formats/citations.ts';
import { listOf } from '../../../properties/simulator/cluster/plan.ts';
import { disturbances, programmes } from '../../../properties/simulator/cluster/programmes.ts';
import { models } from '../../../properties/models/all.ts';
import { assumed } from '../../../properties/prove/assumptions.ts';
import { proofs as proved } from '../../../properties/prove/proofs.ts';
import { bounds } from '../../../properties/simulator/bounds.ts';
import { statements } from '../../../properties/simulator/check.ts';
import { skips } from '../../../properties/simulator/skips.ts';
import type { GroupSheet, ReportName, TheoremSheet, TheoremsSheet } from '../../../src/inspector/data/theorems.ts';
import { watchedTheorems } from '../../../src/monitors/theorems.ts';
import { ways } from '../theorems-data.ts';
import { numbered } from './numbered.ts';
import { counted, readReport } from './reports.ts';

export interface Entry {
  readonly name: string;
  readonly text: string;
  /** The theorems that it is about, such as T2.a. */
  readonly numbers?: readonly string[];
  /** By their labels. An empty one is not shown. */
  readonly facts?: Readonly<Record<string, string | undefined>>;
}

export interface Section {
  readonly name: string;
  readonly about: string;
  /** What the table of the theorems calls this way of checking. */
  readonly way?: string;
  /** The reports that its figures come from. */
  readonly reports?: readonly ReportName[];
  readonly entries: readonly Entry[];
  /** What holds for all entries, such as their bounds, by heading. */
  readonly shared?: Readonly<Record<string, readonly Entry[]>>;
}

/** The number that a name begins with; none or one. */
export const numbersIn = (name: string): readonly string[] => /^T\d+(?:\.\w+)*/.exec(name)?.slice(0, 1) ?? [];

/** Whether an entry is about a theorem or one of its parts. */
export const isAbout = ({ numbers = [] }: Entry, theorem: string): boolean =>
  numbers.some((number) => `${number}.`.startsWith(`${theorem}.`));

export const countsOf = (counts: Readonly<Record<string, number>>): string =>
  Object.entries(counts)
    .map(([what, times]) => `${what} ${counted(times)}`)
    .join(', ');

/** The assumptions of the proofs, by their short names. */
export const assumptions: readonly Entry[] = Object.entries(assumed).map(([name, assumption]) => {
  const numbers = proved.flatMap((each) => (each.assumes.includes(assumption) ? each.name : []));
  return { name, text: assumption.words, numbers, facts: { of: numbers.join(', '), check: assumption.check } };
});

const proofs: Section = {
  name: 'proofs',
  about: '`npm run prove`, for any number of steps of one resource or log.',
  entries: proved.map(({ name, statement }) => ({ name, text: statement, numbers: [name] })),
};

const guarantees: Section = {
  name: 'guarantees',
  about: '`npm run guarantees`: four clients race on two whole servers, and nothing fails.',
  way: 'the two guarantees',
  entries: [
    {
      name: 'T1',
      text: 'Presence may choose which of your clients gets a message. It never decides whether you get it.',
      numbers: ['T1'],
    },
    { name: 'T2', text: 'A route closes only after the user has been told that they left.', numbers: ['T2'] },
  ],
};

const monitors: Section = {
  name: 'monitors',
  about: 'What a running server watches.',
  way: 'live monitors',
  entries: watchedTheorems.map(({ name, statement, spec }) => ({
    name,
    text: statement,
    numbers: spec.flatMap((each) => numbersIn(each.replace('THEOREMS ', ''))),
    facts: { sections: standardsIn(spec) },
  })),
};

const shortWays: Readonly<Record<string, string>> = {
  [ways.machines]: 'every interleaving',
  [ways.core]: 'every schedule',
  [ways.cores]: 'every schedule',
  [ways.random]: 'random histories of the core',
  [ways.simulated]: 'simulation',
  [ways.cluster]: 'a simulated cluster',
  [ways.loop]: 'random floods',
};

function entryOf({ name, statement, formula, spec, exempt, killed, ...theorem }: TheoremSheet, way: string): Entry {
  const { histories, seed, premises = 0, obligations } = theorem;
  const ofCore = numbered.filter((each) => each.ofCore?.some((start) => name.startsWith(start)));
  return {
    name,
    text: statement,
    numbers: way === ways.random ? ofCore.map(({ number }) => number) : numbersIn(name),
    facts: {
      formula,
      exempt,
      bounds: theorem.bounds,
      sections: standardsIn(spec.filter((section) => !statement.includes(standardsIn(section)))),
      played: histories === undefined ? '' : `${counted(histories)} histories from seed ${seed}`,
      'premise seen': histories === undefined ? '' : counted(premises),
      obligations: obligations && countsOf(obligations),
      'wrong machines refuted': killed === undefined ? '' : counted(killed),
    },
  };
}

const homesApart: Entry = {
  name: 'T11 C9 The other theorems hold with homes apart',
  text: 'Every theorem over random histories holds on two nodes, with a home for each account.',
  numbers: ['T11'],
  facts: { exempt: 'failures, and frames that take time', check: '`npm run properties -- --core cluster`' },
};

const clusterProgrammes: readonly Entry[] = [
  {
    name: 'all',
    text:
      "Juliet's home (shard 1) is on machine b, Romeo's (shard 2) on c, and both connect to a. A lease lasts 3 s. "
      + `With \`--scope full\` each programme meets all disturbances: ${listOf(disturbances)}.`,
  },
  ...programmes.map(({ name, usual, pairs = [] }) => ({
    name,
    text: `After every step: ${listOf(usual)}.`,
    facts: { 'pairs, with `--scope full`': pairs.map(listOf).join('; then ') },
  })),
];

const simulationBounds: readonly Entry[] = Object.entries(bounds).map(([name, { value, about }]) => ({
  name: `${name} = ${value}`,
  text: about,
}));

function sectionOf({ name, about, way, command, reports, theorems, scopes, seen }: GroupSheet): Section {
  const isCluster = way === ways.cluster;
  return {
    name,
    about: `\`${command}\`. ${about}`,
    way: shortWays[way] ?? way,
    reports,
    entries: [...theorems.map((theorem) => entryOf(theorem, way)), ...(isCluster ? [homesApart] : [])],
    shared: {
      Bounds:
        way === ways.simulated
          ? simulationBounds
          : scopes.map((scope) => ({
              name: scope.name,
              text: scope.bounds,
              facts: { counts: countsOf(scope.counts) + (scope.isEqualInSpin ? '; the same in SPIN' : '') },
            })),
      'Programmes of `npm run explore -- --only cluster`, which check C1 to C8': isCluster ? clusterProgrammes : [],
      Situations: seen === undefined ? [] : [{ name: 'seen in all scopes', text: countsOf(seen) }],
    },
  };
}

function modelSection(): Section {
  const { comparisons } = readReport('campaign');
  return {
    name: 'models',
    about: '`npm run properties`: short histories in which a model predicts what each client and peer reads.',
    way: 'models',
    reports: ['campaign'],
    entries: models.map(({ number, name, statement, unless, histories, spec }) => ({
      name: `${number} ${name}`,
      text: statement,
      numbers: [number],
      facts: {
        exempt: unless,
        sections: standardsIn(spec),
        'histories of a default run': counted(histories),
        'comparisons in the campaign': comparisons[name]?.toLocaleString('en-US'),
      },
    })),
  };
}

/** The excuses that the simulation accepts for a theorem. */
export const excusesOf = (theorem: string): readonly string[] => [
  ...new Set(statements.flatMap(({ number, excuses }) => (`${number}.`.startsWith(`${theorem}.`) ? excuses : []))),
];

export const checkSections = ({ groups }: TheoremsSheet): readonly Section[] => [
  proofs,
  { name: 'assumptions', about: 'What the proofs take for granted.', entries: assumptions },
  guarantees,
  ...groups.map(sectionOf),
  modelSection(),
  monitors,
  {
    name: 'skips',
    about: 'An obligation of the simulation that gets no verdict is counted under one of these names.',
    entries: Object.entries(skips).map(([name, text]) => ({ name, text })),
  },
];
