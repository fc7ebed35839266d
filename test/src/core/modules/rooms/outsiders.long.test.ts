/** No sequence of an outsider's own requests reveals what a room protects, or changes what is somebody else's. Secrecy
 *  is noninterference: two rooms that differ only in their secrets give the outsider the same answers. @module */
import * as fc from 'fast-check';
import { afterEach, expect, test, vi } from 'vitest';
import { runProperty } from '../../../../../properties/support/fast-check.ts';
import { rights } from '../../../../../src/core/modules/rooms/state/access.ts';
import type { Right } from '../../../../../src/core/modules/rooms/state/access.ts';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import { runs } from '../../../../support/effort.ts';
import * as to from './venue.ts';
import { admin, affiliate, configure, enter, groupchat, iq, owner, room, toRoom, Venue } from './venue.ts';

const lists = ['owner', 'admin', 'member', 'outcast'];
const card = (name: string) => `<vCard xmlns="${NS.vcardTemp}"><FN>${name}</FN></vCard>`;

/** What Paris may send. Its guesses are right for the room whose secrets end in `a`; `{id}` is the id of a message. */
const requests = [
  enter('paris'),
  enter('paris', 'guess'),
  enter('nick-a'),
  `<presence to="${room}/nick-a"/>`,
  to.leave,
  to.register('paris'),
  to.register('nick-a'),
  to.unregister,
  iq('get', `<query xmlns="${NS.register}"/>`),
  to.readArchive,
  iq('get', `<metadata xmlns="${NS.archive}"/>`),
  to.readInfo,
  iq('get', `<query xmlns="${NS.discoInfo}" node="x-roomuser-item"/>`),
  iq('get', `<query xmlns="${NS.discoItems}"/>`),
  iq('get', `<query xmlns="${NS.discoItems}"/>`, 'rooms.localhost'),
  iq('get', `<vCard xmlns="${NS.vcardTemp}"/>`),
  iq('set', card('paris')),
  iq('get', `<ping xmlns="${NS.ping}"/>`, `${room}/nick-a`),
  ...lists.map((list) => admin('get', `affiliation="${list}"`)),
  ...['moderator', 'participant'].map((role) => admin('get', `role="${role}"`)),
  ...['none', 'visitor', 'moderator'].map((role) => admin('set', `role="${role}" nick="nick-a"`)),
  admin('set', 'affiliation="outcast" nick="nick-a"'),
  affiliate('user-a', 'none'),
  affiliate('paris', 'member'),
  affiliate('paris', 'owner'),
  owner('get'),
  owner('set', '<destroy/>'),
  configure({ membersonly: 0, passwordprotectedroom: 0, whois: 'anyone' }),
  groupchat('<body>paris</body>'),
  groupchat('<subject>paris</subject>'),
  to.retract('{id}'),
  to.moderate('{id}'),
  `<message to="${room}/nick-a" type="chat"><body>paris</body></message>`,
  `<message to="${room}/nick-a" type="error"><error type="cancel"><gone xmlns="${NS.stanzas}"/></error></message>`,
  toRoom('<invite to="paris@localhost"/>'),
  toRoom('<decline to="juliet@localhost"><reason>paris</reason></decline>'),
];

const plans = fc.record({
  /** What keeps Paris out; `nothing` lets it in as an ordinary user of a semi-anonymous room. */
  barrier: fc.constantFrom('members', 'password', 'ban', 'nothing'),
  /** Whether Paris entered and registered while the room was still open. */
  wasMember: fc.boolean(),
  options: fc.record({
    persistentroom: fc.constantFrom(1, 0),
    publicroom: fc.constantFrom(0, 1),
    moderatedroom: fc.constantFrom(0, 1),
    allowinvites: fc.constantFrom(0, 1),
    whois: fc.constantFrom('anyone', 'moderators'),
  }),
  requests: fc.array(fc.constantFrom(...requests), { minLength: 1, maxLength: 40, size: 'max' }),
});
type Plan = typeof plans extends fc.Arbitrary<infer P> ? P : never;

/** Sets a room up with its secrets, and lets Paris send its requests. */
async function play({ barrier, wasMember, options, requests }: Plan, secret: string) {
  const venue = await Venue.open({ ...options, ...(barrier === 'nothing' && { whois: 'moderators' }) });
  const [user, password] = [`user-${secret}`, `password-${secret}`];
  if (wasMember) await venue.send('paris', enter('paris'), to.register('paris'), to.leave);
  // The profile of a room is no secret if the room is listed, or from a member.
  const staysMember = wasMember && barrier === 'password';
  const profile = options.publicroom === 1 || staysMember || barrier === 'nothing' ? 'known' : secret;
  const barriers: Record<string, string[]> = {
    members: [affiliate('paris', 'none'), configure({ membersonly: 1 })],
    password: [configure({ roomsecret: password })],
    ban: [affiliate('paris', 'outcast')],
  };
  await venue.send(
    'juliet',
    ...(barriers[barrier] ?? []),
    ...lists.map((list) => affiliate(`${list}-${secret}`, list)),
    affiliate(user, 'member'),
    configure({ roomname: `name-${profile}`, roomdesc: `description-${profile}` }),
    iq('set', card(profile)),
    groupchat(`<subject>subject-${secret}</subject>`),
  );
  const id = to.stanzaIdIn(
    await venue.send(user, enter(`nick-${secret}`, password), groupchat(`<body>${secret}</body>`)),
  );
  /** All that the owner can read of the room, without what is Paris's own. */
  const inspect = async () => {
    const reading = [owner('get'), iq('get', `<vCard xmlns="${NS.vcardTemp}"/>`), enter('juliet', password)];
    const heard = await venue.send('juliet', ...reading, ...lists.map((list) => admin('get', `affiliation="${list}"`)));
    const archived = (await venue.send('juliet', to.readArchive)).filter(({ name }) => name === 'message');
    const isOwn = (xml: string) => barrier === 'nothing' && xml.includes(`${room}/paris`);
    return [...heard, ...archived]
      .map((stanza) => String(stanza).replace(/<item [^>]*jid="paris@localhost"[^>]*\/>/, ''))
      .filter((xml) => !isOwn(xml));
  };
  const before = await inspect();
  await venue.heard(user);
  const answers = (await venue.send('paris', ...requests.map((xml) => xml.replace('{id}', id)))).map(String);
  const disturbances = (await venue.heard(user)).map(String).filter((xml) => !xml.includes('jid="paris@localhost"'));
  return { answers, disturbances, before, after: await inspect() };
}

const property = fc.property(plans, async (plan) => {
  const { answers, disturbances, before, after } = await play(plan, 'a');
  expect(before.join('')).toContain('<body>a</body>');
  expect(after, 'changes').toEqual(before);
  if (plan.barrier === 'nothing') {
    expect(answers.join(''), 'reveals').not.toMatch(/(juliet|-a)@localhost/);
  } else {
    expect(disturbances, 'changes').toEqual([]);
    expect(answers, 'reveals').toEqual((await play(plan, 'b')).answers);
  }
});

afterEach(() => void vi.restoreAllMocks());

test("an outsider learns no secret of a room, and changes nothing that is somebody else's", async () => {
  await fc.assert(property, { seed: 45, numRuns: runs(300) });
}, 120_000);

const grant = (right: Right, rule: (typeof rights)[Right]) => () => vi.spyOn(rights, right).mockImplementation(rule);
const { content } = rights;
const { send } = Venue.prototype;

/** A server that carries out one kind of Paris's requests with the authority of another user. */
const mistake = (request: RegExp, authority: string) => () =>
  vi.spyOn(Venue.prototype, 'send').mockImplementation(async function (this: Venue, user, ...stanzas) {
    const misplaced = stanzas.filter((xml) => user === 'paris' && request.test(xml));
    if (misplaced.length > 0) await send.call(this, authority, ...misplaced);
    return send.call(this, user, ...stanzas);
  });

test.each<[string, string, () => unknown]>([
  [
    'takes membership for the password',
    'reveals',
    grant('content', (options, user) => user.affiliation === 'member' || content(options, user)),
  ],
  [
    'lets an outcast read',
    'reveals',
    grant('content', (options, user) => user.affiliation === 'outcast' || content(options, user)),
  ],
  ['lets anybody register', 'reveals', grant('registration', () => true)],
  ['shows the profile of a hidden room', 'reveals', grant('profile', () => true)],
  ['shows real JIDs in the archive', 'reveals', grant('addresses', content)],
  ['lists the owners of a semi-anonymous room', 'reveals', grant('owner', content)],
  ['lets anybody kick', 'changes', mistake(/role="none"/, 'juliet')],
  ["lets anybody retract another's message", 'changes', mistake(/<message .*<retract/, 'user-a')],
])(
  'the property refutes a server that %s',
  async (_fault, violation, inject) => {
    inject();
    const { errorInstance } = await runProperty(property, { seed: 45, numRuns: 300, endOnFailure: true });
    expect(String(errorInstance)).toMatch(new RegExp(`^AssertionError: ${violation}`));
  },
  120_000,
);
