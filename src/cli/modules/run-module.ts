/** Runs a user's module, and notes each machine that it creates, exported or not. @module */
import { createRequire, registerHooks } from 'node:module';
import { join, normalize, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { AnyStateMachine } from 'xstate';
import type { Project } from './project.ts';
import type { Place } from './values.ts';

/** What a bundler turns into a name or a side effect. */
const isAsset = /\.(s?css|sass|less|styl|svg|png|jpe?g|gif|webp|avif|ico|woff2?|ttf|mp[34]|wav|ogg|webm|html|md|txt)$/;

/** The file and line of each frame of a stack trace. On Windows jiti writes paths with `/`. */
const frames = /(?:\(|at (?:async )?)((?:file:|\/|[A-Za-z]:[\\/])[^\n]*?):(\d+):\d+/g;

/** In a checkout, Waystate's own frames are not below node_modules. */
const ownSources = join(import.meta.dirname, '..', '..', sep);

export interface Run {
  readonly exports?: unknown;
  /** What the module has thrown, if it has. */
  readonly failure?: { readonly error: unknown };
  /** Where each machine was created, by its configuration, which `provide` keeps. */
  readonly places: ReadonlyMap<unknown, Place | undefined>;
  readonly machines: readonly AnyStateMachine[];
}

/** The innermost frame of a stack trace that is in the user's own code. */
export function placeIn(stack = ''): Place | undefined {
  for (const [, name = '', line] of stack.matchAll(frames)) {
    const file = name.startsWith('file:') ? fileURLToPath(name) : normalize(name);
    if (!file.includes('node_modules') && !file.startsWith(ownSources)) return { file, line: Number(line) };
  }
  return undefined;
}

/** XState has no hook for a new machine, but its constructor begins by assigning `config`. In XState 4 a machine is
 *  a state node without a parent. */
function watchMachines(file: string, created: (machine: AnyStateMachine) => void): void {
  try {
    const { StateMachine, StateNode } = createRequire(file)('xstate') as Record<string, { prototype: object }>;
    Object.defineProperty((StateMachine ?? StateNode)?.prototype, 'config', {
      set(this: AnyStateMachine, value: unknown) {
        Object.defineProperty(this, 'config', { value, enumerable: true, writable: true, configurable: true });
        created(this);
      },
    });
  } catch {
    // Without XState beside the file, only its exports can be seen.
  }
}

/** Call it once in a process, which must end afterwards: the module may start anything. */
export async function runModule(file: string, project: Project): Promise<Run> {
  const stacks = new Map<AnyStateMachine, string | undefined>();
  watchMachines(file, (machine) => {
    stacks.set(machine, new Error().stack);
  });
  registerHooks({
    load(url, context, next) {
      if (url.startsWith('file:') && !url.includes('/node_modules/')) project.files.add(fileURLToPath(url));
      const stub = { format: 'commonjs', source: 'module.exports = {};', shortCircuit: true };
      return isAsset.test(url) ? stub : next(url, context);
    },
  });
  const outcome = await project.run(file).then(
    (exports) => ({ exports }),
    (error: unknown) => ({ failure: { error } }),
  );
  const machines = [...stacks.keys()].filter((machine) => Reflect.get(machine, 'parent') === undefined);
  // Of the machines that share a configuration, the first is the one that was written.
  const places = new Map(machines.toReversed().map((machine) => [machine.config, placeIn(stacks.get(machine))]));
  return { ...outcome, places, machines };
}
