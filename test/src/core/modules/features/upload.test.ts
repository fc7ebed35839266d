/** Slots: who gets one, for what, and what is said to everybody else. Spec: XEP-0363. Not here: the bytes
 *  (test/src/runtime/files). @module */
import type { Element } from 'ltx';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { FilesConfig } from '../../../../../src/core/config/config.ts';
import { dayMs, dayOf, shownTypeOf, SlotTokens } from '../../../../../src/core/modules/features/upload/upload-token.ts';
import { fitsFrom, usageDocument, withFile } from '../../../../../src/core/modules/features/upload/upload-usage.ts';
import { standardFeatures } from '../../../../../src/core/modules/features/all.ts';
import { createCore } from '../../../../../src/core/server.ts';
import { parseBare } from '../../../../../src/core/stanzas/jid.ts';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import { Component } from '../../../../support/world/component.ts';
import { InProcess, worldConfig } from '../../../../support/world/in-process.ts';
import type { Client } from '../../../../support/world/world.ts';

const files: FilesConfig = {
  url: (isSecure) => `${isSecure ? 'https' : 'http'}://capulet.example/files`,
  maxBytes: 1_000,
  accountBytes: 1_500,
  time: 2 * dayMs,
};
const service = `upload.${worldConfig.domain}`;
const account = parseBare(`juliet@${worldConfig.domain}`)!;
const tokens = new SlotTokens(worldConfig.secret ?? '');

let world: InProcess;
let juliet: Client;
beforeEach(async () => {
  world = new InProcess({ config: { files } });
  await world.account('juliet');
  juliet = await world.connect('juliet', 'balcony');
});
afterEach(() => world.dispose());

async function ask(payload: string, to = service, by = juliet): Promise<Element> {
  by.send(`<iq id="u" type="get" to="${to}">${payload}</iq>`);
  const answer = await by.next();
  if (answer === 'closed') throw new Error('the stream is closed');
  expect([answer.attrs.id, answer.attrs.from]).toEqual(['u', to]);
  return answer;
}
const request = (attrs: Readonly<Record<string, string>>, inside = ''): string =>
  `<request xmlns="${NS.upload}"${Object.entries(attrs)
    .map(([name, value]) => ` ${name}="${value}"`)
    .join('')}>${inside}</request>`;

/** The address and the token of a slot. */
function slotIn(answer: Element): { readonly url: URL; readonly id: string; readonly token: string } {
  const slot = answer.getChild('slot', NS.upload);
  const put = slot?.getChild('put');
  expect(slot?.getChild('get')?.attrs.url).toBe(put?.attrs.url);
  expect(put?.getChild('header')?.attrs).toEqual({ name: 'Authorization' });
  const url = new URL(put?.attrs.url ?? '');
  return {
    url,
    id: url.pathname.split('/')[2] ?? '',
    token: put?.getChildText('header')?.replace('Bearer ', '') ?? '',
  };
}

describe('upload: discovery (§3)', () => {
  test('the domain lists the service under an address of its own, where every client looks', async () => {
    const items =
      (await ask(`<query xmlns="${NS.discoItems}"/>`, worldConfig.domain)).getChild('query')?.getChildElements() ?? [];
    expect(items.map(({ attrs }) => attrs)).toContainEqual({ jid: service, name: 'HTTP File Upload' });
  });

  test('the service says what it is, and how large a file may be (XEP-0128)', async () => {
    const info = (await ask(`<query xmlns="${NS.discoInfo}"/>`)).getChild('query');
    expect(info?.getChild('identity')?.attrs).toMatchObject({ category: 'store', type: 'file' });
    expect(info?.getChildren('feature').map(({ attrs }) => attrs.var)).toContain(NS.upload);
    const fields = info
      ?.getChild('x', NS.dataForms)
      ?.getChildren('field')
      .map((field) => [field.attrs.var, field.getChildText('value')]);
    expect(fields).toEqual([
      ['FORM_TYPE', NS.upload],
      ['max-file-size', '1000'],
    ]);
  });

  test('without files in its configuration a server has no such service, and with them it needs a secret', async () => {
    expect(() => createCore({ ...worldConfig, files, secret: '' }, standardFeatures)).toThrow('`files` needs `secret`');
    const plain = new InProcess();
    await plain.account('juliet');
    const client = await plain.connect('juliet', 'balcony');
    expect((await ask(`<query xmlns="${NS.discoItems}"/>`, worldConfig.domain, client)).toString()).not.toContain(
      'upload',
    );
    await plain.dispose();
  });
});

describe('upload: a slot (§4)', () => {
  test('has an address that nobody can guess, and a token that says all there is to know of the file', async () => {
    const { url, id, token } = slotIn(
      await ask(request({ filename: 'rose.png', size: '23', 'content-type': 'image/png' })),
    );
    expect(url.href).toMatch(/^https:\/\/capulet\.example\/files\/[\da-z]{36}\/rose\.png$/);
    expect([dayOf(id), shownTypeOf(id)]).toEqual([Math.floor(world.now / dayMs), 'image/png']);
    expect(tokens.read(token)).toEqual({
      generation: expect.any(String),
      id,
      name: 'rose.png',
      size: 23,
      type: 'image/png',
      account,
      until: world.now + 300_000,
    });
  });

  test('is another one each time, also for the same file at the same time under the same id', async () => {
    const ids = [];
    for (let count = 0; count < 3; count += 1)
      ids.push(slotIn(await ask(request({ filename: 'rose.png', size: '23' }))).id);
    expect(new Set(ids).size).toBe(3);
  });

  test.each([
    ['one that is not ASCII (RFC 3986)', 'très cool.jpg', 'tr%C3%A8s%20cool.jpg'],
    ['one that would end an address in a text', "it's (a) *rose*!.jpg", 'it%27s%20%28a%29%20%2Arose%2A%21.jpg'],
    ['one that means something in an address', 'a?b#c%2f&amp;.jpg', 'a%3Fb%23c%252f%26.jpg'],
    ['a backslash, which is no slash', 'a\\..\\b', 'a%5C..%5Cb'],
    [
      'one that is longer than file systems take: it keeps its ending',
      `${'é'.repeat(200)}.jpeg`,
      `${'%C3%A9'.repeat(125)}.jpeg`,
    ],
  ])('keeps the name of the file: %s', async (_, filename, escaped) => {
    expect(slotIn(await ask(request({ filename, size: '1' }))).url.pathname.split('/')[3]).toBe(escaped);
  });

  test('has an address without TLS for a client that has none: both are on this machine', async () => {
    const stream = world.open({
      secure: false,
      startTls: false,
      tlsRequired: false,
      mechanisms: ['PLAIN'],
      channelBindings: [],
    });
    const plain = world.client(stream, 'juliet');
    const header =
      '<stream:stream xmlns="jabber:client" xmlns:stream="http://etherx.jabber.org/streams" '
      + `to="${worldConfig.domain}" version="1.0">`;
    for (const xml of [
      header,
      `<auth xmlns="${NS.sasl}" mechanism="PLAIN">${btoa('\0juliet\0secret')}</auth>`,
      header,
      `<iq id="b" type="set"><bind xmlns="${NS.bind}"/></iq>`,
    ]) {
      plain.send(xml);
      await plain.next();
    }
    expect(slotIn(await ask(request({ filename: 'a', size: '1' }), service, plain)).url.protocol).toBe('http:');
  });
});

describe('upload: what gets no slot (§6)', () => {
  const conditionOf = (answer: Element): string | undefined => answer.getChild('error')?.getChildElements()[0]?.name;

  test.each([
    ['a name that climbs', { filename: '../../etc/passwd', size: '1' }, 'bad-request'],
    ['a name that is the folder above', { filename: '..', size: '1' }, 'bad-request'],
    ['a name with a slash', { filename: 'a/b', size: '1' }, 'bad-request'],
    ['a name with a line feed', { filename: 'a&#10;b', size: '1' }, 'bad-request'],
    ['a name with a control character of Latin 1', { filename: 'a&#x85;b', size: '1' }, 'bad-request'],
    ['no name', { size: '1' }, 'bad-request'],
    ['no size', { filename: 'a' }, 'bad-request'],
    ['a negative size', { filename: 'a', size: '-1' }, 'bad-request'],
    ['a size that is no number', { filename: 'a', size: '1e3' }, 'bad-request'],
    ['a size beyond all numbers', { filename: 'a', size: '9'.repeat(400) }, 'bad-request'],
    ['a type that is a novel', { filename: 'a', size: '1', 'content-type': 'a'.repeat(300) }, 'bad-request'],
    ['too large a file', { filename: 'a', size: '1001' }, 'not-acceptable'],
  ])('%s', async (_, attrs, condition) => {
    expect(conditionOf(await ask(request(attrs)))).toBe(condition);
  });

  test('a file that is too large is answered with the largest size there may be', async () => {
    const error = (await ask(request({ filename: 'a', size: '1001' }))).getChild('error');
    expect(error?.attrs.type).toBe('modify');
    expect(error?.getChild('file-too-large', NS.upload)?.getChildText('max-file-size')).toBe('1000');
  });

  test('who has no space left is told when there will be some', async () => {
    const today = Math.floor(world.now / dayMs);
    const xml = withFile(
      withFile(null, 900, today - 1, world.now, { accountBytes: 1_500, time: 2 * dayMs }),
      500,
      today,
      world.now,
      { accountBytes: 1_500, time: 2 * dayMs },
    );
    await world.store.perform({ op: 'document.write', account, ...usageDocument, xml });
    expect((await ask(request({ filename: 'a', size: '100' }))).attrs.type).toBe('result');
    const error = (await ask(request({ filename: 'a', size: '101' }))).getChild('error');
    expect([error?.attrs.type, error?.getChildElements()[0]?.name]).toEqual(['wait', 'resource-constraint']);
    // The files of yesterday are kept for two days from its end on.
    const { stamp = '' } = error?.getChild('retry', NS.upload)?.attrs ?? {};
    expect(stamp).toBe(new Date((today + 2) * dayMs).toISOString());
    world.now = Date.parse(stamp);
    expect((await ask(request({ filename: 'a', size: '101' }))).attrs.type).toBe('result');
  });

  test('files for a profile, which would have to be kept for longer (§5.2)', async () => {
    expect(
      conditionOf(await ask(request({ filename: 'a', size: '1' }, `<profile xmlns="${NS.uploadPurpose}"/>`))),
    ).toBe('feature-not-implemented');
    expect(
      (await ask(request({ filename: 'a', size: '1' }, `<message xmlns="${NS.uploadPurpose}"/>`))).attrs.type,
    ).toBe('result');
  });

  test('somebody who has no account: the user of a component, or one who logs in without', async () => {
    const stranger = await world.connect('nobody', 'street');
    expect(conditionOf(await ask(request({ filename: 'a', size: '1' }), service, stranger))).toBe('forbidden');
  });

  test.each([
    ['a node', `<query xmlns="${NS.discoInfo}" node="a"/>`, service, 'item-not-found'],
    ['another request', '<query xmlns="jabber:iq:search"/>', service, 'service-unavailable'],
    ['somebody at the service', `<query xmlns="${NS.discoInfo}"/>`, `anybody@${service}`, 'service-unavailable'],
  ])('nothing is known of %s', async (_, payload, to, condition) => {
    expect(conditionOf(await ask(payload, to))).toBe(condition);
  });
});

describe('upload: tokens (§9.1)', () => {
  const slot = { id: tokens.nameFor('', 0, 'a'), name: 'ü', size: 1, type: '', account, until: 1 };
  const token = tokens.tokenFor(slot);

  test.each([
    ['one of another server', new SlotTokens('another secret').tokenFor(slot)],
    [
      'one that says something else',
      `${btoa(JSON.stringify([slot.id, 'a', 2, '', account, 1]))}.${token.split('.')[1]}`,
    ],
    ['one without its end', token.slice(0, -1)],
    ['one with more at its end', `${token}0`],
    ['none', ''],
    ['no base64', 'ü.ü'],
  ])('%s is none', (_, given) => {
    expect(tokens.read(given)).toBeUndefined();
    expect(tokens.read(token)).toEqual(slot);
  });

  test('what browsers would run is shown to them as bytes', () => {
    for (const type of ['text/html', 'image/svg+xml', 'application/xhtml+xml', 'text/xml', 'application/pdf', ''])
      expect(shownTypeOf(tokens.nameFor(type, 0, 'a'))).toBe('application/octet-stream');
    for (const type of ['image/jpeg', 'video/mp4', 'text/plain'])
      expect(shownTypeOf(tokens.nameFor(`${type.toUpperCase()}; charset=utf-8`, 0, 'a'))).toBe(type);
  });
});

test('upload: what an upload gives back counts no more, and what is too old neither', () => {
  const allowance = { accountBytes: 10, time: dayMs };
  const full = withFile(null, 10, 100, 100 * dayMs, allowance);
  expect(fitsFrom(full, 1, 100 * dayMs, allowance)).toBe(102 * dayMs);
  expect(fitsFrom(full, 1, 102 * dayMs, allowance)).toBe(102 * dayMs);
  expect(fitsFrom(withFile(full, -10, 100, 100 * dayMs, allowance), 10, 100 * dayMs, allowance)).toBe(100 * dayMs);
});

test.each(['gateway.localhost', 'tybalt@gateway.localhost/phone'])(
  'upload: a component gets a secure address as %s, within the size of a file',
  async (from) => {
    const [domain, secret] = ['gateway.localhost', 'open sesame'];
    await world.dispose();
    world = new InProcess({ config: { files, components: [{ domain, secret }] } });
    const gateway = new Component(world, domain, secret);
    for (const size of ['1000', '1001'])
      gateway.say(`<iq id="u" type="get" from="${from}" to="${service}">${request({ filename: 'a.png', size })}</iq>`);
    await world.settle();
    const { url, token } = slotIn(gateway.heard[0]!);
    expect([url.protocol, tokens.read(token)?.account]).toEqual(['https:', domain]);
    expect(String(gateway.heard[1])).toContain('<file-too-large');
  },
);
