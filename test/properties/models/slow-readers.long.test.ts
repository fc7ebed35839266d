/** The models of slow readers hold for the real server, and each refutes a wrong one. @module */
import { describe, expect, test } from 'vitest';
import { checkModel } from '../../../properties/models/check.ts';
import type { RunOptions } from '../../../properties/models/run.ts';
import { reportedFates } from '../../../properties/models/slow-readers/fates.ts';
import { firstPresence } from '../../../properties/models/slow-readers/first-presence.ts';
import { fullSocket } from '../../../properties/models/slow-readers/full-socket.ts';
import { accountLimit, serverLimit } from '../../../properties/models/slow-readers/limits.ts';
import { without } from '../simulator/wrong-servers.ts';

const ignoring = (inputs: RegExp): RunOptions => ({
  wrapCore: (core) => ({
    ...core,
    step: (input, at) => (inputs.test(input.type) ? [] : core.step(input, at)),
    order: (order, at) => (inputs.test(order.type) ? [] : core.order(order, at)),
  }),
});

const neverPauses: RunOptions = {
  wrapCore: (core) => ({ ...core, step: (input, at) => core.step(input, at).filter(({ type }) => type !== 'pause') }),
};

describe.each([
  { model: fullSocket, wrong: ignoring(/congested/), fault: /^juliet\S+ reads/ },
  { model: firstPresence, wrong: without(/^<presence .*<status>/), fault: /^the phone reads/ },
  { model: accountLimit, wrong: without(/resource-constraint/), fault: /^stream errors/ },
  { model: serverLimit, wrong: neverPauses, fault: /^not read from/ },
  { model: reportedFates, wrong: without(/<service-unavailable/), fault: /^errors/ },
])('$model.name', ({ model, wrong, fault }) => {
  test('holds', async () => {
    for (let seed = 1; seed <= Math.ceil(model.histories / 25); seed += 1)
      expect(await checkModel(model, seed)).toBeUndefined();
  });

  test('refutes a wrong server', async () => {
    let failure;
    for (let seed = 1; seed <= 20 && failure === undefined; seed += 1) failure = await checkModel(model, seed, wrong);
    expect(failure?.fault).toMatch(fault);
  });
});
