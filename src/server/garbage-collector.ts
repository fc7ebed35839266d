/** Sets V8's garbage collector up for a server, whoever has started the process. Not here: what each flag gains
 *  (docs/explanation/performance.md). @module */
import { availableParallelism } from 'node:os';
import { setFlagsFromString } from 'node:v8';

const everywhere = [
  // Messages that wait for an acknowledgement outlive the young generation, and V8 would let the heap grow to four
  // times what is alive.
  '--heap-growing-percent=100',
  // After one moment in which stanzas had to wait, V8 would allocate all later ones in the old generation.
  '--no-allocation-site-pretenuring',
];

/** The threads that mark the heap would take the only core from the event loop until they are done. */
const onOneCore = ['--no-concurrent-marking'];

const nameOf = (flag: string): string => flag.replaceAll('_', '-').replaceAll(/^--(no-?)?|=.*/g, '');

/** Sets the flags that Node's command line doesn't name. A server calls this after its start, because V8 refuses
 *  cached code that was compiled under other flags. */
export function tuneGarbageCollector(): void {
  const given = process.execArgv.map(nameOf);
  for (const flag of availableParallelism() === 1 ? [...everywhere, ...onOneCore] : everywhere)
    if (!given.includes(nameOf(flag))) setFlagsFromString(flag);
}
