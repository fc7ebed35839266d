/** Servers that are wrong on purpose: the real one, with its core's effects or its store tampered with. Each is refuted
 *  by the theorem of the simulation that is named with it. @module */
import type { CheckOptions } from '../../../properties/simulator/check.ts';
import type { Effect } from '../../../src/core/effect.ts';
import type { Input } from '../../../src/core/input.ts';
import type { Fate } from '../../../src/core/kernel/observer.ts';

type Tamper = (effects: readonly Effect[], input: Input) => readonly Effect[];

const tampered = (makeTamper: () => Tamper): CheckOptions => ({
  wrapCore: (core) => {
    const tamper = makeTamper();
    return { ...core, step: (input, at) => tamper(core.step(input, at), input) };
  },
});
const changed = (tamper: Tamper) => tampered(() => tamper);
const matches = (pattern: RegExp) => (effect: Effect) => effect.type === 'send' && pattern.test(effect.xml);
export const without = (pattern: RegExp) => changed((effects) => effects.filter((effect) => !matches(pattern)(effect)));
const twice = (pattern: RegExp) =>
  changed((effects) => effects.flatMap((effect) => (matches(pattern)(effect) ? [effect, effect] : [effect])));
export const rewritten = (pattern: RegExp, by: (...groups: string[]) => string) =>
  changed((effects) =>
    effects.map((each) => (each.type === 'send' ? { ...each, xml: each.xml.replace(pattern, by) } : each)),
  );
export const backwards = (pattern: RegExp) =>
  changed((effects) => {
    const reversed = effects.filter(matches(pattern)).reverse();
    return effects.map((effect) => (matches(pattern)(effect) ? reversed.shift()! : effect));
  });

/** What Openfire 4.6.0 did (OF-2012): unavailable presence takes the route away. */
export const deafAfterUnavailable = tampered(() => {
  const deaf = new Set<string>();
  return (effects, input) => {
    if (input.type === 'stream.element' && input.element.name === 'presence' && input.element.attrs.to === undefined) {
      deaf[input.element.attrs.type === 'unavailable' ? 'add' : 'delete'](input.stream);
    }
    return effects.filter(
      (effect) => !(effect.type === 'send' && deaf.has(effect.stream) && /^<message/.test(effect.xml)),
    );
  };
});

/** Presence that is broadcast goes to everyone who is connected. */
const gossip = tampered(() => {
  const streams = new Set<string>();
  return (effects) => {
    for (const effect of effects)
      if (effect.type === 'send' && effect.xml.includes('<jid>')) streams.add(effect.stream);
    const copies = effects
      .filter(matches(/<priority>/))
      .flatMap((effect) => [...streams].map((stream) => ({ ...effect, stream })));
    return [...effects, ...copies];
  };
});

/** Whoever has a certificate at all is believed to be anybody. */
const credulous: CheckOptions = {
  wrapCore: (core) => {
    const certified = ['verona.test', 'mantua.test'];
    const believing = (input: Input): Input =>
      'channel' in input && input.channel.certified ? { ...input, channel: { ...input.channel, certified } } : input;
    return { ...core, step: (input, at) => core.step(believing(input), at) };
  },
};

export const deafTo = (timer: RegExp): CheckOptions => ({
  wrapCore: (core) => ({
    ...core,
    step: (input, at) => (input.type === 'timer.fired' && timer.test(input.timer) ? [] : core.step(input, at)),
  }),
});

const withoutOrder = (type: string): CheckOptions => ({
  wrapCore: (core) => ({ ...core, order: (order, at) => (order.type === type ? [] : core.order!(order, at)) }),
});

/** Takes all that a dead socket gives back for confirmed. */
export const forgetsUnsent: CheckOptions = {
  wrapCore: (core) => ({
    ...core,
    order(order, at) {
      if (order.type !== 'stream.unsent') return core.order!(order, at);
      return core.order!({ type: 'stream.confirmed', stream: order.stream, sequence: Infinity }, at);
    },
  }),
};

export const wrongStore = (
  op: string,
  answer: (request: never, perform: (request: never) => unknown) => unknown,
): CheckOptions => ({
  wrapStore: (store) => ({
    ...store,
    perform: (async (request: never) =>
      (request as { op: string }).op === op ? answer(request, store.perform) : store.perform(request)) as never,
  }),
});

/** Each account's first loading of its ledger finds no message that waits. */
export const forgetfulAtFirst: CheckOptions = {
  wrapStore(store) {
    const asked = new Set<string>();
    const answer = async (request: { account: string }, perform: (request: never) => unknown) => {
      const ledger = (await perform(request as never)) as { open: unknown[] } | null;
      const isFirst = ledger?.open[0] !== undefined && !asked.has(request.account) && asked.add(request.account);
      return isFirst ? { ...ledger, open: [] } : ledger;
    };
    return wrongStore('inbox.load', answer).wrapStore!(store);
  },
};

const ofRoom = '^<presence(?=[^>]* from="\\w+@rooms\\.)(?=[^>]* type="unavailable")';
const afterResumed = changed((effects) => {
  const at = effects.findIndex(matches(/^<resumed/));
  return at < 0 ? effects : effects.filter((effect, index) => index < at || !matches(/^<message/)(effect));
});

export const withDelay = (timer: RegExp, delayOf: (ms: number) => number) =>
  changed((effects) =>
    effects.map((each) =>
      each.type === 'startTimer' && timer.test(each.timer) ? { ...each, delayMs: delayOf(each.delayMs) } : each,
    ),
  );

/** A core that does right, and tells its observers something else. */
const misreporting = (change: (fate: Fate) => readonly Fate[]): CheckOptions => ({
  wrapCore: (core) => ({
    ...core,
    observe: (observer) =>
      core.observe({ ...observer, onFate: (fate) => change(fate).forEach((each) => observer.onFate?.(each)) }),
  }),
});
const ofFate = (name: Fate['fate'], change: Partial<Fate>) =>
  misreporting((fate) => [fate.fate === name ? { ...fate, ...change } : fate]);
const silentOn = (report: 'onRefusal' | 'onFollowUp'): CheckOptions => ({
  wrapCore: (core) => ({ ...core, observe: (observer) => core.observe({ ...observer, [report]: () => {} }) }),
});
const blindTo = (child: string): CheckOptions => ({
  wrapCore: (core) => ({
    ...core,
    step(input, at) {
      if (input.type === 'stream.element') input.element.remove(child);
      return core.step(input, at);
    },
  }),
});
const intact = 'a message arrives as it was sent';
const explained = 'every message has one explanation';

const keepingPush = withoutOrder('password.changed');
const woken = 'a device is woken for what it has not acknowledged';
const absentMembers = 'a group wakes its absent members, and seldom';
const notWoken = 'nothing else wakes a device';

export const wrongServers: readonly (readonly [about: string, wrong: CheckOptions, refutedBy: string])[] = [
  [
    'takes the route away with unavailable presence',
    deafAfterUnavailable,
    'presence never decides whether a message is delivered',
  ],
  ['does so, judged without a model', deafAfterUnavailable, 'other presence, the same messages'],
  [
    'keeps the goodbye of a room to itself',
    without(new RegExp(`${ofRoom}.*code="110"`)),
    'nobody’s route closes before they have been told that they left',
  ],
  [
    'keeps a resource’s own goodbye to itself',
    without(/^<presence to="(\w+@\w+\.test)"(?=[^>]* type="unavailable")[^>]* from="\1\//),
    'unavailable presence is echoed, and rooms say goodbye',
  ],
  [
    'sends no closing tag',
    changed((effects) => effects.filter(({ type }) => type !== 'close')),
    'nobody’s route closes before they have been told that they left',
  ],
  ['drains without a deadline', deafTo(/^route /), 'a route drains for a bounded time'],
  ['forgets what has not left the process', forgetsUnsent, 'every accepted message is read or bounced'],
  ['forgets what a returning client has missed', afterResumed, 'every accepted message is read or bounced'],
  ['never learns that a socket has drained', withoutOrder('stream.relieved'), 'nothing is stranded'],
  [
    'has a store that forgets a message',
    wrongStore('offline.append', () => 'stored'),
    'every accepted message is read or bounced',
  ],
  [
    'has a store that keeps what was delivered',
    wrongStore('inbox.save', () => 0),
    'no message is read twice, or read and bounced',
  ],
  [
    'sends a message twice',
    twice(/^<message to="[^"]*" type="normal"/),
    'no message is read twice, or read and bounced',
  ],
  ['finds stored messages only at the second attempt', forgetfulAtFirst, 'no message waits while a client is there'],
  ['drops what a program sends', without(/^<message from="news@/), 'what a program sends arrives'],
  [
    'drops the text of a status',
    rewritten(/^(<presence .*)<status>\d+/, (_, before) => `${before}<status>`),
    'what is believed of presence is the truth',
  ],
  ['bounces twice', twice(/^<message[^>]* type="error"/), 'no message is read twice, or read and bounced'],
  [
    'sets nothing aside',
    wrongStore('inbox.save', (request: { ledger: object }, perform) =>
      perform({ ...request, ledger: { ...request.ledger, aside: [], had: [] } } as never),
    ),
    'a client without presence takes nothing away',
  ],
  ['sends what was stored backwards', backwards(/urn:xmpp:delay/), 'what one sends to another arrives in order'],
  [
    'drops a part of what is said in a room',
    changed((effects) => effects.filter((effect) => effect !== effects.filter(matches(/type="groupchat".*<body/))[1])),
    'what is said in a room comes to all, in one order',
  ],
  ['lets everyone hear of everyone', gossip, 'a stranger hears nothing of anyone’s presence'],
  ['believes any certificate', credulous, 'nobody acts in another’s name'],
  [
    'says twice that a resource has gone',
    twice(/^<presence[^>]* type="unavailable"/),
    'nobody is told twice that a resource has gone',
  ],
  [
    'tells no contact that a resource has gone',
    without(/^<presence to="(\w+)@[^"/]*"(?=[^>]* type="unavailable")[^>]* from="(?!\1@)/),
    'what is believed of presence is the truth',
  ],
  [
    'tells no other occupant that one has left',
    without(new RegExp(`${ofRoom}(?!.*code="110")`)),
    'the occupants of a room are those who believe to be in it',
  ],
  [
    'pushes an item without its name',
    rewritten(/^(<iq id="server-.*) name="[^"]*"/, (_, before) => before!),
    'every client has the roster that is stored',
  ],
  [
    'sends no stream error to a server that forges an address',
    without(/<(invalid-from|host-unknown|improper-addressing) /),
    'a request to a server of another make arrives, or is refused',
  ],
  [
    'announces its resumption time in milliseconds',
    rewritten(/^(<enabled .*max="\d+)/, (_, before) => `${before}000`),
    'a client that comes back goes on where it was',
  ],
  ['answers twice', twice(/^<iq type="result" id="q/), 'every request is answered once'],
  ['does not answer', without(/^<iq type="error" id="q/), 'every request is answered once'],
  [
    'says that it has handled one stanza more',
    rewritten(/^(<a [^>]*h=")(\d+)/, (_, before, h) => `${before}${Number(h) + 1}`),
    'a client that comes back goes on where it was',
  ],
  [
    'lets a session outlive its password',
    withoutOrder('password.changed'),
    'a session ends when it must, and at no other time',
  ],
  [
    'forgets to cancel timers',
    changed((effects) =>
      effects.map((each) =>
        each.type === 'startTimer' && /^departed|^link/.test(each.timer) ? { ...each, delayMs: 1e9 } : each,
      ),
    ),
    'nothing is left of those who have gone',
  ],
  [
    'breaks an invariant',
    changed((effects, { type }) =>
      type === 'timer.fired'
        ? [...effects, { type: 'report', stream: undefined, error: new Error('broken') }]
        : effects,
    ),
    'no invariant of the server is broken',
  ],
  ['sends no copies', without(/<received xmlns="urn:xmpp:carbons/), 'each device that wants copies has one'],
  ['leaves the archive identifier out', rewritten(/<stanza-id [^>]*\/>/, () => ''), 'every device has every message'],
  ['blames every bounce on the account', ofFate('bounced', { reason: { code: 'no-such-account' } }), explained],
  ['reports another condition than it sends', ofFate('bounced', { condition: 'forbidden' }), explained],
  ['calls a stored message delivered', ofFate('stored', { fate: 'delivered', routes: [] }), explained],
  ['reports each fate twice', misreporting((fate) => [fate, fate]), explained],
  ['lists no waiting message', { wrapCore: (core) => ({ ...core, waitingMessages: () => [] }) }, explained],
  ['changes the text of a message', rewritten(/ x<\/body>/, () => ' y</body>'), intact],
  ['dates a stored message wrongly', rewritten(/stamp="2026/, () => 'stamp="2025'), intact],
  ['never expires an archive', wrongStore('archive.expire', () => 0), 'an archive forgets what is too old'],
  ['reports no refused request', silentOn('onRefusal'), 'a refused request is explained'],
  ['reports no notification that it sends to wake', silentOn('onFollowUp'), 'notifications are explained'],
  [
    'wakes without publish options',
    rewritten(/<publish-options>.*<\/publish-options>/, () => ''),
    'a push service learns what it needs, and no more',
  ],
  [
    'gives each copy of a private message its own identifier',
    rewritten(/^(<message[^>]* to="[^"]*\/desk.*<stanza-id [^>]*\bid=")/, (all) => `${all}x`),
    'a private message in a room is archived once',
  ],
  [
    'passes by a client whose presence waits behind a stall',
    without(/^<message.*<no-permanent-store/),
    'a first presence counts from when it is read',
  ],
  ['wakes nobody for a room', without(/<notification.*@rooms\./), woken],
  [
    'tells no device of what a crash has left',
    without(/<notification(?!.*last-message-sender).*New message/),
    'a restart loses no notification of a chat',
  ],
  ['reads no bookmark', wrongStore('item.read', () => null), absentMembers],
  ['takes no read marker', blindTo('displayed'), absentMembers],
  ['wakes twice', twice(/<notification/), notWoken],
  ['wakes before a client can acknowledge', withDelay(/^push /, (ms) => (ms === 15_000 ? 1 : ms)), notWoken],
  ['keeps push services when the operator changes a password', keepingPush, notWoken],
  ['leaves a stored message undated', rewritten(/<delay [^>]*>Offline Storage<.delay>/, () => ''), intact],
  ['calls a message written that it never writes', rewritten(/^<message.*<body>.*/s, () => '<message/>'), explained],
  ['reads no priority', blindTo('priority'), 'what an account knows has its cause'],
  ['passes a chosen desk by', without(/^<message to="[^"]*\/desk/), 'presence chooses which resources get a message'],
];
