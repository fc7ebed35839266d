/** Whose time a sample of `perf` is. @module */
import { expect, it } from 'vitest';
import { partOf, partsOf, samplesIn } from './parts.ts';

const [ours, nodes] = [
  'JS:*step file:///dist/serving.js:1:1 (perf-1.map)',
  'JS:*writeGeneric node:internal/stream_base_commons:1:1 (perf-1.map)',
];

it.each([
  ['kernel', ['tcp_sendmsg ([kernel.kallsyms])', 'write (libc.so)', nodes, ours]],
  ['Node', ['uv_try_write (node)', nodes, ours]],
  ['Node', ['uv__io_poll (node)']],
  ['garbage collector', ['memmove (libc.so)', 'v8::internal::Heap::CollectGarbage (node)', ours]],
  ['SQLite', ['sqlite3_step (node)', ours]],
  ['own code', ['Builtins_StringAdd (node)', ours, nodes, 'SSL_read (node)']],
])('a sample counts as %s: %j', (part, frames) => {
  expect(partOf({ frames })).toBe(part);
});

it('a cost is divided by the samples of the measured time alone', () => {
  const text = [nodes, ours, ours, ours, nodes, nodes]
    .map((frame, at) => `waystate store  ${at}.000000: \n\t    7f3a ${frame}\n`)
    .join('\n');
  const tables = partsOf(samplesIn(text), { value: 400, span: [1, 4] });
  expect(tables).toMatch(/own code\D+300\D+75\.0 %/);
  expect(tables).toMatch(/waystate store\D+400/);
});
