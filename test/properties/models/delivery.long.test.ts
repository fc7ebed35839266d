/** The models of delivery hold for the real server, and each refutes a wrong one. @module */
import { describe, expect, test } from 'vitest';
import { JULIET } from '../../../properties/models/cast.ts';
import { checkModel } from '../../../properties/models/check.ts';
import { slowStoreChangesNothing } from '../../../properties/models/delivery/bursts.ts';
import { archivedOnce } from '../../../properties/models/delivery/rooms.ts';
import { Scene } from '../../../properties/models/delivery/scene.ts';
import { followsTheTables } from '../../../properties/models/delivery/tables.ts';
import type { ModelRun } from '../../../properties/models/run.ts';
import { backwards, rewritten, without } from '../simulator/wrong-servers.ts';

describe.each([
  { model: followsTheTables, wrong: without(/<received xmlns="urn:xmpp:carbons:2"/), fault: /"received / },
  {
    model: followsTheTables,
    wrong: rewritten(/<service-unavailable /, () => '<conflict '),
    fault: /error .* conflict/,
  },
  { model: slowStoreChangesNothing, wrong: backwards(/^<message/), fault: / reads/ },
  { model: archivedOnce, wrong: without(/^<message.*<stanza-id.*muc#user/), fault: /"live chat .* #1"/ },
])('$model.name', ({ model, wrong, fault }) => {
  test('holds', async () => {
    for (const seed of [1, 2]) expect(await checkModel(model, seed)).toBeUndefined();
  });

  test('refutes a wrong server', async () => {
    let failure;
    for (let seed = 1; seed <= 20 && !fault.test(failure?.fault ?? ''); seed += 1)
      failure = await checkModel(model, seed, wrong);
    expect(failure?.fault).toMatch(fault);
  });
});

test('only the first error returns a message for a room elsewhere, even if the store has no room for it', async () => {
  async function play(run: ModelRun): Promise<void> {
    const scene = await new Scene(run).start({ servers: 2, config: { 'offline.limit': 1 } });
    const nurse = scene.account(scene.world.accounts[2]!);
    const step = async (message: Parameters<Scene['draw']>[1]): Promise<void> => {
      await scene.begin();
      scene.transmitAndPredict(scene.draw(run.random, { parts: ['text'], ...message }));
      await scene.judge();
    };
    await step({ origin: 'program', from: JULIET, to: nurse.jid, type: 'chat' });
    await step({ origin: 'program', from: nurse.jid, to: JULIET, type: 'groupchat', id: 'said' });
    await scene.leave(await scene.logIn(`${nurse.jid}/desk`, { presence: 0 }));
    const { jid: from } = await scene.clientOf(JULIET, run.random);
    const error = { type: 'error', id: 'said', parts: ['error'], condition: 'gone' } as const;
    await step({ origin: 'client', from, to: nurse.jid, ...error });
    run.expect('stored messages', await scene.storedCount(nurse.jid), 0);
  }
  expect(await checkModel({ ...followsTheTables, play }, 1)).toBeUndefined();
});
