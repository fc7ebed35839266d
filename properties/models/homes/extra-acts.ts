/** Acts of these histories that the general simulation has not. Each leaves something in a session or an account that
 *  only shows later. Spec: XEP-0163 §4.3, XEP-0313 §6.1.1, RFC 6120 §8.2.3. @module */
import { parse } from 'ltx';
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Session } from '../../simulator/client/session.ts';
import type { Judge } from '../../simulator/judge.ts';
import type { World } from '../../simulator/world.ts';

const NODE = 'urn:example:mood';

export const extraActs = {
  'want notifications': (session) =>
    session.send(`<presence><c xmlns="${NS.caps}" node="urn:example:client" ver="1"/></presence>`),
  publish: (session, _other, id) => {
    const item = `<item id="${id}"><mood xmlns="${NODE}"/></item>`;
    session.request(['set', `<pubsub xmlns="${NS.pubsub}"><publish node="${NODE}">${item}</publish></pubsub>`]);
  },
  command: (session, other) => session.request(['set', '<command xmlns="urn:example:command"/>', other.jid]),
  // The request is not acknowledged by this.
  'answer the last request': (session, other) =>
    session.send(`<iq type="result" id="${[...other.requests.keys()].at(-1)}" to="${other.jid}"/>`),
  // A room sends a copy to each client of an occupant.
  'get a private message': (session, _other, _id, { sites: [site] }) => {
    const attributes = `from="tybalt@rooms.verona.test/x" to="${session.jid}" type="chat" id="private"`;
    const element = parse(`<message ${attributes}><body>x</body><x xmlns="${NS.mucUser}"/></message>`);
    site?.server.driver.feed({ type: 'stanza.submitted', element });
  },
} satisfies Record<string, (session: Session, other: Session, id: string, world: World) => void>;

/** Clients answer the question what their capabilities mean. */
export const interests: Judge = {
  heard(session, heard) {
    if (typeof heard === 'string' || heard.attrs.type !== 'get' || !heard.getChild('query', NS.discoInfo)) return;
    const { id, from } = heard.attrs;
    const query = `<query xmlns="${NS.discoInfo}"><feature var="${NODE}+notify"/></query>`;
    session.send(`<iq type="result" id="${id}" to="${from}">${query}</iq>`);
  },
};
