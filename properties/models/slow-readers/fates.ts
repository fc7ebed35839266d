/** Each field of what observers are told about a message or a request, for each type and each kind of address.
 *  Spec: docs/reference/reasons.md, docs/reference/delivery.md. @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Session } from '../../simulator/client/session.ts';
import { contents, ping } from '../../simulator/client/stanzas.ts';
import { messageIn } from '../../random/world/copies.ts';
import { DOMAIN, GATEWAY, JULIET, NURSE, ROMEO } from '../cast.ts';
import type { Model } from '../model.ts';
import { Stage } from '../stage.ts';
import { conditionOf } from '../stanzas.ts';

const TYPES = ['chat', 'normal', 'headline', 'groupchat', 'error'] as const;
const [PHONE, ABSENT] = [`${JULIET}/phone`, `${JULIET}/none`];
const [BLOCKED, UNKNOWN] = [`paris@${DOMAIN}`, `tybalt@${DOMAIN}`];
const ERROR = `<error type="cancel"><gone xmlns="${NS.stanzas}"/></error>`;

type Refusal = readonly [reason: string, condition: string];

/** The addresses to which nothing goes. The first three are refused before the sender's other clients get copies. */
const refused = new Map<string, Refusal>([
  [`@${DOMAIN}`, ['malformed-address', 'jid-malformed']],
  [BLOCKED, ['blocked-by-sender', 'not-acceptable']],
  [DOMAIN, ['addressed-to-server', 'service-unavailable']],
  [GATEWAY, ['component-offline', 'service-unavailable']],
]);

/** The fate of a message with text, and its reason; undefined where it is delivered. */
function endOf(type: (typeof TYPES)[number], to: string): readonly [fate: string, ...Refusal] | undefined {
  const refusal = refused.get(to);
  const isLasting = type === 'chat' || type === 'normal';
  const fate = type === 'error' || (type === 'headline' && refusal === undefined) ? 'dropped' : 'bounced';
  if (refusal !== undefined) return [fate, ...refusal];
  if (to === PHONE || (to === ABSENT && type === 'chat')) return undefined;
  if (to === ABSENT) return [fate, 'no-such-session', 'service-unavailable'];
  if (type === 'groupchat' || type === 'error') return [fate, 'needs-full-jid', 'service-unavailable'];
  if (to === JULIET) return undefined;
  if (!isLasting) return [fate, 'not-storable', ''];
  return to === NURSE ? ['stored', 'offline', ''] : [fate, 'no-such-account', 'service-unavailable'];
}

/** The fates of a message, without what is undefined. */
function fatesOf(stage: Stage, id: string, sender: Session): object[] {
  return stage.fatesOf(id).flatMap((report) => {
    if (report.from !== sender.jid) return [];
    const { reason, rule, archived, ...rest } = report;
    return defined({ ...rest, reason: reason?.code, hasRule: rule !== undefined, isArchived: archived !== undefined });
  });
}

const defined = (fields: object): object =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));

/** The condition of each error with an `id` that a session has read. */
function errorsOf(stage: Stage, session: Session, id: string): (string | undefined)[] {
  const errors = stage.stanzas(session, 'message', 'iq').filter(({ attrs }) => attrs.id === id);
  return errors.map((error) => conditionOf(error));
}

/** A chat state for an inactive client that acknowledges has its fate when it is replaced, denied or left behind. */
async function deferChatState(stage: Stage, romeo: Session, phone: Session): Promise<void> {
  const { run, world } = stage;
  const how = phone.counts === undefined ? 'deferred' : run.random.pick(['deferred', 'blocked', 'ended']);
  const write = (id: string): void =>
    romeo.send(`<message type="chat" id="${id}" to="${PHONE}">${contents['chat state'].xml}</message>`);
  run.say(`${phone.name} is inactive, and a chat state for it is ${how}`);
  phone.stream.send(`<inactive xmlns="${NS.clientState}"/>`);
  await run.rest();
  write('state');
  await run.rest();
  if (how === 'deferred') write('newer');
  else if (how === 'blocked') world.blocks.command(phone, ROMEO, true);
  else phone.stream.close();
  await run.rest();
  const fates = stage.fatesOf('state').flatMap(({ fate, reason, routes }) => [fate, reason?.code, routes]);
  const dropped = ['dropped', how === 'blocked' ? 'blocked-by-recipient' : 'session-ended', undefined];
  run.expect<unknown>('the fate of the chat state', fates, how === 'deferred' ? ['delivered', how, [PHONE]] : dropped);
}

export const reportedFates: Model = {
  number: 'T3',
  name: 'a fate says what clients have read',
  statement:
    'The one fate of a message names its reason, who has got it or a copy, its identifier in the archive, and the '
    + 'condition of the error that its sender has read or that it carries. Only a message that is not refused is '
    + 'reported as accepted. A refused request is reported likewise, and a refused answer is not.',
  spec: ['RFC 6121 §8.5', 'RFC 6120 §8.3.1', 'DESIGN D7'],
  histories: 40,
  async play(run) {
    const stage = await new Stage(run).start({ config: { 'archive.accounts': run.has('archive') } });
    const { world } = stage;
    const [phone, desk, romeo, romeosDesk] = await stage.logInAll(
      [PHONE, { presence: 1, management: run.random.pick(['none', 'acks', 'acks']) }],
      [`${JULIET}/desk`, { presence: -1, carbons: run.random.chance(0.3) }],
      [`${ROMEO}/phone`],
      [`${ROMEO}/desk`, { carbons: run.random.chance(0.5) }],
    );
    const accepted = new Set<string | undefined>();
    stage.site.server.core.observe({ onMessage: ({ stanza }) => void accepted.add(stanza.attrs.id) });
    await stage.block(romeo, BLOCKED, true);

    for (const random of run.steps(12)) {
      const [id, from] = [`s${world.nextNumber()}`, romeo.jid];
      if (random.chance(0.25)) {
        const [type, to] = [
          random.pick(['get', 'set', 'result']),
          random.pick([`@${DOMAIN}`, BLOCKED, GATEWAY, ABSENT]),
        ];
        const [reason, condition] = refused.get(to) ?? ['no-such-session', 'service-unavailable'];
        await stage.send(romeo, `<iq type="${type}" id="${id}" to="${to}">${ping}</iq>`);
        const report = world.reports.refusals.get(id);
        const refusal = type === 'result' ? undefined : { type, id, from, to, namespace: NS.ping, condition, reason };
        run.expect<unknown>('the refusal', report && { ...report, reason: report.reason.code }, refusal);
        run.expect('errors', errorsOf(stage, romeo, id), refusal === undefined ? [] : [condition]);
        run.expect('fates', fatesOf(stage, id, romeo), []);
        continue;
      }
      const [type, to] = [
        random.pick(TYPES),
        random.pick([...refused.keys(), PHONE, PHONE, ABSENT, JULIET, NURSE, UNKNOWN]),
      ];
      const written = to.includes('/') || to.startsWith('@') || random.chance(0.7) ? to : to.toUpperCase();
      await stage.send(
        romeo,
        `<message type="${type}" id="${id}" to="${written}">${type === 'error' ? ERROR : '<body>x</body>'}</message>`,
      );
      const isCopied = (type === 'chat' || type === 'normal') && (!refused.has(to) || to === GATEWAY);
      const end = endOf(type, to);
      const copiers = [romeosDesk, ...(end === undefined ? [desk] : [])].filter((each) => isCopied && each.hasCarbons);
      // The first receipt decides, and a client that doesn't acknowledge gives it at once.
      const receiver = phone.counts !== undefined && copiers.includes(desk) ? desk : phone;
      const [fate, reason, condition] = end ?? ['delivered', receiver.counts ? 'acknowledged' : 'written', ''];
      const expected = {
        ...{ type, id, from, to, fate, reason },
        condition: fate === 'bounced' ? condition : type === 'error' ? 'gone' : undefined,
        routes: end === undefined ? [receiver.jid] : undefined,
        copies: copiers.length > 0 ? copiers.map(({ jid }) => jid) : undefined,
        hasRule: fate === 'dropped',
        isArchived: run.has('archive') && isCopied && (fate === 'delivered' || fate === 'stored'),
      };
      run.expect('fates', fatesOf(stage, id, romeo), [defined(expected)]);
      run.expect('errors', errorsOf(stage, romeo, id), fate === 'bounced' ? [condition] : []);
      run.expect('accepted', accepted.has(id), type !== 'error' && (fate === 'delivered' || fate === 'stored'));
      const identifiers = stage.stanzas(phone, 'message').map((each) => messageIn(each, JULIET)?.archiveId);
      const [report] = world.reports.byId.get(id) ?? [];
      run.expect('identifiers', identifiers, end === undefined && report && 'fate' in report ? [report.archived] : []);
    }
    if (!desk.hasCarbons) await deferChatState(stage, romeo, phone);
  },
};
