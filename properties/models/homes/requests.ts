/** One home by itself, and the requests that other homes send it. Spec: RFC 6120 §10.1, docs/explanation/cluster.md,
 *  src/core/kernel/shard-request.ts. @module */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { ShardRequest } from '../../../src/core/kernel/shard-request.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { pack } from '../../../src/core/xml/packed.ts';
import { EPOCH } from '../../simulator/environment/server.ts';
import { serverOf } from '../../simulator/perform/cast.ts';
import type { Random } from '../../random/world/random.ts';
import { JULIET, NURSE, ROMEO } from '../cast.ts';
import type { Model } from '../model.ts';
import type { ModelRun } from '../run.ts';
import { Home, TYBALT } from './home.ts';
import { logIn } from './logins.ts';

/** A request, and what is to come of it. */
interface Asked {
  readonly request: ShardRequest;
  /** The accounts in whose order it has a place. */
  readonly accounts: readonly BareJid[];
  /** Undefined where it fails. */
  readonly reply: unknown;
  /** Whether each of the accounts gets the message. */
  readonly isStored?: true;
  /** Whether it may overlap with its like. */
  readonly overlaps?: true;
  readonly isReported?: true;
}

const messageOf = (id: number, to: string, more = ''): string =>
  `<message from="${JULIET}/phone" to="${to}" type="chat" id="${id}"><body>x</body>${more}</message>`;

function askedOf(random: Random, id: number, { failing }: Home): Asked {
  const to = random.pick([ROMEO, ROMEO, NURSE]);
  const address = random.pick([to, `${to}/phone`]);
  const route = { type: 'stanza.route', to: address, stanza: pack(parse(messageOf(id, address))) } as const;
  const stored = { accounts: [to], reply: null, isStored: true } as const;
  const recipients = [`${ROMEO}/phone`, NURSE, `${ROMEO}/desk`];
  return random.weighted<Asked>([
    [10, { ...stored, request: route, overlaps: true }],
    [2, { ...stored, request: { ...route, doubtedSince: EPOCH } }],
    [2, { ...stored, request: { type: 'stanza.copy', stanza: route.stanza, recipients }, accounts: [ROMEO, NURSE] }],
    [1, { request: { type: 'stanza.copy', stanza: route.stanza, recipients: [] }, accounts: [], reply: null }],
    [2, { request: { type: 'account.exists', to }, accounts: [to], reply: true }],
    [1, { request: { type: 'account.exists', to: TYBALT }, accounts: [TYBALT], reply: failing ? undefined : false }],
    [1, { request: { ...route, to: JULIET }, accounts: [JULIET], reply: undefined, isReported: true }],
  ]);
}

/** Sends some requests while the store stalls for one account.
 *  @returns the requests by their ids */
async function burst(run: ModelRun, home: Home, random: Random, limit: number): Promise<ReadonlyMap<number, Asked>> {
  const ids = Array.from({ length: random.between(2, 8) }, (_, index) => 10 * run.stepCount + index);
  const all = new Map(ids.map((id) => [id, askedOf(random, id, home)]));
  const stalled = (home.stalled = random.pick([ROMEO, ROMEO, ROMEO, NURSE, NURSE, TYBALT]));
  const idsFor = (account: BareJid): number[] => ids.filter((id) => all.get(id)?.accounts.includes(account));
  const answered = (): number[] => home.answers.map(([id]) => id).sort((a, b) => a - b);
  run.say(`the store stalls for ${stalled}`);
  for (const [id, { request, accounts }] of all) {
    run.say(`${id}: ${request.type} for ${accounts.join(', ')}${'doubtedSince' in request ? ', in doubt' : ''}`);
    home.feed({ type: 'errand.arrived', id, errand: request });
  }
  await nextTurn();
  run.expect(
    'answered meanwhile',
    answered(),
    ids.filter((id) => !idsFor(stalled).includes(id)),
  );
  const others = idsFor(stalled).map((id) => all.get(id)?.overlaps !== true);
  const overlapping = Math.min(limit, [...others, true].indexOf(true));
  const appends = home.waiting.filter(({ 1: { op } }) => op.endsWith('.append')).length;
  if (overlapping > 0) run.expect('messages that wait for the store', appends, overlapping);
  if (stalled !== NURSE && random.chance(0.1)) await logIn(run, home, random);
  await home.release();
  const replies = home.answers.splice(0).sort(([a], [b]) => a - b);
  run.expect(
    'the answers',
    replies,
    [...all].map(([id, { reply }]) => [id, reply] as const),
  );
  run.expect('errors in the log', home.reports, [...all.values()].filter(({ isReported }) => isReported).length);
  home.reports = 0;
  return all;
}

/** A socket of a former home gives stanzas back. Only live messages have no other copy.
 *  @returns the ids of these */
async function giveBack(run: ModelRun, home: Home, random: Random): Promise<number[]> {
  const kinds = {
    live: (id: number) => messageOf(id, ROMEO),
    stored: (id: number) =>
      messageOf(id, ROMEO, `<delay xmlns="${NS.delay}" from="verona.test">Offline Storage</delay>`),
    copy: (id: number) =>
      `<message from="${ROMEO}" type="chat" id="${id}"><sent xmlns="${NS.carbons}">`
      + `<forwarded xmlns="${NS.forward}">${messageOf(id, JULIET)}</forwarded></sent></message>`,
    request: (id: number) => `<iq from="${JULIET}/phone" to="${ROMEO}" type="set" id="${id}"><body>x</body></iq>`,
  };
  const names = Object.keys(kinds) as (keyof typeof kinds)[];
  const picked = Array.from(
    { length: random.between(0, 6) },
    (_, index) => [10 * run.stepCount + index, random.pick(names)] as const,
  );
  run.say(`a socket gives back ${picked.join(' ')}`);
  await ask(
    run,
    home,
    { type: 'messages.unsent', account: ROMEO, stanzas: picked.map(([id, kind]) => kinds[kind](id)) },
    null,
  );
  return picked.flatMap(([id, kind]) => (kind === 'live' ? id : []));
}

async function ask(run: ModelRun, home: Home, request: ShardRequest, reply: unknown): Promise<void> {
  home.feed({ type: 'errand.arrived', id: 0, errand: request });
  await nextTurn();
  run.expect(`the answers to ${request.type}`, home.answers.splice(0), [[0, reply]]);
}

/** A removal that is in doubt has succeeded if the account is gone. */
async function removeTwice(run: ModelRun, home: Home): Promise<void> {
  for (const isThere of [true, false]) {
    const doubt = run.random.chance(0.5) && { doubtedSince: EPOCH };
    run.say(`the removal of romeo${doubt ? ', in doubt' : ''}`);
    await ask(run, home, { type: 'account.remove', account: ROMEO, ...doubt }, isThere || doubt !== false);
    await ask(run, home, { type: 'account.exists', to: ROMEO }, false);
  }
}

export const requestsInOrder: Model = {
  number: 'T11',
  name: 'a home answers each request once, in the order of its account',
  statement:
    'A home answers each request of another home once, also one that fails or that it does not know. It carries out '
    + 'those for one account in order, up to `accounts.backlogLimit` messages at a time, and no account waits for '
    + 'another. It admits a stream only for an account that its client may have, and never sees the credentials.',
  spec: ['RFC 6120 §10.1', 'RFC 6120 §6.4.6'],
  histories: 40,
  async play(run) {
    const limit = run.random.between(1, 4);
    // The world only lends its store, with the accounts.
    const { disk } = serverOf(await run.start(), 0);
    const home = new Home(disk.direct, limit);
    if (run.random.chance(0.7)) home.failing = TYBALT;
    const stored = new Map<BareJid, number[]>([ROMEO, NURSE].map((account) => [account, []]));
    run.say(`accounts.backlogLimit is ${limit}; the store fails for ${home.failing ?? 'nobody'}`);
    for (const random of run.steps(5)) {
      if (random.chance(0.2)) stored.get(ROMEO)?.push(...(await giveBack(run, home, random)));
      else
        for (const [id, { accounts, isStored }] of await burst(run, home, random, limit))
          for (const account of isStored ? accounts : []) stored.get(account)?.push(id);
      for (const [account, ids] of stored) {
        const { messages } = await home.store.perform({ op: 'offline.read', account, after: 0, maxBytes: 1_000_000 });
        run.expect(`stored for ${account}`, [...new Set(messages.map(({ xml }) => Number(parse(xml).attrs.id)))], ids);
      }
    }
    for (const random of run.steps(2)) await logIn(run, home, random);
    await removeTwice(run, home);
  },
};
