/** The types without an export that an export mentions. They get pages, but are on no task's list. @module */
import { Serializer } from 'typedoc';
import type { DeclarationReflection, ProjectReflection, Reflection } from 'typedoc';

export const membersOfEntries = ({ children = [] }: ProjectReflection): DeclarationReflection[] =>
  children.flatMap((entry) => entry.children ?? []);

/** The member of an entry point that a reflection is a part of. */
const outermost = (part: Reflection): Reflection => (part.parent?.parent?.parent ? outermost(part.parent) : part);

const withoutSubtypes = (key: string, value: unknown): unknown =>
  key === 'implementedBy' || key === 'extendedBy' ? undefined : value;

/** Removes the types that no export leads to. TypeDoc's plugin adds those of private members too. */
export function removeUnreached(project: ProjectReflection, exported: ReadonlySet<Reflection>): void {
  const serializer = Object.assign(new Serializer(), { project, projectRoot: '/' });
  const reached = new Set(exported);
  for (const each of reached)
    for (const [, id] of JSON.stringify(each.toObject(serializer), withoutSubtypes).matchAll(/"target":(\d+)/g)) {
      const target = project.getReflectionById(Number(id));
      if (target !== undefined) reached.add(outermost(target));
    }
  for (const each of membersOfEntries(project)) if (!reached.has(each)) project.removeReflection(each);
}
