/** Sessions and rooms go with their shard to another node: what people notice of that, also when it goes wrong.
 *  @module */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Element } from 'ltx';
import { describe, expect, test } from 'vitest';
import type { CoreConfig } from '../../../../src/core/config/config.ts';
import { HANDOFF_KEY, shardOf } from '../../../../src/core/store/shards.ts';
import type { Note } from '../../../../src/core/store/shards.ts';
import { redacted } from '../../../../src/core/watching/redaction.ts';
import { Clustered } from '../../../support/world/clustered.ts';
import { Component } from '../../../support/world/component.ts';
import { Resuming } from './resuming.ts';

const SHARDS = [0, 1, 2, 3];
const nameAt = (shard: number, domain = 'localhost'): string =>
  [...'abcdefghijklmnopqrstuvwxyz'].find((name) => shardOf(`${name}@${domain}`, SHARDS.length) === shard) ?? '';
/** Juliet has the shard 1, Romeo 2, their room 3; at first each is at the node of its number. */
const [nurse, juliet, romeo, room] = [
  nameAt(0),
  nameAt(1),
  nameAt(2),
  `${nameAt(3, 'rooms.localhost')}@rooms.localhost`,
];
const muc = 'http://jabber.org/protocol/muc';

const chat = (to: string, id: string, type = 'chat'): string =>
  `<message type="${type}" id="${id}" to="${to.includes('@') ? to : `${to}@localhost`}"><body>Hello</body></message>`;
const enter = (nick: string, where = room): string =>
  `<presence to="${where}/${nick}"><x xmlns="${muc}"/><status>here</status></presence>`;
const set = (payload: string, to?: string): string =>
  `<iq type="set" id="set"${to === undefined ? '' : ` to="${to}"`}>${payload}</iq>`;
const configure = (name: string, value: string): string =>
  set(
    `<query xmlns="${muc}#owner"><x xmlns="jabber:x:data" type="submit"><field var="FORM_TYPE"><value>${muc}`
      + `#roomconfig</value></field><field var="muc#roomconfig_${name}"><value>${value}</value></field></x></query>`,
    room,
  );
const publish = (id: string): string =>
  set(
    '<pubsub xmlns="http://jabber.org/protocol/pubsub"><publish node="mood">'
      + `<item id="${id}"><mood xmlns="mood"/></item></publish></pubsub>`,
  );
const carbons = set('<enable xmlns="urn:xmpp:carbons:2"/>');
const wanting = '<presence><c xmlns="http://jabber.org/protocol/caps" node="client" ver="1"/></presence>';
const ids = (count: number, prefix = ''): string[] => Array.from({ length: count }, (_, index) => `${prefix}${index}`);

const messages = ({ stanzas }: Resuming): unknown[] =>
  stanzas
    .splice(0)
    .filter(({ name }) => name === 'message')
    .map(({ attrs }) => attrs.id);
const goodbyes = ({ stanzas }: Resuming): unknown[] =>
  stanzas
    .splice(0)
    .filter(({ attrs }) => attrs.type === 'unavailable')
    .map(({ attrs }) => attrs.from)
    .sort();

class Town extends Clustered {
  readonly clients: Resuming[] = [];

  constructor(config: Partial<CoreConfig>) {
    super({ nodes: 5, shards: SHARDS.length, config: { archive: {}, pubsub: {}, ...config } });
  }

  async come(name: string, resource: string, ...stanzas: readonly string[]): Promise<Resuming> {
    const client = new Resuming(this, name, resource);
    this.clients.push(client);
    await this.does(client, ...stanzas);
    return client;
  }

  async does(client: Resuming, ...stanzas: readonly string[]): Promise<void> {
    client.isDeaf = false;
    client.send(...stanzas);
    await this.rest();
  }

  async rest(): Promise<void> {
    do await this.settle();
    while (this.clients.filter((client) => client.poll()).length > 0);
  }

  /** Discards everything that the clients have received. */
  async forget(): Promise<void> {
    await this.rest();
    for (const client of this.clients) client.acknowledge();
    await this.rest();
    for (const { stanzas } of this.clients) stanzas.length = 0;
  }

  stateOf(shard: number): string | undefined {
    return this.nodes.get(this.owners[shard] ?? '')?.stateOf(shard);
  }

  /** The first half of a move. */
  leave(shard: number): void {
    this.tell(this.owners[shard] ?? '', { type: 'shard.draining', shard, isMoving: true });
    this.tell(this.owners[shard] ?? '', { type: 'shard.closing', shard });
  }

  async moveOn(...shards: readonly number[]): Promise<void> {
    for (const shard of shards) await this.move(shard, this.owners[shard] === 'n0' ? 'n2' : 'n0');
    await this.rest();
  }

  notesOf(shard: number): readonly Note[] {
    return this.notes.perform({ op: 'note.list', shard }) ?? [];
  }

  /** The timers of sessions whose clients are away. */
  get absences(): readonly (readonly [string, number])[] {
    return [...this.timers].filter(([name]) => name.includes(' session '));
  }
}

/** Two people who see each other and are in a temporary room, with their sockets at a node that has no shard. */
async function verona(config: Partial<CoreConfig> = {}): Promise<{ town: Town; she: Resuming; he: Resuming }> {
  const town = new Town(config);
  town.edge = 'n4';
  for (const name of [nurse, juliet, romeo]) await town.account(name);
  const first = ['<iq type="get" id="roster"><query xmlns="jabber:iq:roster"/></iq>', '<presence/>'];
  const she = await town.come(
    juliet,
    'balcony',
    ...first,
    enter('she'),
    configure('roomname', 'Orchard'),
    `<presence type="subscribe" to="${romeo}@localhost"/>`,
  );
  const he = await town.come(
    romeo,
    'garden',
    ...first,
    enter('he'),
    `<presence type="subscribed" to="${juliet}@localhost"/>`,
    `<presence type="subscribe" to="${juliet}@localhost"/>`,
  );
  await town.does(she, `<presence type="subscribed" to="${romeo}@localhost"/>`);
  expect([...she.stanzas, ...he.stanzas].filter(({ attrs }) => attrs.type === 'error').map(String)).toEqual([]);
  await town.forget();
  return { town, she, he };
}

const herAddresses = [`${juliet}@localhost/balcony`, `${room}/she`].sort();

/** Answers a client's service discovery requests. */
function wantMoods(client: Resuming): void {
  const query = '<query xmlns="http://jabber.org/protocol/disco#info"><feature var="mood+notify"/></query>';
  for (const {
    attrs: { type, id, from },
  } of client.stanzas.splice(0))
    if (type === 'get') client.send(`<iq type="result" id="${id}" to="${from}">${query}</iq>`);
}

describe('a session that can be resumed (XEP-0198 §5)', () => {
  test('goes on at any node, and nobody hears of it until it ends', async () => {
    const { town, she, he } = await verona();
    town.edge = undefined;
    for (let round = 0; round < 3; round += 1) await town.moveOn(...SHARDS);
    expect([she.stanzas, he.stanzas, she.failure, he.failure]).toEqual([[], [], undefined, undefined]);
    she.say('</stream:stream>');
    she.isDeaf = true;
    await town.rest();
    expect([goodbyes(he), town.notesOf(1)]).toEqual([herAddresses, []]);
  });

  test('has what was sent before, during and after the move once, also under one id, and without being asked to read', async () => {
    const { town, she, he } = await verona();
    she.isDeaf = true;
    await town.does(he, chat(juliet, 'same'));
    town.isStoreHeld = true;
    she.send(
      chat(romeo, 'begun'),
      set('<query xmlns="jabber:iq:private"><a xmlns="a"/></query>'),
      chat(romeo, 'not begun'),
    );
    he.send(chat(juliet, 'same'));
    town.leave(1);
    await town.releaseStore();
    await town.does(he, chat(juliet, 'same'));
    expect(town.stateOf(1)).toBe('closed');
    town.give(1, 'n0');
    await town.does(she);
    expect([messages(she), messages(he)]).toEqual([
      ['same', 'same', 'same'],
      ['begun', 'not begun'],
    ]);
  });

  test.each([0, 86_400_000])(
    'has stored messages once, and before those that were held back (THEOREMS T4); set aside for %i ms',
    async (asideTime) => {
      const { town, he } = await verona({ pageLength: 300, asideTime });
      await town.does(he, ...ids(7).map((id) => chat(nurse, id)));
      const her = await town.come(nurse, 'hall');
      her.ignoresRequests = true;
      await town.does(her, '<presence/>');
      expect(her.stanzas.length).toBeLessThan(7);
      await town.does(he, chat(nurse, '7'), `<presence to="${her.jid}"/>`);
      for (let page = 0; page < 8; page += 1) await town.moveOn(0, 0);
      expect(her.stanzas.at(-1)?.name).toBe('presence');
      expect(messages(her)).toEqual(ids(8));
      expect(messages(await town.come(nurse, 'kitchen', '<presence/>'))).toEqual([]);
    },
  );

  test('goes on waiting for its stored messages at the next home (DESIGN D17)', async () => {
    const { town, he } = await verona();
    await town.does(he, chat(nurse, '0'));
    const script = await town.come(nurse, 'script');
    await town.moveOn(0);
    expect(messages(script)).toEqual([]);
    for (const timer of [...town.timers.keys()]) if (timer.includes(' wait ')) town.fire(timer);
    await town.rest();
    expect(messages(script)).toEqual(ids(1));
  });

  test('still gets with its presence what it has passed over at the former home (DESIGN D19)', async () => {
    const { town, he } = await verona();
    const endWaits = async (): Promise<void> => {
      for (const timer of [...town.timers.keys()]) if (timer.includes(' wait ')) town.fire(timer);
      await town.rest();
    };
    await town.does(he, chat(nurse, '0'));
    const script = await town.come(nurse, 'script');
    await endWaits();
    script.acknowledge();
    await town.does(script, '<presence><priority>-1</priority></presence>');
    await town.does(he, chat(nurse, '1'));
    const phone = await town.come(nurse, 'phone');
    phone.ignoresRequests = true;
    await endWaits();
    await town.moveOn(0);
    await town.does(phone, '<presence/>');
    expect([messages(script), messages(phone)]).toEqual([['0'], ['1', '0']]);
  });

  test('leaves messages aside if it has opted out since it had them (decision 0022)', async () => {
    const { town, he } = await verona({ asideTime: 86_400_000 });
    await town.does(he, chat(nurse, '0'));
    const script = await town.come(nurse, 'script');
    await town.does(he, chat(nurse, '1'));
    await town.moveOn(0);
    expect(messages(script)).toEqual(ids(2));
    await town.does(script, '<presence><priority>-1</priority></presence>');
    await town.moveOn(0);
    expect(messages(await town.come(nurse, 'hall', '<presence/>'))).toEqual(ids(2));
  });

  test.each(['before', 'after'])('hears of the nodes that it has named %s the move (XEP-0163 §4.3)', async (when) => {
    const { town, she, he } = await verona();
    await town.does(she, wanting);
    if (when === 'before') wantMoods(she);
    await town.moveOn(1, 2);
    if (when === 'after') wantMoods(she);
    await town.forget();
    for (const client of [she, he]) await town.does(client, publish('glad'));
    expect(she.stanzas.filter((stanza) => stanza.getChild('event')).map(({ attrs }) => attrs.from)).toEqual([
      `${juliet}@localhost`,
      `${romeo}@localhost`,
    ]);
  });

  test('keeps its carbons, its active list and its interest in the roster', async () => {
    const { town, she, he } = await verona();
    const privacy = (what: string): string => set(`<query xmlns="jabber:iq:privacy">${what}</query>`);
    await town.does(
      she,
      carbons,
      privacy(
        `<list name="l"><item type="jid" value="${romeo}@localhost" action="deny" order="1"><message/></item></list>`,
      ),
      privacy('<active name="l"/>'),
    );
    await town.forget();
    await town.moveOn(1);
    await town.does(he, chat(she.jid, 'denied'));
    await town.come(
      juliet,
      'chamber',
      chat(nurse, 'copied'),
      set(`<query xmlns="jabber:iq:roster"><item jid="${nurse}@localhost"/></query>`),
    );
    expect(she.stanzas.map((stanza) => stanza.getChildElements()[0]?.attrs.xmlns)).toEqual([
      'urn:xmpp:carbons:2',
      'jabber:iq:roster',
    ]);
  });

  test('is woken while it is away (XEP-0357 §7)', async () => {
    const { town, she, he } = await verona({
      push: true,
      components: [{ domain: 'push.localhost', secret: 'secret' }],
    });
    const service = new Component(town, 'push.localhost', 'secret');
    await town.does(she, set('<enable xmlns="urn:xmpp:push:0" jid="push.localhost" node="hers"/>'));
    she.drop();
    await town.moveOn(1);
    await town.does(he, chat(room, '1', 'groupchat'));
    expect(service.heard.map((iq) => iq.getChild('pubsub')?.getChild('publish')?.attrs.node)).toEqual(['hers']);
  });

  test('does not count among those that are away', async () => {
    const { town, she } = await verona({ resumption: { sessions: 1 } });
    const other = await town.come(juliet, 'chamber');
    await town.moveOn(1);
    expect([she.failure, other.failure]).toEqual([undefined, undefined]);
  });

  test('keeps the time that it had left; then its messages are stored once, and requests refused', async () => {
    const { town, she, he } = await verona();
    const other = await town.come(juliet, 'chamber', carbons, '<presence/>');
    she.drop();
    await town.does(he, chat(juliet, 'copy received'));
    await town.forget();
    other.drop();
    await town.does(he, chat(juliet, 'owed'), set('<question xmlns="his"/>', she.jid));
    const left = town.absences.map(([, ms]) => ms - 7_000);
    town.now += 7_000;
    await town.moveOn(1, 1);
    expect(town.absences.map(([, ms]) => ms)).toEqual(left);
    for (const [timer] of town.absences) town.fire(timer);
    await town.rest();
    expect(he.stanzas.filter(({ name }) => name === 'iq').map(({ attrs }) => attrs.type)).toEqual(['error']);
    expect(goodbyes(he)).toEqual([...herAddresses, other.jid]);
    expect(messages(await town.come(juliet, 'tomb', '<presence/>'))).toEqual(['owed']);
  });

  test('leaves neither its name nor its words in a trace', async () => {
    const { town, she, he } = await verona();
    await town.does(he, chat(juliet, '1'));
    town.leave(1);
    await town.settle();
    const seen = [
      town.effects.filter(({ type }) => type === 'store'),
      { type: 'store.replied', reply: town.notesOf(1) },
    ];
    expect(JSON.stringify(seen)).toContain(she.previd);
    expect(JSON.stringify(redacted(seen, { keepBodies: false }))).not.toMatch(/secret of the session|Hello/);
  });
});

describe('a move', () => {
  test.each([true, false])(
    "ends a session that can't be resumed with goodbyes, and waits for no closing tag; a room that says nothing: %s",
    async (isSilent) => {
      const { town, he } = await verona({ components: [{ domain: 'silent.localhost', secret: 'secret' }] });
      new Component(town, 'silent.localhost', 'secret');
      const plain = await town.connect(juliet, 'plain');
      plain.send(`<presence/>${enter('plain')}${isSilent ? enter('plain', 'room@silent.localhost') : ''}`);
      await town.forget();
      await town.move(1, 'n0', () => town.fireAll('hurry', Number(isSilent)));
      await town.rest();
      expect(goodbyes(he)).toEqual([plain.jid, `${room}/plain`].sort());
      const last: Element[] = [];
      for (let next = await plain.next(); next !== 'closed'; next = await plain.next()) last.push(next);
      expect(last.at(-2)?.attrs).toMatchObject({
        type: 'unavailable',
        from: isSilent ? 'room@silent.localhost/plain' : `${room}/plain`,
      });
      expect(last.at(-1)?.getChild('system-shutdown')).toBeDefined();
    },
  );

  test('gives up on a client that does not read its stored messages, and on a component that does not close', async () => {
    const { town, he } = await verona({ components: [{ domain: 'silent.localhost', secret: 'secret' }] });
    new Component(town, 'silent.localhost', 'secret');
    await town.does(he, chat(nurse, '1'));
    town.isOutputStuck = true;
    (await town.connect(nurse, 'deaf')).send('<presence/>');
    await town.settle();
    town.leave(0);
    await town.fireAll('hurry', 4);
    expect(town.stateOf(0)).toBe('closed');
    town.give(0, 'n1');
    expect(messages(await town.come(nurse, 'hall', '<presence/>'))).toEqual(['1']);
  });

  test.each([
    ['bot', ['late']],
    ['other', []],
  ])(
    'takes what a component has sent before it heard the goodbye, in its own name only: from %s (RFC 6120 §4.4)',
    async (name, arrived) => {
      const { town } = await verona({ components: [{ domain: 'bot.localhost', secret: 'secret' }] });
      const bot = new Component(town, 'bot.localhost', 'secret');
      await town.settle();
      town.leave(0);
      await town.settle();
      expect(bot.said.join()).toContain('system-shutdown');
      bot.say(
        `<message from="${name}.localhost" to="${nurse}@localhost" type="chat" id="late"><body>late</body></message>`,
      );
      await town.fireAll('hurry', 4);
      town.give(0, 'n1');
      expect(messages(await town.come(nurse, 'hall', '<presence/>'))).toEqual(arrived);
    },
  );

  test('ends while others go on writing to the shard', async () => {
    const { town, she, he } = await verona();
    let sent = 0;
    do {
      he.send(chat(juliet, String(sent++)));
      if (sent === 20) town.leave(1);
      await Promise.resolve();
    } while (town.stateOf(1) !== 'closed' && sent < 60);
    expect(town.stateOf(1)).toBe('closed');
    town.give(1, 'n0');
    await town.rest();
    expect(messages(she)).toEqual(ids(sent));
  });

  test('does not wait for another that waits for it', async () => {
    const { town, she, he } = await verona();
    she.send(chat(romeo, 'hers'));
    he.send(chat(juliet, 'his'));
    for (const shard of [1, 2]) town.leave(shard);
    await town.settle();
    expect([town.stateOf(1), town.stateOf(2)]).toEqual(['closed', 'closed']);
    for (const shard of [1, 2]) town.give(shard, 'n0');
    await town.rest();
    expect([messages(she), messages(he)]).toEqual([['his'], ['hers']]);
  });

  test('goes on from a home that is still opening', async () => {
    const { town, she, he } = await verona();
    for (const node of ['n0', 'n2']) {
      town.leave(1);
      await town.settle();
      town.give(1, node);
    }
    await town.rest();
    expect([she.failure, he.stanzas]).toEqual([undefined, []]);
  });
});

describe('a move that goes wrong ends as a death does (THEOREMS T11)', () => {
  /** Juliet has not read a message when her home begins to move. */
  async function unread(): ReturnType<typeof verona> {
    const { town, she, he } = await verona();
    she.isDeaf = true;
    await town.does(he, chat(juliet, '1'));
    return { town, she, he };
  }

  /** Either nobody has noticed the move, or Juliet's goodbye was sent; she has her message in both cases. */
  async function isResumed({ town, she, he }: Awaited<ReturnType<typeof verona>>): Promise<boolean> {
    await town.does(she);
    await town.does(she, '<presence/>');
    expect([messages(she), goodbyes(he)]).toEqual([['1'], she.failure === undefined ? [] : herAddresses]);
    expect(town.notesOf(1).filter(({ key }) => key === HANDOFF_KEY)).toEqual([]);
    return she.failure === undefined;
  }

  /** Of the next requests to the store, those with these numbers fail, or are never heard of. */
  function disturb({ store }: Town, isHit: (number: number) => boolean): void {
    const perform = store.perform.bind(store);
    let number = 0;
    store.perform = (request) => (isHit(number++) ? Promise.reject(new Error('the store fails')) : perform(request));
  }

  test.each(['old', 'new'])('the %s home dies behind any of its requests', async (which) => {
    const outcomes = new Set<boolean>();
    for (let done = 0; done < 12; done += 1) {
      const people = await unread();
      const { town } = people;
      const victim = which === 'old' ? 'n1' : 'n0';
      disturb(town, (number) => number >= done && town.owners[1] === victim);
      town.leave(1);
      await town.settle();
      if (which === 'new') town.give(1, victim);
      await town.settle();
      // The node's other shard is taken first, and has to try again.
      await town.kill(victim);
      await town.fireAll(' open');
      outcomes.add(await isResumed(people));
    }
    expect(outcomes.size).toBe(2);
  });

  test('the store fails at any one request', async () => {
    for (let failing = 0; failing < 8; failing += 1) {
      const people = await unread();
      disturb(people.town, (number) => number === failing && people.she.isDeaf);
      await people.town.moveOn(1);
      await people.town.fireAll(' open');
      await isResumed(people);
    }
  });

  test('the new home of a room dies', async () => {
    const { town, he } = await verona();
    await town.moveOn(3);
    await town.kill('n0');
    await town.rest();
    expect(goodbyes(he)).toEqual([`${room}/he`]);
  });

  test.each([
    ['is of a later release', '"version":2', '"version":3'],
    ['is no JSON', '"resumption":{', '"resumption":'],
    ['has an unknown state', '"available"', '"novel"'],
    ['lacks a field', '"waiting":', '"other":'],
    ['has counts that are wrong', '"sent":', '"sent":9'],
  ])('the handoff state %s', async (_, right, wrong) => {
    const people = await unread();
    const { town } = people;
    town.leave(1);
    await town.settle();
    for (const note of town.notesOf(1))
      if (note.owner.includes('@'))
        town.notes.perform({ op: 'note.write', shard: 1, ...note, text: note.text.replace(right, wrong) });
    town.tolerant = true;
    town.give(1, 'n0');
    expect(await isResumed(people)).toBe(false);
    expect(town.effects.flatMap((effect) => (effect.type === 'report' ? String(effect.error) : []))).toEqual([
      expect.stringContaining(`${juliet}@localhost`),
    ]);
  });

  test('the next home comes hours later', async () => {
    const people = await unread();
    const { town, she, he } = people;
    const moveSlowly = async (shard: number): Promise<void> => {
      town.leave(shard);
      await town.settle();
      town.now += 3 * 3_600_000;
      town.give(shard, 'n0');
      await town.rest();
    };
    await moveSlowly(1);
    expect([await isResumed(people), she.failure?.attrs.h]).toEqual([false, '6']);
    await moveSlowly(3);
    expect(goodbyes(he)).toEqual([`${room}/he`]);
  });
});

test('handoff state of version 1 is read: the file is never written anew', async () => {
  const golden = JSON.parse(readFileSync(join(import.meta.dirname, 'handoff-state-1.json'), 'utf8')) as readonly {
    shard: number;
    owner: Note['owner'];
    luggage: { at: number };
  }[];
  const town = new Town({});
  for (const name of [nurse, juliet, romeo]) await town.account(name);
  for (const { shard, owner, luggage: state } of golden)
    town.notes.perform({ op: 'note.write', shard, owner, key: HANDOFF_KEY, text: JSON.stringify(state) });
  town.now = golden[0]?.luggage.at ?? 0;
  for (const shard of [1, 3]) town.give(shard, 'n0');
  // Its session has ended, and its room has not.
  expect(messages(await town.come(juliet, 'next', '<presence/>'))).toEqual(['unread']);
  expect(messages(await town.come(nurse, 'hall', enter('nurse')))[0]).toBe('past');
});

describe('moves at arbitrary points', () => {
  type Pick = <T>(among: readonly T[]) => T;

  function picker(seed: number): Pick {
    let state = Math.imul(seed, 0x9e3779b1);
    return (among) => {
      state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
      return among[Math.floor((state / 2 ** 32) * among.length)] as never;
    };
  }

  function deed(pick: Pick, id: string, other: string): string {
    const [bare, nick] = [other.replace(/\/.*/, ''), pick(['she', 'he', 'nurse', 'page'])];
    return pick([
      chat(bare, id),
      chat(other, id),
      chat(other, id, 'headline'),
      chat(room, id, 'groupchat'),
      chat(`${room}/${nick}`, id),
      carbons,
      publish(id),
      set('<question xmlns="theirs"/>', other),
      `<presence><priority>${pick([-1, 0, 1])}</priority><status>${id}</status></presence>`,
      `<presence to="${other}"/>`,
      `<presence type="unavailable"${pick(['', ` to="${bare}"`, ` to="${room}/${nick}"`])}/>`,
      enter(nick),
      enter(nick),
      `<message type="groupchat" to="${room}"><subject>${id}</subject></message>`,
      configure(pick(['moderatedroom', 'persistentroom', 'changesubject']), pick(['0', '1'])),
      set(
        `<query xmlns="${muc}#admin"><item nick="${nick}" role="${pick(['visitor', 'moderator', 'none'])}"/></query>`,
        room,
      ),
      `<iq type="get" id="${id}" to="${room}"><query xmlns="${muc}#owner"/></iq>`,
      set(`<query xmlns="jabber:iq:roster"><item jid="${bare}" name="${id}"/></query>`),
      set(`<query xmlns="jabber:iq:privacy"><active${pick(['', ' name="quiet"'])}/></query>`),
      `<iq type="get" id="${id}" to="${bare}"><query xmlns="jabber:iq:last"/></iq>`,
    ]);
  }

  async function crowd(config: Partial<CoreConfig> = {}): Promise<Town> {
    const { town, she } = await verona(config);
    town.edge = undefined;
    await town.does(
      she,
      wanting,
      set(
        '<query xmlns="jabber:iq:privacy"><list name="quiet">'
          + '<item action="deny" order="1"><message/></item></list></query>',
      ),
    );
    wantMoods(she);
    await town.come(juliet, 'chamber', enter('she'));
    await town.come(nurse, 'hall', '<presence/>', enter('nurse'));
    await town.forget();
    return town;
  }

  /** For a few replies of the store, shards begin to leave, those that have closed are taken, and clients read. No
   *  timer fires. */
  async function stir(town: Town, pick: Pick, mayLeave: boolean): Promise<void> {
    for (let turns = pick([1, 2, 4, 12]); turns > 0; turns -= 1) {
      if (mayLeave && pick([true, false, false])) town.leave(pick(SHARDS));
      await Promise.resolve();
      const shard = pick(SHARDS);
      if (town.stateOf(shard) === 'closed') town.give(shard, pick([...town.nodes.keys()]));
      pick(town.clients).poll();
    }
  }

  async function calm(town: Town, pick: Pick): Promise<void> {
    await town.rest();
    for (let round = 0; SHARDS.some((shard) => town.stateOf(shard) !== 'serving'); round += 1) {
      if (round === 100)
        throw new Error(`the homes wait for each other: ${SHARDS.map((shard) => town.stateOf(shard)).join()}`);
      await stir(town, pick, false);
      await town.rest();
    }
  }

  /** For each action, what each client hears; in the order in which each sender has said it. */
  async function play(seed: number, isMoving: boolean): Promise<unknown[]> {
    const [town, pick, fate] = [await crowd(), picker(seed), picker(-seed)];
    const senderOf = ({ name, attrs: { from = '' } }: Element): string => `${from} ${name}`;
    const all = [];
    for (const id of ids(40)) {
      const [client, stanza] = [pick(town.clients), deed(pick, id, pick(town.clients).jid)];
      client.send(stanza);
      // While a client is away, what is for its bare JID goes to the next best as well (machines/which.ts).
      if (/^<message [^>]*@localhost"/.test(stanza)) await town.rest();
      if (isMoving) await stir(town, fate, true);
      await calm(town, fate);
      all.push([
        client.jid,
        stanza,
        ...town.clients.map(
          ({ stanzas, failure }) =>
            failure ?? stanzas.sort((a, b) => senderOf(a).localeCompare(senderOf(b))).map(String),
        ),
      ]);
      await town.forget();
    }
    return all;
  }

  const seeds = ids(6).map((id) => Number(id) + 1);

  test.each(seeds)('change nothing that clients hear (seed %i)', async (seed) => {
    // An error for a detached sender is archived first (decision 0033), and so has a stanza id.
    const ofError = /(<message type=\\"error\\"[^>]*>)<stanza-id [^>]*>/g;
    const withoutIdsOfErrors = (heard: unknown): unknown => JSON.parse(JSON.stringify(heard).replace(ofError, '$1'));
    expect(withoutIdsOfErrors(await play(seed, true))).toEqual(withoutIdsOfErrors(await play(seed, false)));
  });

  test.each(seeds)('lose, double and reorder nothing while everybody talks (seed %i)', async (seed) => {
    const [town, pick] = [
      await crowd(seed % 2 === 0 ? { archive: { accounts: false, rooms: false } } : {}),
      picker(seed),
    ];
    const owed: string[] = [];
    for (const number of ids(150)) {
      const [from, to] = [pick(town.clients), pick([room, ...town.clients.map(({ jid }) => jid)])];
      const id = `${from.jid} ${to} #${number}`;
      from.send(chat(to, id, to === room ? 'groupchat' : 'chat'));
      for (const { jid } of town.clients) if (to === room || to === jid) owed.push(`${jid} ${id}`);
      await stir(town, pick, pick([true, false, false, false]));
    }
    await calm(town, pick);
    const byWay = (all: string[]): string[] =>
      all.sort((a, b) => a.replace(/#.*/, '').localeCompare(b.replace(/#.*/, '')));
    expect(byWay(town.clients.flatMap(({ jid, stanzas }) => stanzas.map(({ attrs }) => `${jid} ${attrs.id}`)))).toEqual(
      byWay(owed),
    );
  });
});
