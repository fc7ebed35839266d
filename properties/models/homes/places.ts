/** The limit of directed presence, for users of this server at any home. Spec: RFC 6121 §4.6, decision 0024. Not here:
 *  those who are elsewhere (../presence/places.ts). @module */
import { bareOf } from '../../../src/judges/presence.ts';
import type { Session } from '../../simulator/client/session.ts';
import type { Random } from '../../world/random.ts';
import { DOMAIN, GATEWAY, JULIET, NURSE, ROMEO } from '../cast.ts';
import type { Model } from '../model.ts';
import { Stage } from '../stage.ts';
import { presencesIn } from '../stanzas.ts';
import { SingleNode } from './single-node.ts';

const FRIAR = `friar@${GATEWAY}`;
/** Tybalt has no account. */
const ADDRESSES = [ROMEO, `${ROMEO}/phone`, `${ROMEO}/desk`, NURSE, `${NURSE}/phone`, `tybalt@${DOMAIN}/x`, FRIAR];

/** Her places are taken, and Romeo's home is slow to say that he has gone. Until it does, her presence for the friar
 *  may become one that must not be sent. */
async function tellLate(stage: Stage, node: SingleNode, limit: number, random: Random): Promise<void> {
  const { run, world } = stage;
  const [phone, desk] = [await stage.logIn(0), await stage.logIn(1)];
  for (let count = 0; count < limit; count += 1) await stage.send(phone, { to: `${ROMEO}/gone${count}` });
  stage.takeElsewhere();
  node.hang(node.shardOf(ROMEO), 0);
  await stage.send(phone, { to: FRIAR });
  const meanwhile = random.pick(['nothing', 'a block', 'a new session']);
  if (meanwhile === 'a block') await stage.block(desk, FRIAR, true);
  if (meanwhile === 'a new session') await stage.logIn(0);
  if (random.chance(0.3)) await stage.act('the next home hangs, too', () => node.open(world, node.shardOf(ROMEO), 1));
  await stage.act("romeo's home is replaced", () => node.open(world, node.shardOf(ROMEO)));
  stage.expect('elsewhere', meanwhile === 'nothing' ? [{ from: phone.jid, to: FRIAR, type: 'available' }] : []);
  const refusals = presencesIn(run.take(phone)).length;
  run.expect('she is refused', refusals, meanwhile === 'a block' ? 1 : 0);
}

export const placesOfUsers: Model = {
  number: 'T6',
  name: 'users who have gone give up their places of directed presence, at any home',
  statement:
    'Directed presence is refused exactly when all places are taken by those who have not gone. A full JID has gone '
    + 'when it has no session, and a bare JID when it was available and is not any more.',
  spec: ['RFC 6121 §4.6.1', 'RFC 6121 §4.6.3'],
  histories: 24,
  async play(run) {
    const [node, limit] = [
      run.random.chance(0.8) ? new SingleNode(run.random.pick([2, 3, 3])) : undefined,
      run.random.between(1, 3),
    ];
    const stage = await new Stage(run).start(
      { config: { 'accounts.directedLimit': limit } },
      { node, hasGateway: true },
    );
    const juliet = await stage.logIn(0);
    const [told, wereAvailable] = [new Set<string>(), new Set<string>()];
    const [sessions, available] = [new Map<number, Session>(), new Set<Session>()];
    const hasGone = (address: string): boolean =>
      address === bareOf(address)
        ? wereAvailable.has(address) && ![...available].some(({ account }) => account === address)
        : ![...sessions.values()].some(({ jid }) => jid === address);
    const isAtHerHome = (address: string): boolean => node?.shardOf(bareOf(address)) === node?.shardOf(JULIET);
    for (const random of run.steps(24)) {
      const [to, number] = [random.pick(ADDRESSES), random.pick([2, 3, 4])];
      const session = sessions.get(number);
      if (random.chance(0.5)) {
        await stage.send(juliet, { to });
        const hasPlace = (): boolean => told.has(to) || told.size < limit;
        // Other homes are asked only if her own has no place to give.
        for (const group of [[...told].filter(isAtHerHome), [...told]])
          if (!hasPlace()) for (const address of group.filter(hasGone)) told.delete(address);
        const refusal = { from: to, to: juliet.jid, type: 'error', condition: 'resource-constraint' };
        stage.expect(juliet, hasPlace() ? [] : [refusal]);
        if (hasPlace()) told.add(to);
      } else if (session === undefined) sessions.set(number, await stage.logIn(number));
      else if (available.delete(session) || random.chance(0.2)) {
        await stage.act(`${session.name} logs out`, () => session.stream.close());
        sessions.delete(number);
      } else {
        await stage.send(session, { type: 'available' });
        available.add(session);
        wereAvailable.add(session.account);
      }
      if (random.chance(0.15) && told.delete(to)) await stage.send(juliet, { to, type: 'unavailable' });
      run.expect('addresses kept', stage.census.directed, told.size);
    }
    // With two shards, the friar's component is connected at Romeo's home.
    if (node?.shards === 3) for (const random of run.steps(1)) await tellLate(stage, node, limit, random);
  },
};
