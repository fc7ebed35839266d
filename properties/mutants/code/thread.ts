/** The thread of a player (player.ts). It loads the sources with schemata from memory, and plays units. @module */
import { on } from 'node:events';
import { registerHooks } from 'node:module';
import { parentPort, workerData } from 'node:worker_threads';
import type { MessagePort } from 'node:worker_threads';
import type { Sources } from './player.ts';
import { PROBE, Probe } from './probe.ts';
import type { Failure, Played, Trial } from './search.ts';

const port = parentPort as MessagePort;
const { byUrl, mutants } = workerData as Sources;

function answer(failure?: Failure): void {
  const played: Played = { failure, reached: [...probe.reached], passes: Math.max(...probe.passes) };
  port.postMessage(played);
}

// An exception would not do: the simulation catches it, and may go on with the loop.
const probe = new Probe(mutants, () => {
  answer({ result: 'endless' });
  process.exit();
});
Object.assign(globalThis, { [PROBE]: probe });
registerHooks({
  load(url, context, nextLoad) {
    const loaded = nextLoad(url, context);
    return byUrl.has(url) ? { ...loaded, source: byUrl.get(url) } : loaded;
  },
});
const { perform } = await import('../../commands/campaign/jobs.ts');
port.postMessage([...probe.passes.keys()].filter((id) => probe.passes[id] !== 0));

for await (const [trial] of on(port, 'message') as AsyncIterable<[Trial]>) {
  probe.reset(trial.on, trial.budget);
  const [finding] = (await perform(trial.unit.job)).findings;
  answer(finding && { result: finding.isThrown === true ? 'crashed' : 'found', line: `FAILED  ${finding.cause}` });
}
