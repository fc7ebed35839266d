/** A project with the installed package and with the programs of the release. @module */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { Project } from '../system/package/installed.ts';
import { commits, extract, textAt, type Commit } from './history.ts';

/** The programs that come from the history, each with its place among the others. */
const ofHistory: readonly (readonly [place: string, commit: Commit, file: string])[] = [
  ['examples/xmpp-client.d.ts', 'd809cb6', 'docs/examples/xmpp-client.d.ts'],
  ['examples/0.3.0/xmpp-client.d.ts', '46862e80', 'docs/examples/xmpp-client.d.ts'],
  ['guides/actors.ts', 'd809cb6', 'docs/guides/actors.ts'],
  ['guides/hello.ts', 'd809cb6', 'docs/guides/hello.ts'],
  ['guides/0.3.0/hello.ts', '46862e80', 'docs/guides/hello.ts'],
];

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
  for (const [place, commit, file] of ofHistory) project.write(`programs/${place}`, textAt(commit, file));
  // The programs of the guides were for a checkout, and import from its folders what the entry points export.
  project.write('src/inspector/index.ts', "export * from 'waystate/inspector';\n");
  project.write('machines/index.ts', "export * from 'waystate/machines';\n");
  return project;
}

/** Adds the examples of each released commit. Their declarations of other packages are among the
 *  programs already. */
export function addExamples({ folder }: Project): void {
  for (const commit of commits) extract(commit, ['docs/examples', ':!*.d.ts'], join(folder, 'programs', commit));
}
