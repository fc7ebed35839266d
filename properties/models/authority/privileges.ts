/** A gateway acts for a user, under any grant, while her clients come and go. @module */
import type { Privileges } from '../../../src/core/config/config.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { COMPONENT_SECRET } from '../../simulator/client/scripted-peers.ts';
import type { Session } from '../../simulator/client/session.ts';
import { DOMAIN, GATEWAY, JULIET, ROMEO } from '../cast.ts';
import type { Model } from '../model.ts';
import { Stage } from '../stage.ts';
import { conditionOf } from '../stanzas.ts';

const accesses = ['none', 'get', 'set', 'both'] as const;

function messageXml(id: string, sender: string, account: string): string {
  const message = `<message xmlns="${NS.client}" from="${account}" to="${ROMEO}" type="chat" id="${id}"><body>x</body>`;
  const forwarded = `<forwarded xmlns="${NS.forward}">${message}</message></forwarded>`;
  const privilege = `<privilege xmlns="${NS.privilege}">${forwarded}</privilege>`;
  return `<message from="${sender}" to="${DOMAIN}" id="${id}">${privilege}</message>`;
}

/** Reads or writes the user's roster or her vCard; what is written has the `id` in it. */
function requestXml(id: string, sender: string, account: string, what: 'roster' | 'iq', type: 'get' | 'set'): string {
  const roster = `<query xmlns="${NS.roster}">${type === 'set' ? `<item jid="${id}@${GATEWAY}"/>` : ''}</query>`;
  const card = `<vCard xmlns="${NS.vcardTemp}">${type === 'set' ? `<FN>${id}@</FN>` : ''}</vCard>`;
  const inner = `<iq xmlns="${NS.client}" type="${type}" id="inner">${card}</iq>`;
  const payload = what === 'roster' ? roster : `<privileged_iq xmlns="${NS.privilege}">${inner}</privileged_iq>`;
  return `<iq type="${type}" id="${id}" from="${sender}" to="${account}">${payload}</iq>`;
}

export const privilegesAsGranted: Model = {
  number: 'T18',
  name: 'a component does what it was granted, and nothing else',
  statement:
    'A component reads, changes or sends in the name of an account exactly if its grant covers that, it asks from its '
    + 'domain, and the account exists and has not blocked it. Its messages arrive in order, whatever the '
    + 'recipient’s presence, and across restarts.',
  spec: ['XEP-0356 §4.3', 'XEP-0356 §5.1', 'XEP-0356 §6.3'],
  histories: 12,
  async play(run) {
    const granted = { roster: run.random.pick(accesses), iq: run.random.pick(accesses) };
    const message = run.random.pick(['none', 'outgoing', 'outgoing'] as const);
    const privileges: Privileges = { roster: granted.roster, message, iq: { [NS.vcardTemp]: granted.iq } };
    run.say(`the grant is ${JSON.stringify(privileges)}`);
    const components = [
      { domain: GATEWAY, secret: COMPONENT_SECRET, privileges },
      { domain: `push.${DOMAIN}`, secret: COMPONENT_SECRET },
    ];
    const stage = await new Stage(run).start({ config: { components } }, { hasGateway: true });
    const [desk, phone] = [stage.device(`${JULIET}/desk`), stage.device(`${ROMEO}/phone`)];
    const kept = { roster: [] as string[], iq: [] as string[] };
    const [sent, read] = [[] as string[], [] as string[]];
    let romeo: Session | undefined;
    let isBlocked = false;
    async function arrive(): Promise<Session> {
      const session = await stage.logIn(phone);
      // Without presence, stored messages come after a wait (DESIGN D17).
      await run.rest(3_000);
      return session;
    }
    const collect = (): void => {
      // A message that only a session without presence has had comes again for the first available one (DESIGN D10).
      const ids = stage.stanzas(romeo, 'message').map(({ attrs }) => attrs.id ?? '');
      run.expect('Romeo reads', ids, [...new Set(ids)]);
      read.push(...ids.filter((id) => !read.includes(id)));
      if (romeo !== undefined) run.expect('Romeo has read', read, sent);
    };
    for (const random of run.steps(14)) {
      const act = random.pick(['message', 'message', 'roster', 'roster', 'iq', 'iq', 'other'] as const);
      if (act === 'other') {
        const event = random.pick(['block', 'romeo', 'romeo', 'restart']);
        if (event === 'block') await stage.block(await stage.online(desk), GATEWAY, (isBlocked = !isBlocked));
        else if (romeo === undefined && event === 'romeo') romeo = await arrive();
        else if (event === 'romeo' && random.chance(0.5))
          stage.broadcast(romeo as Session, random.chance(0.5) ? 0 : undefined);
        else {
          for (const { session } of [desk, phone]) await stage.leave(session);
          romeo = undefined;
          if (event === 'restart') await stage.restartSite(random.pick(['SIGTERM', 'SIGKILL'] as const));
          await stage.connectGateway();
        }
        await run.rest();
        collect();
        continue;
      }
      const id = `p${stage.world.nextNumber()}`;
      const sender = random.chance(0.85) ? GATEWAY : `friar@${GATEWAY}`;
      const account = random.chance(0.85) ? JULIET : `nobody@${DOMAIN}`;
      const type = random.pick(['get', 'set'] as const);
      const isCovered = act === 'message' ? message === 'outgoing' : [type, 'both'].includes(granted[act]);
      const isAllowed = isCovered && sender === GATEWAY && account === JULIET && !isBlocked;
      stage.takeElsewhere();
      const xml = act === 'message' ? messageXml(id, sender, account) : requestXml(id, sender, account, act, type);
      await stage.send('elsewhere', xml);
      const answer = stage.takeElsewhere().find((each) => typeof each !== 'string' && each.attrs.id === id);
      const isDone = typeof answer === 'object' ? conditionOf(answer) === undefined : act === 'message';
      run.expect('it is done', isDone, isAllowed);
      if (isAllowed && act === 'message') sent.push(id);
      else if (isAllowed && act !== 'message' && type === 'set') kept[act] = act === 'iq' ? [id] : [...kept[act], id];
      else if (isAllowed && act !== 'message')
        run.expect(
          'it reads',
          String(answer)
            .match(/p\d+(?=@)/g)
            ?.sort() ?? [],
          kept[act].toSorted(),
        );
      collect();
    }
    romeo ??= await arrive();
    collect();
  },
};
