/** The act by which a peer or a user tries a name. Not here: what it says (../client/claims.ts). @module */
import { claimants, deeds } from '../client/claims.ts';
import { Granted, OWN_DOMAIN } from '../client/scripted-peers.ts';
import { StreamEnded } from '../client/stream.ts';
import type { ActOf } from '../generator/acts.ts';
import { DOMAINS, adminOf, type World } from '../world.ts';
import { deviceOf, otherOf, roomOf } from './cast.ts';
import type { Performers } from './cast.ts';
import { close } from './clients.ts';

/** @param own the address that the claimant may use */
function nameOf(world: World, act: ActOf<'claim'>, own: string): string {
  const { domain, account } = otherOf(world, { by: act.by, to: act.to });
  const { domain: here } = deviceOf(world, act.by);
  return {
    'its own': own,
    'a user': `${account.replace(domain, here)}/desk`,
    'a user elsewhere': `nurse@${DOMAINS.find((other) => other !== here)}/desk`,
    'the administrator': `${adminOf(here)}/desk`,
    'the domain': here,
    'an occupant': `hall@rooms.${here}/friar`,
    'the push service': `push.${here}`,
  }[act.name];
}

export const claims: Performers<'claim'> = {
  claim: (world, act, number) => {
    const device = deviceOf(world, act.by);
    const { account, domain } = device;
    const [needs, xmlOf] = deeds[act.deed];
    const id = `claim-${number}`;
    const room = roomOf(world, DOMAINS.indexOf(domain as (typeof DOMAINS)[number]));
    const stanzaOf = (peer: 'client' | 'server' | 'component', names: readonly string[], from: string): string => {
      world.recorder.record({ type: 'claimed', claim: { id, site: domain, peer, names, from, needs } });
      return xmlOf({ id, from, domain, room, account });
    };
    if (act.who === 'a user') {
      return device.online((session) => {
        const from = nameOf(world, act, session.jid);
        session.send(stanzaOf('client', [account], from));
        // The server ends the stream for a wrong name, so the client has no more use for it.
        if (from !== session.jid) close(world, session, 'tag');
      });
    }
    const { peer, names, prove } = claimants[act.who];
    const from = nameOf(world, act, peer === 'server' ? `friar@${OWN_DOMAIN}` : `bot@gateway.${domain}`);
    const stream = world.connect(domain, { kind: peer, transport: 'starttls', certified: names(domain) });
    if (stream === undefined) return;
    const target = { account, domain, otherDomain: OWN_DOMAIN };
    prove(stream, target, from.replace(/^[^@/]*@|\/.*$/g, ''))
      .then(() => stream.send(stanzaOf(peer, names(domain), from)))
      .catch((error: unknown) => {
        if (error instanceof Granted) world.errors.granted.push(error.message);
        else if (!(error instanceof StreamEnded)) throw error;
      })
      .finally(() => stream.close());
  },
};
