/** Edits of a machine's file, as the server, the embedded steps, the exports and the proofs take them.
 *  Spec: DESIGN D21. Not here: their pictures (test/src/inspector), the guide's edit (test/system/docs). @module */
import { expect, test } from 'vitest';
import { hasJdk } from '../src/machine-formats/jdk.ts';
import { EditedCheckout } from './edited-checkout.ts';
import type { Edit } from './edited-checkout.ts';
import { equalLoginState, renameStates } from './harmless-edits.ts';

const waystate = 'node src/cli/main.ts';
const meta = "meta: { spec: 'DESIGN D4' }";
const behind = (text: string, added: string): Edit => [text, `${text}${added}`];
const passed = { code: 0, said: expect.any(String) };

test.each([
  ['another bound', [['context.owed > 0', 'context.owed > 1']], { isOwed: { '>': [{ var: 'context.owed' }, 1] } }],
  [
    'a new guard that closes the route at once',
    [
      behind('guards: {', 'isHurried: ({ context }) => context.owed < 5,'),
      behind("'drain.begun': [", `{ target: 'closed', guard: 'isHurried', ${meta}, actions: 'closeRoute' },`),
    ],
    { isHurried: { '<': [{ var: 'context.owed' }, 5] } },
  ],
] as const)('%s is exported, and not proved', async (_, edits, guards) => {
  using copy = new EditedCheckout();
  copy.save('machines/route.ts', ...edits);
  expect(await copy.run(`${waystate} export --format table --machine route --out out`)).toEqual(passed);
  expect(JSON.parse(copy.read('out/route.table.json')).guards).toMatchObject(guards);
  const proof = await copy.run('node properties/commands/prove.ts --theorem T2.c');
  expect(proof).toEqual({ code: 1, said: expect.stringContaining('drain.begun') });
});

test('a changed constant in another file changes the export', async () => {
  using copy = new EditedCheckout();
  const imported = behind("from 'xstate';", "import { LEAST } from './least.ts';");
  copy.save('machines/route.ts', imported, ['context.owed > 0', 'context.owed > LEAST']);
  for (const least of [1, 2]) {
    copy.write('machines/least.ts', `export const LEAST = ${least};`);
    await copy.run(`${waystate} export --format table --machine route --out out`);
    expect(JSON.parse(copy.read('out/route.table.json')).guards.isOwed['>'][1]).toBe(least);
  }
});

test('an inline entry is refused alike by each command, with its line and without a stack trace', async () => {
  using copy = new EditedCheckout();
  copy.save('machines/route.ts', behind('    draining: {\n', "entry: () => console.log('draining'),\n"));
  const line = copy.read('machines/route.ts').split('entry:')[0]!.split('\n').length;
  const serve = 'node src/build/start.js serve --memory --host 127.0.0.1 --c2s-port 0';
  const others = [`${waystate} export --format svg --out out`, 'node properties/commands/prove.ts', 'npm run generate'];
  for (const command of [serve, ...others]) {
    const { code, said } = await copy.run(command);
    expect(said).toContain(`machines/route.ts:${line}: \`entry\` is not supported here. Name the action in \`setup\``);
    expect(said).not.toMatch(/^\s+at /m);
    expect(code).not.toBe(0);
  }
});

test('a delay without a length does not become another timer', async () => {
  using copy = new EditedCheckout();
  copy.save('machines/route.ts', behind('    retired: {\n', `after: { drainTimeout: { target: 'closed', ${meta} } },`));
  expect((await copy.run(`${waystate} export --format table --out out`)).said).toMatch(
    /route.ts:\d+: .* has no length/,
  );
});

test('an edited delay is the default of the server, the core, the account, the actor and the export', async () => {
  using copy = new EditedCheckout();
  copy.save('machines/route.ts', ['hostDefaults({ drainTimeout: 5_000', 'hostDefaults({ drainTimeout: 700']);
  copy.write(
    'read.ts',
    `import { catalogue, initialAccount } from './machines/index.ts';
    import { resourceDelays } from './machines/resource/timers.ts';
    import { defaults } from './src/config/config-schema.ts';
    import { defaultConfig } from './src/core/config/config.ts';
    import { tableOf } from './src/machine-formats/table.ts';
    const table = tableOf(catalogue.find(({ name }) => name === 'route'));
    const all = [defaultConfig.delays, initialAccount().settings, resourceDelays, table.delays];
    console.log(defaults.drainTimeoutMs, ...all.map((each) => each.drainTimeout));`,
  );
  expect(await copy.run('node read.ts')).toEqual({ code: 0, said: '700 700 700 700 700\n' });
});

test.each([
  ['streams/link', "closeTimeout: { asIn: 'stream' }", 'closeTimeout: 1', 'Change it in the machine stream'],
  ['route', "target: 'draining'", "target: 'drainig'", "no state 'drainig'"],
  ['presence', '(event.priority ?? 0) < 0', '!(event.priority >= 0)', 'gives true, but false'],
])('in %s, %s as %s is refused with its line', async (name, before, after, reason) => {
  using copy = new EditedCheckout();
  const file = `machines/${name}.ts`;
  copy.save(file, [before, after]);
  const line = copy.read(file).split(after)[0]!.split('\n').length;
  for (const command of ['src/build/start.js export --format table --out out', 'properties/commands/prove.ts'])
    expect((await copy.run(`node ${command}`)).said).toMatch(new RegExp(`${file}:${line}: .*${reason}`));
});

test('inline guards are exported in each format, and reach the proofs', async () => {
  using copy = new EditedCheckout();
  for (const [least, code] of [
    [0, 0],
    [1, 1],
  ]) {
    copy.save(
      'machines/route.ts',
      ['{ assign,', '{ and, assign,'],
      behind('guards: {', 'isAbove: ({ context }, { least }: { least: number }) => context.owed > least,'),
      ["guard: 'isOwed'", `guard: and(['isOwed', { type: 'isAbove', params: { least: ${least} } }])`],
    );
    expect(await copy.run('node properties/commands/prove.ts --theorem T2.c')).toMatchObject({ code });
  }
  const formats = ['table', 'scxml', 'json', 'mermaid', 'dot'].map((format) => `--format ${format}`).join(' ');
  expect(await copy.run(`${waystate} export ${formats} --machine route --out out`)).toEqual(passed);
  expect(copy.read('out/route.scxml')).toContain('and(isOwed, isAbove(least: 1))');
});

function withDelaysChildrenAndAlways(): EditedCheckout {
  const copy = new EditedCheckout();
  const leave = `target: '#presence.connected', ${meta}, actions: ['broadcastUnavailable', 'endDirected']`;
  const children = `initial: 'active', states: {
    active: { description: 'Active.', ${meta}, after: { 3000: { target: 'idle', ${meta} } } },
    idle: { description: 'Idle.', ${meta}, always: { guard: 'isLow', ${leave} } } },`;
  const isLow = behind('guards: {', 'isLow: ({ context }) => context.priority < 1,');
  copy.save('machines/presence.ts', isLow, behind('    available: {\n', children));
  const child = `initial: 'ready', states: { ready: { description: 'Ready.', ${meta} } },`;
  copy.save('machines/route.ts', behind('    open: {\n', child));
  return copy;
}

test('delays, child states and `always` work in each host, and in SCXML', async () => {
  using copy = withDelaysChildrenAndAlways();
  const limit = `after: { sessionLimit: { target: 'ended', ${meta}, actions: draining } },`;
  copy.save(
    'machines/session.ts',
    behind('hostDefaults({ ', 'sessionLimit: 3_600_000,'),
    behind('    connected: {\n', limit),
  );
  expect(await copy.run('node test/machines/edited-hosts.ts')).toEqual(passed);
});

test('they are proved', async () => {
  using copy = withDelaysChildrenAndAlways();
  expect(await copy.run('node properties/commands/prove.ts')).toEqual(passed);
});

test.runIf(hasJdk)('the port in Java follows them from the export alone', async () => {
  using copy = withDelaysChildrenAndAlways();
  expect(await copy.run(`${waystate} export --format composition --format golden --out out`)).toEqual(passed);
  expect(copy.read('out/resource.golden.jsonl')).toContain('"available.idle"');
  expect(await copy.run('java -XX:TieredStopAtLevel=1 docs/examples/Port.java out')).toEqual(passed);
});

test('with renamed states the proofs, the scenarios and the account pass', { timeout: 900_000 }, async () => {
  using copy = new EditedCheckout();
  renameStates(copy);
  expect(await copy.run('node properties/commands/prove.ts')).toEqual(passed);
  expect(await copy.run('npm test -- --project=early')).toEqual(passed);
  const account = 'node properties/commands/explore.ts --only account --scope test --programme login';
  expect(await copy.run(account)).toEqual(passed);
});

test("a harmless new state takes its machine's file and npm run generate", { timeout: 900_000 }, async () => {
  using copy = new EditedCheckout();
  copy.save('machines/sessions/login.ts', ...equalLoginState);
  expect(await copy.run('npm run generate')).toEqual(passed);
  expect(await copy.run('npm test -- machines/golden.test docs/generate.test')).toEqual(passed);
});
