/** One installation of a client: it logs in when it has something to do, resumes its session if it can, and begins each
 *  new session as its profile says. @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Credential } from '../specification/log.ts';
import type { Peer } from '../environment/server.ts';
import type { Profile } from '../generator/settings.ts';
import { Credentials } from './credentials.ts';
import { enableOf, logIn } from './login.ts';
import type { LoginOutcome } from './login.ts';
import { Registration } from './push-service.ts';
import { Session } from './session.ts';
import type { SessionListener } from './session.ts';
import { StreamEnded } from './stream.ts';
import type { ClientStream } from './stream.ts';
import { View } from './view.ts';

/** One attempt to log in. */
export interface Login {
  readonly account: string;
  /** The name of the device. */
  readonly device: string;
  readonly stream: ClientStream;
  readonly begunAt: number;
  /** The server's time of day then, in milliseconds since the epoch. */
  readonly clock: number;
  /** What the server has accepted, once the client knows. */
  credential?: Credential;
  /** The session that the client asks for. */
  readonly resuming: Session | undefined;
}

/** What a device needs of its world. */
export interface DeviceHost extends SessionListener {
  /** @returns undefined while the server takes no connections */
  connect(domain: string, peer: Peer): ClientStream | undefined;
  /** The time of day at the server of a domain, in milliseconds since the epoch. */
  clockOf(domain: string): number;
  /** @param credentials those that it may show */
  loginBegun(login: Login, credentials: readonly Credential[]): void;
  authenticated(login: Login, credential: Credential): void;
  /** @param session undefined where the login has failed */
  loginEnded(login: Login, session: Session | undefined): void;
}

export class Device {
  readonly account: string;
  readonly domain: string;
  readonly name: string;
  readonly profile: Profile;
  readonly registration: Registration;
  /** The oldest first. */
  readonly sessions: Session[] = [];
  /** What it does once the login that is under way has succeeded. */
  #waiting: ((session: Session) => void)[] | undefined;
  readonly #credentials: Credentials;
  readonly #host: DeviceHost;

  constructor(host: DeviceHost, account: string, name: string, profile: Profile) {
    this.#host = host;
    this.account = account;
    this.domain = account.slice(account.indexOf('@') + 1);
    this.name = name;
    this.profile = profile;
    this.#credentials = new Credentials(account, name, profile.jwtSeconds);
    this.registration = new Registration(`${account}/${name}`, `push.${this.domain}`);
  }

  /** The session over which the client believes that it can send. */
  get session(): Session | undefined {
    const last = this.sessions.at(-1);
    return this.#waiting === undefined && last?.stream.state === 'open' ? last : undefined;
  }

  get isLoggingIn(): boolean {
    return this.#waiting !== undefined;
  }

  /** Its last full JID; with Bind 2 the server chooses the resourcepart. */
  get jid(): string {
    return this.sessions.at(-1)?.jid ?? `${this.account}/${this.name}`;
  }

  /** Does something now, or after a login; not at all if that fails. */
  online(act: (session: Session) => void): void {
    if (this.session !== undefined) return act(this.session);
    this.logIn(true);
    this.#waiting?.push(act);
  }

  logIn(mayResume: boolean): void {
    if (this.#waiting !== undefined) return;
    const { transport, bosh } = this.profile;
    const stream = this.#host.connect(this.domain, { kind: 'client', transport, bosh });
    if (stream === undefined) return;
    const last = this.sessions.at(-1);
    const isResumable = last?.counts?.id !== undefined && last.stream.closedAt === undefined && !last.stream.error;
    const resuming = mayResume && isResumable ? last : undefined;
    const times = { begunAt: stream.line.loop.now, clock: this.#host.clockOf(this.domain) };
    const login: Login = { account: this.account, device: this.name, stream, resuming, ...times };
    const secrets = this.#credentials.begin(login.clock);
    // What the old stream brings from now on would not be in the count.
    resuming?.stream.cut('silence');
    this.#waiting = [];
    this.#host.loginBegun(login, this.#credentials.all);
    const request = {
      localpart: this.account.slice(0, this.account.indexOf('@')),
      domain: this.domain,
      resourcepart: this.name,
      profile: this.profile,
      agent: `00000000-0000-4000-8000-${Buffer.from(this.name).toString('hex').padStart(12, '0')}`,
      ...secrets,
      onAccepted: (secret?: string) => {
        login.credential = this.#credentials.accept(secret);
        this.#host.authenticated(login, login.credential);
      },
      resume: resuming?.counts?.resumeXml,
    };
    logIn(stream, request).then(
      (outcome) => this.#loggedIn(login, outcome),
      (error: unknown) => {
        if (!(error instanceof StreamEnded)) throw error;
        this.#waiting = undefined;
        this.#host.loginEnded(login, undefined);
        stream.close();
      },
    );
  }

  #loggedIn(login: Login, outcome: LoginOutcome): void {
    const { stream, resuming } = login;
    const { jid, resumption } = outcome;
    const waiting = this.#waiting ?? [];
    this.#waiting = undefined;
    this.#credentials.keep(outcome, login.credential as Credential, stream.line.loop.now);
    if (jid !== undefined) this.#begin(login, jid, outcome);
    else if (resuming !== undefined && resumption !== undefined) {
      this.#host.loginEnded(login, resuming);
      resuming.resume(stream, resumption);
    }
    for (const act of waiting) if (this.session !== undefined) act(this.session);
  }

  #begin(login: Login, jid: string, { bound, resumption, offersManagement }: LoginOutcome): void {
    const { profile } = this;
    const { stream, resuming } = login;
    const number = this.sessions.filter((each) => each.jid === jid).length + 1;
    const session = new Session(jid, number, stream, new View(this.sessions.at(-1)?.view), this.#host);
    this.sessions.push(session);
    this.#host.loginEnded(login, session);
    if (bound === undefined && profile.asksForSession === true) session.establish();
    const enable = bound === undefined ? offersManagement && enableOf(profile) : bound.getChild('enabled');
    session.uncounted = profile.uncounted;
    if (enable) session.manage(enable);
    session.hasCarbons = profile.carbons;
    session.isActive = !profile.inactive;
    if (bound === undefined && profile.carbons) session.request(['set', `<enable xmlns="${NS.carbons}"/>`]);
    if (bound === undefined && profile.inactive) stream.send(`<inactive xmlns="${NS.clientState}"/>`);
    if (profile.push) this.registration.request(session, true);
    if (profile.roster) session.requestRoster();
    if (profile.presence !== null) session.broadcast(profile.presence);
    // The server has said how far it got in the old session, so the rest can be sent again without repeating anything.
    if (resuming !== undefined && resumption?.attrs['h'] !== undefined) {
      resuming.acknowledge(resumption);
      session.write(resuming.unaccepted.filter(({ target }) => target === 'account'));
    }
    session.listen();
  }
}
