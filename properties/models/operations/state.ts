/** What the operations should have made of a server, and how that is compared with its lists and with what its clients
 *  can do. Not here: the operations (operations.ts). @module */
import { accountsOf } from '../../../src/server/changes/accounts.ts';
import type { Accounts } from '../../../src/server/changes/accounts.ts';
import { BackendError } from '../../../src/server/calls/backend-error.ts';
import type { Page } from '../../../src/server/calls/page.ts';
import type { Device } from '../../simulator/client/device.ts';
import { ping } from '../../simulator/client/stanzas.ts';
import { enter } from '../../simulator/perform/clients.ts';
import { DOMAINS } from '../../simulator/world.ts';
import { DOMAIN, JULIET, ROMEO, ROOM } from '../cast.ts';
import { Stage } from '../stage.ts';
import { ask, judgeRefusals } from './contract.ts';

export const [, OTHER_DOMAIN] = DOMAINS;
export const CONVERSATION = `order+3eeb7e96@rooms.${DOMAIN}`;
export const GROUP_ROOM = `house@rooms.${DOMAIN}`;

type Output = Readonly<Record<string, string>>;

export class State extends Stage {
  /** Juliet's account. Her devices know one password. */
  account: { isDisabled: boolean; isPasswordKnown: boolean } | undefined = { isDisabled: false, isPasswordKnown: true };
  room: { name: string; membersOnly: boolean; affiliation: string } | undefined;
  /** The members of the one conversation. */
  conversation: Set<string> | undefined;
  /** Whether Romeo is in the one group, and his display name. */
  group: { hasRomeo: boolean; hasRoom: boolean } | undefined;
  displayName: string | undefined;
  /** The room of that group, which outlasts it. */
  groupRoom: { hasRomeo: boolean } | undefined;
  isBlocked = false;
  hasFailedLogins = false;
  /** The devices that have a session, and those that have a token. */
  readonly connected = new Set<Device>();
  readonly withToken = new Set<Device>();
  /** The ids of open invitations and of API tokens, by their names. */
  readonly invitations = new Map<string, string>();
  readonly tokens = new Map<string, string>();

  get devices(): readonly Device[] {
    return this.world.devices.filter(({ account }) => account === JULIET);
  }

  /** What the control socket offers. */
  get control(): Accounts {
    return accountsOf(this.site.server.operated, { by: 'operator' });
  }

  /** Runs the world until it rests, by which time the work must have ended. */
  async finish<T>(work: Promise<T>): Promise<T> {
    let hasEnded = false;
    void Promise.allSettled([work]).then(() => (hasEnded = true));
    await this.run.rest();
    this.run.check(!hasEnded && 'an operation does not end');
    return work;
  }

  /** @param refusal the condition with which the operation must be refused; false where it must succeed
   *  @returns undefined after a refusal */
  async operate(name: string, input: object, refusal: string | false = false): Promise<Output | undefined> {
    return (await this.operateAtOnce(1, name, input, refusal))[0];
  }

  /** The same for several equal requests that overlap. */
  async operateAtOnce(times: number, name: string, input: object, refusal: string | false) {
    const [{ run }, { operated }] = [this, this.site.server];
    if (run.vary('wrong requests', false, true)) await this.finish(judgeRefusals(run, operated, name, input));
    // What a command issues is valid only while its sender is an administrator, and this server has none.
    const prefersForm = run.vary('ad-hoc commands', false, true) && !/tokens.create|passwordLink/.test(name);
    const request = (): Promise<unknown> =>
      ask(operated, name, input, prefersForm).catch((error: Error) =>
        error instanceof BackendError ? error : Promise.reject(error),
      );
    return (await this.finish(Promise.all(Array.from({ length: times }, request)))).map((answer) => {
      this.run.expect(`the refusal of ${name}`, answer instanceof BackendError && answer.condition, refusal);
      return answer instanceof BackendError ? undefined : (answer as Output);
    });
  }

  /** Reads a list page by page. */
  async list(name: string, input: object, after?: string): Promise<Output[]> {
    const page = await ask(this.site.server.operated, name, { ...input, ...(after && { after }) });
    const { items, next, total } = page as Page<Output>;
    const all = [...items, ...(next === undefined ? [] : await this.list(name, input, next))];
    if (after === undefined) this.run.expect(`the total of ${name}`, total, all.length);
    return all;
  }

  /** @param limit the items of a page */
  async judgeLists(limit: number): Promise<void> {
    const { account, room, conversation, group, groupRoom, run } = this;
    const expect = async (name: string, fields: string, expected: unknown[], input = {}): Promise<void> => {
      const items = await this.list(name, { ...input, limit });
      const rows = items.map((item) => fields.replace(/\w+/g, (field) => `${item[field]}`));
      run.expect(name, rows.sort(), expected.filter(Boolean).sort());
    };
    const sessions = [...this.connected].map(({ jid }) => `${jid} connected tcp 192.0.2.1`);
    const devices = [...this.withToken].map((device) => (this.connected.has(device) ? device.jid : 'undefined'));
    const accounts = [
      account && `${JULIET} ${account.isDisabled} false undefined`,
      `romeo@${DOMAIN} false false ${this.displayName}`,
    ];
    const members = room?.affiliation === 'none' ? [] : [`${JULIET} ${room?.affiliation}`];
    const lists = [
      expect('accounts.list', 'account isDisabled isAdmin name', accounts),
      expect('groups.list', 'members', [group && `${Number(group.hasRomeo)}`]),
      group && expect('groups.members', 'account', [group.hasRomeo && ROMEO], { group: 'House' }),
      groupRoom && expect('rooms.members', 'account', [groupRoom.hasRomeo && ROMEO], { room: GROUP_ROOM }),
      expect('sessions.list', 'session state transport ip', sessions),
      account && expect('devices.list', 'session', devices, { account: JULIET }),
      expect('rooms.list', 'room name', [
        room && `${ROOM} ${room.name}`,
        conversation && `${CONVERSATION} `,
        groupRoom && `${GROUP_ROOM} House`,
      ]),
      conversation && expect('rooms.members', 'account', [...conversation], { room: CONVERSATION }),
      room && expect('rooms.members', 'account affiliation', members, { room: ROOM }),
      expect('links.blocked', 'domain', [this.isBlocked && OTHER_DOMAIN]),
      expect('invitations.list', 'name', [...this.invitations.keys()]),
      expect(
        'tokens.list',
        'name,isValid',
        [...this.tokens.keys()].map((name) => `${name},true`),
      ),
    ];
    await this.finish(Promise.all(lists.flatMap((each) => each ?? [])));
  }

  /** The right sessions have ended. Then a device tries to log in, to enter the room, and to reach the other server. */
  async judgeClient(device: Device): Promise<void> {
    const { account, room, run, connected } = this;
    const isWelcome = room?.affiliation === 'member' || (room?.affiliation === 'none' && !room.membersOnly);
    const isInside = ({ session }: Device): boolean => session?.view.rooms.get(ROOM)?.nick !== undefined;
    for (const each of this.devices) {
      run.expect(`${each.name} has a session`, each.session !== undefined, connected.has(each));
      run.check(isInside(each) && !isWelcome && `${each.name} is still in the room`);
    }
    let answer: string | undefined;
    device.online((session) => {
      if (room !== undefined) enter(session, ROOM, device.name);
      session.request(['get', ping, OTHER_DOMAIN], ({ attrs }) => (answer = attrs.type));
    });
    await run.rest();
    if (account?.isPasswordKnown !== true) this.hasFailedLogins = true;
    else if (!account.isDisabled) for (const devices of [connected, this.withToken]) devices.add(device);
    run.expect(`${device.name} can log in`, device.session !== undefined, connected.has(device));
    if (!connected.has(device)) return;
    run.expect(`${device.name} is in the room`, isInside(device), isWelcome);
    run.expect(`the answer of ${OTHER_DOMAIN}`, answer, this.isBlocked ? 'error' : 'result');
  }
}
