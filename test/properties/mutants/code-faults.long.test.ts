/** The faults of `npm run mutants -- --code` still fit the sources, and the tool tells what a run has found. The
 *  campaign itself takes too long for a test. @module */
import { readFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { accountFaults } from '../../../properties/mutants/code/account-faults.ts';
import { deploymentFaults } from '../../../properties/mutants/code/deployment-faults.ts';
import { codeFaults, pathOf, withFault } from '../../../properties/mutants/code/fault.ts';
import type { CodeFault } from '../../../properties/mutants/code/fault.ts';
import { runWith } from '../../../properties/mutants/code/run-with.ts';

const allFaults = [...codeFaults, ...accountFaults, ...deploymentFaults];

test.each(allFaults)('$name applies exactly once, and leaves a module that parses', (fault) => {
  const source = readFileSync(pathOf(fault), 'utf8');
  const changed = withFault(source, fault);
  expect(changed).not.toBe(source);
  expect(() => stripTypeScriptTypes(changed)).not.toThrow();
});

test('no two faults have one name', () => {
  expect(new Set(codeFaults.map(({ name }) => name)).size).toBe(codeFaults.length);
});

test('the old text is matched whatever its white space and trailing commas are', () => {
  expect(withFault('return f(\n  a,\n  { b },\n);', { old: 'f(a, { b, })', new: '$&' })).toBe('return $&;');
});

test('a fault that no longer applies is named', () => {
  const fault = { ...codeFaults[0], name: 'stale', old: 'no such text' } as CodeFault;
  expect(() => pathOf(fault)).toThrow('the fault "stale" applies 0 times');
});

test('a run loads the changed module, and only a line that begins with FAILED finds the fault', async () => {
  const fault = codeFaults.find(({ name }) => name === 'dead-socket-keeps-first-batch') as CodeFault;
  const before = readFileSync(pathOf(fault), 'utf8');
  const check = `const output = new (await import('${pathToFileURL(pathOf(fault)).href}')).Output();
    output.push('<a/>', '<a/>');
    if (output.takeBack().length === 0) { console.log('FAILED T3'); process.exitCode = 1; }`;
  const run = (applied: CodeFault | undefined, script: string) =>
    runWith(applied, ['--input-type=module', '--eval', script], 60_000);
  expect(
    await Promise.all([run(fault, check), run(undefined, check), run(fault, '0'), run(fault, 'missing()')]),
  ).toMatchObject([
    { result: 'found', line: 'FAILED T3' },
    { result: 'missed' },
    { result: 'not loaded' },
    { result: 'crashed', line: 'ReferenceError: missing is not defined' },
  ]);
  expect(readFileSync(pathOf(fault), 'utf8')).toBe(before);
});
