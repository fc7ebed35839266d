/** The models of homes hold for the real server, and each refutes one whose store loses something. @module */
import { describe, expect, test } from 'vitest';
import { checkModel } from '../../../properties/models/check.ts';
import { homesLookLikeOneCore, restartChangesNothing } from '../../../properties/models/homes/moved.ts';
import { goodbyesAfterRestart, outboundAfterRestart } from '../../../properties/models/homes/recovered.ts';
import { repeatedOnce } from '../../../properties/models/homes/repeated.ts';
import { requestsInOrder } from '../../../properties/models/homes/requests.ts';
import type { NoteRequest } from '../../../src/core/shards.ts';
import type { AnyRequest, FullStore } from '../../../src/core/store/operations.ts';

/** A store that answers some requests with something else. */
const answering =
  (reply: unknown, isMeant: (request: AnyRequest | NoteRequest) => boolean) =>
  (store: FullStore): FullStore => {
    const perform = async (request: AnyRequest) => (isMeant(request) ? reply : store.perform(request as never));
    return { ...store, perform } as FullStore;
  };

const losesNotes = answering([], ({ op }) => op === 'note.list');
const storesNothing = answering({ messages: [], more: false }, ({ op }) => op === 'offline.read');
const findsNothing = answering(null, (request) => request.op === 'archive.read' && request.isLast);

describe.each([
  [restartChangesNothing, losesNotes],
  [homesLookLikeOneCore, losesNotes],
  [goodbyesAfterRestart, losesNotes],
  [outboundAfterRestart, losesNotes],
  [repeatedOnce, findsNothing],
  [requestsInOrder, storesNothing],
])('$0.name', (model, wrapStore) => {
  test('holds', async () => {
    expect(await checkModel(model, 1)).toBeUndefined();
  });

  test('refutes a wrong store', async () => {
    expect(await checkModel(model, 1, { wrapStore })).toBeDefined();
  });
});
