/** Runs a user's module, and notes each machine that it creates, exported or not. @module */
import { createRequire, registerHooks } from 'node:module';
import { normalize } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { AnyStateMachine } from 'xstate';
import type { Project } from './project.ts';
import type { Place } from './values.ts';

/** What a bundler turns into a name or a side effect. */
const isAsset = /\.(s?css|sass|less|styl|svg|png|jpe?g|gif|webp|avif|ico|woff2?|ttf|mp[34]|wav|ogg|webm|html|md|txt)$/;

/** The file and line of each frame of a stack trace. On Windows jiti writes paths with `/`. */
const frames = /(?:\(|at (?:async )?)((?:file:|\/|[A-Za-z]:[\\/])[^\n]*?):(\d+):\d+/g;

export interface Run {
  readonly exports: unknown;
  /** Where each machine was created, by its configuration, which `provide` keeps. */
  readonly places: ReadonlyMap<unknown, Place | undefined>;
  readonly machines: readonly AnyStateMachine[];
}

/** The innermost frame of a stack trace that is in the user's own code. */
export function placeIn(stack = ''): Place | undefined {
  for (const [, name = '', line] of stack.matchAll(frames)) {
    const file = name.startsWith('file:') ? fileURLToPath(name) : normalize(name);
    if (!file.includes('node_modules') && !file.startsWith(import.meta.dirname)) return { file, line: Number(line) };
  }
  return undefined;
}

/** XState has no hook for a new machine, but its constructor begins by assigning `config`. */
function watchMachines(file: string, created: (machine: AnyStateMachine) => void): void {
  try {
    const { StateMachine } = createRequire(file)('xstate') as { readonly StateMachine: { readonly prototype: object } };
    Object.defineProperty(StateMachine.prototype, 'config', {
      set(this: AnyStateMachine, value: unknown) {
        Object.defineProperty(this, 'config', { value, enumerable: true, writable: true, configurable: true });
        created(this);
      },
    });
  } catch {
    // Without XState 5 beside the file, only its exports can be seen.
  }
}

/** Call it once in a process, which must end afterwards: the module may start anything.
 *  @throws (rejects) what the module throws */
export async function runModule(file: string, project: Project): Promise<Run> {
  const places = new Map<unknown, Place | undefined>();
  const machines: AnyStateMachine[] = [];
  watchMachines(file, (machine) => {
    if (places.has(machine.config)) return;
    places.set(machine.config, placeIn(new Error().stack));
    machines.push(machine);
  });
  registerHooks({
    load(url, context, next) {
      if (url.startsWith('file:') && !url.includes('/node_modules/')) project.files.add(fileURLToPath(url));
      const stub = { format: 'commonjs', source: 'module.exports = {};', shortCircuit: true };
      return isAsset.test(url) ? stub : next(url, context);
    },
  });
  return { exports: await project.run(file), places, machines };
}
