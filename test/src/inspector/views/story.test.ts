/** A room's message with all its recipients, and the question about a user who got no copy. Not here: the page
 *  (browser/browser-recipients.long.test.ts), a cluster (test/system/operators/recipients.long.test.ts). @module */
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { CoreConfig } from '../../../../src/core/config/config.ts';
import type { Core } from '../../../../src/core/server.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { Recorder, recorderLimits } from '../../../../src/inspector/record/recorder.ts';
import { recipientFactsOf, recipientsOf, recipientsQueryOf } from '../../../../src/inspector/views/recipients.ts';
import { listOf, openedOf, queryOf } from '../../../../src/inspector/views/view.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import * as to from '../../core/modules/rooms/venue.ts';
import { affiliate, configure, enter, room, subscribe, Venue } from '../../core/modules/rooms/venue.ts';

const say = (id: string): string => to.groupchat('<body>It is the east</body>', id);
const block = (jid: string): string =>
  `<iq id="b" type="set"><block xmlns="urn:xmpp:blocking"><item jid="${jid}"/></block></iq>`;
const resumable = `<enable xmlns="${NS.streamManagement}" resume="true"/>`;

/** Juliet is in her room as Jules. No page is open yet. */
async function open(options: to.Options = {}, config: Partial<CoreConfig> = {}, fates = recorderLimits.fates) {
  const venue = new Venue();
  let recorder!: Recorder;
  const audience = vi.fn<NonNullable<Core['audience']>>();
  const around = (core: Core): Core => {
    audience.mockImplementation((address) => core.audience?.(address));
    recorder = new Recorder({ ...core, audience }, { keepBodies: false }, { ...recorderLimits, fates });
    return recorder.core;
  };
  venue.world = new InProcess({ config: { archive: {}, ...config }, features: to.features, around });
  onTestFinished(() => expect(recorder.faults).toBe(0));
  await venue.send('juliet', enter('Jules'), configure({ persistentroom: 1, ...options }));
  const list = (params: string) => {
    recorder.count();
    return listOf(recorder, queryOf(new URLSearchParams(`kind=message&${params}`)));
  };
  const ask = (params: Record<string, string>) => {
    const query = recipientsQueryOf(new URLSearchParams(params));
    if (typeof query === 'string') throw new Error(query);
    return recipientsOf([recipientFactsOf(recorder, query)], query);
  };
  const of = (id: string, name?: string) =>
    ask({ story: list(`q=id:${id}`).messages[0]?.story?.key ?? '', user: name ? `${name}@localhost` : '' });
  const away = async (name: string, ...stanzas: string[]): Promise<void> => {
    await venue.send(name, subscribe(name), ...stanzas);
    await venue.logOut(name);
  };
  const look = (): void => recorder.begin(venue.world.now);
  const fatesOf = (id: string) => of(id).recipients.map((each) => `${each.to} ${each.fate} ${each.reason}`.trim());
  const stepsOf = (id: string, name: string) => of(id, name).recipients[0]?.why.map(({ step }) => step);
  return { venue, recorder, audience, list, ask, of, away, look, fatesOf, stepsOf };
}

describe("a room's message", () => {
  test('is one row under the id of its author, which stands where its worst copy does', async () => {
    const { venue, list, away, look, fatesOf } = await open();
    await away('romeo');
    await away('tybalt', block(`${room}/Jules`));
    await venue.send('nurse', subscribe('nurse'));
    await venue.send('paris', enter('paris'));
    look();
    await venue.send('juliet', say('east'));
    const summary = '1 dropped, 1 stored, 3 delivered';
    const { messages, facets, counts } = list('');
    expect(messages).toMatchObject([{ id: 'east', from: 'juliet@localhost/home', to: room, fate: 'dropped', summary }]);
    expect([counts.message, facets.map(({ count }) => count)]).toEqual([1, [1, 1, 1]]);
    expect(fatesOf('east')).toEqual([
      'tybalt@localhost dropped blocked-by-recipient',
      'romeo@localhost stored offline',
      'juliet@localhost/home delivered written',
      'nurse@localhost delivered written',
      'paris@localhost/home delivered written',
    ]);
    const named = (params: string) => list(params).messages.map(({ story }) => story?.named.map((each) => each.to));
    for (const params of ['q=from:juliet', 'q=from:jules', 'state=fate:stored', `q=to:${room}`])
      expect(named(params), params).toEqual([['tybalt@localhost', 'romeo@localhost']]);
    expect(named('q=from:juliet to:nurse')).toEqual([['nurse@localhost']]);
    expect(named('q=id:east reason:blocked')).toEqual([['tybalt@localhost']]);
    for (const params of ['q=id:east to:mercutio', 'q=to:romeo&state=fate:dropped', 'q=from:romeo'])
      expect(named(params), params).toEqual([]);
  });

  test.for([1, 0])('keeps its copies apart from those with the same id; archive: %i', async (enablearchiving) => {
    const { venue, list, away, look } = await open();
    await away('romeo');
    await venue.send('juliet', configure({ enablearchiving }));
    look();
    await venue.send('juliet', say('same'), say('same'), say('').replace('id=""', ''));
    const rows = list('q=from:juliet').messages.map(({ from, summary }) => `${from}: ${summary}`);
    expect(rows).toEqual(Array(3).fill('juliet@localhost/home: 1 stored, 1 delivered'));
  });

  test('has its stored and failed copies from before a page was open, for which no room was read', async () => {
    const { venue, recorder, audience, list, of, away, look, fatesOf } = await open();
    await away('romeo');
    await venue.send('juliet', say('east'));
    expect(audience).not.toHaveBeenCalled();
    look();
    expect(list('q=from:juliet to:romeo').messages).toMatchObject([{ id: 'east', from: 'juliet@localhost' }]);
    expect([fatesOf('east'), of('east').isComplete]).toEqual([['romeo@localhost stored offline'], false]);
    expect(of('east', 'paris').about).toMatchObject({ answer: 'unknown', exclusion: 'not-subscribed' });
    expect(openedOf(recorder, `room ${room}`, 0)?.row.states).toMatchObject({
      'subscriber romeo@localhost': 'subscribed',
    });
  });

  test('is known by a copy that has waited since before a page was open', async () => {
    const { venue, look, fatesOf } = await open();
    await venue.send('romeo', subscribe('romeo'), resumable);
    await venue.send('paris', enter('paris'), resumable);
    await venue.send('juliet', say('east'), say('sun'));
    look();
    const waiting = ['paris@localhost/home', 'romeo@localhost'].map((each) => `${each} waiting acknowledgement`);
    expect(fatesOf('east')).toEqual(waiting);
  });

  test('names the recipients whose fates are no longer kept', async () => {
    const { venue, list, look, fatesOf } = await open({}, {}, 2);
    for (const name of ['nurse', 'paris']) await venue.send(name, enter(name));
    look();
    await venue.send('juliet', say('east'));
    expect(list('q=to:juliet').messages).toMatchObject([{ fate: 'unknown', summary: '1 not recorded, 2 delivered' }]);
    expect(fatesOf('east')[0]).toBe('juliet@localhost unknown');
  });

  test('is found by its author where each copy is a row, and each copy opens it', async () => {
    const { venue, recorder, list, away } = await open();
    await away('romeo');
    await venue.send('juliet', say('east'));
    const query = { ...queryOf(new URLSearchParams('kind=message&q=from:juliet')), joinsCopies: false };
    const [copy] = listOf(recorder, query).messages;
    expect(copy).toMatchObject({ from: room, to: 'romeo@localhost', fate: 'stored' });
    expect(copy?.why[0]?.text).toBe("The room's event for the message east of juliet@localhost.");
    expect(list(`open=message ${copy?.n}`).message).toMatchObject({ id: 'east', to: room });
  });
});

describe('a recipient', () => {
  test('keeps what her copy has waited for', async () => {
    const { venue, look, fatesOf, of } = await open();
    await venue.send('romeo', subscribe('romeo'), resumable);
    look();
    await venue.send('juliet', say('east'));
    expect(fatesOf('east')[0]).toBe('romeo@localhost waiting acknowledgement');
    (await venue.client('romeo')).drop();
    expect(fatesOf('east')[0]).toBe('romeo@localhost waiting resumption');
    for (const timer of [...venue.world.timers.keys()]) if (timer.startsWith('session')) venue.world.fire(timer);
    await venue.world.settle();
    expect(fatesOf('east')[0]).toBe('romeo@localhost stored offline');
    expect(of('east', 'romeo').recipients[0]?.why.flatMap(({ step, text }) => (step === 'waited' ? text : []))).toEqual(
      [
        'It has waited for an acknowledgement (romeo@localhost/home).',
        'It has waited for romeo@localhost/home to resume.',
      ],
    );
  });

  test('has each repeat of a stored copy, and of one in the history', async () => {
    const { venue, away, look, of, stepsOf } = await open();
    await away('romeo');
    await venue.send('paris', enter('paris'));
    look();
    await venue.send('juliet', say('east'));
    await venue.send('romeo/phone', `<enable xmlns="${NS.streamManagement}"/>`, '<presence/>');
    (await venue.client('romeo/phone')).drop();
    await venue.send('romeo/desk', '<presence/>');
    expect(stepsOf('east', 'romeo')?.slice(-2)).toEqual(['later', 'again']);
    await venue.send('paris', to.leave, enter('paris'));
    for (const name of ['romeo', 'paris'])
      expect(of('east', name).recipients, name).toMatchObject([{ fate: 'delivered', repeats: 1 }]);
  });

  test("is told the rules of events, which are not a direct message's", async () => {
    const { venue, away, look, of } = await open({}, { offlineLimit: 2 });
    await away('romeo');
    await venue.send('nurse', subscribe('nurse'));
    await venue.send('nurse/desk', '<presence/>');
    look();
    await venue.send(
      'juliet',
      say('first'),
      say('second'),
      to.groupchat(`<active xmlns="${NS.chatStates}"/>`, 'state'),
    );
    const words = (id: string, name: string) => JSON.stringify(of(id, name).recipients);
    expect(words('second', 'romeo')).toContain('below half of the key offline.limit');
    expect(words('state', 'romeo')).toContain('reaches only connected subscribers');
    expect(words('first', 'nurse')).toContain('goes to every eligible session');
    expect(of('second', 'romeo').about?.answer).toBe('no');
  });
});

describe('a user without a copy', () => {
  const member = affiliate('romeo', 'member');
  const kick = to.admin('set', 'nick="romeo" role="none"');
  test.for<[string, string[], string[], string[]]>([
    ['not-a-member', [], [], []],
    ['banned', [affiliate('romeo', 'outcast')], [], []],
    ['never-entered', [member], [], []],
    ['left', [member], [enter('romeo'), to.leave], []],
    ['kicked', [member], [enter('romeo')], [kick]],
    ['other-nodes', [member], [subscribe('romeo', '', ['subject'])], []],
    ['not-subscribed', [configure({ membersonly: 0 })], [subscribe('romeo'), to.unsubscribe()], []],
  ])('is %s, also after that has changed', async ([exclusion, first, own, last]) => {
    const { venue, ask, look, of } = await open(to.privateGroup);
    await venue.send('juliet', ...first);
    await venue.send('romeo', ...own);
    await venue.send('juliet', ...last);
    look();
    await venue.send('juliet', say('east'));
    const now = () => ask({ room, user: 'Romeo@localhost/any' }).about;
    expect(now()).toMatchObject({ answer: 'no', exclusion });
    await venue.send('juliet', member);
    await venue.send('romeo', subscribe('romeo'));
    expect(of('east', 'romeo')).toMatchObject({ recipients: [], about: { answer: 'no', exclusion } });
    expect(now()?.answer).toBe('yes');
  });

  test('may be banned with a whole domain', async () => {
    const { venue, ask } = await open();
    await venue.send('juliet', to.admin('set', 'affiliation="outcast" jid="montague.lit"'));
    expect(ask({ room, user: 'romeo@montague.lit' }).about?.steps[0]?.text).toBe(
      'Banned, as all users of that domain.',
    );
  });

  test('is not guessed about, and a bad address is refused', async () => {
    const { ask } = await open();
    expect(ask({ room: 'mantua@rooms.localhost', user: 'romeo@localhost' }).about).toMatchObject({ answer: 'unknown' });
    expect(() => ask({ room, user: 'romeo' })).toThrow('Give the address of a user');
    expect(() => ask({ room: '@', user: 'romeo@localhost' })).toThrow('Give the address of a room');
  });
});
