/** The proofs of the log fail for wrong rules and machines. Not here: the proofs for the real rules (`npm run check`).
 *  @module */
import { readFileSync } from 'node:fs';
import { beforeAll, describe, expect, test } from 'vitest';
import { logTheorems, proveOfLog } from '../../../properties/prove/log/theorems.ts';
import { remembering, startSolver } from '../../../properties/prove/solver.ts';
import type { Solver } from '../../../properties/prove/solver.ts';
import { wrongServer } from '../../../properties/prove/wrong.ts';

let ask: Solver;
beforeAll(async () => {
  ask = remembering(await startSolver());
});

const read = (file: string): string => readFileSync(new URL(`../../../${file}`, import.meta.url), 'utf8');
const theoremOf = (name: string) => logTheorems.find((each) => each.name === name) ?? expect.fail(`no ${name}`);

/** Tries a proof, without the theorem that it rests on, with one piece of a file in machines/ replaced. */
function proveWith(name: string, file: string, right: string, wrong: string) {
  expect(read(`machines/${file}`)).toContain(right);
  const { statement, claims, assumes } = theoremOf(name);
  const edited = (each: string): string =>
    each === `machines/${file}` ? read(each).replace(right, wrong) : read(each);
  return proveOfLog(ask, { name, statement, claims, assumes }, { read: edited });
}

describe('a proof of the log fails', () => {
  const [isEligible, mayTakeIt] = ['!session.hasOptedOut);', 'an eligible session may take the message'];
  const [onlyAvailable, earlier] = ['!session.hasOptedOut && session.isAvailable);', 'may take the earlier message'];

  test.each([
    ['only an available session is eligible', 'T1.e', 'inbox/settle.ts', isEligible, onlyAvailable, 'is chosen'],
    [
      'only an available one may take',
      'T1.e',
      'inbox/choice.ts',
      '(session.hasOptedOut',
      '(!isAvailable(session)',
      mayTakeIt,
    ],
    ['presence chooses nobody', 'T1.e', 'which.ts', 'chosen = [route]', 'return []', 'bestOf'],
    [
      'no horizon moves for a sender',
      'T1.e',
      'inbox/settle.ts',
      'position <= reader.horizon',
      'position > reader.horizon',
      'covers it',
    ],
    ['a stalled addressee reserves', 'T1.e', 'inbox/choice.ts', '&& !session.isStalled', '', mayTakeIt],
    [
      'a bulk step forgets its target',
      'T3.open',
      'inbox/needs.ts',
      "'aside') ? 'union'",
      "'open') ? 'union'",
      'stays open',
    ],
    [
      'a position is given out twice',
      'T3.open',
      'inbox/needs.ts',
      'floor(this.head) + 1',
      'floor(this.head)',
      'new head',
    ],
    [
      'only the horizon itself may be taken',
      'T4.earlier',
      'inbox/choice.ts',
      'position <= horizon',
      'position === horizon',
      earlier,
    ],
    [
      'only later messages are taken over',
      'T4.earlier',
      'inbox/choice.ts',
      'position <= since',
      'position > since',
      earlier,
    ],
    ['an unread text has no sender', 'T4.earlier', 'inbox/choice.ts', '? reader.furthest', '? 0', 'is unread'],
  ])('when %s (%s)', async (_fault, name, file, right, wrong, words) => {
    const values = expect.stringMatching(/\w/) as string;
    expect(await proveWith(name, file, right, wrong)).toEqual({
      words: expect.stringContaining(words) as string,
      values,
    });
  });

  test.each([
    ['T3.open', 'message: open on copy.seen: retarget to received', 'stays open'],
    ['T3.open', 'message: aside on receipt.withdrawn: retarget to received', 'stays needed'],
    ['T3.open', 'message: received on receipt.withdrawn: drop the transition', 'taken back'],
    ['T1.e', 'reader: waiting after offlineWait: drop the timer', mayTakeIt],
    ['T1.e', 'openfire-route-on-initial-presence', 'T1.a'],
    ['T1.e', 'openfire-4.6.0-route-removed-on-unavailable', 'T1.a'],
  ])('for %s and the wrong server %s', async (name, server, words) => {
    expect((await proveOfLog(ask, theoremOf(name), { ...wrongServer(server), read }))?.words).toContain(words);
  });

  test.each([
    ['a field', 'session.isDetached && position', 'session.isAsleep && position', /choice\.ts:\d+: .*Add isAsleep/],
    ['an operator', 'position <= since', 'position % since', /choice\.ts:\d+: .*`position % since`/],
  ])('with file and line, for %s that it does not know', async (_, right, wrong, message) => {
    await expect(proveWith('T4.earlier', 'inbox/choice.ts', right, wrong)).rejects.toThrow(message);
  });
});
