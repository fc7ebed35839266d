/** The first of the API pages, a page for each task, and the same groups in each entry point and in the navigation.
 *  Not here: which tasks there are (tasks.ts). @module */
import { Comment, DocumentReflection, ReflectionGroup, ReflectionKind } from 'typedoc';
import type { CommentDisplayPart, DeclarationReflection, ProjectReflection, Reflection } from 'typedoc';
import { taskOf, tasks, uses } from './tasks.ts';
import type { Task } from './tasks.ts';
import { link, sentenceOf, text } from './text.ts';
import { membersOfEntries } from './unexported.ts';

/** Groups all exports by task.
 *  @throws Error when an export has no task, or a task names an export or a path that has none */
export function groupByTask(project: ProjectReflection, exported: ReadonlySet<Reflection>): void {
  const entries = project.children ?? [];
  const all = Object.values(tasks).flat();
  const exports = membersOfEntries(project).filter((each) => exported.has(each) && !each.isReference());
  const files = exports.map(fileOf);
  const idle = all.flatMap(({ paths }) => paths).filter((path) => !files.some((file) => file.startsWith(path)));
  if (idle.length > 0) throw new Error(`Remove what declares no export from docs/tools/api/tasks.ts: ${idle.join()}`);

  for (const entry of entries) {
    const { own = [], others = [] } = Object.groupBy(entry.children ?? [], (each) =>
      exported.has(each) ? 'own' : 'others',
    );
    entry.groups = [
      ...all.map((task) => groupOf(task.title, entry, membersOf(task, own))),
      groupOf('Types without an export', entry, others),
    ].filter(({ children }) => children.length > 0);
  }
  const pageOf = (task: Task): DocumentReflection => {
    const page = new DocumentReflection(task.title, project, contentOf(task, membersOf(task, exports)), {
      summary: task.about,
    });
    project.registerReflection(page, undefined, undefined);
    project.addChild(page);
    return page;
  };
  project.groups = [
    ...Object.entries(tasks).map(([heading, below]) => groupOf(heading, project, below.map(pageOf))),
    groupOf('Entry points', project, entries),
  ];
  project.comment = new Comment(openingOf(exports));
}

/** The file that declares an export, from the root of the project. */
function fileOf(member: DeclarationReflection): string {
  const declared = member.isReference() ? member.getTargetReflectionDeep() : member;
  return member.project.getSymbolIdFromReflection(declared)?.packagePath ?? member.name;
}

/** The exports of a task: those to start with, then what runs, then types. */
function membersOf(task: Task, exports: readonly DeclarationReflection[]): DeclarationReflection[] {
  const rankOf = (each: DeclarationReflection): number =>
    task.first.includes(each.name) ? task.first.indexOf(each.name) : task.first.length + Number(isType(each));
  return exports
    .filter((each) => taskOf(fileOf(each)) === task)
    .sort((a, b) => rankOf(a) - rankOf(b) || a.name.localeCompare(b.name, 'en'));
}

const isType = (member: DeclarationReflection): boolean =>
  (member.isReference() ? member.getTargetReflectionDeep() : member).kindOf(
    ReflectionKind.Interface | ReflectionKind.TypeAlias,
  );

function groupOf(title: string, owner: Reflection, children: Readonly<ReflectionGroup['children']>): ReflectionGroup {
  return Object.assign(new ReflectionGroup(title, owner), { children: [...children] });
}

function named(name: string, exports: readonly DeclarationReflection[]): DeclarationReflection {
  const found = exports.find((each) => each.name === name);
  if (found === undefined) throw new Error(`docs/tools/api/tasks.ts names ${name} where there is no such export.`);
  return found;
}

function openingOf(exports: readonly DeclarationReflection[]): CommentDisplayPart[] {
  const sections = uses.map((use) => `<section>\n\n## ${use.title}\n\n${use.text}\n\n</section>`);
  const markdown = [
    `<div class="uses">\n${sections.join('\n')}\n</div>`,
    'The examples omit their imports from the package, and a comment after an expression shows its value.',
    `All ${exports.length} exports, by task:`,
  ].join('\n\n');
  return markdown.split(/\{@link (\w+)\}/).map((part, index) => (index % 2 ? link(named(part, exports)) : text(part)));
}

function contentOf({ title, about, guide, first }: Task, members: DeclarationReflection[]): CommentDisplayPart[] {
  const others = members.filter(({ name }) => !first.includes(name));
  const sections = {
    'Start with': first.map((name) => named(name, members)),
    'Functions and values': others.filter((each) => !isType(each)),
    Types: others.filter(isType),
  };
  const rowOf = (each: DeclarationReflection): CommentDisplayPart[] => [
    text('- '),
    link(each),
    text(` <small>${each.parent?.name}</small><br>`),
    text(sentenceOf(each)),
    text('\n'),
  ];
  return [
    text(`# ${title}\n\n${about} [The manual](../../../${guide}) explains how.\n`),
    ...Object.entries(sections)
      .filter(([, below]) => below.length > 0)
      .flatMap(([heading, below]) => [
        text(`\n## ${heading}\n\n<div class="exports">\n\n`),
        ...below.flatMap(rowOf),
        text('\n</div>\n'),
      ]),
  ];
}
