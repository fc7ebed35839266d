/** What is told of the theorems, on the page of the docs and on the inspector's: the words come from the theorems themselves,
 *  the counts from the summaries of the last runs. Not here: how either is written (theorems.ts). @module */
import { withoutRuleLabels } from '../../src/machine-formats/citations.ts';
import type { Check } from '../../properties/checker/check.ts';
import { endsCheck } from '../../properties/checker/ends/check.ts';
import { countsOf } from '../../properties/checker/schedules/counts.ts';
import type { Programme } from '../../properties/checker/schedules/programme.ts';
import { boundsOf } from '../../properties/checker/schedules/programme.ts';
import { federatedProgrammes, localProgrammes } from '../../properties/checker/schedules/programmes/all.ts';
import { federatedTheorems, localTheorems } from '../../properties/checker/schedules/theorems/all.ts';
import { wrongSites } from '../../properties/checker/schedules/wrong-sites.ts';
import { composedCheck } from '../../properties/checker/scopes.ts';
import { negativeControls } from '../../properties/checker/variants.ts';
import { checks } from '../../properties/checker/checks.ts';
import { clusterTheorems } from '../../properties/simulator/cluster/theorems/all.ts';
import { proofs } from '../../properties/prove/proofs.ts';
import type { Summary } from '../../properties/mutants/run.ts';
import { statements } from '../../properties/simulator/check.ts';
import { allTheorems as theorems } from '../../properties/random/theorems.ts';
import type { GroupSheet, NumberedSheet, ScopeSheet, TheoremsSheet } from '../../src/inspector/data/theorems.ts';
import { nobodyWaits } from '../../test/src/runtime/turns/nobody-waits.ts';
import { numbered } from './theorems/numbered.ts';
import { readReport, reportSheets } from './theorems/reports.ts';
import type { Explored, Reports, Scheduled } from './theorems/reports.ts';

/** The ways of checking, in the order of the pages. */
export const ways = {
  machines: 'Every interleaving of the machines',
  core: 'Every schedule of the real core',
  cores: 'Every schedule of two real cores',
  random: 'Random histories of the real core',
  simulated: 'Simulated servers',
  cluster: 'A simulated cluster',
  loop: 'Random floods',
} as const;

/** Everything. */
export function theoremsData(): TheoremsSheet {
  const explored = readReport('explore');
  const summary = readReport('mutants');
  const compared = readReport('spin').scopes;
  return {
    numbered: numberedTheorems(),
    reports: reportSheets(),
    groups: [
      ...checks.map((check) => checkGroup(check, explored, summary, compared)),
      ...[coreGroup(explored), coresGroup(explored), randomGroup(), simulatedGroup(), clusterGroup(), loopGroup()],
    ],
    controls: negativeControls.map(({ name, about, refutes, steps }) => ({ name, about, refutes, steps })),
    machines: theoremsByMachine(),
  };
}

const plain = (markdown: string): string => markdown.replaceAll(/\[([^\]]*)\]\([^)]*\)/g, '$1').replaceAll('`', '');

function numberedTheorems(): readonly NumberedSheet[] {
  const names = proofs.map(({ name }) => name);
  return numbered.map(({ number, statement, bounds, assumes = '', proved }) => ({
    number,
    statement: plain(statement),
    proved: proved ?? names.filter((name) => name.startsWith(`${number}.`)).join(', '),
    bounds: plain(bounds),
    assumes: plain(assumes),
  }));
}

function checkGroup(
  check: Check, explored: Reports['explore'], { theorems: killed }: Summary, compared: Reports['spin']['scopes'],
): GroupSheet {
  const isInSpin = check === composedCheck || check === endsCheck;
  const { name, about, statements, scopes } = check;
  const refutes = (statement: string): readonly string[] => (check === composedCheck ? negativeControls.filter((each) => each.refutes === statement).map((each) => each.name) : []);
  return {
    name, about, way: ways.machines, command: 'npm run explore',
    reports: isInSpin ? ['explore', 'spin', 'mutants'] : ['explore', 'mutants'],
    theorems: Object.entries(statements).map(([statement, words]) => ({
      name: statement, statement: withoutRuleLabels(words), spec: citedIn(words),
      ...(check.machines.length > 0 && { killed: killed[name]?.[statement] ?? 0 }),
      ...(refutes(statement).length > 0 && { refutes: refutes(statement) }),
    })),
    scopes: scopes.map(({ name: scope, bounds, pinned }): ScopeSheet => {
      const counted = explored.find((each): each is Explored => each.check === name && each.scope === scope);
      const [states = counted?.states ?? 0, transitions = counted?.transitions ?? 0, depth = counted?.depth ?? 0] = pinned ?? [];
      const isEqualInSpin = isInSpin && compared.some((each) => each.name === scope && each.outcome === 'same');
      return { name: scope, bounds, counts: { states, transitions, depth }, ...(isEqualInSpin && { isEqualInSpin }) };
    }),
    ...seenIn(explored.flatMap((each) => (each.check === name && 'seen' in each ? [each.seen] : []))),
  };
}

/** The sections that a statement ends with, in parentheses. */
function citedIn(words: string): readonly string[] {
  const [, cited] = /\(((?:RFC|XEP-|DESIGN)[^()]*)\)\.?$/.exec(words) ?? [];
  return cited === undefined ? [] : [cited];
}

/** What was seen in several scopes together. */
function seenIn(each: readonly Readonly<Record<string, number>>[]): Pick<GroupSheet, 'seen'> {
  const seen = new Map<string, number>();
  for (const counts of each) for (const [what, times] of Object.entries(counts)) seen.set(what, (seen.get(what) ?? 0) + times);
  return seen.size === 0 ? {} : { seen: Object.fromEntries(seen) };
}

const premisesOf = (explored: readonly (Explored | Scheduled)[], check: Scheduled['check']): Pick<GroupSheet, 'seen'> =>
  seenIn(explored.flatMap((each) => ('premises' in each && each.check === check ? [each.premises] : [])));

const programmeOf = (programme: Programme): ScopeSheet =>
  ({ name: `${programme.name}: ${programme.about}`, bounds: boundsOf(programme), counts: { ...countsOf(programme) } });

function coreGroup(explored: readonly (Explored | Scheduled)[]): GroupSheet {
  return {
    name: 'one core', about: 'A few clients and a slow store, in every order of their turns.', way: ways.core, command: 'npm run explore',
    reports: ['explore'],
    theorems: localTheorems.map(({ name, statement, formula, spec }) =>
      ({ name, statement, ...(formula && { formula }), spec })),
    scopes: localProgrammes.map(programmeOf), ...premisesOf(explored, 'core schedules'),
  };
}

function coresGroup(explored: readonly (Explored | Scheduled)[]): GroupSheet {
  return {
    name: 'two cores', about: 'Two servers, their clients and the lines between them; the stores, the lines and the rooms as slow as a schedule wants.', way: ways.cores, command: 'npm run explore',
    reports: ['explore'],
    theorems: federatedTheorems.map(({ name, statement, formula, spec }) => {
      const refutes = wrongSites.filter((site) => site.refutes.includes(name)).map((site) => `a server that ${site.name}`);
      return { name, statement, ...(formula && { formula }), spec, ...(refutes.length > 0 && { refutes }) };
    }),
    scopes: federatedProgrammes.map(programmeOf), ...premisesOf(explored, 'schedules of two cores'),
  };
}

function randomGroup(): GroupSheet {
  const { core, seed } = readReport('campaign');
  return {
    name: 'random histories', about: 'Histories at random, played on the real core, and made smaller when one fails.', way: ways.random, command: 'npm run properties',
    reports: ['campaign'],
    theorems: theorems.map(({ name, statement, formula, spec, bounds }) =>
      ({ name, statement, formula, spec, bounds, ...(core[name] && { ...core[name], seed }) })),
    scopes: [],
  };
}

/** What clients can choose so that nothing is owed, and the excuses that the judge may cite. */
function exemptionsOf({ unless, excuses }: Pick<(typeof statements)[number], 'unless' | 'excuses'>): string {
  const cited = excuses.map((name) => `\`${name}\``).join(', ');
  return [unless && `Not owed if ${unless}.`, cited && `May cite ${cited}.`].filter(Boolean).join(' ') || 'nothing';
}

function simulatedGroup(): GroupSheet {
  const { obligations } = readReport('campaign');
  return {
    name: 'observers', way: ways.simulated, command: 'npm run properties', reports: ['campaign'],
    about: 'The whole server with its runtime, in a simulated world, judged by what its clients read.',
    theorems: statements.map(({ number, name, ...rest }) => {
      const [met, excused = 0, skipped = 0] = obligations[name] ?? [];
      return {
        name: `${number} ${name}`, statement: rest.statement, exempt: exemptionsOf(rest), spec: rest.spec,
        ...(met !== undefined && { obligations: { met, excused, skipped } }),
      };
    }),
    scopes: [],
  };
}

function clusterGroup(): GroupSheet {
  return {
    name: 'cluster', way: ways.cluster, command: 'npm run simulate -- --cluster', reports: [],
    about: 'Several nodes that fail, stall and lose their links, judged by what their clients read.',
    theorems: clusterTheorems.map(({ name, title, statement, exempt }) =>
      ({ name: `T11 ${name} ${title}`, statement, spec: [], ...(exempt !== undefined && { exempt }) })),
    scopes: [],
  };
}

function loopGroup(): GroupSheet {
  const { name, statement, bounds, spec: [number, ...spec] } = nobodyWaits;
  return {
    name: 'event loop', way: ways.loop, command: 'npx vitest run test/src/runtime/turns', reports: [],
    about: 'The part of the runtime that shares the time among connections.',
    theorems: [{ name: `${number} ${name}`, statement, bounds, spec }],
    scopes: [],
  };
}

function theoremsByMachine(): TheoremsSheet['machines'] {
  const byMachine: Record<string, string[]> = {};
  for (const { name, machines, statements } of checks) {
    const theorems = Object.keys(statements).map((statement) => nameOnPage(`${name}: ${statement}`));
    for (const machine of machines) (byMachine[machine] ??= []).push(...theorems);
  }
  return byMachine;
}

/** The name of the one group that the checks of all tables are on the inspector's page. */
const tables = 'each table';
const isTable = (name: string): boolean => name.endsWith(' is well-formed');
const nameOnPage = (name: string): string => name.replace(/^.* is well-formed:/, `${tables}:`);

/** The data of the inspector's page. It has no figures of mutants, which any edit of a machine outdates. The tables of
 *  all machines, of which the same is said, are one group there. */
export function pageData(sheet: TheoremsSheet): TheoremsSheet {
  const reports = sheet.reports.filter(({ name }) => !name.endsWith('mutants'));
  const all = sheet.groups.map((group) => ({
    ...group,
    theorems: group.theorems.map((theorem) => ({ ...theorem, killed: undefined })),
  }));
  const of = all.filter(({ name }) => isTable(name));
  const about = 'The table of each machine, cell by cell.';
  const merged = { name: tables, about, scopes: of.flatMap(({ scopes }) => scopes) };
  const groups = all.flatMap((group) => (group === of[0] ? { ...group, ...merged } : of.includes(group) ? [] : group));
  return { ...sheet, reports, groups };
}
