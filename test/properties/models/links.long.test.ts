/** The models of links hold for the real server, and each refutes a wrong one. @module */
import { describe, expect, test } from 'vitest';
import { checkModel } from '../../../properties/models/check.ts';
import { adoptedStreams } from '../../../properties/models/links/adoption.ts';
import { inputOfLinks } from '../../../properties/models/links/input.ts';
import { lostStreams } from '../../../properties/models/links/losses.ts';
import { linkSetup } from '../../../properties/models/links/setup.ts';
import { idleLinks, silentLinks } from '../../../properties/models/links/time.ts';
import type { RunOptions } from '../../../properties/models/run.ts';
import { without } from '../simulator/wrong-servers.ts';

const seeds = [1, 2, 3];

const neverAsks: RunOptions = {
  wrapCore: (core) => ({
    ...core,
    order: (order, at) => (order.type === 'stream.silent' ? [] : core.order(order, at)),
  }),
};

describe.each([
  { model: linkSetup, wrong: without(/^<db:result /), fault: /"result/ },
  { model: lostStreams, wrong: without(/^<resume /), fault: /"resume / },
  { model: inputOfLinks, wrong: without(/^<stream:error/), fault: /"error / },
  { model: adoptedStreams, wrong: without(/^<message .*rome\.test/), fault: /message / },
  { model: idleLinks, wrong: without(/^<a /), fault: /"a \d/ },
  { model: silentLinks, wrong: neverAsks, fault: /alive|"r"/ },
])('$model.name', ({ model, wrong, fault }) => {
  test('holds', async () => {
    for (const seed of seeds) expect(await checkModel(model, seed)).toBeUndefined();
  });

  test('refutes a server that leaves something out', async () => {
    let failure;
    for (let seed = 1; seed <= 20 && failure === undefined; seed += 1) failure = await checkModel(model, seed, wrong);
    expect(failure?.fault).toMatch(fault);
  });
});

test('a client that has left a room and come back reads the errors for all that follows', async () => {
  expect(await checkModel(lostStreams, 415709578)).toBeUndefined();
});
