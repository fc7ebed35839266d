/** A login in as few round trips as a server allows: authentication, binding, carbons and stream management in one
 *  request, and a token in place of the password from the second time on. Spec: XEP-0388, XEP-0386, XEP-0484.
 *  @module */
import { createHmac, randomUUID } from 'node:crypto';
import { scramClient } from '../../src/runtime/sasl/client.ts';
import { base64, decode } from './client.ts';
import type { Client } from './client.ts';
import { PASSWORD } from './job.ts';

const SASL2 = 'urn:xmpp:sasl:2';
const FAST = 'urn:xmpp:fast:0';
const BIND2 = 'urn:xmpp:bind:0';
const TOKEN_MECHANISM = 'HT-SHA-256-NONE';
const CARBONS = "<enable xmlns='urn:xmpp:carbons:2'/>";

/** What a device keeps from one connection to the next. */
export class TokenLogin {
  readonly #localpart: string;
  readonly #resource: string;
  readonly #agent = randomUUID();
  #token: string | undefined;

  constructor(localpart: string, resource: string) {
    this.#localpart = localpart;
    this.#resource = resource;
  }

  get hasToken(): boolean {
    return this.#token !== undefined;
  }

  /** Where the server has no tokens, it logs in with SCRAM and takes one step after the other. */
  async login(client: Client): Promise<void> {
    const offered = await client.open();
    if (!offered.includes(TOKEN_MECHANISM) || !offered.includes(BIND2)) {
      await client.login(this.#localpart, 'SCRAM-SHA-1', this.#resource);
      await client.acknowledge();
      await client.iq('set', CARBONS);
      return;
    }
    const success = await (this.#token === undefined ? this.#withPassword(client) : this.#withToken(client));
    client.jid = /<authorization-identifier>([^<]*)/.exec(success)?.[1] ?? '';
    this.#token = /<token\s[^>]*token=['"]([^'"]*)/.exec(success)?.[1] ?? this.#token;
    if (!success.includes('<enabled') || this.#token === undefined) throw new Error(`log-in refused: ${success}`);
  }

  async #withPassword(client: Client): Promise<string> {
    const scram = scramClient({ hash: 'sha1', username: this.#localpart, password: PASSWORD });
    const asksForToken = `<request-token xmlns='${FAST}' mechanism='${TOKEN_MECHANISM}'/>`;
    const challenge = await exchange(client, this.#request('SCRAM-SHA-1', base64(scram.first), asksForToken));
    return exchange(client, `<response xmlns='${SASL2}'>${base64(scram.final(decode(challenge)))}</response>`);
  }

  #withToken(client: Client): Promise<string> {
    const proof = createHmac('sha256', this.#token ?? '')
      .update('Initiator')
      .digest();
    const response = Buffer.concat([Buffer.from(`${this.#localpart}\0`), proof]).toString('base64');
    return exchange(client, this.#request(TOKEN_MECHANISM, response, `<fast xmlns='${FAST}'/>`));
  }

  #request(mechanism: string, response: string, fast: string): string {
    return (
      `<authenticate xmlns='${SASL2}' mechanism='${mechanism}'><initial-response>${response}</initial-response>`
      + `<user-agent id='${this.#agent}'/><bind xmlns='${BIND2}'><tag>${this.#resource}</tag>${CARBONS}`
      + `<enable xmlns='urn:xmpp:sm:3' resume='true'/></bind>${fast}</authenticate>`
    );
  }
}

function exchange(client: Client, xml: string): Promise<string> {
  const answer = client.wait((element) => /^<(challenge|success|failure)/.test(element), 'SASL answer');
  client.send(xml);
  return answer;
}
