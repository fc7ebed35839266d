/** A project with the installed package and with the programs of the release. @module */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { Project } from '../package/installed.ts';
import { commits, extract } from './suites/commits.ts';

/** Makes it. The programs are in its folder `programs`. */
export function projectOfThen(): Project {
  const project = new Project([
    '@types/node',
    'undici-types',
    '@xmpp/client',
    'ws',
    '@types/ws',
    'vitest',
    'socket.io',
  ]);
  cpSync(join(import.meta.dirname, 'programs'), join(project.folder, 'programs'), { recursive: true });
  // The programs of the guides were for a checkout, and import from its folders what the entry points export.
  project.write('src/inspector/index.ts', "export * from 'waystate/inspector';\n");
  project.write('machines/index.ts', "export * from 'waystate/machines';\n");
  return project;
}

/** Adds the examples of each released commit, which needs the history. Their declarations of other packages are among
 *  the programs already. */
export function addExamples({ folder }: Project): void {
  for (const commit of commits) extract(commit, ['docs/examples', ':!*.d.ts'], join(folder, 'programs', commit));
}
