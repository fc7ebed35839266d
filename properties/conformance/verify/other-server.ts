/** The other server: our own core, which serves the domain of `--as-server`, and speaks with the server that is checked
 *  and with no other. Spec: RFC 6120 §10.4, XEP-0220. Not here: the rooms and the user that it has (elsewhere.ts).
 *  @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { defaultConfig, defaultFederation } from '../../../src/core/config/config.ts';
import type { Feature } from '../../../src/core/kernel/feature.ts';
import { createCore } from '../../../src/core/server.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { KeyAndCertificate } from '../../../src/runtime/tls/certificate.ts';
import type { Log } from '../../../src/runtime/log.ts';
import { saslAuthenticator } from '../../../src/runtime/sasl/authenticator.ts';
import { deriveCredentials } from '../../../src/runtime/sasl/credentials.ts';
import { signCertificate } from '../../../src/runtime/tls/self-signed.ts';
import { startServer } from '../../../src/runtime/server.ts';
import type { RunningServer } from '../../../src/runtime/server.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { makeSecret } from '../../../src/config/secret.ts';
import { Relay } from './relay.ts';
import type { Place } from './relay.ts';
import { ServerFault, within } from './stream.ts';

/** The other server's identity and addresses. */
export interface OtherServerOptions {
  readonly domain: string;
  /** The address at which the checked server finds the other server. */
  readonly listen: Place;
  /** The server that is checked, where it takes streams of servers. */
  readonly tested: Place & { readonly domain: string };
  /** The other server's certificate; self-signed unless given, so that it proves itself by dialback. */
  readonly certificate?: KeyAndCertificate;
  /** The authorities that vouch for the checked server's certificate, as PEM. */
  readonly ca?: string;
  /** How long the two servers may take to find each other; 20 seconds unless given. */
  readonly patienceMs?: number;
}

/** The interval at which the test request is repeated. */
const askMs = 1_000;
/** The error conditions of our own core when it can't reach the checked server. */
const unreached = ['remote-server-not-found', 'remote-server-timeout', 'resource-constraint'];
const silent: Log = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };
const here = '127.0.0.1';

/** The other server, running. */
export class OtherServer {
  readonly domain: string;
  /** Called with each stanza that arrives, one after the other. */
  hear: (stanza: Element) => void = () => {};
  readonly #options: OtherServerOptions;
  readonly #inward: Relay;
  readonly #outward: Relay;
  readonly #server: RunningServer;
  #asked = 0;
  #answered: (answer: Element) => void = () => {};

  private constructor(
    options: OtherServerOptions,
    server: RunningServer,
    relays: readonly [inward: Relay, outward: Relay],
  ) {
    this.#options = options;
    this.domain = options.domain;
    this.#server = server;
    [this.#inward, this.#outward] = relays;
  }

  /** Starts the other server.
   *  @throws (rejects) ServerFault when it can't listen */
  static async start(options: OtherServerOptions): Promise<OtherServer> {
    const { domain, listen, tested, certificate, ca } = options;
    const outward = await Relay.open({ host: here, port: 0 }, tested);
    const store = memoryStore();
    const ended: (() => Promise<void>)[] = [() => outward.stop()];
    try {
      let receive: (stanza: Element) => void = () => {};
      // An answer is another input of the core.
      const served: Feature = {
        name: 'other-server',
        service: () => ({ domain, receive: (stanza) => queueMicrotask(() => receive(stanza)) }),
      };
      // The core's own domain is unused, and never shown to the checked server.
      const own = `core.${domain}`;
      const server = await startServer({
        core: createCore(
          {
            ...defaultConfig,
            domain: own,
            secret: makeSecret(),
            federation: { ...defaultFederation, allow: [tested.domain] },
          },
          [served],
        ),
        store,
        deriveCredentials,
        authenticator: saslAuthenticator({ store }),
        domain: own,
        log: silent,
        listeners: [{ kind: 's2s', host: here, port: 0 }],
        tls: certificate ?? (await signCertificate(domain)),
        stopTimeoutMs: 1_000,
        s2s: {
          targets: new Map([[tested.domain, { host: here, port: outward.port, tls: false }]]),
          ...(ca !== undefined && { authorities: ca }),
        },
      });
      ended.unshift(() => server.stop());
      const inward = await Relay.open(listen, { host: here, port: server.addresses[0]?.port ?? 0 });
      const other = new OtherServer(options, server, [inward, outward]);
      receive = (stanza) => other.#receive(stanza);
      return other;
    } catch (error) {
      for (const end of ended) await end();
      throw new ServerFault(
        `the other server can't listen on ${listen.host}:${listen.port} `
          + `(${(error as NodeJS.ErrnoException).code ?? String(error)}). Choose another address with --listen`,
      );
    }
  }

  /** Sends a stanza; its `from` is an address of the domain. */
  send(xml: string): void {
    this.#server.send(parse(xml));
  }

  /** Breaks all connections with the server that is checked. */
  cut(): void {
    this.#inward.cut();
    this.#outward.cut();
  }

  /** Waits until both reach each other: the server that is checked answers a question.
   *  @throws (rejects) ServerFault that says what is missing */
  async meet(): Promise<void> {
    const { tested, patienceMs = 20_000 } = this.#options;
    for (const end = performance.now() + patienceMs; performance.now() < end;) {
      const id = `meet-${(this.#asked += 1)}`;
      const answer = new Promise<Element>(
        (resolve) => (this.#answered = (given) => void (given.attrs.id === id && resolve(given))),
      );
      this.send(
        `<iq type="get" id="${id}" from="${this.domain}" to="${tested.domain}"><ping xmlns="${NS.ping}"/></iq>`,
      );
      if ((await within(answer, askMs)) && !isUnreached(await answer)) return;
      // An error of our own comes at once.
      await new Promise((resolve) => setTimeout(resolve, askMs / 10));
    }
    throw new ServerFault(this.#complaint());
  }

  async stop(): Promise<void> {
    await this.#server.stop();
    await Promise.all([this.#inward.stop(), this.#outward.stop()]);
  }

  #receive(stanza: Element): void {
    if (stanza.attrs.id?.startsWith('meet-') === true && stanza.attrs.to === this.domain) this.#answered(stanza);
    else this.hear(stanza);
  }

  /** Why the two servers don't reach each other, as far as it can be seen from here. */
  #complaint(): string {
    const { listen, tested } = this.#options;
    const at = `${listen.host}:${listen.port}`;
    if (this.#outward.count.come === this.#outward.count.lost)
      return `nothing takes streams of other servers on ${tested.host}:${tested.port}. Name the address with --s2s`;
    if (this.#inward.count.come === 0)
      return `it does not connect to ${this.domain} on ${at}. Tell your server that ${this.domain} is there`;
    return (
      `it connects to ${this.domain} on ${at}, and no stanza comes through. `
      + `Let your server accept dialback (XEP-0220), or give ${this.domain} a certificate that your server trusts`
    );
  }
}

const isUnreached = (answer: Element): boolean =>
  unreached.some((condition) => answer.getChild('error')?.getChild(condition) !== undefined);
