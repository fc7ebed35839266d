/** Compiles texts as files of a project that has the package installed, under the checkout's strict options.
 *  Not here: which texts (code.long.test.ts, examples-of-exports.isolated.long.test.ts). @module */
import packageFile from '../../../package.json' with { type: 'json' };
import { runCompiler } from '../../../src/build/compiler.ts';
import { Project } from '../package/installed.ts';

/** The compiler's complaints, each with the name of its text and the line there.
 *  @param sources by file names without a folder */
export async function faultsIn(sources: ReadonlyMap<string, string>): Promise<readonly string[]> {
  const project = new Project(Object.keys(packageFile.devDependencies));
  try {
    const files = [...sources].map(([name, text]) => project.write(name, text));
    // What is shown need not be used; plain JavaScript is checked too.
    const options = { noUnusedLocals: false, checkJs: true, customConditions: [], rootDir: project.folder };
    return (await runCompiler(files, options)).split('\n').filter(Boolean);
  } finally {
    project.remove();
  }
}
