/** The answer to a request to bind. Spec: RFC 6120 §7.6, §7.7, §8.2.3, XEP-0386 §3. Not here: other sessions
 *  (places.ts). @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import { contents } from '../../simulator/client/stanzas.ts';
import type { Random } from '../../random/world/random.ts';
import { JULIET, ROMEO } from '../cast.ts';
import type { Model } from '../model.ts';
import { bind2Xml, bindXml, enableXml } from './connection.ts';
import type { Connection } from './connection.ts';
import { Scene } from './scene.ts';

/** Longer than a resourcepart may be (RFC 7622 §3.4). */
const TOO_LONG = 'x'.repeat(1_024);
const CHOSEN = String.raw`[\w-]{16}`;

const badRequests = {
  'no id': [bindXml('phone').replace(' id="bind"', ''), 'refused bad-request'],
  'an empty id': [bindXml('phone').replace('id="bind"', 'id=""'), 'refused bad-request'],
  'two children': [bindXml('phone').replace('</iq>', '<more/></iq>'), 'refused bad-request bind'],
  'a name that is too long': [bindXml(TOO_LONG), 'refused bad-request bind'],
} as const;

/** What a client can ask of stream management, and the answer with its time for resumption. */
const enablings = [
  ['', 'enabled'],
  ['resume="true" max="0"', 'enabled'],
  ['resume="1"', 'enabled 600'],
] as const;

/** A refusal leaves the stream as it was: the request that waits behind it is granted. */
async function bindAfterLogin(scene: Scene, random: Random): Promise<Connection> {
  const name = random.pick(['', 'phone']);
  const [flaw, [xml, refusal]] = random.chance(0.7)
    ? random.pick(Object.entries(badRequests))
    : ['a store that fails', [bindXml('desk'), 'refused internal-server-error bind']];
  const client = scene.connect(`binds with ${flaw}, and then as "${name}"`).logIn();
  await scene.step();
  if (!(flaw in badRequests)) scene.faults.fail('account.read', { account: JULIET });
  client.stream.send(xml + bindXml(name));
  client.due.push(refusal, 'bound');
  await scene.step();
  scene.run.check(!RegExp(`^${name || CHOSEN}$`).test(client.resourcepart) && `it is named ${client.resourcepart}`);
  return client;
}

/** A client is gone before the store has answered for its binding, or has failed. It must leave nothing behind. */
async function abandonBinding(scene: Scene, random: Random): Promise<void> {
  const client = scene.connect('binds, and loses its connection while the store is asked').logIn();
  await scene.step();
  scene.faults.hold('account.read', { account: JULIET });
  client.stream.send(bindXml('phone'));
  await scene.step();
  client.stream.cut('reset');
  await scene.step();
  scene.faults.release(random.pick(['perform', 'fail']));
  await scene.step();
  scene.run.expect('accounts in memory', scene.census.accounts, 1);
}

/** @param archived the ids of the archive's messages; undefined without an archive */
async function bindWithLogin(
  scene: Scene,
  random: Random,
  romeo: Connection,
  archived?: string[],
): Promise<Connection> {
  const { run, faults } = scene;
  const tag = random.pick(['', 'phone', TOO_LONG]);
  const [hasAcks, isInactive, isFailing] = [random.chance(0.5), random.chance(0.5), random.chance(0.25)];
  const hasCarbons = random.chance(0.5);
  const [attributes, enabled] = random.pick(enablings);
  const features =
    (hasAcks ? enableXml(attributes) : '')
    + (isInactive ? `<inactive xmlns="${NS.clientState}"/>` : '')
    + (hasCarbons ? `<enable xmlns="${NS.carbons}"/>` : '');
  const deed = `binds "${tag.slice(0, 5)}" with its login${isFailing ? ' while the store fails' : ''}: ${features}`;
  const client = scene.connect(deed).logInWith(bind2Xml(tag, features), random.pick([1, 2]));
  if (isFailing) faults.fail('archive.read', { skip: random.below(2) });
  client.due.push('bound', ...(hasAcks ? [enabled] : []));
  await scene.step();
  faults.heal();
  const isNamed = RegExp(`^${tag === 'phone' ? 'phone/' : ''}${CHOSEN}$`).test(client.resourcepart);
  run.check(!isNamed && `it is named ${client.resourcepart}`);
  const metadata = client.elements[0]?.getChild('bound')?.getChild('metadata', NS.archive);
  const ends = archived && [...archived.slice(0, 1), ...archived.slice(-1)];
  run.expect(
    'the ends of the archive',
    metadata?.getChildElements().map(({ attrs }) => attrs.id),
    isFailing ? undefined : ends,
  );

  run.say('romeo sends it presence, which can wait, and then a message');
  const to = `${JULIET}/${client.resourcepart}`;
  romeo.stream.send(`<presence to="${to}"/>`);
  if (!isInactive) client.due.push('available desk');
  await scene.step(/^asked/);
  romeo.stream.send(`<message to="${to}" type="chat" id="m"><body>x</body></message>`);
  client.due.push(...(isInactive ? ['available desk'] : []), 'message m');
  await scene.step(/^asked/);
  archived?.push(client.elements.find(({ name }) => name === 'message')?.getChild('stanza-id')?.attrs.id ?? '');

  const message = `<message to="${ROMEO}/desk" type="chat" id="m">${contents['no-store'].xml}</message>`;
  const sibling = scene.connect('binds, writes to romeo, and leaves').logIn(`${bindXml()}${message}</stream:stream>`);
  sibling.due.push('bound', 'closing tag');
  romeo.due.push('message m');
  if (hasCarbons) client.due.push('message');
  await scene.step(/^asked/);
  if (hasAcks) client.acknowledge();
  return client;
}

export const answerToBinding: Model = {
  number: 'T13',
  name: 'a binding is answered with its name, its features and the ends of the archive',
  statement:
    'A bad request, or a store that fails, refuses one binding and not the next. A login that binds has its tag in its '
    + 'name if that is possible, has the features that it asks for, and learns the first and the last message of the '
    + 'archive, if that can be read.',
  spec: ['RFC 6120 §7.7', 'XEP-0386 §3'],
  histories: 20,
  async play(run) {
    const archived = run.random.chance(0.8) ? [] : undefined;
    const scene = await new Scene(run).start({ config: archived ? {} : { 'archive.accounts': false } });
    const romeo = scene.connect('binds', ROMEO).logIn(bindXml('desk'));
    romeo.due.push('bound');
    await scene.step();
    for (const random of run.steps(4)) {
      if (run.interrupts) await abandonBinding(scene, random);
      const isInline = random.chance(0.6);
      const client = await (isInline ? bindWithLogin(scene, random, romeo, archived) : bindAfterLogin(scene, random));
      client.stream.close();
      client.due.push('closing tag');
      await scene.step(/^(a |asked)/);
      run.expect('accounts in memory', scene.census.accounts, 1);
    }
    await run.rest();
  },
};
