import type { Core } from 'waystate';

export function watch(core: Core): void {
  core.observe({
    onTransition: ({ machine, of, event, from, to, ignored }) => console.log(machine, of, event.type, ignored ? 'ignored' : `${String(from)} → ${String(to)}`),
    onDecision: ({ to, eligible, chosen }) => console.log(`to ${to}: of ${eligible.length} eligible resources ${chosen.length} get it`),
    onFate: ({ from, to, fate, reason }) => console.log(`${from} to ${to}: ${fate} (${reason?.code})`),
  });
}
