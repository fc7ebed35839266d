/** `npm run explore` reads `machines/wires.ts` itself. The wire of Openfire's bug is put into the source text as Node
 *  loads it. @module */
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, onTestFinished, test } from 'vitest';

const root = new URL('../../../', import.meta.url);
const file = new URL('machines/wires.ts', root);
const opening = 'export const wires = {';
const bug = "presence: { broadcastUnavailable: { to: 'route', event: { type: 'route.abandoned' } } },";

test('a wire from unavailable presence to the route fails T2.a', { timeout: 120_000 }, async () => {
  expect(readFileSync(file, 'utf8').split(opening)).toHaveLength(2);
  const hook = `import { registerHooks } from 'node:module';
    const [file, right, wrong] = ${JSON.stringify([file.href, opening, opening + bug])};
    registerHooks({ load(url, context, next) {
      const loaded = next(url, context);
      return url === file ? { ...loaded, source: String(loaded.source).replace(right, wrong) } : loaded;
    } });`;
  const traces = mkdtempSync(join(tmpdir(), 'waystate-wires-'));
  const options = ['--import', `data:text/javascript,${encodeURIComponent(hook)}`];
  const command = ['properties/commands/explore.ts', '--only', 'composed system', '--traces', traces];
  const child = spawn(process.execPath, [...options, ...command], { cwd: root, stdio: ['ignore', 'pipe', 'inherit'] });
  const ended = new Promise((resolve) => child.once('exit', resolve));
  onTestFinished(async () => {
    child.kill();
    await ended;
    rmSync(traces, { recursive: true });
  });

  // The first scope is enough, and the others take long.
  const lines: string[] = [];
  for await (const line of createInterface({ input: child.stdout })) {
    if (line.startsWith('composed system:') && lines.some((each) => each.startsWith('composed system:'))) break;
    lines.push(line);
  }
  expect(lines.join('\n')).toMatch(
    /FAILED {2}T2\.a: Presence never closes a route\.\n[^]*1 +Juliet logs in\n[^]*2 +Juliet becomes available\n[^]*3 +Juliet becomes unavailable\n/,
  );
});
