/** Which JWTs and login tokens open an account, as time passes and the operator changes the account or the keys. Spec:
 *  XEP-0484 §3.6, decision 0048. Not here: what ends with a login that has expired
 *  (../../simulator/specification/authority.ts). @module */
import { devicesOf } from '../../../src/runtime/sasl/tokens.ts';
import { operator } from '../../../src/server/operations/operation.ts';
import { perform } from '../../../src/server/operations/perform.ts';
import { PASSWORD, application, jwtFor, logIn } from '../../simulator/client/login.ts';
import type { LoginOutcome, LoginRequest } from '../../simulator/client/login.ts';
import { StreamEnded, type ClientStream } from '../../simulator/client/stream.ts';
import { plainProfile } from '../../simulator/generator/settings.ts';
import type { Random } from '../../random/world/random.ts';
import { DAY_MS, DOMAIN, JULIET, ROMEO } from '../cast.ts';
import type { Model } from '../model.ts';
import { Stage } from '../stage.ts';

const HOUR_MS = 3_600_000;

interface Token {
  readonly secret: string;
  /** In milliseconds since the epoch. */
  readonly expiry: number;
  /** The key of the JWT that it stands for, if it does. */
  readonly key: string | undefined;
  isRevoked: boolean;
}

class Scene extends Stage {
  /** By the number of Juliet's device. */
  readonly tokens = new Map<number, Token>();
  key = application.secret;
  isDisabled = false;
  isAdmin = false;
  /** A time before the last removal of Juliet's account, if there was one. */
  beforeRemoval: number | undefined;

  get now(): number {
    return this.world.clockOf(DOMAIN);
  }

  /** Logs in and out, and compares the outcome with the model's. */
  async try(words: string, device: number, secrets: Pick<LoginRequest, 'token' | 'jwts'>, isValid: boolean) {
    const stream = this.world.connect(DOMAIN, { kind: 'client', transport: 'tls' }) as ClientStream;
    const agent = `00000000-0000-4000-8000-00000000000${device}`;
    const profile = { ...plainProfile, login: 'token' } as const;
    const request = { localpart: 'juliet', domain: DOMAIN, resourcepart: 'phone', profile, agent, resume: undefined };
    const outcomes: LoginOutcome[] = [];
    await this.act(`device ${device} shows ${words}`, () => {
      logIn(stream, { ...request, ...secrets })
        .then((outcome) => outcomes.push(outcome))
        .catch((error: unknown) => (error instanceof StreamEnded ? undefined : Promise.reject(error)))
        .finally(() => stream.close());
    });
    this.run.expect('it logs in', outcomes.length > 0, isValid && !this.isDisabled);
    return outcomes[0];
  }

  /** A token that stands for a JWT ends with it, whatever the server says. */
  keep(device: number, outcome: LoginOutcome | undefined, jwt?: Pick<Token, 'expiry' | 'key'>): void {
    if (outcome?.token === undefined || outcome.tokenExpiry === undefined) return;
    const { expiry, key } = jwt ?? { expiry: outcome.tokenExpiry, key: undefined };
    this.tokens.set(device, { secret: outcome.token, expiry, key, isRevoked: false });
  }

  async operate(name: string, input: object = {}): Promise<void> {
    let answer: unknown;
    await this.act(`the operator: ${name} ${JSON.stringify(input)}`, () => {
      const asked = perform(this.site.server.operated, operator('operator'), name, { account: JULIET, ...input });
      asked.then(
        (result) => (answer = result ?? null),
        (error: unknown) => (answer = error),
      );
    });
    this.run.check((answer === undefined || answer instanceof Error) && `${name} fails: ${String(answer)}`);
  }

  setDisabled(isDisabled: boolean): Promise<void> {
    this.isDisabled = isDisabled;
    return this.operate(isDisabled ? 'accounts.disable' : 'accounts.enable');
  }

  /** Starts the server again with this key of the application, and with or without Juliet in `admins`. */
  async reconfigure(key: string, isAdmin: boolean): Promise<void> {
    const { site } = this;
    const words = `a restart with ${key === this.key ? 'the same' : 'a new'} key; Juliet administers: ${isAdmin}`;
    Object.assign(this, { key, isAdmin });
    const jwt = site.config.jwt && { ...site.config.jwt, secret: this.key };
    site.config = { ...site.config, ...(jwt && { jwt }), admins: this.isAdmin ? [JULIET] : [] };
    await this.act(words, () => site.restart('SIGTERM', () => {}));
  }

  revokeAll(): void {
    for (const token of this.tokens.values()) token.isRevoked = true;
  }
}

async function showJwt(scene: Scene, device: number, random: Random): Promise<void> {
  const faults = ['expiry', 'name', 'secret', 'issuer', 'audience'];
  const isOld = scene.beforeRemoval !== undefined && random.chance(0.5);
  const fault = isOld ? 'time of issue' : random.chance(0.5) ? undefined : random.pick(faults);
  const issuedAt = (isOld ? scene.beforeRemoval : undefined) ?? scene.now;
  const expiry = Math.floor(scene.now / 1_000) * 1_000 + (fault === 'expiry' ? -10_000 : HOUR_MS);
  const { key } = scene;
  const signer = { ...application, secret: key, ...(fault && { [fault]: `another ${key}` }) };
  const secrets = { token: undefined, jwts: [jwtFor(fault === 'name' ? ROMEO : JULIET, issuedAt, expiry, signer)] };
  const words = fault === undefined ? 'a JWT' : `a JWT with a wrong ${fault}`;
  scene.keep(device, await scene.try(words, device, secrets, !fault && !scene.isAdmin), { expiry, key });
}

async function showToken(scene: Scene, device: number, token: Token): Promise<void> {
  const isTrusted = token.key === undefined || (token.key === scene.key && !scene.isAdmin);
  const isValid = !token.isRevoked && scene.now < token.expiry && isTrusted;
  const outcome = await scene.try('its token', device, { token: token.secret, jwts: [] }, isValid);
  scene.keep(device, outcome, token.key === undefined ? undefined : token);
}

async function revokeDevices(scene: Scene): Promise<void> {
  // The operation `devices.list` goes by the real clock.
  for (const { id } of await devicesOf(scene.store, JULIET)) await scene.operate('devices.revoke', { device: id });
  scene.revokeAll();
}

function step(scene: Scene, random: Random): Promise<unknown> {
  const device = random.below(2);
  const aheadMs = random.pick([HOUR_MS / 3, 2 * HOUR_MS, 2 * DAY_MS, 22 * DAY_MS]);
  const byPassword = async (): Promise<void> =>
    scene.keep(device, await scene.try('the password', device, { token: undefined }, true));
  const change =
    (...operations: (readonly [string, object?])[]) =>
    async (): Promise<void> => {
      for (const operation of operations) await scene.operate(...operation);
      scene.revokeAll();
    };
  const password = { password: PASSWORD };
  const replace = (): Promise<void> => {
    scene.beforeRemoval = scene.now - 1;
    return change(['accounts.remove'], ['accounts.add', password])();
  };
  return random.weighted<() => Promise<unknown>>([
    [6, () => showJwt(scene, device, random)],
    [2, byPassword],
    [2, () => scene.act(`${aheadMs / HOUR_MS} hours pass`, () => (scene.site.clockSkewMs += aheadMs))],
    [1, change(['accounts.setPassword', password])],
    [scene.isDisabled ? 0 : 1, replace],
    [1, () => revokeDevices(scene)],
    [scene.isDisabled ? 6 : 1, () => scene.setDisabled(!scene.isDisabled)],
    [1, () => scene.reconfigure(`${scene.key}!`, scene.isAdmin)],
    [scene.isAdmin ? 3 : 1, () => scene.reconfigure(scene.key, !scene.isAdmin)],
  ])();
}

export const tokensEnd: Model = {
  number: 'T18',
  name: 'a token opens its account while its right lasts, and no longer',
  statement:
    'A JWT logs in if it is unexpired, signed by the present key for this issuer and audience, and names an enabled '
    + 'account that is no administrator’s and has not been removed since. A login token does until it expires or is '
    + 'revoked, or its account gets a new password, is disabled or is removed. '
    + 'One that stands for a JWT also ends with that JWT and with its key.',
  spec: ['XEP-0484 §3.6'],
  histories: 30,
  async play(run) {
    // Many logins fail, and the delay for too many failures is not the subject.
    const scene = await new Scene(run).start({
      hasJwt: true,
      guardsLogins: true,
      config: { 'auth.freeFailures': 100 },
    });
    for (const random of run.steps(10)) {
      await step(scene, random);
      for (const [device, token] of [...scene.tokens]) await showToken(scene, device, token);
    }
  },
};
