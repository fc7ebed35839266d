/** The models of stored messages hold, and each refutes a store that is wrong. @module */
import { expect, test } from 'vitest';
import { checkModel } from '../../../properties/models/check.ts';
import type { Model } from '../../../properties/models/model.ts';
import type { RunOptions } from '../../../properties/models/run.ts';
import { expiry } from '../../../properties/models/stored/expiry.ts';
import { guests, guestsLeaveNothing } from '../../../properties/models/stored/guests.ts';
import { fetchedMessages } from '../../../properties/models/stored/retrieval.ts';
import { returnedErrors } from '../../../properties/models/stored/returned.ts';
import { shortCounts } from '../../../properties/models/stored/short-counts.ts';
import { unreceivedMessages } from '../../../properties/models/stored/unreceived.ts';
import { wrongStore } from '../simulator/wrong-servers.ts';

const changing = (op: string, change: object): RunOptions =>
  wrongStore(op, (request: object, perform) => perform({ ...request, ...change } as never));

const cases: readonly (readonly [Model, wrong: string, RunOptions])[] = [
  [unreceivedMessages, 'saves no ledger', wrongStore('inbox.save', () => 0)],
  [expiry, 'lets go of everything', changing('archive.expire', { before: Infinity })],
  [fetchedMessages, 'saves no ledger', wrongStore('inbox.save', () => 0)],
  [shortCounts, 'saves no ledger', wrongStore('inbox.save', () => 0)],
  [guests, 'archives nothing', changing('archive.append', { entries: [] })],
  [guestsLeaveNothing, 'lists no notes', wrongStore('note.list', () => [])],
  [returnedErrors, 'archives nothing', changing('archive.append', { entries: [] })],
];

async function faultOf(model: Model, seeds: number, options?: RunOptions): Promise<string | undefined> {
  for (let seed = 1; seed <= seeds; seed += 1) {
    const failure = await checkModel(model, seed, options);
    if (failure !== undefined) return failure.fault;
  }
  return undefined;
}

for (const [model, wrong, options] of cases) {
  test(`${model.name}: holds`, async () => {
    expect(await faultOf(model, 3)).toBeUndefined();
  });

  test(`${model.name}: refutes a store that ${wrong}`, async () => {
    expect(await faultOf(model, 20, options)).toMatch(/the model has/);
  });
}
