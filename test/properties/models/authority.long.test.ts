/** The models of authority hold for the real server, and each refutes one that grants too much, or nothing. @module */
import { describe, expect, test } from 'vitest';
import { filterKeepsOut } from '../../../properties/models/authority/filtered.ts';
import { wordsPassTheGate } from '../../../properties/models/authority/gate.ts';
import { tokensEnd } from '../../../properties/models/authority/logins.ts';
import { privilegesAsGranted } from '../../../properties/models/authority/privileges.ts';
import { nothingInherited } from '../../../properties/models/authority/removal.ts';
import { rightsOfHolders } from '../../../properties/models/authority/rights.ts';
import { checkModel } from '../../../properties/models/check.ts';
import type { Wrappers } from '../../../properties/simulator/world.ts';
import { createCore } from '../../../src/core/server.ts';
import { featuresOf } from '../../../src/server/engine/start-core.ts';
import { rewritten, without, wrongStore } from '../simulator/wrong-servers.ts';

const lenient = rewritten(/^<iq type="error"(.*forbidden.*)/, (_, rest) => `<iq type="result"${rest}`);
const neverRefuses = rewritten(
  /^(<iq[^>]*)type="error"(.*?)<error.*<\/error>/,
  (_, head, rest) => `${head}type="result"${rest}`,
);
const withoutFilters: Wrappers = { wrapCore: (_core, config, settings) => createCore(config, featuresOf(settings)) };
const everybodyExists = wrongStore('account.read', () => ({ exists: true, offline: 0 }));

describe.each([
  { model: rightsOfHolders, wrong: lenient, fault: /: true; the model has false/ },
  { model: rightsOfHolders, wrong: without(/<command /), fault: /: false; the model has true/ },
  { model: nothingInherited, wrong: wrongStore('note.shards', () => []), fault: /affiliation|resumes/ },
  { model: nothingInherited, wrong: wrongStore('item.read', () => null), fault: /archived texts|occupant id/ },
  { model: nothingInherited, wrong: wrongStore('note.list', () => []), fault: /the answer|doesn't go on/ },
  { model: privilegesAsGranted, wrong: everybodyExists, fault: /it is done: true; the model has false/ },
  { model: privilegesAsGranted, wrong: without(/<body>/), fault: /Romeo has read/ },
  { model: privilegesAsGranted, wrong: without(/jabber:iq:roster|vcard-temp/), fault: /false; the model has true/ },
  { model: filterKeepsOut, wrong: neverRefuses, fault: /succeeds: true; the model has false/ },
  { model: filterKeepsOut, wrong: without(/<body>/), fault: /reads the room: false; the model has true/ },
  { model: wordsPassTheGate, wrong: without(/villain/), fault: /arrive: false; the model has true/ },
  { model: wordsPassTheGate, wrong: withoutFilters, fault: /arrive: true; the model has false/ },
  { model: tokensEnd, wrong: wrongStore('credentials.write', () => true), fault: /true; the model has false/ },
  { model: tokensEnd, wrong: wrongStore('document.write', () => null), fault: /it logs in/ },
])('$model.name', ({ model, wrong, fault }) => {
  test(`refutes a server with ${fault}`, async () => {
    let failure;
    for (let seed = 1; seed <= 20 && failure === undefined; seed += 1) failure = await checkModel(model, seed, wrong);
    expect(failure?.fault).toMatch(fault);
  });
});

const models = [rightsOfHolders, nothingInherited, tokensEnd, privilegesAsGranted, filterKeepsOut, wordsPassTheGate];

test.each(models)('$name holds', async (model) => {
  for (const seed of [1, 2]) expect(await checkModel(model, seed)).toBeUndefined();
});
