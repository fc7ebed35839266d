/** The process that imports a user's module and sends the outlines of its machines to its parent (module-file.ts).
 *  @module */
import { readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { AnyStateMachine } from 'xstate';
import { definitionOf, fieldsOf, isMachine, outlineOf } from '../../inspector/own/definition.ts';
import type { Outline } from '../../inspector/own/definition.ts';

/** What the process sends: the machines by their names or an error, and in both cases the files that it has read. */
export interface ModuleReport {
  readonly machines?: readonly (readonly [name: string, outline: Outline])[];
  readonly error?: string;
  readonly files: readonly string[];
}

const files = new Set<string>();

/** What a relative import may mean in a project that a bundler or `tsc` builds. */
const spellings = (specifier: string): readonly string[] => [
  specifier.replace(/\.([cm]?)js$/, '.$1ts'),
  ...['.ts', '.js', '/index.ts', '/index.js'].map((ending) => specifier + ending),
];

registerHooks({
  resolve(specifier, context, next) {
    try {
      return next(specifier, context);
    } catch (error) {
      for (const other of specifier.startsWith('.') ? spellings(specifier) : []) {
        try {
          return next(other, context);
        } catch {
          // The next spelling is tried.
        }
      }
      throw error;
    }
  },
  load(url, context, next) {
    if (!url.startsWith('file:') || url.includes('/node_modules/')) return next(url, context);
    const file = fileURLToPath(url);
    files.add(file);
    // Such projects write `import` whatever the `type` in their package.json is.
    const isModule = file.endsWith('.ts') && /^\s*(import|export)\s/m.test(readFileSync(file, 'utf8'));
    return next(url, isModule ? { ...context, format: 'module-typescript' } : context);
  },
});

/** A machine itself, that of a step function, or that of an actor. */
const machineIn = (value: unknown): AnyStateMachine | undefined => {
  const { machine, logic } = Object(value) as { readonly machine?: unknown; readonly logic?: unknown };
  return [value, machine, logic].find(isMachine);
};

function machinesOf(exported: object): NonNullable<ModuleReport['machines']> {
  const { default: main, ...named } = fieldsOf(exported);
  const mainMachine = machineIn(main);
  // The default export of CommonJS is the object of all exports.
  const rest = mainMachine ? [[mainMachine.config.id ?? 'default', main] as const] : Object.entries(fieldsOf(main));
  const names = new Map<AnyStateMachine, string>();
  const all = [...Object.entries(named).filter(([name]) => name !== 'module.exports'), ...rest];
  for (const [name, value] of all.toSorted(([, a], [, b]) => Number(isMachine(b)) - Number(isMachine(a)))) {
    const machine = machineIn(value);
    if (machine !== undefined && !names.has(machine)) names.set(machine, name);
  }
  return [...names].map(([{ config, implementations }, name]) => [
    name,
    outlineOf(() => definitionOf(config, implementations)),
  ]);
}

function reasonOf(error: unknown): string {
  const { code, stack = '' } = fieldsOf(error) as { readonly code?: string; readonly stack?: string };
  const place = /(?:file:\/\/)?(\/(?![^\n]*node_modules)[^\s()]+?:\d+)/.exec(
    stack.replaceAll(import.meta.url, ''),
  )?.[1];
  const text = String(error).replaceAll(/\s+/g, ' ').slice(0, 500);
  if (code === 'ERR_UNKNOWN_FILE_EXTENSION') return `${text}. Node runs no JSX: keep the machine in a .ts or .js file.`;
  if (/does not provide an export named|Named export .* not found/.test(text)) {
    return `${text.replace(/\. The requested.*/, '')}. If it is a type, import it with \`import type\`.`;
  }
  return place === undefined ? text : `${text} (${place})`;
}

const report = (result: Omit<ModuleReport, 'files'>): void => void process.send?.({ ...result, files: [...files] });

// The module may have started servers or timers, which must not outlive the inspector.
process.on('disconnect', () => process.exit());
import(pathToFileURL(process.argv[2] ?? '').href)
  .then((exported: object) => report({ machines: machinesOf(exported) }))
  .catch((error: unknown) => report({ error: reasonOf(error) }));
