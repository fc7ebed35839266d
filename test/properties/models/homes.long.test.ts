/** The models of homes hold for the real server, and each refutes one whose store loses something. @module */
import { parse } from 'ltx';
import { describe, expect, test } from 'vitest';
import { checkModel } from '../../../properties/models/check.ts';
import { homesLookLikeOneCore, restartChangesNothing } from '../../../properties/models/homes/moved.ts';
import { goodbyesAfterRestart } from '../../../properties/models/homes/recovered.ts';
import { requestsInOrder } from '../../../properties/models/homes/requests.ts';
import { Summaries } from '../../../properties/models/homes/summary.ts';
import { ModelRun } from '../../../properties/models/run.ts';
import { Stage } from '../../../properties/models/stage.ts';
import type { Store, StoreRequest } from '../../../src/core/store/store.ts';

/** A store that answers some requests with something else. */
const answering =
  (reply: unknown, isMeant: (request: StoreRequest | StoreRequest) => boolean) =>
  (store: Store): Store => {
    const perform = async (request: StoreRequest) => (isMeant(request) ? reply : store.perform(request as never));
    return { ...store, perform } as Store;
  };

const losesNotes = answering([], ({ op }) => op === 'note.list');
const storesNothing = answering({ messages: [], more: false }, ({ op }) => op === 'offline.read');

describe.each([
  [restartChangesNothing, losesNotes],
  [homesLookLikeOneCore, losesNotes],
  [goodbyesAfterRestart, losesNotes],
  [requestsInOrder, storesNothing],
])('$0.name', (model, wrapStore) => {
  test('holds', async () => {
    expect(await checkModel(model, 1)).toBeUndefined();
  });

  test('refutes a wrong store', async () => {
    expect(await checkModel(model, 1, { wrapStore })).toBeDefined();
  });
});

test('a last activity may differ by milliseconds between two runs, and not by a step', async () => {
  const stage = await new Stage(new ModelRun(1)).start();
  const session = await stage.logIn(0);
  session.request(['get', '<query xmlns="jabber:iq:last"/>']);
  const [id] = session.requests.keys();
  const summaryOf = (seconds: number): string[] =>
    new Summaries(stage.world, 10_000).of(session, [
      parse(`<iq type="result" id="${id}"><query seconds="${seconds}"/></iq>`),
    ]);
  expect(summaryOf(9)).toEqual(summaryOf(10));
  expect(summaryOf(20)).not.toEqual(summaryOf(10));
  await stage.run.end();
});
