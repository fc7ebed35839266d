/** Machines of different shapes, as users write them. Tests copy this file into a project, so it imports only XState.
 *  @module */
import { and, assign, createMachine, fromPromise, not, or, raise, setup, stateIn } from 'xstate';

export const toggle = createMachine({
  initial: 'off',
  states: { off: { on: { PRESS: 'on' } }, on: { on: { PRESS: 'off' } } },
});

export const fetcher = setup({
  types: { context: {} as { retries: number } },
  actors: { load: fromPromise(() => new Promise(() => {})) },
  actions: { count: assign({ retries: ({ context }) => context.retries + 1 }), report: () => {} },
  delays: { backoff: 1_000 },
}).createMachine({
  id: 'fetcher',
  description: 'Loads something, and tries again.',
  context: { retries: 0 },
  initial: 'idle',
  states: {
    loaded: { type: 'final' },
    idle: { on: { FETCH: 'loading' } },
    loading: { invoke: { src: 'load', onDone: 'loaded', onError: 'waiting' }, after: { 5_000: 'waiting' } },
    waiting: {
      entry: 'count',
      always: { guard: ({ context }) => context.retries > 3, target: 'failed' },
      after: { backoff: 'loading' },
    },
    failed: { type: 'final', entry: 'report' },
  },
});

const switchOn = (event: string) => ({
  initial: 'off',
  states: { off: { on: { [event]: 'on' } }, on: { on: { [event]: 'off' } } },
});

export const editor = createMachine({
  id: 'editor',
  type: 'parallel',
  on: { RESET: { target: ['.bold.off', '.italic.off'] } },
  states: {
    bold: switchOn('BOLD'),
    italic: switchOn('ITALIC'),
    list: {
      initial: 'none',
      states: {
        none: { on: { BULLETS: 'bullets', NUMBERS: { guard: stateIn({ bold: 'off' }), target: 'numbers' } } },
        bullets: { on: { NONE: 'none', NUMBERS: 'numbers' } },
        numbers: { on: { NONE: 'none', BULLETS: 'bullets' } },
      },
    },
  },
});

export const player = createMachine({
  id: 'player',
  initial: 'off',
  states: {
    off: { on: { POWER: 'on.last', RESUME: 'on.exact' } },
    on: {
      initial: 'radio',
      on: { POWER: 'off' },
      states: {
        last: { type: 'history', target: 'disc' },
        exact: { type: 'history', history: 'deep' },
        radio: { on: { MODE: 'disc' } },
        disc: {
          initial: 'paused',
          on: { MODE: 'radio' },
          states: { paused: { on: { PLAY: 'playing' } }, playing: { on: { PAUSE: 'paused' } } },
        },
      },
    },
  },
});

const upload = (name: string) => ({
  initial: 'sending',
  states: { sending: { on: { [`${name}.sent`]: 'sent' } }, sent: { type: 'final' as const } },
});

export const checkout = setup({ guards: { p: () => false, q: () => false, isGift: () => false } }).createMachine({
  id: 'checkout',
  initial: 'cart',
  on: { '*': { actions: () => {} }, CANCEL: '.cancelled' },
  states: {
    cart: {
      on: {
        PAY: [
          { guard: and(['p', not('q')]), target: 'paying' },
          { guard: or(['isGift', 'q']), target: 'done' },
        ],
      },
    },
    paying: {
      type: 'parallel',
      entry: raise({ type: 'card.sent' }),
      onDone: 'done',
      states: { card: upload('card'), address: upload('address') },
    },
    done: { type: 'final' },
    cancelled: { type: 'final' },
  },
});

export const nested = createMachine({
  id: 'nested',
  initial: 'a',
  states: {
    a: {
      initial: 'b',
      on: { INTO: '.b.c.e' },
      states: {
        b: {
          initial: 'c',
          states: {
            c: { initial: 'd', states: { d: { on: { OUT: '#z', UP: '#nested.a' } }, e: { on: { BACK: 'd' } } } },
          },
        },
      },
    },
    z: { id: 'z', on: { IN: 'a.b.c.e', AGAIN: { target: 'z', reenter: true } } },
  },
});

export const names = createMachine({
  id: '<b>names</b>',
  initial: 'v1.2',
  states: {
    v1: { on: { '<img src=x onerror=alert(1)>': '<script>alert("&")</script>' } },
    'v1.2': { on: { DOWN: 'v1' } },
    '<script>alert("&")</script>': { on: { '完了 ✅': '待機中の状態' } },
    待機中の状態: { on: { ['VERY_'.repeat(40)]: 'a & b' } },
    'a & b': { description: '</title><i>', on: { "$' $& \u0007": 'v1' } },
  },
});

export const mistakes = createMachine({
  initial: 'start',
  states: {
    start: { on: { GO: 'stuck', END: 'end' } },
    stuck: {},
    forgotten: { on: { GO: 'start' } },
    end: { type: 'final' },
  },
});

const range = (length: number): number[] => Array.from({ length }, (_, index) => index);
const byIndex = <T>(length: number, prefix: string, make: (index: number) => T) =>
  Object.fromEntries(range(length).map((index) => [`${prefix}${index}`, make(index)]));

export const dense = createMachine({
  initial: 's0',
  states: byIndex(6, 's', () => ({ on: byIndex(6, 'TO_', (index) => `s${index}`) })),
});

/** 200 states: 20 stages of 9 steps each. */
export const large = createMachine({
  id: 'large',
  initial: 'stage0',
  states: byIndex(20, 'stage', (stage) => ({
    initial: 'step0',
    on: { SKIP: `stage${(stage + 1) % 20}`, ...(stage % 5 === 4 && { RESTART: 'stage0' }) },
    states: byIndex(9, 'step', (step) => ({
      on: {
        NEXT: step < 8 ? `step${step + 1}` : `#large.stage${(stage + 1) % 20}`,
        ...(step % 3 === 2 && { BACK: 'step0' }),
      },
    })),
  })),
});
