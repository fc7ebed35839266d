/** Theorems held against a running core: ours breaks none, and wrong ones light the right lamp. Spec: THEOREMS T1 to
 *  T8. Not here: the same over all histories (test/properties/random/theorems.long.test.ts). @module */
import { expect, test } from 'vitest';
import { wrongWires } from '../../../properties/checker/ways/wrong-wires.ts';
import type { Effect } from '../../../src/core/effect.ts';
import { standardFeatures } from '../../../src/core/modules/features/all.ts';
import type { Transition } from '../../../src/core/kernel/observer.ts';
import type { Core } from '../../../src/core/server.ts';
import { Monitors } from '../../../src/monitors/monitors.ts';
import type { Violation } from '../../../src/monitors/monitors.ts';
import { watchedTheorems } from '../../../src/monitors/theorems.ts';
import { Component } from '../../support/world/component.ts';
import { heard } from '../../support/world/heard.ts';
import { InProcess } from '../../support/world/in-process.ts';

/** Two people meet, write to each other and go, in several ways.
 *  @param tamper what is wrong with the core */
async function meet(tamper: (core: Core) => Core = (core) => core): Promise<Monitors> {
  let monitors: Monitors | undefined;
  const world = new InProcess({
    config: { archive: {} },
    around: (core) => (monitors = new Monitors(tamper(core))).core,
  });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  const romeo = await world.connect('romeo', 'orchard');
  for (const sm of ['', '<enable xmlns="urn:xmpp:sm:3" resume="true"/>']) {
    const juliet = await world.connect('juliet', 'balcony');
    juliet.send(
      `${sm}<presence/><presence to="hall@rooms.localhost/jules">`
        + '<x xmlns="http://jabber.org/protocol/muc"/></presence>',
    );
    romeo.send('<presence/>');
    await world.settle();
    for (const id of ['1', '1', '2'])
      romeo.send(`<message id="${id}" to="juliet@localhost" type="chat"><body>${id}</body></message>`);
    romeo.send('<message id="3" to="juliet@localhost/balcony" type="chat"><body>3</body></message>');
    await world.settle();
    juliet.send('<presence type="unavailable"/>');
    romeo.send('<message id="4" to="juliet@localhost/balcony" type="chat"><body>4</body></message>');
    juliet.send('<presence/>');
    await world.settle();
    juliet.send('</stream:stream>');
    await world.settle();
    romeo.send('<message id="5" to="juliet@localhost" type="chat"><body>5</body></message>');
    await world.settle();
  }
  romeo.send('</stream:stream>');
  await world.settle();
  await world.dispose();
  if (monitors === undefined) throw new Error('no core was made');
  return monitors;
}

const broken = ({ violations }: Monitors): string[] => [
  ...new Set(violations.map(({ theorem }: Violation) => theorem)),
];

test('our core breaks none of them, and puts them to the test', async () => {
  const monitors = await meet();
  expect(monitors.violations).toEqual([]);
  expect(
    monitors
      .lights()
      .filter(({ premises }) => premises === 0)
      .map(({ name }) => name),
  ).toEqual([]);
});

test('a message that was on its way to the store before its recipient came breaks nothing (THEOREMS T1.a)', async () => {
  let monitors: Monitors | undefined;
  const world = new InProcess({ config: { archive: {} }, around: (core) => (monitors = new Monitors(core)).core });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  const romeo = await world.connect('romeo', 'orchard');
  world.isStoreHeld = true;
  romeo.send('<message id="1" to="juliet@localhost" type="chat"><body>1</body></message>');
  await world.settle();
  world.isStoreHeld = false;
  await world.connect('juliet', 'balcony');
  await world.releaseStore();
  expect(monitors?.violations).toEqual([]);
  await world.dispose();
});

test.each([
  ['is found', 3_000, ['stored messages need no presence']],
  ['is left alone if it was configured so', undefined, []],
])('a core whose stored messages wait for presence %s (THEOREMS T1.e)', async (_what, offlineWait, expected) => {
  let monitors: Monitors | undefined;
  const world = new InProcess({
    config: { offlineWait: undefined },
    around: (core) => (monitors = new Monitors({ ...core, offlineWait })).core,
  });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  const romeo = await world.connect('romeo', 'orchard');
  romeo.send('<message id="1" to="juliet@localhost" type="chat"><body>1</body></message>');
  await world.settle();
  await world.connect('juliet', 'balcony');
  await world.settle();
  expect(broken(monitors as Monitors)).toEqual(expected);
  await world.dispose();
});

test('a core that says no goodbye is found, with the steps of whom it concerns (THEOREMS T2.b)', async () => {
  const monitors = await meet((core) => ({
    ...core,
    step: (input, at) =>
      core
        .step(input, at)
        .filter((effect) => !(effect.type === 'send' && /^<presence[^>]*type="unavailable"/.test(effect.xml))),
  }));
  expect(broken(monitors)).toEqual(["a stream ends with the resource's own goodbye", 'a route waits for its rooms']);
  expect(monitors.violations[0]).toMatchObject({
    of: 'juliet@localhost/balcony',
    steps: expect.arrayContaining([expect.stringContaining('presence: connected → available')]),
  });
});

test("the steps of messages don't displace those of a session", async () => {
  const of = 'juliet@localhost/balcony';
  const stepped = (input: object) => ('element' in input && isDue ? { of, sentence: 'It is due.' } : undefined);
  const theorems = [{ name: 'due', statement: '', spec: [], begin: () => ({ premises: 0, stepped }) }];
  let isDue = false;
  let monitors: Monitors | undefined;
  const world = new InProcess({ around: (core) => (monitors = new Monitors(core, { theorems })).core });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  const [romeo, juliet] = [await world.connect('romeo', 'orchard'), await world.connect('juliet', 'balcony')];
  juliet.send('<presence/>');
  await world.settle();
  romeo.send('<message to="juliet@localhost" type="chat"><body>1</body></message>'.repeat(300));
  await world.settle();
  isDue = true;
  juliet.send('<presence/>');
  await world.settle();
  expect(monitors?.violations[0]?.steps).toContainEqual(expect.stringContaining('presence: connected → available'));
  await world.dispose();
});

/** A core whose effects are changed. */
const writing =
  (change: (effect: Effect) => Effect[]) =>
  (core: Core): Core => ({ ...core, step: (input, at) => core.step(input, at).flatMap(change) });

const isMessage = (effect: Effect, id: string): effect is Extract<Effect, { type: 'send' }> =>
  effect.type === 'send' && new RegExp(`^<message[^>]* id="${id}"`).test(effect.xml);

test('a core that writes a message twice is found (THEOREMS T3)', async () => {
  const monitors = await meet(writing((effect) => (isMessage(effect, '3') ? [effect, effect] : [effect])));
  expect(broken(monitors)).toEqual(['every message has one fate']);
});

test('a core that reports a delivery and writes nothing is found (THEOREMS T1.a)', async () => {
  const monitors = await meet(writing((effect) => (isMessage(effect, '4') ? [] : [effect])));
  expect(monitors.violations).toMatchObject([
    {
      theorem: 'a connected resource is reached',
      sentence: 'message 4 to juliet@localhost/balcony is read by nobody, though juliet@localhost/balcony is connected',
    },
  ]);
});

/** The theorems that a core breaks if it writes Romeo's first message so many times. */
async function writingFirst(times: number, messages: string): Promise<string[]> {
  let monitors: Monitors | undefined;
  const tamper = writing((effect) => Array<Effect>(isMessage(effect, '1') ? times : 1).fill(effect));
  const world = new InProcess({ around: (core) => (monitors = new Monitors(tamper(core))).core });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  const [romeo] = [await world.connect('romeo', 'orchard'), await world.connect('juliet', 'balcony')];
  world.isStoreHeld = true;
  romeo.send(messages);
  await world.settle();
  world.isStoreHeld = false;
  await world.releaseStore();
  await world.dispose();
  return broken(monitors as Monitors);
}

const first = (more = ''): string =>
  `<message id="1" to="juliet@localhost" type="chat"><body>1</body>${more}</message>`;
const forwarded = (content: string): string => `<forwarded xmlns="urn:xmpp:forward:0">${content}</forwarded>`;

test('the delay stamp of a forwarded message does not excuse a repetition (THEOREMS T3)', async () => {
  const stamp = '<delay xmlns="urn:xmpp:delay" stamp="2002-09-10T23:08:25Z"/>';
  expect(await writingFirst(2, first(forwarded(stamp)))).toEqual(['every message has one fate']);
});

test('a carbon that a user has made up does not excuse a loss (THEOREMS T1.a)', async () => {
  const copy = forwarded('<message xmlns="jabber:client" id="1" from="romeo@localhost/orchard"/>');
  const carbon = `<message to="juliet@localhost"><received xmlns="urn:xmpp:carbons:2">${copy}</received></message>`;
  expect(await writingFirst(0, first() + carbon)).toEqual(['a connected resource is reached']);
});

test('a core that writes after the closing tag is found (THEOREMS T2.d)', async () => {
  const monitors = await meet(
    writing((effect) =>
      effect.type === 'close' ? [effect, { type: 'send', stream: effect.stream, xml: '<iq/>' }] : [effect],
    ),
  );
  expect(broken(monitors)).toEqual(["a stream ends with the resource's own goodbye"]);
});

/** Romeo writes to Juliet's phone, and `then` says what becomes of it. */
async function write(
  then: (world: InProcess, phone: string) => void,
  tamper = (core: Core): Core => core,
  { isStoreHeld = false, ...options }: { isStoreHeld?: boolean; features?: typeof standardFeatures } = {},
): Promise<string[]> {
  let monitors: Monitors | undefined;
  const world = new InProcess({ ...options, around: (core) => (monitors = new Monitors(tamper(core))).core });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  const [romeo] = [await world.connect('romeo', 'orchard'), await world.connect('juliet', 'phone')];
  const phone = monitors?.core.standing().at(-1)?.stream ?? '';
  world.isStoreHeld = isStoreHeld;
  romeo.send('<message id="1" to="juliet@localhost/phone" type="chat"><body>1</body></message>');
  await world.settle();
  then(world, phone);
  world.isStoreHeld = false;
  await world.releaseStore();
  await world.settle();
  world.now += 1_000;
  romeo.send('<presence/>');
  await world.settle();
  await world.dispose();
  return monitors?.violations.map(({ sentence }) => sentence) ?? ['no core was made'];
}

test('a core that forgets what never left the process is found (THEOREMS T3)', async () => {
  const reset = (world: InProcess, stream: string): void => {
    const stanzas = world.effects.flatMap((effect) => (isMessage(effect, '1') ? [effect.xml] : []));
    world.feed({ type: 'stream.unsent', stream, stanzas });
    world.lose(stream);
  };
  // The core learns by an answer of the store that a message has left this socket.
  const unconfirmed = { isStoreHeld: true };
  expect(await write(reset, undefined, unconfirmed)).toEqual([]);
  expect(await write(reset, (core) => ({ ...core, order: () => [] }), unconfirmed)).toEqual([
    'message 1 of romeo@localhost/orchard is neither written to a client, nor stored, nor bounced',
  ]);
});

test('what is held for nobody is found, but not what waits for a slow reader (THEOREMS T3)', async () => {
  const holding = (core: Core): Core => ({ ...core, census: () => ({ ...core.census(), held: isHeld ? 2 : 0 }) });
  let isHeld = false;
  expect(
    await write((world, stream) => {
      world.feed({ type: 'stream.congested', stream });
      isHeld = true;
    }, holding),
  ).toEqual([]);
  isHeld = false;
  expect(await write(() => (isHeld = true), holding)).toEqual([
    '2 stanzas are held, and nothing is under way that releases them',
  ]);
});

test('a message that an extension takes is not missed', async () => {
  const features = [...standardFeatures, { name: 'filter', stanza: () => null }];
  expect(await write(() => {}, undefined, { features })).toEqual([]);
});

test('a core whose presence closes routes is found (THEOREMS T2.a)', async () => {
  const monitors = await meet((core) => ({
    ...core,
    observe: (observer) =>
      core.observe({
        ...observer,
        ...(observer.onTransition && {
          onTransition: (transition) => {
            observer.onTransition?.(transition);
            if (transition.machine === 'presence' && transition.event.type === 'presence.unavailable')
              observer.onTransition?.({ ...transition, machine: 'route', from: 'open', to: 'closed' });
          },
        }),
      }),
  }));
  expect(broken(monitors)).toEqual(['presence never closes a route']);
});

/** A client that is in a room of a component, which has not said goodbye when the client closes its stream. */
async function leaveRoom(wrong?: (core: Core) => Core): Promise<Monitors | undefined> {
  let monitors: Monitors | undefined;
  const world = new InProcess({
    config: { components: [{ domain: 'gate.localhost', secret: 'open sesame' }] },
    around: (core) => (monitors = new Monitors(wrong?.(core) ?? core)).core,
  });
  await world.account('juliet');
  const gate = new Component(world, 'gate.localhost', 'open sesame');
  const juliet = await world.connect('juliet', 'balcony');
  juliet.send('<presence to="hall@gate.localhost/jules"><x xmlns="http://jabber.org/protocol/muc"/></presence>');
  gate.say(`<presence from="hall@gate.localhost/jules" to="juliet@localhost/balcony">
    <x xmlns="http://jabber.org/protocol/muc#user"><status code="110"/></x></presence>`);
  juliet.close();
  gate.say(
    '<presence from="hall@gate.localhost/jules" to="juliet@localhost/balcony" type="unavailable">'
      + '<x xmlns="http://jabber.org/protocol/muc#user"><status code="110"/></x></presence>',
  );
  await world.settle();
  await world.dispose();
  return monitors;
}

test('a core that does not wait for a room is found in the step in which the route closes (THEOREMS T2.c)', async () => {
  const hasty: Parameters<typeof leaveRoom>[0] = (core) => ({
    ...core,
    step: (input, at) =>
      core.step(input, at).flatMap((effect) => {
        const isDeadline = effect.type === 'startTimer' && effect.timer.startsWith('route ');
        return isDeadline ? core.step({ type: 'timer.fired', timer: effect.timer }, at) : effect;
      }),
  });
  expect((await leaveRoom())?.violations).toEqual([]);
  expect((await leaveRoom(hasty))?.violations).toMatchObject([
    {
      theorem: 'a route waits for its rooms',
      sentence: 'juliet@localhost/balcony is closed without waiting for hall@gate.localhost',
    },
  ]);
  const mute = wrongWires.find(({ name }) => name === "keeps a room's goodbye to itself");
  expect((await leaveRoom(mute?.around))?.violations.map(({ sentence }) => sentence)).toEqual([
    'juliet@localhost/balcony is closed without having heard the goodbye of hall@gate.localhost',
  ]);
});

test('a core that lets a message overtake another is found as it does (THEOREMS T4)', async () => {
  const late = (core: Core): Core => {
    let held: Effect[] = [];
    const isFirst = (effect: Effect): boolean => effect.type === 'send' && /^<message[^>]* id="1"/.test(effect.xml);
    return {
      ...core,
      step: (input, at) => {
        const effects = core.step(input, at);
        const released = effects.some((effect) => effect.type === 'send' && /^<message[^>]* id="2"/.test(effect.xml))
          ? held
          : [];
        held = [...(released === held ? [] : held), ...effects.filter(isFirst)];
        return [...effects.filter((effect) => !isFirst(effect)), ...released];
      },
    };
  };
  let monitors: Monitors | undefined;
  const world = new InProcess({ around: (core) => (monitors = new Monitors(late(core))).core });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  const [romeo] = [await world.connect('romeo', 'orchard'), await world.connect('juliet', 'balcony')];
  for (const id of [1, 2])
    romeo.send(`<message id="${id}" to="juliet@localhost" type="chat"><body>${id}</body></message>`);
  await world.settle();
  expect(monitors?.violations.map(({ theorem }) => theorem)).toEqual(['what one sends to another arrives in order']);
  await world.dispose();
});

test('a monitor that fails is taken out, and nobody else notices', () => {
  const failing = {
    ...watchedTheorems[0],
    begin: () => ({
      premises: 0,
      stepped: () => {
        throw new Error('a fault of the monitor');
      },
    }),
  };
  const world = new InProcess({ around: (core) => new Monitors(core, { theorems: [failing as never] }).core });
  world.open();
  expect(world.effects.length).toBeGreaterThan(0);
});

test('on a busy server messages are let pass for the rest of the second, and none of them counts as wrong', async () => {
  let monitors: Monitors | undefined;
  const world = new InProcess({ config: {}, around: (core) => (monitors = new Monitors(core)).core });
  await world.account('juliet');
  const juliet = await world.connect('juliet', 'balcony');
  for (let id = 0; id < 1_000; id += 1)
    juliet.send(`<message id="${id % 10}" to="juliet@localhost/balcony" type="chat"><body>${id}</body></message>`);
  await world.settle();
  await world.dispose();
  const light = monitors?.lights().find(({ name }) => name === 'every message has one fate');
  expect(monitors?.violations).toEqual([]);
  expect(light?.premises).toBe(250);
});

test('messages that a peer repeats are not out of order behind their first copies, which came in unseen', async () => {
  let monitors: Monitors | undefined;
  const world = new InProcess({
    config: { archive: {}, components: [{ domain: 'gate.localhost', secret: 'open sesame' }] },
    around: (core) => (monitors = new Monitors(core)).core,
  });
  await world.account('juliet');
  const gate = new Component(world, 'gate.localhost', 'open sesame');
  const juliet = await world.connect('juliet', 'balcony');
  const say = (id: string) =>
    gate.say(`<message id="${id}" from="ann@gate.localhost" to="${juliet.jid}" type="chat"><body>x</body></message>`);
  for (let id = 0; id < 300; id += 1) say(`busy-${id}`);
  await world.settle();
  world.heldAccount = 'juliet@localhost';
  ['1', '2'].forEach(say);
  world.now += 1_000;
  ['1', '2'].forEach(say);
  await world.releaseStore();
  expect((await heard(juliet)).slice(300)).toEqual(['1', '2', '1', '2']);
  expect(monitors?.violations).toEqual([]);
  await world.dispose();
});

test('a resumable successor that is bound in the same step is not taken for the session that it replaces', () => {
  const monitor = watchedTheorems.find(({ name }) => name === 'presence never closes a route');
  const watch = monitor?.begin({} as Core);
  const move = (machine: string, from: string, to: string): void =>
    watch?.moved?.({ machine, of: 'juliet@localhost/desk', from, to, event: { type: '' } } as Transition);
  const stepped = (): unknown => watch?.stepped?.({ type: 'timer.fired', timer: '' }, []);
  move('session', 'connected', 'ended');
  move('route', 'open', 'closed');
  move('session', 'connected', 'resumable');
  expect(stepped()).toBeUndefined();
  move('route', 'open', 'closed');
  expect(stepped()).toMatchObject({ of: 'juliet@localhost/desk' });
});
