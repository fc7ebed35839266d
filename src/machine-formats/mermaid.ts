/** A machine as a Mermaid state diagram: the levels of the machine, nested as they are. @module */
import { EMBEDDING_ONLY } from './model.ts';
import type { MachineModel, MachineState, MachineTransition } from './model.ts';

/** The words of Mermaid's grammar, which can't name a state. */
const isReserved = /^(state\w*|note|class(Def)?|style|scale|default|click|href|as|end|hide|root|acc(Title|Descr))$/i;
/** Mermaid finds `direction TB` even across lines, and names the dots of a level `LEVEL_start` and `LEVEL_end`. */
const isPlain = (name: string): boolean =>
  /^[a-z]\w*$/i.test(name) && !isReserved.test(name) && !/(direction|_start|_end)$/i.test(name);

/** Writes whatever Mermaid would read as syntax, HTML or Markdown as an entity. */
const escape = (text: string): string =>
  text
    .replaceAll(/[\s\p{Cc}]+/gu, ' ')
    .replaceAll(/[#;:"<>&%{}*`\\$~[\]]|\b_|_\b|(?<=directio)n/gi, (letter) => `#${letter.charCodeAt(0)};`);

/** Writes the diagram, without actions and without the transitions that stay. */
export function mermaid({ states, transitions }: MachineModel): string {
  const levels = Map.groupBy(states, ({ parent }) => parent);
  const byId = new Map(states.map((state) => [state.id, state]));
  const namesakes = Map.groupBy(states, ({ name }) => name);
  // Mermaid has one namespace for all levels. No plain name begins with an underscore.
  const nodes = new Map(
    states.map(({ id, name }, index) => [id, isPlain(name) && namesakes.get(name)?.length === 1 ? name : `_${index}`]),
  );
  const arrows = transitions.flatMap((transition) => {
    const { source, target, moreTargets = [], isReentering } = transition;
    const targets = target === undefined ? [] : [target, ...moreTargets];
    return targets.filter((to) => to !== source || isReentering).map((to) => {
      // Mermaid moves a state into the last level that mentions it, unless that is the outermost.
      const parent = byId.get(source)?.parent;
      const isLocal = parent === byId.get(to)?.parent && byId.get(parent ?? '')?.kind !== 'parallel';
      const line = `${nodes.get(source)} --> ${nodes.get(to)}`;
      return { level: isLocal ? parent : undefined, ends: [source, to], line, label: labelOf(transition) };
    });
  });

  function levelOf(level: MachineState | undefined): string[] {
    const children = levels.get(level?.id) ?? [];
    if (level?.kind === 'parallel') return children.flatMap((child) => ['--', ...stateOf(child, false)]).slice(1);
    const own = arrows.filter((arrow) => arrow.level === level?.id);
    const mentioned = new Set(own.flatMap(({ ends }) => ends));
    return [
      ...children.filter(({ isInitial }) => isInitial).map(({ id }) => `[*] --> ${nodes.get(id)}`),
      ...children.flatMap((child) => stateOf(child, child.isInitial || mentioned.has(child.id))),
      ...[...Map.groupBy(own, ({ line }) => line)].map(([line, group]) => {
        return `${line} : ${[...new Set(group.map(({ label }) => label))].join('<br/>')}`;
      }),
      ...children.filter(({ kind }) => kind === 'final').map(({ id }) => `${nodes.get(id)} --> [*]`),
    ];
  }

  function stateOf(state: MachineState, isMentioned: boolean): string[] {
    const [node, title] = [nodes.get(state.id), titleOf(state)];
    const declaration = `state "${escape(title)}" as ${node}`;
    if (!levels.has(state.id)) return isMentioned && node === title ? [] : [declaration];
    return [`${node === title ? `state ${node}` : declaration} {`, ...indented(levelOf(state)), '}'];
  }

  return ['stateDiagram-v2', ...indented(levelOf(undefined))].join('\n');
}

const indented = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);

/** A state's name, with what Mermaid has no symbol for. */
function titleOf({ name, kind, marks = [], notes = [] }: MachineState): string {
  const remarks = [
    ...(kind === 'history' ? notes.slice(0, 1) : []),
    ...(marks.includes('unknown') ? ['incomplete'] : []),
    ...notes.filter((note) => note.startsWith('assumes ')),
    ...(marks.includes('mistaken') ? ['has a mistake'] : []),
  ];
  return remarks.length === 0 ? name.trim() || '…' : `${name} (${remarks.join(', ')})`;
}

function labelOf({ event, branch, guard, isForEmbedding }: MachineTransition): string {
  const parts = [escape(event), branch, guard && `[${escape(guard)}]`, isForEmbedding && `(${EMBEDDING_ONLY})`];
  return parts.filter(Boolean).join(' ');
}
