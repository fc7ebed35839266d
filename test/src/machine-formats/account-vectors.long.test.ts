/** The vectors of an account take all that `stepAccount` can take. docs/reference/export.md. @module */
import type { AnyMachineSnapshot } from 'xstate';
import { describe, expect, test } from 'vitest';
import { AccountDraft } from '../../../machines/account/draft.ts';
import { initialAccount, stepAccount } from '../../../machines/index.ts';
import type { AccountEffect, AccountEvent, AccountSettings } from '../../../machines/index.ts';
import type { Host } from '../../../machines/messages/host.ts';
import { accountVectors, randomAccountTraces } from '../../../src/machine-formats/joined/account.ts';
import type { AccountTrace } from '../../../src/machine-formats/joined/account.ts';
import { Coverage } from './coverage.ts';

/** The transitions that only the core can take, by the reason. */
const outOfReach: Readonly<Record<string, readonly string[]>> = {
  'While a page awaits its receipt, only a socket fills or drains by itself, and only the core knows of that.': [
    'delivery confirming/socket.congested/0',
    'delivery confirming/socket.drained/0',
  ],
  'Only the core waits for a transport to confirm what is written; here a write without acknowledgements is received.':
    [
      'inbox sent/copy.written/0',
      'inbox seen/copy.written/0',
      'inbox written/copy.sent/0',
      'inbox written/copy.written/0',
      'inbox written/copy.received/0',
      'inbox written/copy.seen/0',
      'inbox written/copy.seen/1',
      'inbox written/copy.lost/0',
      'inbox written/copy.lost/1',
      'inbox written/sessions.changed/0',
      'inbox written/turn.begun/0',
    ],
  'Only the core delays its requests for acknowledgements.': ['delivery confirming/ack.delayed/0'],
  'Only the core takes over messages from another process, or from before a restart.': [
    'inbox sent/receipt.restored/0',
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
  store: true,
  load: true,
  delete: true,
  setAside: true,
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
      for (const { event } of steps) draft.step(event);
    }
    return coverage.missing(['inbox', 'delivery', 'login']);
  }

  test('the scenarios take every transition of inbox, delivery and login, except those listed with a reason', () => {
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
