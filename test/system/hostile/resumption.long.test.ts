/** Counts that can't be right, sessions that are somebody else's, queues without an end, and tokens that are over, all
 *  from real sockets. Spec: XEP-0198, XEP-0484. Not here: how an honest client comes back (test/system/network,
 *  test/system/clients), each rule of the counts (test/src/core/sessions). @module */
import { TLSSocket } from 'node:tls';
import { describe, expect, it } from 'vitest';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { shown } from '../../src/runtime/sasl/hashed-token-client.ts';
import { answersTo, authenticated, bind, bound, closingTag, opened } from './dialogue.ts';
import type { RawClient, StreamClient } from './raw-client.ts';
import { besiege, expectExpelled } from './siege.ts';

const queueBytes = 10_000;
const siege = besiege({ resumption: { queueBytes } });

const sm = `xmlns='${NS.streamManagement}'`;
const enable = `<enable ${sm} resume='true'/>`;
const ask = `<r ${sm}/>`;
const resume = (previd: string, h: number | string = 0): string => `<resume ${sm} previd='${previd}' h='${h}'/>`;
const failed = (condition: string): string =>
  `<failed xmlns="${NS.streamManagement}"><${condition} xmlns="${NS.stanzas}"/></failed>`;
const upTo = (count: number): number[] => Array.from({ length: count }, (_, n) => n);

/** A session that can be resumed, and the name under which it can. */
async function resumable(
  localpart: string,
  resourcepart: string,
): Promise<{ readonly client: StreamClient; readonly id: string; readonly jid: string }> {
  const client = await bound(await siege.tcp(), localpart, resourcepart);
  const enabled = await client.send(enable).hears('/>');
  return { client, id: / id="([^"]+)"/.exec(enabled)?.[1] ?? '', jid: `${localpart}@localhost/${resourcepart}` };
}

/** A message by whose id its recipient is known later, whoever gets it in the end. */
const message = (to: string, id: number | string, body = 'hello'): string =>
  `<message to='${to}' type='chat' id='${to} ${id}'><body>${body}</body></message>`;
const messagesFor = (jid: string, heard: string): number[] =>
  [...heard.matchAll(/<message [^>]*id="(\S+) (\d+)"/g)]
    .filter((match) => match[1] === jid)
    .map((match) => Number(match[2]));

/** What was sent to a client that is gone, and is stored, as the next client of the account gets it: before anything
 *  that is sent since. */
async function storedFor(jid: string): Promise<number[]> {
  const heir = jid.replace(/[^/]*$/, 'heir');
  const client = await bound(await siege.tcp(), 'mallory', 'heir');
  const heard = await client.send(`<presence/>${message(heir, 'last')}`).hears(`id="${heir} last"`);
  client.send(closingTag);
  await client.ended;
  return messagesFor(jid, heard);
}

describe("resumption: a count that can't be right", () => {
  const tooHigh = (h: number, sent: number): string =>
    `<handled-count-too-high xmlns="${NS.streamManagement}" h="${h}" send-count="${sent}"/>`;
  it.each<readonly [string, string, readonly string[], string, readonly number[]]>([
    ['more than was sent', '§6', ['1', '4'], tooHigh(4, 3), [1, 2]],
    ['at first, more than the whole stream has had', '§6', ['5'], tooHigh(5, 3), [0, 1, 2]],
    ['the highest that there is', '§6', ['4294967295'], tooHigh(4_294_967_295, 3), [0, 1, 2]],
    ['more than a count can be', '§4', ['4294967296'], '<text', [0, 1, 2]],
    ['less than nothing', '§4', ['-1'], '<text', [0, 1, 2]],
    ['a fraction', '§4', ['1.5'], '<text', [0, 1, 2]],
    ['a word', '§4', ['all'], '<text', [0, 1, 2]],
    ['nothing', '§4', [''], '<text', [0, 1, 2]],
  ])(
    '%s ends the stream and the session, and what was not acknowledged waits for another client (XEP-0198 %s)',
    async (_what, _section, counts, detail, left) => {
      const { client, id, jid } = await resumable('mallory', 'abacus');
      await client
        .send(
          upTo(3)
            .map((n) => message(jid, n))
            .join(''),
        )
        .hears(' 2"');
      client.send(counts.map((h) => `<a ${sm} h='${h}'/>`).join(''));
      await expectExpelled(client, 'undefined-condition');
      expect(client.heard).toContain(detail);
      expect(await (await authenticated(await siege.tcp(), 'mallory')).send(resume(id)).hears('</failed>')).toContain(
        '<item-not-found',
      );
      expect(await storedFor(jid)).toEqual(left);
    },
  );
});

describe("resumption: asked for when or by whom it can't be had", () => {
  it.each<readonly [string, string, (client: StreamClient) => Promise<unknown>, string]>([
    ['<enable/> before binding', '§3', (client) => authenticated(client, 'mallory'), enable],
    ['<r/> before binding', '§3', (client) => authenticated(client, 'mallory'), ask],
    ['<a/> before binding', '§3', (client) => authenticated(client, 'mallory'), `<a ${sm} h='1'/>`],
    ['<r/> before <enable/>', '§4', (client) => bound(client, 'mallory', 'early'), ask],
    ['<a/> before <enable/>', '§4', (client) => bound(client, 'mallory', 'early'), `<a ${sm} h='1'/>`],
    [
      '<enable/> twice',
      '§3',
      async (client) => (await bound(client, 'mallory', 'twice')).send(enable).hears('<enabled'),
      enable,
    ],
    ['<resume/> after binding', '§5', (client) => bound(client, 'mallory', 'late'), resume('somebody')],
    [
      '<resume/> after <enable/>',
      '§5',
      async (client) => (await bound(client, 'mallory', 'later')).send(enable).hears('<enabled'),
      resume('somebody'),
    ],
  ])('%s is an unexpected request, and the stream goes on (XEP-0198 %s)', async (_what, _section, begin, attack) => {
    const client = await siege.tcp();
    await begin(client);
    expect(await client.send(attack.repeat(3)).hears(failed('unexpected-request').repeat(3))).not.toContain(
      'stream:error',
    );
    if (client.heard.includes('<jid>')) expect(await answersTo(client, '')).toBe('');
    else await client.send(bind('after-all')).hears('mallory@localhost/after-all');
    client.destroy();
  });

  it('who asks for a session before it has logged in ends its own stream, and nothing else (RFC 6120 §4.9.3.24)', async () => {
    const { client: owner, id } = await resumable('tybalt', 'sword');
    await expectExpelled((await opened(await siege.tcp())).send(resume(id)), 'unsupported-stanza-type');
    expect(await answersTo(owner, '')).toBe('');
    owner.destroy();
  });

  it("somebody else's session is as unknown as one that never was, whether its client is there or away (XEP-0198 §5)", async () => {
    const [here, away] = [await resumable('tybalt', 'here'), await resumable('tybalt', 'away')];
    await answersTo(away.client, '');
    away.client.destroy();
    const thief = await authenticated(await siege.tcp(), 'mallory');
    for (const previd of [here.id, away.id, 'x'.repeat(here.id.length), '', here.id.toUpperCase()]) {
      expect(await thief.send(resume(previd)).hears('</failed>')).toBe(failed('item-not-found'));
    }
    await thief.send(bind('nothing-won')).hears('mallory@localhost/nothing-won');
    expect(await answersTo(here.client, '')).toBe('');
    const back = await authenticated(await siege.tcp(), 'tybalt');
    await back.send(resume(away.id)).hears('<resumed');
    for (const client of [here.client, back, thief]) client.destroy();
  });

  it.each(['5', '-1', 'x', ''])(
    'a request with the count "%s" is refused, and takes nothing from who has the session (XEP-0198 §5)',
    async (h) => {
      const { client, id } = await resumable('mallory', 'counted');
      const thief = await authenticated(await siege.tcp(), 'mallory');
      expect(await thief.send(resume(id, h)).hears('</failed>')).toContain(
        h === '5' ? '<item-not-found' : '<bad-request',
      );
      expect(await answersTo(client, '')).toBe('');
      for (const each of [client, thief]) each.destroy();
    },
  );
});

describe('resumption: one session, many who want it', () => {
  it('the later one has it, and the earlier one ends in order (XEP-0198 §5)', async () => {
    const { client, id, jid } = await resumable('mallory', 'prize');
    let last = client;
    for (let n = 0; n < 10; n += 1) {
      const next = await authenticated(await siege.tcp(), 'mallory');
      await next.send(resume(id)).hears('<resumed');
      await expectExpelled(last, 'conflict');
      last = next;
    }
    expect(messagesFor(jid, await answersTo(last, message(jid, 1)))).toEqual([1]);
    last.destroy();
  });

  it('of ten at the same moment one has it, and the others end in order (XEP-0198 §5)', async () => {
    const { client, id, jid } = await resumable('mallory', 'apple');
    const claimants = await Promise.all(upTo(10).map(async () => authenticated(await siege.tcp(), 'mallory')));
    for (const claimant of claimants) claimant.send(resume(id));
    await client.ended;
    const over = Promise.withResolvers<void>();
    let left = claimants.length;
    for (const { ended } of claimants) void ended.then(() => (left -= 1) === 1 && over.resolve());
    await over.promise;
    const winner = claimants.find(({ hasEnded }) => !hasEnded) ?? expect.fail('nobody has it');
    for (const loser of [client, ...claimants].filter((each) => each !== winner))
      await expectExpelled(loser, 'conflict');
    await winner.hears('<resumed');
    expect(messagesFor(jid, await answersTo(winner, message(jid, 1)))).toEqual([1]);
    winner.destroy();
  });
});

describe('resumption: without end', () => {
  it('each of many requests is answered, with the count as it is by then (XEP-0198 §4)', async () => {
    const { client, jid } = await resumable('mallory', 'nag');
    const flood = upTo(20)
      .map((n) => message(jid, n) + ask.repeat(400))
      .join('');
    await client.send(flood + message(jid, 'last')).hears(' last"');
    const counts = [...client.heard.matchAll(/<a [^>]*h="(\d+)"/g)].map((match) => Number(match[1]));
    expect(counts).toEqual(upTo(20).flatMap((n) => Array.from({ length: 400 }, () => n + 1)));
    client.destroy();
  });

  /** Whoever was told of a client hears when it is gone for good. */
  async function watched(
    name: string,
  ): Promise<{ readonly client: StreamClient; readonly id: string; readonly jid: string; readonly writer: RawClient }> {
    // The session would take over what waits for the detached ones of other tests.
    await storedFor('mallory@localhost/');
    const writer = await bound(await siege.tcp(), 'tybalt', name);
    const session = await resumable('mallory', name);
    session.client.send(`<presence to='tybalt@localhost/${name}'/>`);
    await writer.hears('<presence');
    await writer.hears('/>');
    return { ...session, writer };
  }

  it.each<readonly [string, number, (client: StreamClient) => unknown, (client: StreamClient) => Promise<void>]>([
    ['never acknowledges', 4 * queueBytes, () => {}, (client) => expectExpelled(client, 'resource-constraint')],
    ['is away', queueBytes, (client) => client.destroy(), (client) => client.ended],
  ])(
    'who %s while others write loses its session in the end, and no message (XEP-0198 §4, §5)',
    async (how, most, behave, end) => {
      const { client, id, jid, writer } = await watched(how.replaceAll(' ', '-'));
      await answersTo(client, '');
      behave(client);
      let sent = 0;
      for (let heard = ''; !heard.includes('type="unavailable"'); sent += 1) {
        heard = await answersTo(writer, message(jid, sent, 'x'.repeat(900)));
        expect(sent * 900).toBeLessThan(most);
      }
      expect(sent * 1_200).toBeGreaterThan(most);
      await end(client);
      expect(await (await authenticated(await siege.tcp(), 'mallory')).send(resume(id)).hears('</failed>')).toContain(
        '<item-not-found',
      );
      expect(await storedFor(jid)).toEqual(upTo(sent));
      writer.destroy();
    },
  );
});

describe('resumption: tokens that are over', () => {
  const agent = "<user-agent id='d4565fa7-4d72-4749-b3d3-740edbf87770'/>";
  const [unbound, exporter] = ['HT-SHA-256-NONE', 'HT-SHA-256-EXPR'];
  const logIn = (mechanism: string, proof: string, more = ''): string =>
    `<authenticate xmlns='${NS.sasl2}' mechanism='${mechanism}'>`
    + `<initial-response>${proof}</initial-response>${agent}${more}</authenticate>`;
  const withPassword = (more = ''): string => logIn('PLAIN', btoa('\0tybalt\0secret'), more);
  const tokenFor = (mechanism: string): string => `<request-token xmlns='${NS.fast}' mechanism='${mechanism}'/>`;

  /** Sets the password anew (XEP-0077 §3.3): the same one, so that the other tests can go on. */
  async function changePassword(): Promise<void> {
    const owner = await bound(await siege.tcp(), 'tybalt');
    await owner
      .send(
        `<iq type='set' id='new'><query xmlns='${NS.register}'>`
          + '<username>tybalt</username><password>secret</password></query></iq>',
      )
      .hears('type="result"');
    owner.destroy();
  }

  async function connect(): Promise<StreamClient> {
    return opened((await siege.connect('direct TLS')) as StreamClient);
  }

  /** What a client shows of its token on this connection. */
  function show({ socket }: StreamClient, token: string, mechanism: string, more = ''): string {
    const binding =
      mechanism === exporter && socket instanceof TLSSocket
        ? socket.exportKeyingMaterial(32, 'EXPORTER-Channel-Binding', Buffer.alloc(0))
        : undefined;
    return logIn(mechanism, shown('tybalt', token, binding), `<fast xmlns='${NS.fast}'/>${more}`);
  }

  /** The token that comes of a log-in. */
  async function tokenBy(client: StreamClient, xml: string): Promise<string> {
    const success = await client.send(xml).hears('</success>');
    client.destroy();
    return / token="([^"]+)"/.exec(success)?.[1] ?? '';
  }

  const attacks: readonly (readonly [
    string,
    string,
    string,
    (token: string, client: StreamClient) => Promise<string>,
  ])[] = [
    [
      'was replaced, and is shown again',
      '§3.5',
      unbound,
      async (token, client) => {
        const next = await tokenBy(await connect(), show(client, token, unbound, tokenFor(unbound)));
        await tokenBy(await connect(), show(client, next, unbound));
        return show(client, token, unbound);
      },
    ],
    [
      'was given up',
      '§3.6',
      unbound,
      async (token, client) => {
        await tokenBy(await connect(), show(client, token, unbound).replace('<fast ', "<fast invalidate='true' "));
        return show(client, token, unbound);
      },
    ],
    ['is shown by another mechanism', '§3.4', exporter, async (token, client) => show(client, token, unbound)],
    [
      'is shown by another mechanism that binds',
      '§3.4',
      unbound,
      async (token, client) => show(client, token, exporter),
    ],
    ['was overheard on another connection', '§6', exporter, async (token) => show(await connect(), token, exporter)],
    [
      'stands for a password that was changed',
      '§6',
      unbound,
      async (token, client) => {
        await changePassword();
        return show(client, token, unbound);
      },
    ],
  ];
  it.each(attacks)(
    'one that %s opens nothing; the password does, on the same stream (XEP-0484 %s)',
    async (_how, _section, mechanism, attack) => {
      const token = await tokenBy(await connect(), withPassword(tokenFor(mechanism)));
      const client = await connect();
      expect(await client.send(await attack(token, client)).hears('</failure>')).toContain('<credentials-expired');
      await client.send(withPassword()).hears('</success>');
      client.destroy();
    },
  );

  it("who is away when the password is changed can't come back to its session (XEP-0198 §5)", async () => {
    const { client, id } = await resumable('tybalt', 'exile');
    client.destroy();
    await changePassword();
    expect(await (await authenticated(await siege.tcp(), 'tybalt')).send(resume(id)).hears('</failed>')).toContain(
      '<item-not-found',
    );
  });
});
