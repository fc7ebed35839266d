import { createMachine } from 'xstate';
import { startInspector } from 'waystate/inspector';

export const lamp = createMachine({
  initial: 'off',
  states: { off: { on: { PRESS: 'on' } }, on: { on: { PRESS: 'off' } } },
});
export const { address } = await startInspector({ machines: { lamp } });
