/** What keeps the house standing: the direction of imports, no cycles, nothing impure below the
 *  runtime, and for each machine a citation for every state and transition. @module */
import { existsSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { AnyStateNode } from 'xstate';
import { checkMachines } from '../../src/machine-formats/source/derived.ts';
import {
  centreOfCore, commonToCore, folders, importsAgainstOrder, importsOf, isIn, layerOf, mayImport, pageModules, partsOfCore,
  partsOfServer, sharedByCore, simulation, sourceFiles as files, sourceOf, wholeOfCore,
} from '../../docs/tools/layers.ts';
import { hooksOf } from '../../docs/tools/modules.ts';
import { defaultConfig } from '../../src/core/config/config.ts';
import { createCore, kernelIn } from '../../src/core/server.ts';
import { TaskRunner } from '../../src/core/kernel/task-runner.ts';
import { catalogue, machineFile } from '../../machines/catalogue.ts';

const modules = [...files, ...pageModules];

/** What is run from the command line, and may look at it. */
const commands = [
  'properties/checker/report.ts', 'properties/commands/explore.ts', 'properties/commands/mutants.ts',
  'properties/commands/prove.ts', 'properties/commands/spin.ts', 'properties/conformance/verify',
  'properties/mutants/code', 'properties/prove/command.ts', 'properties/support/command-line.ts',
  'properties/support/fingerprint.ts', 'properties/commands/edited.ts',
];

describe('imports', () => {
  test.each(mayImport.map(([folder, ...others]) => ({ folder, others })))('$folder imports nothing but itself and $others', ({ folder, others }) => {
    const strays = modules.filter((file) => layerOf(file) === folder)
      .flatMap((file) => importsOf(file).filter((target) => isIn(target, ...folders) && !isIn(target, folder, ...others)).map((target) => `${file} → ${target}`));
    expect(strays).toEqual([]);
  });

  test('nothing imports the command line', () => {
    const others = modules.filter((file) => isIn(file, 'machines', 'src', 'properties') && !isIn(file, 'src/cli'));
    expect(others.filter((file) => importsOf(file).some((target) => isIn(target, 'src/cli')))).toEqual([]);
  });

  test('the server does not import the properties, not even through another layer', () => {
    const reached = reachedFrom(files.filter((file) => isIn(file, 'src/server')));
    expect(reached).toContain('machines/route.ts');
    expect(reached.filter((file) => isIn(file, 'properties'))).toEqual([]);
  });

  test('each part of the server builds only on those before it', () => {
    const ofServer = files.filter((file) => isIn(file, 'src/server'));
    expect(ofServer.flatMap((file) => importsAgainstOrder(file).map((target) => `${file} → ${target}`))).toEqual([]);
    expect([...new Set(ofServer.map((file) => file.split('/')[2]))].sort()).toEqual(partsOfServer.toSorted());
  });

  test('that check finds an import of a later part, also of a type alone, and of a part without a place', () => {
    const file = 'src/server/operations/operation.ts';
    const later = importsAgainstOrder('src/server/calls/calls.ts', importsOf(file));
    expect(sourceOf(file)).toContain("import type { AuditTrail } from '../changes/audit.ts'");
    expect(later).toContain('src/server/changes/audit.ts');
    expect(later).not.toContain('src/server/calls/schema.ts');
    expect(importsAgainstOrder(file, ['src/server/new/part.ts'])).toEqual(['src/server/new/part.ts']);
  });

  test('only waystate/guarantees and the command of that name import the simulation of the whole server', () => {
    const others = modules.filter((file) => isIn(file, 'machines', 'src', 'properties') && !isIn(file, ...simulation));
    expect(others.filter((file) => importsOf(file).some((target) => isIn(target, ...simulation))))
      .toEqual(['src/cli/commands/guarantees.ts']);
  });

  test('each part of the core builds on those before it, and on what all share', () => {
    const partOf = (file: string): number => partsOfCore.findIndex((part) => isIn(file, `src/core/${part}`));
    const isShared = (file: string): boolean => isIn(file, ...commonToCore);
    const mayUse = (file: string, target: string): boolean => {
      if (isShared(target) || wholeOfCore.includes(file)) return true;
      if (isShared(file)) return isIn(target, ...sharedByCore);
      return wholeOfCore.includes(target) ? isIn(file, 'src/core/traces') : partOf(target) <= partOf(file);
    };
    const strays = files.filter((file) => isIn(file, 'src/core')).flatMap((file) => importsOf(file).filter((target) => isIn(target, 'src/core') && !mayUse(file, target)).map((target) => `${file} → ${target}`));
    expect(strays).toEqual([]);
    const isPlaced = (file: string): boolean => partOf(file) >= 0 || isShared(file) || wholeOfCore.includes(file);
    expect(files.filter((file) => isIn(file, 'src/core') && !isPlaced(file))).toEqual([]);
    expect(partsOfCore.filter((part) => !files.some((file) => isIn(file, `src/core/${part}`)))).toEqual([]);
  });

  test('machines and the hub import no package but xstate; the core none of Node\'s', () => {
    const own = ['machines', 'src/hub', 'src/account-host', 'src/support/deadline.ts'];
    const ofMachines = files.filter((file) => isIn(file, ...own)).flatMap((file) => importsOf(file).filter((target) => !isIn(target, ...own) && target !== 'xstate').map((target) => `${file} → ${target}`));
    const ofCore = files.filter((file) => isIn(file, 'src/core', 'properties') && !isIn(file, ...commands, ...simulation)).flatMap((file) => importsOf(file).filter((target) => target.startsWith('node:')).map((target) => `${file} → ${target}`));
    expect([...ofMachines, ...ofCore]).toEqual([]);
  });

  test('only interpreter.ts calls XState\'s interpreter, and the files that have actors for the inspector', () => {
    // inspect.ts prints, for people, how a program calls it; libraries.ts knows its name in a source that is read.
    const allowed = ['machines/engine/interpreter.ts', 'src/hub/lifecycle.ts', 'src/cli/commands/inspect.ts', 'src/cli/modules/libraries.ts'];
    allowed.push('machines/resource/actor.ts', 'machines/resource/children.ts');
    const strays = files.filter((file) => isIn(file, 'machines', 'src') && !allowed.includes(file) && /\b(createActor|getNextSnapshot|initialTransition)\b|\btransition\(/.test(withoutComments(sourceOf(file))));
    expect(strays).toEqual([]);
  });

  test('whether a message is delivered can\'t depend on presence (THEOREMS T1.c)', () => {
    expect(reachedFrom(['machines/whether.ts'])).toEqual(['machines/vocabulary.ts']);
  });

  // Only the core can read the state of a handoff, so it restores a log itself.
  const movedLog = 'src/core/homes/moved-log.ts';

  test('delivery has no way back into the kernel, and nobody else changes a log', () => {
    const layers = 'deliver receipts entries held offline unreceived report'.split(' ');
    const own = [...layers.map((name) => `src/core/messages/${name}.ts`), 'src/core/kernel/write.ts'];
    expect(own.filter((file) => importsOf(file).includes('src/core/kernel/kernel.ts'))).toEqual([]);
    const delivery = ['src/core/messages', 'src/core/state', 'src/core/host'];
    const others = files.filter((file) => isIn(file, 'src/core') && !isIn(file, ...delivery) && file !== movedLog);
    const changes = /\b(reader|log)\??\.[\w.]+ [-+|&?]*= |\bneeds\.(append|advance|noteHad)/;
    expect(others.filter((file) => changes.test(withoutComments(sourceOf(file))))).toEqual([]);
  });

  test('in the core only the host loads the rules of messages, and nothing exports them again (decision 0043)', () => {
    const core = files.filter((file) => isIn(file, 'src/core'));
    const users = core.filter((file) => loadsRules(sourceOf(file)));
    expect(users).toContain('src/core/host/inboxes.ts');
    expect(users.filter((file) => !isIn(file, 'src/core/host', 'src/core/messages/log'))).toEqual([movedLog]);
    const between = files.filter((file) => isIn(file, 'src/core/host', 'machines/account'));
    expect(between.filter((file) => /^export [{*]/m.test(sourceOf(file)))).toEqual([]);
  });

  test.each([
    ['import { put } from PATH;', true],
    ['import {\n  type Host,\n  put,\n} from PATH;', true],
    ['export * from PATH;', true],
    ['await import(PATH);', true],
    ['import type { Host } from PATH;', false],
  ])('that check says of %j: %s', (line, isFound) => {
    expect(loadsRules(line.replace('PATH', "'../machines/inbox/accept.ts'"))).toBe(isFound);
  });

  test('no host makes a step of its own code: it sends an event (decision 0043)', () => {
    const runners = files.filter((file) => isIn(file, 'machines', 'src') && /\bsteps\.run\b/.test(sourceOf(file)));
    // Only the core can read the state of a handoff, so it runs the step that restores one.
    const restoring = 'src/core/homes/handoff-state.ts';
    expect(runners.sort()).toEqual(['machines/account/advance.ts', 'machines/account/lifecycle.ts', restoring]);
  });

  test('the specification runs no code of the server', () => {
    const tables = ['simulator/excuses.ts', 'simulator/skips.ts', 'support/lateness.ts'].map((to) => `properties/${to}`);
    const own = [...files.filter((file) => isIn(file, 'properties/simulator/specification')), ...tables];
    const loaded = own.flatMap((file) =>
      [...sourceOf(file).matchAll(/^import (?!type)[^;]* '(.*)';/gm)].map(([, to = '']) => posix.join(file, '..', to)));
    expect(loaded.filter((file) => !own.includes(file))).toEqual([]);
    expect(own.flatMap(importsOf).filter((file) => !isIn(file, 'properties'))).toEqual([]);
  });

  test('there is no cycle, types and what is only loaded later included', () => {
    const done = new Set<string>();
    const cycles: string[] = [];
    const visit = (file: string, path: readonly string[]): void => {
      if (path.includes(file)) cycles.push([...path.slice(path.indexOf(file)), file].join(' → '));
      if (done.has(file) || path.includes(file)) return;
      for (const target of importsOf(file)) if (modules.includes(target)) visit(target, [...path, file]);
      done.add(file);
    };
    for (const file of modules) visit(file, []);
    expect(cycles).toEqual([]);
  });
});

describe('the centre and its modules (DESIGN D31)', () => {
  const core = files.filter((file) => isIn(file, 'src/core'));
  const centre = core.filter((file) => isIn(file, ...commonToCore, ...centreOfCore.map((part) => `src/core/${part}`)));

  test('the centre imports no module, not even a type', () => {
    expect(centre).toContain('src/core/messages/deliver.ts');
    expect(reachedFrom(centre).filter((file) => isIn(file, 'src/core') && !centre.includes(file))).toEqual([]);
  });

  test('no module but retrieval knows how an inbox keeps its messages', () => {
    const own = core.filter((file) => isIn(file, 'src/core/modules') && !file.includes('/retrieval/'));
    const inner = /\b(Entry|Copy|isCopy|neededBy|inboxes\.admit|socket|early)\b|\baccount\.inbox\b|\binbox\.entries\b/;
    expect(own.filter((file) => inner.test(withoutComments(sourceOf(file))))).toEqual([]);
    expect(own.filter((file) => importsOf(file).some((target) => isIn(target, 'machines/inbox')))).toEqual([]);
  });

  test('the kernel gains no field, since state belongs to the part that uses it', () => {
    const kernel = kernelIn(createCore({ domain: 'localhost', ...defaultConfig }, []));
    const inherited = Object.keys(Reflect.construct(TaskRunner, []));
    expect(Object.keys(kernel!).filter((field) => !inherited.includes(field)).length).toBeLessThanOrEqual(38);
  });

  test('what is kept for each core is kept with perCore', () => {
    expect(core.filter((file) => /new WeakMap<(Kernel|Host),/.test(sourceOf(file)))).toEqual([]);
  });

  test.each(['ModuleEvents', 'ModuleQuestions'] as const)('each member of %s has a caller and a module', (type) => {
    const hooks = hooksOf(type);
    const body = sourceOf('src/core/kernel/modules.ts').split(`interface ${type} {`)[1]!.split('\n}')[0]!;
    expect(hooks.length).toBe(body.match(/^ {2}\w+\(/gm)!.length);
    expect(hooks.filter(({ callers, modules }) => callers.length === 0 || modules.length === 0)).toEqual([]);
  });
});

describe('purity', () => {
  const impure = /\bDate\.now\b|new Date\(\)|\bMath\.random\b|\bconsole\.|\bprocess\.|\bset(Timeout|Interval|Immediate)\b(?!:)|\bperformance\.|\bcrypto\b|\bfetch\(/;
  test('machines, core and properties touch no clock, entropy, log or process', () => {
    const strays = files.filter((file) => isIn(file, 'machines', 'src/core', 'src/judges')).filter((file) => impure.test(withoutComments(sourceOf(file))));
    expect(strays).toEqual([]);
  });

  test('an operation that makes stanzas takes the time and ids from its server, so a simulation repeats', () => {
    const makers = files.filter((file) => isIn(file, 'src/server/operations') && importsOf(file).includes('ltx'));
    expect(makers).toContain('src/server/operations/erase.ts');
    expect(makers.filter((file) => /\bDate\.now\b|\brandomUUID\b/.test(sourceOf(file)))).toEqual([]);
  });

  test('the hub has them only through its options, whose defaults are in one file, and in its client', () => {
    const codeOf = (file: string): string => withoutComments(sourceOf(file)).replaceAll('clock.setTimeout', '');
    const users = files.filter((file) => isIn(file, 'src/hub') && impure.test(codeOf(file)));
    expect(users.sort()).toEqual(['src/hub/client.ts', 'src/hub/platform.ts']);
  });
});

describe('names and headers', () => {
  test('the top of properties has the entry point, the properties, and at most ten folders', () => {
    const own = files.filter((file) => isIn(file, 'properties'));
    const names = [...new Set(own.map((file) => file.split('/')[1] ?? ''))];
    expect(names.filter((name) => name.endsWith('.ts') && !name.endsWith('.property.ts'))).toEqual(['index.ts']);
    expect(names.filter((name) => !name.endsWith('.ts')).length).toBeLessThanOrEqual(10);
  });

  test('no file is called utils, helpers, common, misc or types', () => {
    expect(files.filter((file) => /\/(utils?|helpers?|common|misc|types?)\.ts$/.test(file))).toEqual([]);
  });

  test('every file opens with what it is', () => {
    expect(files.filter((file) => !/^(#!.*\n)?\/\*\*[\s\S]*?@module/.test(sourceOf(file)))).toEqual([]);
  });

  test('nothing is of type any', () => {
    expect(files.filter((file) => file !== 'test/system/house.test.ts' && /: any\b|<any\b|\bas any\b|\bany\[\]/.test(withoutComments(sourceOf(file))))).toEqual([]);
  });

  test('no test is skipped, focused or to do for good', () => {
    expect(files.filter((file) => /\b(describe|it|test)\.(only|todo|fails|skip)\b/.test(withoutComments(sourceOf(file))) && file !== 'test/system/house.test.ts')).toEqual([]);
  });
});

describe('machines', () => {
  test('every machine is in the catalogue, under its file\'s name', () => {
    const isStatechart = (file: string): boolean => /\bcreateMachine\(/.test(withoutComments(sourceOf(file)));
    const statecharts = files.filter((file) => isIn(file, 'machines') && !isIn(file, 'machines/engine'))
      .filter(isStatechart);
    const listed = catalogue.map(({ name }) => machineFile(name));
    expect(listed.sort()).toEqual(statecharts.sort());
  });

  test('at most twelve files are at the top of their folder, the README included', () => {
    expect(files.filter((file) => dirname(file) === 'machines').length + 1).toBeLessThanOrEqual(12);
  });

  const citation = /^(RFC \d+ §(A\.)?\d+(\.\d+)*(\.\d+)?|RFC \d+ §A(\.\d+)*|XEP-\d{4} §\d+(\.\d+)*|DESIGN D\d+)$/;
  const isCited = (meta: unknown): boolean => [(meta as { spec?: string | string[] } | undefined)?.spec ?? []].flat().length > 0
    && [(meta as { spec: string | string[] }).spec].flat().every((spec) => citation.test(spec));

  test.each(catalogue)('$name: every state has a description and a section, every transition a section', ({ step }) => {
    const faults = nodesOf(step.machine.root).flatMap((node) => [
      ...(node === step.machine.root || (node.description !== undefined && isCited(node.meta)) ? [] : [node.id]),
      ...transitionsOf(node).filter(({ meta }) => !isCited(meta)).map(({ eventType }) => `${node.id} on ${eventType}`),
    ]);
    expect(faults).toEqual([]);
  });

  test('all keep to what the server, the proofs and the exports can follow (DESIGN D21)', () => {
    expect(Object.keys(checkMachines())).toEqual(catalogue.map(({ name }) => name));
  });

  test('their hosts ask for tags, and compare no name of a state (DESIGN D21)', () => {
    const hosts = files.filter((file) => isIn(file, 'machines', 'src/hub', 'src/core', 'src/runtime', 'src/cluster'));
    const comparing = hosts.filter((file) => /\.value [!=]== '|\.matches\(['{]/.test(withoutComments(sourceOf(file))));
    expect(comparing).toEqual([]);
  });

  test.each(catalogue)('$name: every state can be reached, and every event of the alphabet means something somewhere (T12)', ({ step, alphabet }) => {
    const seen = new Map([[JSON.stringify([step.initial.value, step.initial.context]), step.initial]]);
    const meant = new Set<string>();
    for (const state of seen.values()) {
      for (const event of alphabet) {
        const next = step(state, event);
        if (!next.ignored) meant.add(JSON.stringify(event));
        const key = JSON.stringify([next.state.value, next.state.context]);
        const isSmall = Object.values(next.state.context as object).every((value) => typeof value !== 'number' || Math.abs(value) <= 3);
        if (isSmall && !seen.has(key)) seen.set(key, next.state);
      }
    }
    const reached = new Set([...seen.values()].flatMap((state) => state._nodes.map((node: AnyStateNode) => node.id)));
    expect(nodesOf(step.machine.root).map((node) => node.id).filter((id) => !reached.has(id))).toEqual([]);
    expect(alphabet.map((event) => JSON.stringify(event)).filter((event) => !meant.has(event))).toEqual([]);
  });

  test.each(catalogue)('$name: has its golden matrix', ({ name }) => {
    expect(existsSync(join(import.meta.dirname, '../machines/golden', `${name}.txt`))).toBe(true);
  });
});

/** The project's files that some files import, directly or through others. */
function reachedFrom(sources: readonly string[]): string[] {
  const ownImports = (file: string): string[] => importsOf(file).filter((target) => isIn(target, ...folders));
  const reached = new Set(sources.flatMap(ownImports));
  for (const file of reached) for (const target of ownImports(file)) reached.add(target);
  return [...reached];
}

/** Whether a source takes more than types from the files of machines/inbox that advance a log. */
function loadsRules(source: string): boolean {
  const values = source.replace(/^(import|export) (type \{[^;]*|\{ isIdle \}.*);/gm, '');
  return /'[./]+\/machines\/inbox\/(accept|receipts|sessions|settle|steps|storage|writer)\./.test(values);
}

function withoutComments(text: string): string {
  return text.replace(/\/\*[\s\S]*?\*\//g, '').replace(/(^|\s)\/\/.*$/gm, '$1').replace(/'(?:[^'\\\n]|\\.)*'/g, '\'\'');
}

function nodesOf(node: AnyStateNode): AnyStateNode[] {
  return [node, ...Object.values(node.states).flatMap(nodesOf)];
}

function transitionsOf(node: AnyStateNode): { meta?: unknown; eventType: string; actions: readonly unknown[]; guard?: unknown }[] {
  return [...node.transitions.values()].flat();
}
