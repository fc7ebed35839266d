/** The API page of each machine: its diagram, events and effects, in place of the type that XState infers. @module */
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Comment, QueryType, ReferenceType, UnknownType } from 'typedoc';
import type { CommentDisplayPart, DeclarationReflection, ProjectReflection, Reflection, SomeType } from 'typedoc';
import type { CatalogueEntry } from '../../../machines/catalogue.ts';
import * as machines from '../../../machines/index.ts';
import { changedMachines } from '../../../src/inspector/data/drawn.ts';
import { modelOf } from '../../../src/machine-formats/model.ts';
import { overviewDirectory } from '../diagrams.ts';
import { effectsOf } from '../effects.ts';
import { overviewsOf, pictureOf } from '../overviews.ts';
import { link, text } from './text.ts';

/** Rewrites the page of each machine of the catalogue, and the types that refer to a machine.
 *  @throws Error when `waystate/machines` doesn't export one of them */
export function describeMachines(project: ProjectReflection): void {
  const pageOf = (value: unknown, { name }: CatalogueEntry): DeclarationReflection => {
    const [exported = ''] = Object.entries(machines).find(([, each]) => each === value) ?? [];
    const page = project.getChildByName(['waystate/machines', exported]);
    if (!page?.isDeclaration()) throw new Error(`waystate/machines must export the machine ${name} and its step.`);
    return page;
  };
  /** No two machines have the same type of events, so it tells which machine an inferred type is of. */
  const byEvents = new Map<Reflection | undefined, DeclarationReflection>();
  for (const entry of machines.catalogue) {
    const [machine, step] = [pageOf(entry.step.machine, entry), pageOf(entry.step, entry)];
    const events = eventsIn(machine.type);
    if (events === undefined) throw new Error(`waystate/machines must export the events of ${entry.name}.`);
    byEvents.set(events, machine);
    const comment = (machine.comment ??= new Comment());
    comment.summary = [text(`${entry.about}\n\n`), ...comment.summary, ...sectionsOf(entry, events)];
    step.comment?.summary.push(text('\n\nIts diagram, events and effects are those of '), link(machine), text('.'));
    project.removeTypeReflections(machine.type);
    machine.type = new UnknownType('StateMachine');
    for (const page of [machine, step]) delete page.defaultValue;
  }

  /** A type with `typeof routeMachine` where XState has inferred pages of text. */
  const shortened = (type: SomeType): SomeType => {
    const machine = byEvents.get(eventsIn(type));
    if (type.type === 'union') type.types = type.types.map(shortened);
    if (type.type !== 'reference' || type.typeArguments === undefined) return type;
    if (machine === undefined) return Object.assign(type, { typeArguments: type.typeArguments.map(shortened) });
    project.removeTypeReflections(type);
    const query = new QueryType(ReferenceType.createResolvedReference(machine.name, machine, project));
    return type.name === 'StateMachine' ? query : Object.assign(type, { name: 'SnapshotFrom', typeArguments: [query] });
  };
  for (const each of Object.values(project.reflections)) {
    if (each.isDeclaration() && each.type !== undefined) each.type = shortened(each.type);
  }
}

/** Writes the diagrams beside the pages. To draw all takes seconds, so only those of changed machines are drawn. */
export function writeDiagrams(out: string): void {
  cpSync(overviewDirectory, join(out, 'diagrams'), { recursive: true });
  for (const name of changedMachines()) {
    for (const [file, svg] of overviewsOf(name)) writeFileSync(join(out, 'diagrams', file), svg);
  }
}

/** The type of the events, in XState's type of a machine or of its state. */
function eventsIn(type: SomeType | undefined): DeclarationReflection | undefined {
  if (type?.type !== 'reference' || !['StateMachine', 'MachineSnapshot'].includes(type.name)) return undefined;
  const events = type.typeArguments?.[1];
  return events?.type === 'reference' && events.reflection?.isDeclaration() ? events.reflection : undefined;
}

const code = (names: Iterable<string>): string => [...new Set(names)].map((name) => `\`${name}\``).join(', ');

function sectionsOf(entry: CatalogueEntry, events: DeclarationReflection): CommentDisplayPart[] {
  const { name, alphabet } = entry;
  const { transitions } = modelOf(entry);
  const meanings = new Map(meaningsIn(events.type));
  const eventRows = [...Map.groupBy(alphabet as readonly { type: string }[], ({ type }) => type)].map(([type, all]) => {
    const taking = transitions.filter((each) => each.type === type);
    const fields = all.flatMap(Object.keys).filter((key) => key !== 'type');
    const timer = taking.find(({ isTimer }) => isTimer)?.event;
    const meaning = timer === undefined ? (meanings.get(type) ?? '') : `The timer \`${type}\` has run out.`;
    const states = taking.length === 0 ? '' : `<small>In ${code(taking.map(({ source }) => source))}</small>`;
    const event = `\`${timer ?? type}\`${fields.length === 0 ? '' : ` <small>with ${code(fields)}</small>`}`;
    return [event, `${meaning} ${states}`];
  });
  const timers = transitions.some(({ isTimer }) => isTimer)
    ? [['`startTimer`, `cancelTimer`', 'Start or cancel a timer, whose end comes back as an event.']]
    : [];
  const effectRows = [...[...effectsOf(name)].map(([effect, meaning]) => [code([effect]), meaning]), ...timers];
  return [
    text(` [The manual](../../machines/${name}.md) lists its states and transitions.\n\n## Diagram\n\n`),
    text(`<p class="diagram">${pictureOf(`../diagrams/${name}.svg`, `State diagram of ${name}`)}</p>\n\n`),
    text('## Events\n\nTheir type is '),
    link(events),
    text(`. Each stands with the states that handle it.\n\n${table('Event', eventRows)}\n\n`),
    text(`## Effects\n\n${effectRows.length === 0 ? 'The machine has none.' : table('Effect', effectRows)}`),
  ];
}

/** The comment above each member of a union of events, by the event's type. */
function meaningsIn(type: SomeType | undefined, comment: readonly CommentDisplayPart[] = []): [string, string][] {
  if (type?.type === 'reference') return type.reflection?.isDeclaration() ? meaningsIn(type.reflection.type) : [];
  if (type?.type === 'union') return type.types.flatMap((each, at) => meaningsIn(each, type.elementSummaries?.[at]));
  if (type?.type !== 'reflection') return [];
  const names = type.declaration.children?.find(({ name }) => name === 'type')?.type;
  const meaning = comment.map((part) => part.text).join('');
  return (names?.type === 'union' ? names.types : [names]).flatMap((each): [string, string][] =>
    each?.type === 'literal' ? [[String(each.value), meaning]] : [],
  );
}

function table(head: string, rows: readonly (readonly string[])[]): string {
  const cell = (markdown: string): string => markdown.replaceAll(/\s+/g, ' ').replaceAll('|', '\\|');
  const lines = [[head, 'Meaning'], ['---', '---'], ...rows].map((row) => `| ${row.map(cell).join(' | ')} |`);
  return `<div class="meanings">\n\n${lines.join('\n')}\n\n</div>`;
}
