/** Two ends of a stream a second time, in Promela, for SPIN to check. The steps of the machine are written out of the
 *  table that an exploration has filled; a cell that it has not reached is `assert(false)`. All else is written by
 *  hand, and apart from ends/ends.ts: that two writings agree on every state is the point. Not here: how SPIN is run
 *  (properties/commands/spin.ts), wrong habits of an end (ends/wrong-ends.ts). @module */
import { MOST, events, received, resumed } from '../ends/ends.ts';
import type { Ends, EndsScope } from '../ends/ends.ts';
import { all, count, move, when } from './text.ts';

/** What a machine may order in one step, in the order in which it does; each is a bit. */
const orders = [
  'cancelTimer',
  'forget',
  'resend',
  'refuseCount',
  'sendAck',
  'requestAck',
  'dealOut',
  'startTimer',
] as const;
type Order = (typeof orders)[number];

const meanings: Readonly<Record<Order, string>> = {
  cancelTimer: 'timer[me] = false',
  forget: all(
    'assert((written[me] + M - handled[you]) % M <= left[me] - n)',
    'left[me] = (left[me] > n -> left[me] - n : 0)',
  ),
  resend: all(
    'do :: x < left[me] -> queue[me]!stanza,(written[me] + M + 1 + x - left[me]) % M; x = x + 1 :: else -> break od',
    'x = 0',
  ),
  refuseCount: 'assert(orders == 0)',
  sendAck: 'queue[me]!answer,n',
  requestAck: all('assert(!asks[me])', 'asks[me] = true', 'queue[me]!request,0'),
  dealOut: 'left[me] = 0',
  startTimer: 'timer[me] = true',
};

/** Writes the model of a system that has been explored to its end.
 *  @throws RangeError when a machine orders things in a way that the model can't say
 *  @example
 *  const system = new Ends(scope);
 *  explore(system);
 *  const text = promelaOfEnds(system); */
export function promelaOfEnds(system: Ends): string {
  const steps = Object.entries({ ...events, received, resumed }).map(([name, alphabet]) =>
    tableOf(system, name, [alphabet].flat()),
  );
  return `${[
    '/* Written by properties/checker/promela; the steps of the machine are those of resource/acknowledged.ts. */',
    declarations(system),
    '#define handledIn '
      + `${lookUp(count(system.table.size).map((number) => [number, system.table.state(number).context.handled]))}`,
    `inline obey() {\n    ${all(
      when('x < 0', 'assert(false)'),
      'machine[me] = x & 65535',
      'orders = (x >> 16) & 255',
      'n = x >> 24',
      'x = 0',
      'at = 0',
      orders.map((order, bit) => when(`orders & ${1 << bit}`, meanings[order])),
      'orders = 0',
      'n = 0',
    )}\n}`,
    ...steps,
    'active proctype system() {\n  do',
    ...movesOf(system.scope),
    '  od\n}',
  ].join('\n')}\n`;
}

/** The names of the model, and its variables: the state, and the registers, which are 0 between moves. */
const declarations = ({ scope, first, capacity }: Ends): string =>
  [
    `#define M ${scope.modulus}`,
    '#define there 0',
    '#define cut 1',
    '#define over 2',
    'mtype = { stanza, request, answer };',
    'byte line;',
    `short machine[2] = ${first};`,
    // `early`: the request that the other end has sent first was answered, and waits for its turn.
    ...['bool timer', 'bool asks', 'bool early', 'byte written', 'byte left', 'byte handled', 'byte read'].map(
      (each) => `${each}[2];`,
    ),
    `chan queue[2] = [${capacity}] of { mtype, byte };`,
    'byte me, you, h, n, orders;',
    'int at, x;',
  ].join('\n');

/** The table of one event, or of all that differ in `h`. */
function tableOf({ table }: Ends, name: string, alphabet: readonly object[]): string {
  const cells = [...table.taken()]
    .filter(({ event }) => alphabet.includes(event))
    .map(({ number, event, cell: { next, effects } }): Cell => {
      const bits = effects.map(({ type }) => orders.indexOf(type));
      if (bits.some((bit, index) => bit <= (bits[index - 1] ?? -1)))
        throw new RangeError(`no order for ${effects.map(({ type }) => type).join(', ')}`);
      const [said = 0] = effects.flatMap((effect) =>
        effect.type === 'forget' ? [effect.params.count] : effect.type === 'sendAck' ? [effect.params.h] : [],
      );
      return [
        number * MOST + ('h' in event ? Number(event.h) : 0),
        next + (bits.reduce((sum, bit) => sum | (1 << bit), 0) << 16) + (said << 24),
      ];
    });
  return `#define cell_${name} ${lookUp(cells.toSorted(([one], [other]) => one - other))}`;
}

/** Where a cell is, by the machine's state and `h`, and what is in it: the next state, the orders, and the number that
 *  they say. */
type Cell = readonly [at: number, what: number];

/** One expression for a table: SPIN takes no more than some two thousand statements in a move. */
function lookUp(cells: readonly Cell[]): string {
  const middle = cells.length >> 1;
  const [at, what] = cells[middle] ?? [0, -1];
  return cells.length < 2
    ? `(at == ${at} -> ${what} : -1)`
    : `(at < ${at} -> ${lookUp(cells.slice(0, middle))} : ${lookUp(cells.slice(middle))})`;
}

/** An end steps its machine: what is in the cell is looked up, and then done. */
const on = (event: keyof typeof events | 'received' | 'resumed'): string =>
  all(`at = machine[me] * ${MOST} + h`, `x = cell_${event}`, 'obey()');

/** What must hold while there is a stream. */
const judge = count(2).map(
  (me) =>
    `assert(line != there || left[${me}] == 0 || timer[${me}] || `
    + `queue[${me}]??[request,0] || queue[${1 - me}]??[answer,_])`,
);
const clear = ['me = 0', 'you = 0', 'h = 0'];

/** One move of one end. */
const by = (me: number, about: string, guard: string, ...body: readonly string[]): string =>
  move(`${'uv'[me]} ${about}`, guard, `me = ${me}`, `you = ${1 - me}`, ...body, judge, clear);
/** The same for both ends in one move. */
const both = (...body: readonly string[]): string =>
  all('me = 0', `do :: me < 2 -> you = 1 - me; ${all(...body)}; me = me + 1 :: else -> break od`, 'me = 0');

function movesOf({ unacknowledged, answersEarly }: EndsScope): string[] {
  const ends = count(2).flatMap((me) => {
    const [theirs, isFree] = [`queue[${1 - me}]`, `read[${me}] == 0`];
    return [
      by(
        me,
        'writes',
        `line == there && left[${me}] < ${unacknowledged[me]}`,
        'written[me] = (written[me] + 1) % M',
        'left[me] = left[me] + 1',
        'queue[me]!stanza,written[me]',
        on('written'),
      ),
      by(me, 'reads a stanza', `${theirs}?[stanza,_] && ${isFree}`, `${theirs}?_,x`, 'read[me] = x + 1', 'x = 0'),
      by(
        me,
        'reads a request',
        `${theirs}?[request,_] && ${isFree}`,
        `${theirs}?_,_`,
        'early[me] = false',
        on('requested'),
      ),
      by(me, 'reads an answer', `${theirs}?[answer,_]`, `${theirs}?_,h`, 'asks[me] = false', on('received')),
      ...(answersEarly
        ? [
            by(
              me,
              'answers before it is done',
              `${theirs}?[request,_] && read[${me}] > 0 && !early[${me}]`,
              'early[me] = true',
              'at = machine[me]',
              'h = handledIn',
              'queue[me]!answer,h',
              'at = 0',
            ),
          ]
        : []),
      by(
        me,
        'has handled a stanza',
        `read[${me}] > 0`,
        'assert(read[me] - 1 == (handled[me] + 1) % M)',
        'handled[me] = read[me] - 1',
        'read[me] = 0',
        on('handled'),
      ),
      by(me, 'has waited for a moment', `timer[${me}]`, 'timer[me] = false', on('moment')),
    ];
  });
  return [
    ...ends,
    move(
      'the line is cut',
      'line == there',
      'line = cut',
      both(
        'do :: len(queue[me]) > 0 -> queue[me]?_,_ :: else -> break od',
        'asks[me] = false',
        'early[me] = false',
        on('lost'),
      ),
      clear,
    ),
    move(
      'the stream is resumed',
      'line == cut',
      'line = there',
      'read[0] = 0',
      'read[1] = 0',
      both(
        'at = machine[you]',
        'h = handledIn',
        'assert((h + M + left[me] - written[me]) % M <= left[me])',
        on('resumed'),
      ),
      judge,
      clear,
    ),
    move(
      'the session is given up',
      'line != over',
      both(on('released'), 'assert(left[me] == 0)'),
      both(
        'do :: len(queue[me]) > 0 -> queue[me]?_,_ :: else -> break od',
        ...['machine', 'timer', 'asks', 'early', 'written', 'left', 'handled', 'read'].map((name) => `${name}[me] = 0`),
      ),
      'line = over',
      clear,
    ),
    move('at rest', 'timeout', 'skip'),
  ];
}
