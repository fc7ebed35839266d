/** `npm run bench -- --only monitors`: what it costs a core to be watched by its monitors, in CPU time per chat message
 *  between two connected users, without sockets and XML: at 200 messages a second of its clock each one is watched, and
 *  at 100,000 nearly none. The cores work in turn; compare figures of one run. @module */
import { Element } from 'ltx';
import type { Effect } from '../../src/core/effect.ts';
import type { Core } from '../../src/core/server.ts';
import { Monitors } from '../../src/monitors/monitors.ts';
import { InProcess } from '../support/world/in-process.ts';
import { show, table } from './report.ts';

const ROUNDS = 15;
const MESSAGES = 50_000;

/** A core with two users, and the stream of the one who writes. */
async function occupied(around: (core: Core) => Core): Promise<{ readonly core: Core; readonly stream: string }> {
  let core: Core | undefined;
  let stream = '';
  const noted = (inner: Core): Core => ({
    ...inner,
    step: (input, at) => {
      if (input.type === 'stream.element' && input.element.name === 'presence') ({ stream } = input);
      return inner.step(input, at);
    },
  });
  const world = new InProcess({ config: {}, around: (inner) => noted((core = around(inner))) });
  for (const name of ['juliet', 'romeo']) {
    await world.account(name);
    (await world.connect(name, 'orchard')).send('<presence/>');
    await world.settle();
  }
  if (core === undefined) throw new Error('no core was made');
  return { core, stream };
}

let written = 0;

/** Whoever drives a core writes all that it sends: only then is the text put together of its parts. */
const write = (effect: Effect): void => void (effect.type === 'send' && (written += Buffer.byteLength(effect.xml)));

/** Microseconds of CPU time per message. */
function measured(
  { core, stream }: { readonly core: Core; readonly stream: string },
  round: number,
  each: number,
): number {
  const before = process.cpuUsage();
  for (let i = 0; i < MESSAGES; i += 1) {
    const element = new Element('message', { id: `${round}-${i}`, to: 'juliet@localhost/orchard', type: 'chat' });
    element.c('body').t('Wherefore art thou?');
    core.step({ type: 'stream.element', stream, element }, (round * MESSAGES + i) * each).forEach(write);
  }
  const { user, system } = process.cpuUsage(before);
  return (user + system) / MESSAGES;
}

const [plain, watched] = [await occupied((core) => core), await occupied((core) => new Monitors(core).core)];
const ways = [
  { name: 'without monitors', core: plain, each: 5 },
  { name: 'watched, 200 messages a second', core: watched, each: 5 },
  { name: 'watched, 100,000 a second', core: watched, each: 0.01 },
];
const figures = ways.map((): number[] => []);
for (let round = 0; round < ROUNDS; round += 1)
  for (const [i, { core, each }] of ways.entries()) figures[i]?.push(measured(core, round, each));
if (written < 100 * MESSAGES * ROUNDS * ways.length) throw new Error('messages were not delivered');
const medianOf = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1] ?? NaN;
process.stdout.write(
  `${table(
    ['core', 'µs per message'],
    ways.map(({ name }, i) => [name, show(medianOf(figures[i] ?? []))]),
  )}\n`,
);
