/** Each function of `waystate/machines` has a model that holds, and that refutes a wrong variant of it. @module */
import { describe, expect, test } from 'vitest';
import * as machines from '../../../machines/index.ts';
import type { AccountEvent, CatalogueEntry, ResourceEffect } from '../../../machines/index.ts';
import { checkModel } from '../../../properties/models/check.ts';
import { decisions } from '../../../properties/models/decisions/all.ts';
import type { Decision, Machines } from '../../../properties/models/decisions/decision.ts';
import * as hub from '../../../src/hub/index.ts';

const real = { ...machines, ...hub };

type Step = CatalogueEntry['step'];

const withoutEffects = (step: Step): Step =>
  Object.assign((...given: Parameters<Step>) => ({ ...step(...given), effects: [] }), step);

const standingStill = (step: Step): Step =>
  Object.assign((...given: Parameters<Step>) => ({ ...step(...given), state: given[0] }), step);

/** These machines order nothing: their hosts only ask their states. */
const haveNoEffects: readonly unknown[] = [real.stepMessage, real.stepDelivery, real.stepStall];
const wrongStepOf = (step: Step): Step => (haveNoEffects.includes(step) ? standingStill(step) : withoutEffects(step));

const stepWithout =
  (type: ResourceEffect['type']): Machines['stepResource'] =>
  (...given) => {
    const step = real.stepResource(...given);
    return { ...step, effects: step.effects.filter((effect) => effect.type !== type) };
  };

/** An account that takes some events for others, or not at all. */
const accountWith = (change: (event: AccountEvent) => AccountEvent | undefined) =>
  ((state, event) => {
    const changed = change(event);
    return changed ? real.stepAccount(state, changed as never) : { state, effects: [], ignored: true, isIdle: true };
  }) as Machines['stepAccount'];

const wrongAccounts = [
  accountWith(() => undefined),
  accountWith((event) => (event.type === 'timer.expired' && event.timer.startsWith('offlineWait') ? undefined : event)),
  accountWith((event) => (event.type === 'acks.enabled' ? undefined : event)),
  accountWith((event) => (event.type === 'messages.received' ? undefined : event)),
  accountWith((event) => (event.type === 'store.loaded' ? { ...event, messages: [] } : event)),
];

const nothing = () => {};
const lostEffects = ['closeRoute', 'speakForRoom', 'sendUnavailable', 'echoUnavailable', 'redistributeQueue'] as const;

/** By export: a variant that does nothing, or too little, and where it helps, one that does too much. */
const wrong: { readonly [Name in keyof Machines]?: readonly Machines[Name][] } = {
  whetherToBare: [() => ({ reach: 'store' }), (_, routes) => real.whetherToBare('chat', routes)],
  whetherToFull: [() => ({ reach: 'bounce' }), (type, _, routes) => real.whetherToBare(type, routes)],
  which: [(_, [first]) => [first], (_, eligible) => eligible],
  recipientsOf: [() => ({ reach: 'store' }), ({ type }, resources) => real.recipientsOf({ type }, resources)],
  isAvailable: [() => false, ({ route }) => route.value === 'open'],
  hearsPresence: [() => true, real.isAvailable],
  initialAccount: [
    (settings) => ({ ...real.initialAccount(settings), timers: [{ timer: 'resumptionTimeout', delayMs: 0 }] }) as never,
  ],
  stepAccount: wrongAccounts,
  createAccounts: [
    (options) => ({ ...real.createAccounts(options), send: () => true }),
    (options) => real.createAccounts({ ...options, store: Object.assign(options.store, { saveLedger: () => true }) }),
    (options) => {
      const accounts = real.createAccounts(options);
      return { ...accounts, send: (user, event, more) => (more?.onSafe?.(), accounts.send(user, event)) };
    },
  ],
  memoryAccountsStore: [() => ({ ...real.memoryAccountsStore(), loadLedger: () => undefined })],
  sqliteAccountsStore: [(database) => ({ ...real.sqliteAccountsStore(database), saveLedger: () => true })],
  createStreamManagement: [
    (options) => Object.assign(real.createStreamManagement(options), { accept: () => nothing }),
    (options) => real.createStreamManagement({ ...options, write: (xml) => [xml, xml].map(options.write) }),
  ],
  initialResource: [() => real.initialResource()],
  stepResource: [(state) => ({ state, effects: [], ignored: true }), ...lostEffects.map(stepWithout)],
  fromResource: [(_, delays) => real.fromResource(nothing, delays), (perform) => real.fromResource(perform)],
  inspectResource: [() => nothing],
  createHub: [
    ((options) => {
      const hub = real.createHub(options);
      return { ...hub, accept: (user, socket) => hub.accept(user, { ...socket, send: nothing }) };
    }) as Machines['createHub'],
  ],
  createMemoryHubStore: [() => ({ ...real.createMemoryHubStore(), add: async () => true })],
  stepOf: [((machine) => withoutEffects(real.stepOf(machine))) as Machines['stepOf']],
  ...Object.fromEntries(
    Object.entries(real).flatMap(([name, value]) =>
      real.catalogue.some(({ step }) => step === value) ? [[name, [wrongStepOf(value as Step)]]] : [],
    ),
  ),
};

async function faultOf(model: Decision, machines: Machines, histories: number): Promise<string | undefined> {
  for (let seed = 1; seed <= histories; seed += 1) {
    const found = await checkModel({ ...model, play: async (run) => model.judge(run, machines) }, seed);
    if (found !== undefined) return found.fault;
  }
  return undefined;
}

test('each exported function has a model', () => {
  const judged: string[] = decisions.flatMap(({ exports }) => exports);
  const functions = Object.entries(real).flatMap(([name, value]) => (typeof value === 'function' ? name : []));
  // A class of errors decides nothing. The store in PostgreSQL needs a server, so its own test plays `judgeStores`.
  // The stanza host is a whole host, so the two guarantees and the scenarios judge it (test/src/account-host/stanzas).
  const others = ['HubError', 'createStanzaHost', 'postgresAccountsStore'];
  expect(functions.filter((name) => !judged.includes(name)).sort()).toEqual(others);
});

describe.each(decisions)('$name', (model) => {
  test('holds', async () => expect(await faultOf(model, real, Math.min(model.histories, 3))).toBeUndefined());

  test.each(model.exports)('refutes a wrong %s', async (name) => {
    expect(wrong[name]?.length).toBeGreaterThan(0);
    const narrowed = { ...model, exports: [name] };
    for (const [index, variant] of (wrong[name] ?? []).entries())
      expect(await faultOf(narrowed, { ...real, [name]: variant }, model.histories), `variant ${index}`).toBeDefined();
  });
});
