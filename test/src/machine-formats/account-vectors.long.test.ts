/** The vectors of an account take all that `stepAccount` can take. docs/reference/export.md. @module */
import type { AnyMachineSnapshot } from 'xstate';
import { describe, expect, test } from 'vitest';
import type { Host } from '../../../machines/account/contract.ts';
import { AccountDraft } from '../../../machines/account/draft.ts';
import { initialAccount, stepAccount } from '../../../machines/index.ts';
import type { AccountEffect, AccountEvent, AccountSettings } from '../../../machines/index.ts';
import { accountVectors, randomAccountTraces } from '../../../src/machine-formats/joined/account.ts';
import type { AccountTrace } from '../../../src/machine-formats/joined/account.ts';
import { Coverage } from './coverage.ts';

/** The transitions that only the core can take, by the reason. */
const outOfReach: Readonly<Record<string, readonly string[]>> = {
  'Only in the core can a client fetch its stored messages (XEP-0013).': [
    'reader fetching/session.ended/0',
    'reader postponed/fetch.requested/0',
    'reader reading/fetch.requested/0',
    'reader waiting/fetch.requested/0',
  ],
};

/** A new event or effect doesn't compile until it is here. */
const events: Record<AccountEvent['type'], true> = {
  'server.restarted': true,
  'resource.bound': true,
  'presence.available': true,
  'presence.unavailable': true,
  'presence.invisible': true,
  'presence.visible': true,
  'directed.available': true,
  'directed.unavailable': true,
  'room.entered': true,
  'room.refused': true,
  'room.left': true,
  'stream.ended': true,
  'stream.lost': true,
  'resource.replaced': true,
  'acks.enabled': true,
  'resumption.enabled': true,
  'session.resumed': true,
  'message.accepted': true,
  'messages.received': true,
  'messages.read': true,
  'request.received': true,
  'session.requested': true,
  'element.received': true,
  'close.received': true,
  'ledger.loaded': true,
  'store.loaded': true,
  'store.done': true,
  'store.failed': true,
  'timer.expired': true,
};
const effects: Record<AccountEffect['type'], true> = {
  echoAvailable: true,
  echoUnavailable: true,
  broadcastAvailable: true,
  broadcastUnavailable: true,
  endDirected: true,
  sendProbes: true,
  deliverRequests: true,
  routePresence: true,
  sendUnavailable: true,
  deliverAnswer: true,
  speakForRoom: true,
  deliverQueue: true,
  closeRoute: true,
  write: true,
  requestAck: true,
  reportOverflow: true,
  loadLedger: true,
  readTexts: true,
  saveLedger: true,
  return: true,
  drop: true,
  startTimer: true,
  cancelTimer: true,
};

describe('export: the vectors of an account', () => {
  const text = accountVectors();
  const [header, ...lines] = text
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as unknown);
  const { settings } = header as { readonly settings: AccountSettings };
  const traces = lines as readonly AccountTrace[];
  const scenarios = traces.filter(({ trace }) => !trace.startsWith('random'));

  function missedBy(played: readonly AccountTrace[]): readonly string[] {
    const coverage = new Coverage();
    class Watched extends AccountDraft {
      override readonly transit: Host['transit'] = (_machine, _of, step, state, event) => {
        coverage.note(step.machine, state as AnyMachineSnapshot, event);
        return step(state, event);
      };
    }
    for (const { steps } of played) {
      const draft = new Watched(initialAccount(settings));
      draft.account.log.ports.transit = (machine, step, state, event) => draft.transit(machine, '', step, state, event);
      for (const { event } of steps) draft.step(event);
    }
    return coverage.missing(['ledger', 'texts', 'reader', 'delivery', 'login']);
  }

  test('the scenarios take every transition of the log, delivery and login, except those listed with a reason', () => {
    expect(missedBy(scenarios)).toEqual(Object.values(outOfReach).flat().sort());
  });

  test('long random histories take nothing that is listed as out of reach', () => {
    const missed = missedBy(randomAccountTraces({ count: 20, length: 150, seed: 1 }));
    expect(missed).toEqual(expect.arrayContaining(Object.values(outOfReach).flat()));
  });

  test('the scenarios have every event and every effect', () => {
    const steps = scenarios.flatMap((each) => each.steps);
    expect(new Set(steps.map(({ event }) => event.type))).toEqual(new Set(Object.keys(events)));
    expect(new Set(steps.flatMap((step) => step.effects.map(({ type }) => type)))).toEqual(
      new Set(Object.keys(effects)),
    );
  });

  test('the file alone is enough to repeat them', () => {
    for (const { steps } of traces) {
      let state = initialAccount<string>(settings);
      for (const { event, ...recorded } of steps) {
        const { state: next, ...step } = stepAccount(state, event);
        expect(step).toEqual({ ignored: false, isIdle: false, ...recorded });
        state = next;
      }
    }
  });

  test('the same build writes the same vectors, and they are small', () => {
    expect(accountVectors()).toBe(text);
    expect(text.length).toBeLessThan(400_000);
  });
});
