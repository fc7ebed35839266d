/** Divides a bundle into files by the stages of a start. Modules that the same stages import share a file, so no stage
 *  loads more than it needs, and no two files import each other. Not here: the stages (bundle.ts). @module */
import { join } from 'node:path';
import { normalizePath, type Rolldown } from 'vite';

type Graph = Pick<Rolldown.ChunkingContext, 'getModuleInfo'>;

/** A module and all that it imports, except with `import()`.
 *  @throws Error if the bundle has no such module */
function closureOf(file: string, graph: Graph): ReadonlySet<string> {
  if (graph.getModuleInfo(file) === null) throw new Error(`The stage ${file} is no module of the bundle.`);
  const reached = new Set([file]);
  for (const id of reached) for (const next of graph.getModuleInfo(id)?.importedIds ?? []) reached.add(next);
  return reached;
}

/** The bundler's options for such files. Each is named after the first stage that imports it.
 *  @param stages the path of each one's first module in `dist`, by a name without `_` */
export function inStages(dist: string, stages: Readonly<Record<string, string>>): Rolldown.OutputOptions {
  let closures: readonly (readonly [stage: string, modules: ReadonlySet<string>])[] | undefined;
  function stagesOf(id: string, graph: Graph): string | null {
    closures ??= Object.entries(stages).map(([name, file]) => [
      name,
      closureOf(normalizePath(join(dist, file)), graph),
    ]);
    return closures.flatMap(([name, modules]) => (modules.has(id) ? name : [])).join('_') || null;
  }
  return {
    chunkFileNames: ({ name }) => `${name.replace(/_.*/, '')}-[hash].js`,
    codeSplitting: { groups: [{ name: stagesOf, debugName: 'stages' }], includeDependenciesRecursively: false },
  };
}
