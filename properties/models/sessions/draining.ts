/** How long a closing stream waits for a room that is slow to answer. Spec: RFC 6120 §4.4, XEP-0045 §7.14, decision
 *  0021, `drainTimeoutMs` and `accounts.drainingLimit` in docs/reference/config.md. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { DOMAIN, JULIET, ROMEO } from '../cast.ts';
import type { Model } from '../model.ts';
import { joinXml } from '../stanzas.ts';
import { bindXml, enableXml, endedBy } from './connection.ts';
import type { Connection } from './connection.ts';
import { Scene } from './scene.ts';

const DRAIN_MS = 5_000;
const ROOM = `hall@gateway.${DOMAIN}`;

interface Occupant {
  readonly connection: Connection;
  readonly account: string;
  /** Its resourcepart and its nickname. */
  readonly name: string;
  /** Once its stream has begun to end: until when it waits, and what it reads behind the room's goodbye. */
  drain?: { readonly until: number; readonly words: readonly string[] };
}

const selfPresence = ({ account, name }: Occupant, attributes = ''): string =>
  `<presence from="${ROOM}/${name}" to="${account}/${name}" ${attributes}>`
  + `<x xmlns="${NS.mucUser}"><status code="110"/></x></presence>`;

export const drainsInTime: Model = {
  number: 'T2',
  name: 'a closing stream waits for its room until it must give way',
  statement:
    "A stream that ends waits for its room's goodbye. The server says it in the room's name, once, when the time is "
    + 'over, when the stream is the oldest of too many that wait, when its full JID is bound anew, and when its '
    + 'account is removed.',
  spec: ['RFC 6120 §4.4', 'XEP-0045 §7.14'],
  histories: 30,
  async play(run) {
    const limit = run.random.between(1, 2);
    const scene = await new Scene(run).start({ config: { 'accounts.drainingLimit': limit } }, { hasGateway: true });
    const { driver } = scene.site.server;
    /** Those that drain are in the order in which they have begun to. */
    let occupants: Occupant[] = [];
    const accounts = [JULIET, JULIET, ROMEO, ROMEO, ROMEO].slice(0, run.vary('occupants', 5, 1, 2, 3));
    for (const [index, account] of accounts.entries()) {
      const [name, hasAcks] = [`device${index}`, run.random.chance(0.4)];
      const connection = scene.connect(`binds ${name}${hasAcks ? ' with acknowledgements' : ''}, and enters`, account);
      connection.logIn(bindXml(name) + (hasAcks ? enableXml() : '') + joinXml(`${ROOM}/${name}`));
      occupants.push({ connection, account, name });
    }
    await scene.pass();
    for (const occupant of occupants) scene.gateway?.send(selfPresence(occupant));
    await scene.step(/./);

    const close = (occupant: Occupant, id = ''): void => {
      occupant.connection.due.push(
        `unavailable ${occupant.name}${id}`,
        ...(occupant.drain?.words ?? endedBy('conflict')),
      );
      occupants = occupants.filter((each) => each !== occupant);
    };
    const drain = (occupant: Occupant, words: readonly string[]): void => {
      if (occupant.drain !== undefined) return;
      occupant.drain = { until: scene.now + DRAIN_MS, words };
      occupants = [...occupants.filter((each) => each !== occupant), occupant];
      const draining = occupants.filter((each) => each.drain !== undefined);
      if (draining.length > limit) close(draining[0] as Occupant);
    };
    for (const random of run.steps(12)) {
      if (occupants.length === 0) break;
      const occupant = random.pick(occupants);
      const { connection, account, name } = occupant;
      const isDraining = occupant.drain !== undefined;
      const act = random.weighted([
        [isDraining ? 0 : 5, 'closes its stream'],
        [isDraining ? 0 : 2, 'breaks its stream'],
        [isDraining ? 1 : 0, 'is answered by the room'],
        [1, 'is replaced'],
        [account === JULIET ? 1 : 0, 'loses its account'],
        [3, 'does nothing'],
      ] as const);
      run.say(`${connection.name} ${act}`);
      if (act === 'closes its stream') {
        connection.stream.close();
        drain(occupant, ['closing tag']);
      } else if (act === 'breaks its stream') {
        connection.stream.send('<unknown/>');
        drain(occupant, endedBy('unsupported-stanza-type'));
      } else if (act === 'is answered by the room') {
        scene.gateway?.send(selfPresence(occupant, 'type="unavailable" id="real"'));
        close(occupant, ' real');
      } else if (act === 'is replaced') {
        const successor = scene.connect(`binds ${name}, and leaves`, account);
        successor.logIn(`${bindXml(name)}</stream:stream>`).due.push('bound', 'closing tag');
        close(occupant);
      } else if (act === 'loses its account') {
        driver.feed({ type: 'account.removing', account: account as BareJid });
        const own = (): Occupant[] => occupants.filter((each) => each.account === account);
        for (const each of own()) drain(each, endedBy('not-authorized'));
        for (const each of own()) close(each);
      }
      await scene.pass();
      for (const each of occupants) if ((each.drain?.until ?? Infinity) <= scene.now) close(each);
      scene.judge(/^(a |asked)/);
      run.expect('routes in memory', scene.census.resources, occupants.length);
    }
    await run.rest();
  },
};
