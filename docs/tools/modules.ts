/** Finds the callers and the listeners of each event and question of the core's modules, since an editor can't jump
 *  from one to the other. The reference shows them, and the house test demands both. @module */
import { isIn, sourceFiles, sourceOf } from './layers.ts';

/** An event or a question, and the files that have to do with it. */
export interface Hook {
  readonly name: string;
  readonly description: string;
  readonly callers: readonly string[];
  readonly modules: readonly string[];
}

const core = sourceFiles.filter((file) => isIn(file, 'src/core')).sort();
const filesWith = (pattern: RegExp, files = core): string[] => files.filter((file) => pattern.test(sourceOf(file)));

/** The members of one interface of `src/core/kernel/modules.ts`, in their order. */
export function hooksOf(type: 'ModuleEvents' | 'ModuleQuestions'): Hook[] {
  const body = new RegExp(`interface ${type} {(.*?)^}`, 'ms').exec(sourceOf('src/core/kernel/modules.ts'))?.[1] ?? '';
  const modules = filesWith(/\): Module\b/);
  return [...body.matchAll(/\/\*\* (.*?) \*\/\s+(\w+)\(/gs)].map(([, comment = '', name = '']) => ({
    name,
    description: comment.replaceAll(/\n +\* +/g, ' ').replace(/ @returns .*/, ''),
    callers: filesWith(new RegExp(`\\bmodules\\.${name}(\\?\\.)?\\(`)),
    modules: filesWith(new RegExp(`[ {] ${name}[:(]`), modules),
  }));
}

const namesOf = (files: readonly string[]): string =>
  files.map((file) => `\`${file.replace('src/core/', '')}\``).join(', ');

/** The table of the events, or of the questions. */
export function hookTable(kind?: string): string {
  const isEvents = kind === 'events';
  const rows = hooksOf(isEvents ? 'ModuleEvents' : 'ModuleQuestions').map(
    ({ name, description, callers, modules }) =>
      `| \`${name}\` | ${description} | ${namesOf(callers)} | ${namesOf(modules)} |`,
  );
  const head = isEvents
    ? '| Event | Meaning | Told by | Heard by |'
    : '| Question | Meaning | Asked by | Answered by |';
  return [head, '|---|---|---|---|', ...rows].join('\n');
}
