/** `npm run prove` fails when the code that decides about delivery, or that joins rooms, is wrong. Each fault is put
 *  into the source text as Node loads it. Not here: wrong machines and wrong wiring (reached.long.test.ts).
 *  @module */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { EditedCheckout } from '../../machines/edited-checkout.ts';
import { acknowledgingSession } from '../../machines/harmless-edits.ts';

const root = new URL('../../../', import.meta.url);

/** Proves T1.a with one piece of one file replaced. */
function proveWith(file: string, right: string, wrong: string) {
  const url = new URL(file, root);
  expect(readFileSync(url, 'utf8').split(right)).toHaveLength(2);
  const hook = `import { registerHooks } from 'node:module';
    const [file, right, wrong] = ${JSON.stringify([url.href, right, wrong])};
    registerHooks({ load(url, context, next) {
      const loaded = next(url, context);
      return url === file ? { ...loaded, source: String(loaded.source).replace(right, wrong) } : loaded;
    } });`;
  const traces = mkdtempSync(join(tmpdir(), 'waystate-proof-'));
  onTestFinished(() => rmSync(traces, { recursive: true }));
  const command = ['properties/commands/prove.ts', '--theorem', 'T1.a', '--traces', traces];
  const options = ['--import', `data:text/javascript,${encodeURIComponent(hook)}`];
  return spawnSync(process.execPath, [...options, ...command], { cwd: root, encoding: 'utf8' });
}

const isEligible = '!route.isDraining && !route.hasOptedOut';
const theorem = 'FAILED  the theorem follows from it';
const lemma = 'The code does otherwise for a chat message';

test('the proof succeeds after a replacement that changes nothing', () => {
  const { status, stdout } = proveWith('machines/whether.ts', isEligible, `(${isEligible})`);
  expect([status, stdout]).toEqual([0, expect.stringContaining('Proved for any number')]);
  expect(stdout).toMatch(/Assumed, and not proved:[^]*each room as if it were the only one.*\n.*T1\.a\n +check: /);
});

test.each([
  [
    'the shared view takes no presence for opting out',
    'machines/resource/view.ts',
    'hasOptedOut: (bits & 2) !== 0',
    'hasOptedOut: (bits & 1) === 0',
    theorem,
  ],
  [
    "the explorer's view takes no presence for opting out",
    'properties/checker/view.ts',
    'hasOptedOut, isAvailable, priority',
    'hasOptedOut: !isAvailable, isAvailable, priority',
    theorem,
  ],
  ['nobody is eligible', 'machines/whether.ts', isEligible, 'false', theorem],
  [
    'only the first three routes can be eligible',
    'machines/whether.ts',
    'const route of routes',
    'const route of [...routes].slice(0, 3)',
    lemma,
  ],
  ['nobody is chosen among several routes', 'machines/which.ts', 'chosen = [route]', 'return []', lemma],
  [
    'only the first room is spoken for',
    'machines/resource/composition.ts',
    'host.visits?.() ?? host.rooms?.() ?? []) host',
    '[...(host.visits?.() ?? host.rooms?.() ?? [])].slice(0, 1)) host',
    'The code does otherwise for room 2 of 2, when dispatch gets',
  ],
])('the proof fails when %s', (_fault, file, right, wrong, failure) => {
  const { status, stdout } = proveWith(file, right, wrong);
  expect([status, stdout]).toEqual([1, expect.stringContaining(failure)]);
});

test('a delay that ends presence silently fails with its transition, and with a run that leads there', async () => {
  using copy = new EditedCheckout();
  const after = "after: { 3000: { target: 'connected', meta: { spec: 'DESIGN D4' } } },";
  copy.save('machines/presence.ts', ['    available: {\n', `    available: { ${after}\n`]);
  const { code, said } = await copy.run('node properties/commands/prove.ts --theorem T2.b --json proofs.json');
  const transition = 'presence: available on xstate.after.3000.presence.available → connected';
  expect([code, said]).toEqual([1, expect.stringContaining(transition)]);
  expect(said).toMatch(/A run from the start breaks T2\.b:\n[^]*logs in[^]*becomes available[^]*3 seconds pass/);
  expect(JSON.parse(copy.read('proofs.json'))).toMatchObject([
    { proved: false, refuted: true, failure: expect.stringContaining(transition), trace: 'traces/proof-T2.b.jsonl' },
  ]);
});

test("a guard that opts out above the explorer's priorities is refuted with the values of its proof", async () => {
  using copy = new EditedCheckout();
  copy.save('machines/presence.ts', [
    '(event.priority ?? 0) < 0,',
    '((event.priority ?? 0) < 0 || (event.priority ?? 0) > 50),',
  ]);
  const { code, said } = await copy.run('node properties/commands/prove.ts --theorem T1.a --json proofs.json');
  expect([code, said]).toEqual([
    1,
    expect.stringMatching(/breaks T1\.a:[^]*2 +Juliet sends available presence with priority (5[1-9]|[6-9]\d)/),
  ]);
  expect(JSON.parse(copy.read('proofs.json'))).toMatchObject([{ refuted: true }]);
});

test('a failed proof does not give the run of another fault', async () => {
  using copy = new EditedCheckout();
  // The first fault lies beyond the explorer's bounds. The second is within them, and has no part in this theorem.
  copy.save(
    'machines/route.ts',
    ['context.owed > 0', 'context.owed > 0 && context.owed < 50'],
    [", actions: 'deliverQueue'", ''],
  );
  const { code, said } = await copy.run('node properties/commands/prove.ts --theorem T2.c');
  expect([code, said]).toEqual([1, expect.stringContaining('The explorer knows no run')]);
  expect(copy.read('traces/proof-T2.c.jsonl')).toContain('The step at which the proof of T2.c fails');
});

test('a harmless state is not proved and not refuted, and the invariant of the guide proves it', async () => {
  using copy = new EditedCheckout();
  const prove = () => copy.run('node properties/commands/prove.ts --theorem T3.unacked --json proofs.json');
  copy.save('machines/session.ts', ...acknowledgingSession);
  expect(await prove()).toEqual({ code: 1, said: expect.stringContaining('not proved, and not refuted') });
  const values = expect.stringMatching(/^session = acknowledging → ended, session.isAcknowledged = false/);
  expect(JSON.parse(copy.read('proofs.json'))).toMatchObject([{ refuted: false, machine: 'session', values }]);

  const [, invariant] = /```text\n(invariants: .*\n(?:.*\n)*?)```/.exec(copy.read('docs/guides/change-a-machine.md'))!;
  const claim = "    step: both(\n      implies(both('acknowledges'";
  copy.save('properties/prove/theorems.ts', [
    `invariants: [...sessions, acknowledgements],\n${claim}`,
    invariant + claim,
  ]);
  expect(await prove()).toMatchObject({ code: 0 });
});

test("a machine that can't be loaded ends the proofs without a stack trace", () => {
  const { status, stderr } = proveWith('machines/route.ts', "target: 'draining'", "target: 'drainin'");
  expect([status, stderr]).toEqual([1, expect.stringMatching(/^Nothing is proved[^]*drainin\b/)]);
  expect(stderr).not.toMatch(/^\s+at /m);
});
