/** Three domains behind the same ports, as clients, other servers and components meet them. @module */
import { createHash, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { request as httpRequest, type IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { connect as connectTls, type ConnectionOptions, type TLSSocket } from 'node:tls';
import { parse } from 'ltx';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { decode, encode, scramClient } from '../../src/runtime/sasl/client.ts';
import { Connection } from '../../support/world/connection.ts';
import { connectTcp, connectWebSocket, StreamClient } from '../hostile/raw-client.ts';
import { createAuthority, type Authority } from '../peers/authority.ts';
import { chat, club, enter, guests, Hosted, main, next, ping, request } from './hosted.ts';

const [juliet, ann] = [`juliet@${main}`, `ann@${club}`];
const sasl = 'xmlns="urn:ietf:params:xml:ns:xmpp-sasl"';
const plain = (name: string, password = 'secret'): string =>
  `<auth ${sasl} mechanism="PLAIN">${encode(`\0${name}\0${password}`)}</auth>`;
const headerOf = (xmlns: string, attributes: string): string =>
  `<stream:stream xmlns="${xmlns}" xmlns:stream="http://etherx.jabber.org/streams" `
  + `xmlns:db="jabber:server:dialback" ${attributes}>`;

describe.for([1, 2])('three domains, with workers: %i', { timeout: 60_000 }, (workers) => {
  const server = new Hosted();
  /** The first is trusted by the main domain, the second by the club. */
  let authorities: readonly [Authority, Authority];

  beforeAll(async () => {
    authorities = [await createAuthority(), await createAuthority()];
    const keysOf = async (domain: string, { cert: trusted }: Authority) => {
      const { key, cert } = await authorities[0].issue([domain]);
      return {
        tls: { keyFile: server.write(`${domain}.key`, key), certFile: server.write(`${domain}.pem`, cert) },
        s2s: { enabled: true, ca: server.write(`${domain}.ca`, trusted), allow: ['mantua.test'] },
      };
    };
    const components = [{ domain: `bot.${club}`, secret: 'what the bot of the club knows' }];
    const service = `{ name: 'agent', service: () => ({ domain: 'agent.${club}', receive() {} }) }`;
    const plugins = [`./${server.write('agent.mjs', `export const extensions = [${service}];`)}`];
    const forGuests = { s2s: { enabled: false }, siblingServices: [`rooms.${main}`] };
    await server.start({
      ...(await keysOf(main, authorities[0])),
      workers,
      ports: { c2s: 0, c2sTls: 0, http: 0, https: 0, s2s: 0, s2sTls: 0, component: 0 },
      bosh: { enabled: true },
      domains: { [club]: { ...(await keysOf(club, authorities[1])), components, plugins }, [guests]: forGuests },
    });
    await server.register(juliet, ann);
  }, 90_000);

  afterAll(async () => {
    const code = await server.process.stop();
    await server.remove();
    expect([code, server.complaints]).toEqual([0, []]);
  }, 60_000);

  async function secure(where: string | Socket, options: ConnectionOptions = {}): Promise<TLSSocket> {
    const target = typeof where === 'string' ? { host: '127.0.0.1', port: server.port(where) } : { socket: where };
    const socket = connectTls({ ...target, rejectUnauthorized: false, ...options });
    onTestFinished(() => void socket.destroy());
    await once(socket, 'secureConnect');
    return socket;
  }
  const nameOn = (socket: TLSSocket): unknown => socket.getPeerCertificate().subject.CN;

  async function http(method: string, path: string, host: string, body = '', more = {}) {
    const headers = { ...more, host, 'content-length': body.length, connection: 'close' };
    const sent = httpRequest({ host: '127.0.0.1', port: server.port('http'), method, path, headers }).end(body);
    const [response] = (await once(sent, 'response')) as [IncomingMessage];
    return [response.statusCode, (await response.toArray()).join('')] as const;
  }

  it('carries messages both ways, to sessions without presence', async () => {
    const [first, second] = [await server.logIn(juliet), await server.logIn(ann)];
    first.send(chat(ann, 'there'));
    expect((await next(second, 'there')).attrs['from']).toBe(`${juliet}/here`);
    second.send(chat(juliet, 'back'));
    expect((await next(first, 'back')).attrs['from']).toBe(`${ann}/here`);
  });

  it('knows an account only at its own domain, and refuses a domain that nobody serves', async () => {
    const client = await server.connect(club);
    await client.openStream();
    expect((await client.ask(plain('juliet'))).name).toBe('failure');
    expect(String(await (await server.connect('padua.test')).openStream())).toContain('host-unknown');
  });

  it('keeps a stream at the domain of its first header', async () => {
    const client = await server.connect(club);
    await client.openStream();
    await client.ask(plain('ann'));
    client.socket.removeAllListeners('data');
    const raw = new StreamClient(client.socket).send(headerOf('jabber:client', `to="${main}" version="1.0"`));
    await raw.hears('host-unknown');
  });

  it('shows after STARTTLS the certificate of the header, whatever SNI says', async () => {
    const raw = (await connectTcp(server.port('c2s'))).send(headerOf('jabber:client', 'to="CLUB.test." version="1.0"'));
    await raw.hears('</stream:features>');
    await raw.send('<starttls xmlns="urn:ietf:params:xml:ns:xmpp-tls"/>').hears('<proceed');
    const socket = await secure(raw.socket, { servername: main });
    expect(nameOn(socket)).toBe(club);
    expect(await new Connection(socket, club).logIn('ann', 'secret', 'tls')).toBe(`${ann}/tls`);
  });

  it.for(['c2sTls', 's2sTls', 'https'])('chooses the certificate of %s by SNI', async (kind) => {
    const shown = [];
    for (const servername of [club, `xmpp.${club}`, 'padua.test', ''])
      shown.push(nameOn(await secure(kind, { servername })));
    expect(shown).toEqual([club, club, main, main]);
  });

  it.for([club, main, ''])('binds a login at the club to the certificate for the SNI "%s"', async (servername) => {
    const socket = await secure('c2sTls', { servername });
    const data = createHash('sha256').update(new X509Certificate(socket.getPeerCertificate().raw).raw).digest();
    const scram = scramClient({
      hash: 'sha256',
      username: 'ann',
      password: 'secret',
      flag: 'p=tls-server-end-point',
      bindingData: data,
    });
    const client = new Connection(socket, club);
    await client.openStream();
    const challenge = await client.ask(`<auth ${sasl} mechanism="SCRAM-SHA-256-PLUS">${encode(scram.first)}</auth>`);
    const outcome = await client.ask(
      `<response ${sasl}>${encode(scram.final(decode(challenge.getText())))}</response>`,
    );
    expect(outcome.name).toBe('success');
  });

  it('serves each domain over the one WebSocket address', async () => {
    const client = await connectWebSocket(`ws://${server.addresses['http']}/xmpp-websocket`);
    onTestFinished(() => client.destroy());
    client.send(`<open xmlns="urn:ietf:params:xml:ns:xmpp-framing" to="${club}" version="1.0"/>`);
    expect(await client.hears('mechanisms')).toContain(club);
    await client.send(plain('ann')).hears('<success');
  });

  it('serves each domain over the one BOSH address', async () => {
    const post = async (attributes: string, payload = '') => {
      const xml = `<body xmlns="http://jabber.org/protocol/httpbind" ${attributes}>${payload}</body>`;
      return parse((await http('POST', '/http-bind', main, xml))[1]);
    };
    const version = 'xmlns:xmpp="urn:xmpp:xbosh" xmpp:version="1.0"';
    const { attrs } = await post(`rid="1" to="${club}" wait="5" hold="1" ver="1.11" ${version}`);
    expect(attrs['from']).toBe(club);
    expect(String(await post(`rid="2" sid="${attrs['sid']}"`, plain('ann')))).toContain('<success');
  });

  it('answers host-meta for the domain in Host', async () => {
    expect((await http('GET', '/.well-known/host-meta.json', `${club}:80`))[1]).toContain(`ws://${club}:`);
    expect((await http('GET', '/.well-known/host-meta.json', 'padua.test'))[1]).toContain(`ws://${main}:`);
  });

  it.for([
    [juliet, main, '/files/', `/domains/${club}/files/`],
    [ann, club, `/domains/${club}/files/`, `/domains/${main}/files/`],
  ] as const)(
    'keeps a file of %s below the path of its domain, for any Host',
    async ([account, domain, own, other]) => {
      const wish = '<request xmlns="urn:xmpp:http:upload:0" filename="a.txt" size="5"/>';
      const slot = (await request(await server.logIn(account), 'get', wish, `upload.${domain}`))
        .at(-1)
        ?.getChild('slot');
      const [put = '', get = ''] = ['put', 'get'].map((name) =>
        String(slot?.getChild(name)?.attrs['url']).replace(/^http:\/\/[^/]+/, ''),
      );
      const headers = { authorization: slot?.getChild('put')?.getChildText('header') };
      expect(get.slice(0, own.length)).toBe(own);
      expect((await http('PUT', put.replace(own, other), domain, 'wrong', headers))[0]).toBe(401);
      expect((await http('PUT', put, guests, 'hello', headers))[0]).toBe(201);
      expect(await http('GET', get, guests)).toEqual([200, 'hello']);
      expect((await http('GET', get.replace(own, other), domain))[0]).toBe(404);
      // The domain had this path while it was the first of a server.
      expect(await http('GET', get.replace(own, '/files/'), domain)).toEqual([200, 'hello']);
    },
  );

  it("lets a guest find and enter a sibling's room, and invite nobody from another server", async () => {
    const guest = await server.connect(guests);
    await guest.openStream();
    await guest.ask(`<auth ${sasl} mechanism="ANONYMOUS">=</auth>`);
    await guest.openStream();
    await request(guest, 'set', '<bind xmlns="urn:ietf:params:xml:ns:xmpp-bind"/>');
    const items = await request(guest, 'get', '<query xmlns="http://jabber.org/protocol/disco#items"/>', guests);
    expect(String(items.at(-1))).toContain(`jid="rooms.${main}"`);
    const [host, room] = [await server.logIn(juliet), `lobby@rooms.${main}`];
    await enter(host, `${room}/juliet`);
    await enter(guest, `${room}/guest`);
    guest.send(`<message type="groupchat" to="${room}"><body>Good evening</body></message>`);
    expect((await next(host, 'Good evening')).attrs['from']).toBe(`${room}/guest`);
    const invitation = '<x xmlns="http://jabber.org/protocol/muc#user"><invite to="john@mantua.test"/></x>';
    guest.send(`<message to="${room}" id="inviting">${invitation}</message>${chat('john@mantua.test', 'writing')}`);
    for (const id of ['inviting', 'writing']) expect((await next(guest, id)).attrs['type']).toBe('error');
  });

  describe('another server', () => {
    async function peer(names: readonly string[], from: string, to: string, authority = authorities[0]) {
      const client = new StreamClient(await secure('s2sTls', { ...(await authority.issue(names)), servername: main }));
      return client.send(headerOf('jabber:server', `${from && `from="${from}"`} to="${to}" version="1.0"`));
    }

    it.for([club, `rooms.${club}`, `bot.${club}`, `agent.${club}`, guests])(
      "can't be %s, even with its certificate",
      async (name) => {
        await (await peer([name], name, main)).hears('invalid-from');
        const nameless = await peer([name], '', main);
        await nameless.hears('</stream:features>');
        await nameless.send(`<db:result from="${name}" to="${main}">key</db:result>`).hears('not-allowed');
      },
    );

    it("can't write in a sibling's name once it has proved its own", async () => {
      const [reader, client] = [await server.logIn(juliet), await peer(['mantua.test', club], 'mantua.test', main)];
      await client.send(`<db:result from="mantua.test" to="${main}">key</db:result>`).hears('valid');
      client.send(chat(juliet, 'honest').replace('to=', 'from="john@mantua.test" to='));
      await next(reader, 'honest');
      await client.send(chat(juliet, 'forged').replace('to=', `from="${ann}" to=`)).hears('invalid-from');
      expect(String(await ping(reader))).not.toContain('forged');
    });

    it('is judged by the authorities of the domain in its header', async () => {
      const featuresBy = async (authority: Authority) =>
        (await peer(['mantua.test'], 'mantua.test', club, authority)).hears('</stream:features>');
      expect(await featuresBy(authorities[0])).not.toContain('EXTERNAL');
      expect(await featuresBy(authorities[1])).toContain('EXTERNAL');
    });

    it('needs a stream for each domain, and gets none to a domain without federation', async () => {
      const client = await peer(['mantua.test'], 'mantua.test', main);
      await client.send(`<db:result from="mantua.test" to="${club}">key</db:result>`).hears('item-not-found');
      await (await peer(['mantua.test'], 'mantua.test', guests)).hears('policy-violation');
    });
  });

  describe("a component of the club's", () => {
    async function component(domain: string): Promise<StreamClient> {
      const client = await connectTcp(server.port('component'));
      onTestFinished(() => client.destroy());
      return client.send(headerOf('jabber:component:accept', `to="${domain}"`));
    }

    it('writes to a sibling in its own name, and in no other', async () => {
      const [reader, bot] = [await server.logIn(juliet), await component(`bot.${club}`)];
      const id = /id=.([^"']+)/.exec(await bot.hears('id=').then(() => bot.heard))?.[1];
      const proof = createHash('sha1').update(`${id}what the bot of the club knows`).digest('hex');
      await bot.send(`<handshake>${proof}</handshake>`).hears('<handshake');
      bot.send(chat(juliet, 'honest').replace('to=', `from="bot.${club}" to=`));
      expect((await next(reader, 'honest')).attrs['from']).toBe(`bot.${club}`);
      await bot.send(chat(juliet, 'forged').replace('to=', `from="romeo@${main}" to=`)).hears('invalid-from');
      expect(String(await ping(reader, club))).not.toContain('forged');
    });

    it.for([main, `rooms.${main}`, club])("can't connect as %s", async (domain) => {
      await (await component(domain)).hears('host-unknown');
    });
  });
});
