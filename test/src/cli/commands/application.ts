/** A small web application, as files: each defines a machine in one of the ways in which real projects do. @module */

const lamp = (id: string) =>
  `{ id: '${id}', initial: 'off', states: { off: { on: { PRESS: 'on' } }, on: { on: { PRESS: 'off' } } } }`;
const head = "import { createMachine } from 'xstate';\n";

export const application: Readonly<Record<string, string>> = {
  'tsconfig.json': '\ufeff{ "files": [], "references": [{ "path": "./tsconfig.app.json" }], /* Vite */ }',
  'tsconfig.app.json': '{ "compilerOptions": { "baseUrl": ".", "paths": { "@/*": ["src/*"] } } }',
  'src/names.ts': "export enum Step { Cart = 'cart', Paid = 'paid' }\nexport interface Order { id: string }",
  'src/index.ts': "export * from './names.js';\nexport { Order } from './names';",
  'src/limits.json': '{ "first": "waiting", "patience": 5000 }',
  'src/look.css': 'body { margin: 0 }',
  'src/unexported.ts': `${head}const hidden = createMachine(${lamp('lamp')});\nexport const size = hidden.id.length;`,
  'src/factory.ts': `${head}export function makeWizard({ first = 'ask', last }: { first?: string; last: string }) {
  const shared = { on: { CANCEL: 'cancelled' } };
  return createMachine({
    initial: first,
    states: { ask: { on: { ...shared.on, NEXT: last } }, cancelled: { type: 'final' }, ...extraSteps() },
  });
}`,
  'src/component.tsx': `${head}import { useMachine } from '@xstate/react';
export const Lamp = <T,>(props: T) => {
  const [state] = useMachine(createMachine(${lamp('lamp')}));
  return <p>{state.value}</p>;
};`,
  'src/types.ts': `import { createMachine, ActorRefFrom } from 'xstate';
import { Order, Step } from '@/index';
export const order = createMachine({
  types: {} as { context: Order },
  initial: Step.Cart,
  states: {
    [Step.Cart]: {
      on: {
        PAY: [
          { guard: ({ context }) => context.id === Step.Cart, target: Step.Paid },
          { target: Step.Cart, reenter: true },
        ],
      },
    },
    [Step.Paid]: { type: 'final' },
  },
});
export type Ref = ActorRefFrom<typeof order>;`,
  'src/assets.ts': `${head}import './look.css';\nimport limits from './limits.json';
const delay = import.meta.env.VITE_DELAY ?? 1;
export const timed = createMachine({
  initial: limits.first,
  states: { waiting: { after: { [limits.patience]: 'late' } }, late: { type: 'final' } },
});`,
  'src/parent.ts': `import { setup } from 'xstate';\nimport { child } from './child';
export const STOP = 'STOP';
const base = setup({ actors: { child } });
export const parent = base.createMachine({
  initial: 'busy',
  states: { busy: { invoke: { src: 'child' }, on: { [STOP]: 'done' } }, done: { type: 'final' } },
});`,
  'src/child.ts': `import * as xstate from 'xstate';\nimport { STOP } from './parent';
export const child = xstate.createMachine({ initial: 'a', states: { a: { on: { [STOP]: 'b' } }, b: {} } });`,
  'src/page.ts': `import { createMachine as make } from 'xstate';
const root = document.querySelector('#app');
export default make(${lamp('page')});`,
  'src/generated.js': `${head}const states = {};
for (const n of [1, 2, 3]) states['page' + n] = { on: { NEXT: 'page' + ((n % 3) + 1) } };
const pager = createMachine({ initial: 'page1', states });`,
  'src/Lamp.vue': `<template><p>It's off</p></template>
<script setup lang="ts">
${head}const lamp = createMachine(${lamp('lamp')});\n</script>`,
};
