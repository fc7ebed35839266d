/** Bounds the young generation of the heap, which Node lets grow to 64 MB: it is otherwise a session's largest cost in
 *  memory. With less than 16, messages that wait for the disk would outlive it. The flag for it counts only when a
 *  process begins. A first line
 *  `#!/usr/bin/env -S node --max-semi-space-size=16` would give it, and is not understood everywhere, such as by
 *  BusyBox. Here too: what a start leaves behind is collected, how far the rest of the heap grows, and which threads
 *  collect it. @module */

/** The flags of Node with which a server runs. */
export const flags = ['--max-semi-space-size=16', '--expose-gc'];

const noConcurrentMarking = '--no-concurrent-marking';

/** The flags of whoever has started this process. */
const givenFlags = (): string => [...process.execArgv, process.env['NODE_OPTIONS']].join(' ');

/** On a single core the threads that mark the heap take that core from the event loop, and everybody waits until the
 *  marking is done: 0.3 s with 10,000 sessions. Without them, V8 marks in small steps between the stanzas. */
const shouldMarkInSteps = (): boolean =>
  process.getBuiltinModule('node:os').availableParallelism() === 1 && !/concurrent[-_]marking/.test(givenFlags());

/** The V8 of Node 24 never scavenges while it marks, so its marking threads can be given up at any time. Any other
 *  release needs the flag from its start. */
const canSwitchMarking = (): boolean => process.versions.v8.startsWith('13.6.');

/** Begins this process anew with the flags, unless whoever has started it has set a size already. It stays the same
 *  process to everybody else: its number, its environment, its streams, and who hears its signals. Where that can't be
 *  done, the size stays what it is: under Windows, and with a channel to a parent, which would end (`fork`).
 *  @param program gives the file to begin with */
export function boundYoungGeneration(program: () => string): void {
  if (/semi[-_]space/.test(givenFlags()) || process.connected) return;
  try {
    const marking = shouldMarkInSteps() && !canSwitchMarking() ? [noConcurrentMarking] : [];
    const all = [...process.execArgv, ...flags, ...marking];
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

/** The wait before a collection that the server asks for. */
const restMs = 1_000;

/** Collects what the start has left behind. In a server that has nothing to do V8 never looks for it, and 10 MB stay;
 *  in one that has clients already it may look so late that messages cost a fifth more until then.
 *  @param isAlone whether nobody is connected: then all is given back, which takes longer */
export function collectAfterStart(isAlone: () => boolean): void {
  // Messages that wait for the disk outlive the young generation, and V8 would let the heap grow to four times what is
  // alive.
  setFlags('--heap-growing-percent=100');
  // After one moment in which stanzas had to wait, V8 would make all later ones in the old generation: a quarter more
  // time for each.
  setFlags('--no-allocation-site-pretenuring');
  setTimeout(() => {
    globalThis.gc?.({ type: 'major', execution: 'sync', flavor: isAlone() ? 'last-resort' : 'regular' });
    if (shouldMarkInSteps() && canSwitchMarking()) markLargeHeapInSteps();
  }, restMs).unref();
}

/** A smaller heap is marked in under 0.1 s. Steps would cost it time and memory, since what a busy server allocates
 *  meanwhile counts as alive. */
const largeHeapBytes = 96 * 2 ** 20;

/** Calls back after the next full collection, and needs no timer. */
const collections = new FinalizationRegistry<() => void>((callback) => callback());

/** Has V8 mark in steps from the first full collection that leaves a large heap. */
function markLargeHeapInSteps(): void {
  const { used_heap_size: bytes } = process.getBuiltinModule('node:v8').getHeapStatistics();
  if (bytes < largeHeapBytes) return collections.register({}, markLargeHeapInSteps);
  setFlags(noConcurrentMarking);
  // The young generation would grow for as long as the steps take, and end them with a long pause. No thread may be
  // marking when V8 may scavenge again: the wait ends the work of the store's threads, and the collection that of ours.
  setTimeout(() => {
    globalThis.gc?.({ type: 'major', execution: 'sync' });
    setFlags('--no-separate-gc-phases');
  }, restMs).unref();
}
