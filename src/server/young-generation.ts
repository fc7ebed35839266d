/** Bounds the young generation of the heap, which Node lets grow to 64 MB: it is otherwise a session's largest cost in
 *  memory. With less than 16, messages that wait for the disk would outlive it. The flag for it counts only when a
 *  process begins. A first line
 *  `#!/usr/bin/env -S node --max-semi-space-size=16` would give it, and is not understood everywhere, such as by
 *  BusyBox. Here too: what a start leaves behind is collected, how far the rest of the heap grows, and which threads
 *  collect it. @module */

/** The flags of Node with which a server runs. */
export const flags = ['--max-semi-space-size=16', '--expose-gc'];

const markInSteps = '--no-concurrent-marking';

/** On a single core the threads that mark the heap take that core from the event loop, and everybody waits until the
 *  marking is done: 0.3 s with 10,000 sessions. Without them, V8 marks in small steps between the stanzas.
 *  @param given the flags of whoever has started this process */
function collectorFlags(given: string): string[] {
  const hasOneCore = process.getBuiltinModule('node:os').availableParallelism() === 1;
  return hasOneCore && !/concurrent[-_]marking/.test(given) ? [markInSteps] : [];
}

/** Begins this process anew with the flags, unless whoever has started it has set a size already. It stays the same
 *  process to everybody else: its number, its environment, its streams, and who hears its signals. Where that can't be
 *  done, the size stays what it is: under Windows, and with a channel to a parent, which would end (`fork`).
 *  @param program gives the file to begin with */
export function boundYoungGeneration(program: () => string): void {
  const given = [...process.execArgv, process.env['NODE_OPTIONS']].join(' ');
  if (/semi[-_]space/.test(given) || process.connected) return;
  try {
    const all = [...process.execArgv, ...flags, ...collectorFlags(given)];
    const args = [process.execPath, ...all, program(), ...process.argv.slice(2)];
    // Some releases of Node, such as 22.15 and 24.9, empty the environment unless it is given.
    process.execve?.(process.execPath, args, process.env);
  } catch {
    // Under Windows `execve` exists, and throws.
  }
}

/** Takes the flags back once they have had their effect on this thread. Under any flag V8 refuses the compiled code
 *  that Node has of its own modules, and the size would overrule the smaller one that the store asks for its thread. */
export function resetFlags(): void {
  setFlags('--max-semi-space-size=0 --no-expose-gc');
}

/** A process with flags of somebody else's choice is left as it is. */
function setFlags(text: string): void {
  if (flags.every((flag) => process.execArgv.includes(flag)))
    process.getBuiltinModule('node:v8').setFlagsFromString(text);
}

/** How long after the start its garbage is collected. */
const restMs = 1_000;

/** How far the heap may grow beyond what a full collection has left. */
const GROWTH_PERCENT = 100;
const SMALL_HEAP = { bytes: 128 * 2 ** 20, growthPercent: 70 };

/** Calls back after the next full collection, and needs no timer. */
const collections = new FinalizationRegistry<() => void>((callback) => callback());

/** What a busy server allocates while V8 marks in steps counts as alive: about 20 MB. That is half of a small heap,
 *  which would grow too far. A large heap keeps its limit, since each of its collections is dear. */
function limitGrowthOfSmallHeap(current = GROWTH_PERCENT): void {
  const { used_heap_size: bytes } = process.getBuiltinModule('node:v8').getHeapStatistics();
  const percent = bytes < SMALL_HEAP.bytes ? SMALL_HEAP.growthPercent : GROWTH_PERCENT;
  if (percent !== current) setFlags(`--heap-growing-percent=${percent}`);
  collections.register({}, () => limitGrowthOfSmallHeap(percent));
}

/** Collects what the start has left behind. In a server that has nothing to do V8 never looks for it, and 10 MB stay;
 *  in one that has clients already it may look so late that messages cost a fifth more until then.
 *  @param isAlone whether nobody is connected: then all is given back, which takes longer */
export function collectAfterStart(isAlone: () => boolean): void {
  // Messages that wait for the disk outlive the young generation, and V8 would let the heap grow to four times what is
  // alive.
  setFlags(`--heap-growing-percent=${GROWTH_PERCENT}`);
  if (process.execArgv.includes(markInSteps)) limitGrowthOfSmallHeap();
  // After one moment in which stanzas had to wait, V8 would make all later ones in the old generation: a quarter more
  // time for each.
  setFlags('--no-allocation-site-pretenuring');
  setTimeout(() => {
    globalThis.gc?.({ type: 'major', execution: 'sync', flavor: isAlone() ? 'last-resort' : 'regular' });
    keepScavenging();
  }, restMs).unref();
}

/** The V8 of Node 24 lets the young generation grow for as long as it marks. In small steps that takes seconds, and
 *  ends with a long pause. Other releases of V8 may not know the flag, and would print an error. It is set after a
 *  collection, when no marking is under way; on the command line it would slow the start by a tenth. */
function keepScavenging(): void {
  if (process.execArgv.includes(markInSteps) && process.versions.v8.startsWith('13.6.'))
    setFlags('--no-separate-gc-phases');
}
