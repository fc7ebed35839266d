/** The server as people run it, on a port with TLS, and clients that have no account yet. @module */
import type { Element } from 'ltx';
import { onTestFinished } from 'vitest';
import type { Config } from '../../../../src/config/config.ts';
import { startHere } from '../../../../src/server/processes/processes.ts';
import { configIn } from '../../../system/operators/pair.ts';
import { KeptLog } from '../../runtime/running.ts';
import { encode } from '../../runtime/sasl/client.ts';
import { Connection } from '../../../support/world/connection.ts';

/** Registration is closed, as it is by default. */
export const closed = {
  ports: { c2s: false, c2sTls: 0, http: false, https: false },
  health: { port: false },
  inspector: { enabled: false },
  insecurePlain: false,
  openRegistration: false,
};

export const configWith = (settings: object = {}) => configIn({ ...closed, ...settings });

export async function serve(config: Config) {
  const log = new KeptLog();
  const server = await startHere(config, { log });
  onTestFinished(() => server.stop());
  const readGroups = () => server.readGroups!();
  return { config, log, address: server.addresses.c2sTls!, stop: () => server.stop(), readGroups };
}

/** `result` or `success`, or the condition of an error. */
export const verdict = (answer: Element): string =>
  (answer.is('failure') || answer.is('error') ? answer : answer.getChild('error'))?.getChildElements()[0]?.name
  ?? answer.attrs.type
  ?? answer.name;

/** A client that has read the features, and has not logged in. */
export async function stranger(address: string) {
  const connection = await Connection.open(address, 'tls');
  onTestFinished(() => connection.drop());
  const features = await connection.openStream();
  const ask = async (xml: string) => verdict(await connection.ask(xml));
  const set = (payload: string) => ask(`<iq type="set" id="i">${payload}</iq>`);
  return {
    connection,
    features,
    mechanisms: features
      .getChild('mechanisms')!
      .getChildElements()
      .map((each) => each.getText()),
    preauth: (link: string) => set(`<preauth xmlns="urn:xmpp:pars:0" token="${/preauth=(\w+)/.exec(link)![1]}"/>`),
    register: (name: string, password = 'secret') =>
      set(`<query xmlns="jabber:iq:register"><username>${name}</username><password>${password}</password></query>`),
    async plain(name: string, password: string) {
      const data = encode(`\0${name}\0${password}`);
      const answer = await ask(`<auth xmlns="urn:ietf:params:xml:ns:xmpp-sasl" mechanism="PLAIN">${data}</auth>`);
      if (answer === 'success') await connection.openStream();
      return answer;
    },
  };
}

/** Tries a password on a connection of its own. */
export const tryPlain = async (address: string, name: string, password: string) =>
  (await stranger(address)).plain(name, password);
