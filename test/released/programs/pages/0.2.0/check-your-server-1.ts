import { checkServer, serverTheorems } from 'waystate/properties';
import type { TestedServer } from 'waystate/properties';

export async function checkAll(makeServer: () => TestedServer): Promise<void> {
  for (const theorem of serverTheorems) {
    const { runs, premises, failure } = await checkServer(theorem, makeServer, { runs: 200, seed: 1 });
    if (failure !== undefined) console.log(`FAILS: ${theorem.statement}\n${failure.fault}\n${failure.dialogue}`);
    else if (premises === 0) console.log(`NOTHING SEEN: ${theorem.statement}\nFor a result: ${theorem.premise}`);
    else console.log(`holds in ${runs} histories, seen ${premises} times: ${theorem.name}`);
  }
}
