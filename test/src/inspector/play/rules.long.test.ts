/** The view Guarantees runs machines/wires.ts, and says what is in it. No browser. @module */
import { expect, onTestFinished, test } from 'vitest';
import { wires } from '../../../../machines/wires.ts';
import { sheets, statePath } from '../../../../src/inspector/data/sheets.ts';
import { routeMovedByPresence } from '../../../../src/inspector/page/resource/fired.js';
import type { Case } from '../../../../src/inspector/play/guarantees/cases.ts';
import { cases, compare, wiresUnder } from '../../../../src/inspector/play/guarantees/compare.ts';
import type { Frame, Rule } from '../../../../src/inspector/play/guarantees/compare.ts';

const caseOf = (wanted: string) => cases.find(({ id }) => id === wanted) as Case;

function addWires(added: object): void {
  Object.assign(wires, { presence: added });
  onTestFinished(() => void Reflect.deleteProperty(wires, 'presence'));
}

/** For each step, the state to which the page says that presence has moved Juliet's route. */
const tiesIn = (frames: readonly Frame[], rule?: Rule) =>
  frames.slice(1).map(({ Juliet: { transitions } }) => {
    const moves = transitions.map((each) => ({ ...each, from: statePath(each.from), to: statePath(each.to) }));
    return routeMovedByPresence(moves, sheets, rule && wiresUnder(rule).wires)?.to;
  });

test('the rules differ in three wires, and the alias for programs is not among the wires', () => {
  expect(wiresUnder('waystate')).toMatchObject({ isTied: false, notable: [] });
  expect(wiresUnder('openfire')).toMatchObject({
    isTied: true,
    notable: ['logging in closes the route', 'going available opens a new route', 'going unavailable closes the route'],
  });
  const owing = wiresUnder('waystate').wires.filter(({ effect }) => effect === 'oweAnswer');
  expect(owing.map(({ from }) => from)).toEqual(['visit']);
});

test.each([
  ['message', [undefined, undefined, undefined]],
  ['invisible', ['closed', undefined, undefined, undefined, 'open']],
  ['close', ['closed', undefined, undefined]],
])('case %s: presence moves the route only under the wires of Openfire, as a trace shows too', async (id, ties) => {
  const { waystate, openfire, firstDifference } = await compare(caseOf(id));
  expect(firstDifference).toBe(1);
  expect([tiesIn(openfire, 'openfire'), tiesIn(openfire)]).toEqual([ties, ties]);
  expect([...tiesIn(waystate, 'waystate'), ...tiesIn(waystate)].filter(Boolean)).toEqual([]);
});

test("with the bug in the server's wires, Waystate's side breaks the guarantee and shows the wire", async () => {
  addWires({ broadcastUnavailable: { to: 'route', event: { type: 'route.abandoned' } } });
  const { waystate } = await compare(caseOf('room'));
  expect(waystate.map(({ Juliet }) => Juliet.broken)).toEqual([[], [], [], ['goodbye']]);
  expect(tiesIn(waystate, 'waystate')).toEqual(['closed', undefined, undefined]);
  expect(wiresUnder('waystate')).toMatchObject({
    isTied: true,
    notable: ['broadcasting unavailable presence closes the route'],
  });
});

test('a wire for which there are no words is called by its names', () => {
  addWires({ sendProbes: { to: 'session', event: { type: 'stream.lost' } } });
  expect(wiresUnder('waystate').notable).toEqual(['sendProbes of the presence sends stream.lost to the session']);
});
