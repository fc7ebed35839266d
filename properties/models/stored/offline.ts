/** Histories of clients that come, go and change their presence and privacy lists while others write to them.
 *  Not here: what must follow (offline-rules.ts). @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Session } from '../../simulator/client/session.ts';
import { contents, requests } from '../../simulator/client/stanzas.ts';
import type { Content } from '../../simulator/client/stanzas.ts';
import type { Random } from '../../world/random.ts';
import { DAY_MS, JULIET, NURSE } from '../cast.ts';
import type { Model } from '../model.ts';
import { OfflineRules } from './offline-rules.ts';
import type { Client } from './offline-rules.ts';
import { Scene } from './scene.ts';

const NAMES = ['phone', 'desk', 'script'];
const CONTENTS: readonly Content[] = ['text', 'text', 'text', 'text', 'no-permanent-store', 'no-store', 'chat state'];
/** The server must not take a sender's stamp for its own. */
const SENDERS_DELAY = `<delay xmlns="${NS.delay}" from="mantua.test" stamp="2020-01-01T00:00:00Z"/>`;

/** Longer than all steps together, so that a wait ends only in the step that lets it. */
const WAIT_MS = 240_000;

/** A withheld message stays stored, and is reported whenever its session looks at it. */
const comparable = (reports: readonly string[]): string[] =>
  reports.filter((each, index) => !each.includes('blocked-in-store') || reports.indexOf(each) === index).sort();

type Connected = Client & { readonly session: Session };

export const offlineMessages: Model = {
  number: 'T3',
  name: 'offline messages wait for an available client',
  statement:
    'Up to the limit, messages for an absent user are stored, and go out once, stamped and before newer ones. What '
    + 'only clients without presence have had is set aside. Such a client gets the stored ones after a quiet wait: '
    + 'those that no client has received, and those behind the last that its name has had. A client is spared what it '
    + 'has had or its lists deny. What only its active list denies stays stored. By default, a message that has waited '
    + 'for an absent user does not expire.',
  spec: ['XEP-0160 §2', 'XEP-0203', 'XEP-0016 §2.2', 'DESIGN D10', 'DESIGN D17', 'DESIGN D19', 'DESIGN D20'],
  histories: 85,
  async play(run) {
    const limit = run.random.pick([0, 1, 2, 2, 3, 3, 1_000, 1_000]);
    const asideDays = run.random.pick([0, 1, 1, 1, 30, 30]);
    const hasArchive = run.random.chance(0.6);
    const hasLists = run.random.chance(0.4);
    const waitMs = run.vary<number | false>('wait', WAIT_MS, false);
    const isDefault = asideDays === 30;
    const offline = {
      'offline.limit': limit,
      ...(!isDefault && { 'offline.asideDays': asideDays }),
      'offline.waitMs': waitMs,
    };
    const config = { ...offline, 'archive.accounts': hasArchive, 'archive.days': false };
    const sizes = run.sizes('clientWindow', 'socketCopies');
    const scene = await new Scene(run).start({ config, sizes, store: run.vary('store', 'memory', 'batched') });
    const { romeo, site, world } = scene;
    const nurse = scene.device(`${NURSE}/desk`);
    const rules = new OfflineRules(limit, asideDays * DAY_MS, !isDefault);
    const clients = new Map<string, Connected>();

    async function judge(): Promise<void> {
      await run.rest();
      rules.step += 1;
      const reads = rules.reads.splice(0);
      const of = (reader: unknown): string[] => reads.flatMap(([each, summary]) => (each === reader ? summary : []));
      for (const client of clients.values()) run.expect(`${client.name} reads`, scene.read(client.session), of(client));
      run.expect('the sender reads', [...scene.read(romeo.session), ...scene.read(nurse.session)], of('sender'));
      const stored = rules.unexpired.map(({ id, aside }) => (aside === undefined ? id : `${id} aside`));
      run.expect('stored are', await scene.stored(scene.now - asideDays * DAY_MS), stored);
      const followUps = [...world.reports.byId.values()].flat().flatMap((report) => {
        if (!('event' in report) || !report.event.code.endsWith('-store') || !('session' in report.event)) return [];
        return `${report.id} ${report.event.code} ${report.event.session.slice(JULIET.length + 1)}`;
      });
      run.expect('observers are told', comparable(followUps), comparable(rules.followUps));
    }

    function send(random: Random, to?: Connected): void {
      const [content, isChat, isFromNurse] = [
        random.pick(CONTENTS),
        random.chance(0.9),
        hasLists && random.chance(0.7),
      ];
      const more = random.chance(0.3) ? SENDERS_DELAY : '';
      const sending = { from: isFromNurse ? nurse : romeo, type: isChat ? 'chat' : 'headline', content, more };
      const id = scene.post(to?.session.jid ?? JULIET, sending);
      const { isStored, isArchived } = contents[content];
      const kind = { isStored: isChat && isStored, isArchived: isChat && isArchived && hasArchive, isCopied: isChat };
      rules.accept({ id, isFromNurse, ...kind }, to);
    }

    function show(client: Connected, priority: number | undefined): void {
      if (priority === client.priority) return;
      const verb = priority === -1 || client.wantsCopies ? 'enable' : 'disable';
      client.session.request(['set', `<${verb} xmlns="${NS.carbons}"/>`]);
      scene.broadcast(client.session, priority);
      rules.setPriority(client, priority);
    }

    async function logIn(random: Random, name: string): Promise<void> {
      // With lists, an available client and one that gets a copy could race for what is stored.
      const wantsCopies = !hasLists && random.chance(0.5);
      if (wantsCopies) run.say(`${name} is to ask for copies`);
      const session = await scene.logIn(`${JULIET}/${name}`, {
        management: random.pick(['none', 'acks']),
        carbons: wantsCopies,
      });
      const client = {
        name,
        session,
        wantsCopies,
        priority: undefined,
        deniesNurse: undefined,
        has: new Set<string>(),
      };
      clients.set(name, client);
      rules.connect(client);
      if (hasLists && random.chance(0.6)) await changeLists(random, client);
      if (random.chance(0.4)) show(client, random.pick([0, -1, -1]));
    }

    async function logOut(client: Connected): Promise<void> {
      clients.delete(client.name);
      rules.clients.delete(client);
      await scene.leave(client.session);
    }

    function block(session: Session, isOn: boolean): void {
      run.say(`${session.name} ${isOn ? 'blocks' : 'unblocks'} the nurse`);
      world.blocks.command(session, NURSE, isOn);
      if (rules.deniesNurse === isOn) return;
      rules.deniesNurse = isOn;
      rules.reviewWithheld();
    }

    async function changeLists(random: Random, client: Connected): Promise<void> {
      const { session } = client;
      rules.request(client);
      block(session, random.chance(0.4));
      if (random.chance(0.4)) return;
      await judge();
      client.deniesNurse = !rules.deniesNurse;
      rules.reviewWithheld();
      rules.request(client);
      const item = `<item type="jid" value="${NURSE}" action="${client.deniesNurse ? 'deny' : 'allow'}" order="1"/>`;
      run.say(`${session.name} activates a list with ${item}`);
      for (const child of [`<list name="${client.name}">${item}</list>`, `<active name="${client.name}"/>`])
        session.request(['set', `<query xmlns="${NS.privacy}">${child}</query>`]);
    }

    function readArchive(client: Connected): void {
      run.say(`${client.session.name} reads the archive`);
      client.session.request(requests['read the archive']());
      rules.request(client);
      rules.readArchive(client);
    }

    function passHours(hours: number): void {
      run.say(`${hours} hours pass`);
      site.clockSkewMs += hours * 3_600_000;
      rules.pass(hours * 3_600_000);
    }

    async function passWait(): Promise<void> {
      run.say('the wait for stored messages passes');
      await run.rest(WAIT_MS);
      if (waitMs !== false) rules.endWaits();
      await judge();
    }

    for (const random of run.steps(run.has('stored messages') ? 2 : 0)) {
      send(random);
      await judge();
    }
    if (hasLists && run.random.chance(0.5)) {
      const session = await scene.logIn(`${JULIET}/earlier`);
      block(session, true);
      await scene.leave(session);
    }
    for (const random of run.steps(18)) {
      const name = random.pick(NAMES);
      const client = clients.get(name);
      if (random.chance(0.4)) send(random);
      else if (asideDays > 0 && random.chance(0.2)) passHours(asideDays * random.pick([15, 30]));
      else if (client === undefined) await logIn(random, name);
      else {
        await random.weighted<() => unknown>([
          [3, () => show(client, random.chance(0.25) ? undefined : random.pick([0, 0, -1]))],
          [3, () => logOut(client)],
          [clients.size > 1 ? 3 : 1, () => send(random, client)],
          [1, () => readArchive(client)],
          [hasLists ? 2 : 0, () => changeLists(random, client)],
        ])();
      }
      await judge();
      if (random.chance(0.1)) await passWait();
    }
    for (const client of clients.values()) {
      show(client, 0);
      await judge();
    }
    if (run.random.chance(0.3)) {
      // Once one client has emptied the store, the next doesn't wait for it.
      await scene.logIn(`${JULIET}/first`, { presence: 0 });
      scene.faults.hold('offline.read');
      await scene.logIn(`${JULIET}/second`, { presence: 0 });
      run.expect('the store is asked for', scene.faults.held, []);
    }
    await scene.end();
  },
};
