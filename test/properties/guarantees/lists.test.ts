/** A default run of the two guarantees draws each member of the product's own lists, or a reason says why it doesn't.
 *  The ways in for a message are a type, which the compiler checks (`entries`). Spec: DESIGN D29. @module */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { presenceMachine } from '../../../machines/presence.ts';
import { messageTypes } from '../../../machines/resource/recipients.ts';
import { sessionMachine } from '../../../machines/session.ts';
import { SHOWS } from '../../../machines/stanzas/portable.ts';
import { ENDINGS, profileOf } from '../../../properties/guarantees/client.ts';
import { PRIORITIES, contents, presenceContents } from '../../../properties/guarantees/contents.ts';
import { entries, senders } from '../../../properties/guarantees/deployments/backends.ts';
import { configuredBy } from '../../../properties/guarantees/deployments/configured.ts';
import { incidentKinds } from '../../../properties/guarantees/deployments/incidents.ts';
import { lowestLimits } from '../../../properties/guarantees/deployments/limits.ts';
import { BUILT_IN, settingsOf } from '../../../properties/guarantees/deployments/parts.ts';
import { roomFields, undrawnOptions } from '../../../properties/guarantees/deployments/room-options.ts';
import { historiesOf } from '../../../properties/guarantees/generator/deployed.ts';
import { presenceStates } from '../../../properties/guarantees/generator/ends.ts';
import { sweepOf } from '../../../properties/guarantees/generator/sweep.ts';
import { CLIENTS, priority } from '../../../properties/guarantees/history.ts';
import type { History, Step } from '../../../properties/guarantees/history.ts';
import { DEFAULT_HISTORIES } from '../../../properties/guarantees/spawn.ts';
import { stepsBySession } from '../../../properties/guarantees/status.ts';
import type { Outcome } from '../../../properties/guarantees/status.ts';
import { histories as simulated } from '../../../properties/simulator/generator/history.ts';
import { draw } from '../../../properties/support/fast-check.ts';
import { configKeys } from '../../../src/config/config-schema.ts';
import { parseConfig } from '../../../src/config/config.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';

const [messages = [], visits = []] = (['messages', 'visits'] as const).map((mostly) =>
  draw(historiesOf(mostly), { seed: 1, numRuns: DEFAULT_HISTORIES, unbiased: true }),
);
const run = [...messages, ...visits];
const stepsOf = (histories: readonly History[]): Step[] => histories.flatMap(({ rounds }) => rounds.flat());

/** The members that are drawn less often than the floor. */
const rare = <Member>(members: readonly Member[], drawn: readonly unknown[], floor = 3): Member[] =>
  members.filter((member) => drawn.filter((each) => each === member).length < floor);

test('any priority can be drawn, and a run has a wide range and each child of presence', () => {
  expect(PRIORITIES).toHaveLength(256);
  expect(new Set(draw(priority, { seed: 1, numRuns: 10_000, unbiased: true }))).toEqual(new Set(PRIORITIES));
  const available = stepsOf(messages).filter((step) => step.does === 'available');
  expect(new Set(available.map((step) => step.priority)).size).toBeGreaterThan(64);
  expect(
    rare(
      Object.keys(presenceContents),
      available.map(({ shows }) => shows),
    ),
  ).toEqual([]);
});

test('each part of a deployment is drawn, and so are both hosts', () => {
  for (const histories of [messages, visits])
    expect(
      rare(
        BUILT_IN.drawn,
        histories.flatMap(({ deployment }) => deployment),
      ),
    ).toEqual([]);
});

test('each way in and each content of a message is drawn', () => {
  const sent = stepsOf(messages).filter((step) => step.does === 'message');
  const ways = Object.values(entries).flatMap((each) => (typeof each === 'string' ? [] : each));
  expect(
    rare(
      ways.map((way) => senders[way]),
      sent.map(({ by }) => by),
      10,
    ),
  ).toEqual([]);
  expect(
    rare(
      Object.keys(contents),
      sent.map(({ content }) => content),
    ),
  ).toEqual([]);
});

test('each option of a room is changed where somebody speaks', () => {
  const spoken = messages.filter((history) => stepsOf([history]).some(({ does }) => does === 'speak'));
  const changed = spoken.flatMap(({ rooms }) => Object.keys(rooms?.options ?? {}));
  expect(
    rare(
      roomFields.map((field) => field.var),
      changed,
    ).toSorted(),
  ).toEqual(Object.keys(undrawnOptions).toSorted());
});

test('each value of the simulation’s client profiles is drawn', () => {
  const valuesOf = (profile: object, path = ''): string[] =>
    Object.entries(profile).flatMap(([name, value]) => {
      if (value !== null && typeof value === 'object') return valuesOf(value, `${name}.`);
      return `${path}${name} ${typeof value === 'number' ? value > 0 : value}`;
    });
  const theirs = draw(simulated(), { seed: 1, numRuns: 200 }).flatMap(({ settings }) => settings.profiles);
  const ours = run.flatMap(({ traits }) => Object.values(traits).map(profileOf)).flatMap((each) => valuesOf(each));
  const missing = rare([...new Set(theirs.flatMap((each) => valuesOf(each)))], ours);
  // A flag that is false is one that is not there. Presence and inactivity are steps here, and JWTs a part.
  expect(missing.filter((each) => !/ (false|undefined)$|^(presence|inactive|jwtSeconds) /.test(each))).toEqual([]);
  expect(rare(['bosh.usesAcks false', 'bosh.mishaps false'], ours)).toEqual([]);
});

test('each limit that counts messages is lowered', () => {
  const counting = [...configKeys].filter(([key, { type, description = '' }]) => {
    const counts = /^(Maximum number of|The most|Like limits\.stanzas)/.test(description);
    return type === 'integer' && counts && /\b(messages|stanzas\w*|events)\b/.test(description) && !/Bytes/.test(key);
  });
  const lowered = Object.keys({ ...lowestLimits, ...settingsOf(BUILT_IN.drawn).config });
  expect(counting.map(([key]) => key).filter((key) => !lowered.includes(key))).toEqual([
    // It counts what comes before a login.
    'limits.stanzasPerSecondUnauthenticated',
    // These count the events for an application, which no client reads.
    'webhooks.batchSize',
    'webhooks.backlogLimit',
  ]);
});

const wayOf = (step: Step): string => ('how' in step ? step.how : undefined) ?? step.does;

/** By event of the session's machine, the steps that cause it. */
const causes: Record<string, readonly string[]> = {
  'stream.ended': ['close', ...ENDINGS, 'stop', 'revoke', 'remove', 'delete', 'cancel', 'dismiss', 'forget'],
  'stream.lost': ['reset', 'silence'],
  'resource.replaced': ['replace'],
  'session.abandoned': ['overflow', 'outdate'],
  'xstate.after.resumptionTimeout.session.detached': ['wait'],
};

function stateBefore(steps: readonly Outcome[]): keyof typeof presenceStates {
  const { isHidden = false, hasOptedOut = false } = steps.at(-1) ?? {};
  const last = steps.findLast(({ does }) => ['available', 'invisible', 'unavailable', 'reveal'].includes(does));
  if (last?.does !== 'available' && last?.does !== 'invisible') return isHidden ? 'hidden' : 'connected';
  return `${isHidden ? 'invisible' : 'available'}${hasOptedOut ? 'Negative' : ''}`;
}

test('sessions end in each way, and nearly each way meets each state of presence', () => {
  const states = Object.keys(presenceMachine.states).filter((state) => state !== 'ended');
  expect(Object.keys(presenceStates).toSorted()).toEqual(states.toSorted());
  const lasting = ['acks.enabled', 'resumption.enabled', 'session.suspended', 'session.claimed', 'session.resumed'];
  expect(sessionMachine.events.filter((event) => !lasting.includes(event)).toSorted()).toEqual(
    Object.keys(causes).toSorted(),
  );

  const ended = visits
    .flatMap((history) => CLIENTS.flatMap((client) => stepsBySession(stepsOf([history]), client)))
    .filter((steps) => steps.at(-1)?.isEnd)
    .map((steps) => [wayOf(steps.at(-1)!), stateBefore(steps.slice(0, -1))]);
  const ways = Object.values(causes).flat();
  expect(
    rare(
      ways,
      ended.map(([way]) => way),
    ),
  ).toEqual([]);
  const pairs = ways.flatMap((way) => states.map((state) => `${way} ${state}`));
  expect(
    rare(
      pairs,
      ended.map((pair) => pair.join(' ')),
      1,
    ).length,
  ).toBeLessThan(pairs.length / 10);
  expect(
    rare(
      incidentKinds,
      stepsOf(run).map(({ does }) => does),
    ),
  ).toEqual([]);
});

const sweep = sweepOf();
const swept = stepsOf(sweep.slice(0, 1)).filter((step) => step.does === 'message');

test('the sweep has each state of presence and each show, and the same messages in all', () => {
  const states = sweep.map(({ rounds: [steps = []] }) => stateBefore(stepsBySession(steps, CLIENTS[1]!).flat()));
  expect(new Set(states)).toEqual(new Set(Object.keys(presenceStates)));
  const shown = stepsOf(sweep).flatMap((step) => ('shows' in step ? presenceContents[step.shows!](1) : []));
  expect([...SHOWS].filter((show) => !shown.join().includes(`<show>${show}</show>`))).toEqual([]);
  for (const { rounds } of sweep) expect(rounds.at(-1)).toEqual(swept);
});

test('the lowest limits of a configuration have room for the messages of the sweep', () => {
  const lowest = parseConfig('{ "offline": { "limit": 1 }, "accounts": { "strangerMessagesPerHour": 1 } }', 'own.json');
  const sent = swept.reduce((sum, { content }) => sum + (contents[content].times ?? 1), 0);
  expect(Object.values(configuredBy(lowest, true).config ?? {}).map((limit) => Number(limit) >= sent)).toEqual([
    true,
    true,
  ]);
});

test('with each type, the sweep has each namespace by which the server tells messages apart', () => {
  const readers = ['content', 'news', 'carbons'].map((name) => `machines/stanzas/${name}.ts`);
  const source = [...readers, 'src/core/messages/meaning.ts'].map((file) => readFileSync(file, 'utf8')).join();
  const written = source.match(/(?<=')(urn:|jabber:|http:\/\/|eu\.)[^' ]+/g) ?? [];
  const named = (source.match(/(?<=NS\.)\w+/g) ?? []).map((name) => NS[name as keyof typeof NS]);
  for (const type of [...messageTypes, 'none']) {
    const ofType = swept.filter((step) => step.type === type);
    const xml = ofType.map(({ content, payload }) => payload ?? contents[content].xml('m1')).join();
    expect([...new Set([...written, ...named])].filter((each) => !xml.includes(`xmlns="${each}`)).toSorted()).toEqual(
      [
        // This one is inherited, and never written.
        NS.client,
        // These stand inside a payload: the source of a file, and the moderator of a retraction.
        NS.urlData,
        NS.moderation,
        // This one begins the names of a room's nodes, whose events the random histories have.
        'urn:xmpp:mucsub:nodes:',
      ].toSorted(),
    );
  }
});

test("the lowest offline limit has room for a room's events that reach the store behind a later chat", () => {
  const [phone, desk, romeo] = ['juliet@verona.test/phone', 'juliet@verona.test/desk', 'romeo@verona.test/phone'];
  const speak = { by: romeo, does: 'speak', room: 'garden@rooms.verona.test' } as const;
  const chat = { by: romeo, does: 'message', to: 'juliet@verona.test', type: 'chat', content: 'text' } as const;
  const away = [phone, desk].map((by) => ({ by, does: 'disconnect' }) as const);
  const history = { traits: { [phone]: ['resumes'], [desk]: ['resumes'] }, rounds: [away, [speak], [speak], [chat]] };
  expect(lowestLimits['offline.limit'](history as never)).toBe(6);
});
