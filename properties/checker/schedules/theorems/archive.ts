/** What must hold of archives and copies in every schedule: T13. Not here: longer histories (archive.property.ts).
 *  @module */
import { messageIn } from '../../../random/world/copies.ts';
import { peek } from '../../../random/world/parse.ts';
import type { Heard } from '../../../random/world/transcript.ts';
import { bareOf } from '../programme.ts';
import type { Run, Session } from '../run.ts';
import { fatesOf, sentIn } from './messages.ts';
import type { ScheduleTheorem } from './theorem.ts';

/** What somebody has heard of a message. */
interface Hearing {
  readonly id: string;
  /** Its number in the archive, if it says so. */
  readonly number: number | undefined;
}

/** Undefined for an error, and for what is no message. */
function hearingOf({ name, to, xml }: Heard): Hearing | undefined {
  const { message, archiveId } = (name === 'message' ? messageIn(peek(xml), bareOf(to)) : undefined) ?? {};
  if (message === undefined || message.attrs.type === 'error') return undefined;
  return { id: message.attrs.id ?? '', number: archiveId === undefined ? undefined : Number.parseInt(archiveId, 36) };
}

/** Whether a client wants copies and has read its archive since, and was there to the end. */
const isUpToDate = ({ said }: Session): boolean => {
  const deeds = said.map(({ deed }) => deed.do);
  return (
    deeds.includes('carbons')
    && deeds.indexOf('read') > deeds.indexOf('carbons')
    && said.at(-1)?.id === ''
    && deeds.at(-1) === 'close'
  );
};

function faultOfSession(session: Session, run: Run, lasting: ReadonlySet<string>): string | undefined {
  const { jid, heard, said } = session;
  const archive = run.archived.get(bareOf(jid)) ?? [];
  const hearings = heard.flatMap((each) => hearingOf(each) ?? []);
  const wrong = hearings.find(
    ({ id, number }) => lasting.has(id) && !archive.some((message) => message.id === id && message.number === number),
  );
  if (wrong !== undefined)
    return (
      `${jid} hears message ${wrong.id} as ${wrong.number ?? 'none'} of its archive, `
      + `which has ${archive.find(({ id }) => id === wrong.id)?.number ?? 'no such message'}`
    );
  const missed = isUpToDate(session)
    ? archive.find(({ id }) => !hearings.some((hearing) => hearing.id === id) && !said.some((each) => each.id === id))
    : undefined;
  return missed === undefined
    ? undefined
    : `${jid} wants copies, has read its archive since, and has not heard message ${missed.id}`;
}

/** T13. */
export const everyDevice: ScheduleTheorem = {
  name: 'T13',
  statement:
    'A message that has arrived is in the archives of both sides, each once, and whoever hears it hears under '
    + 'which identifier; a client that wants copies and has read its archive since has heard all there is.',
  formula: '□ ∀ m, u ∈ sides(m) : |{e ∈ archive(u) : e = m}| = 1 ∧ (out(r, m) ⇒ id(out(r, m)) = id(m, archive(u)))',
  spec: ['XEP-0313 §3.5', 'XEP-0280 §6'],
  fault: ({ programme, run }, premise) => {
    if (programme.hasArchives !== true) return undefined;
    const lasting = new Set<string>();
    for (const sent of sentIn(run)) {
      const [fate] = fatesOf(run, sent);
      const {
        said: { id, deed },
      } = sent;
      if (fate === undefined || (deed.do === 'message' && deed.isTyping === true)) continue;
      lasting.add(id);
      const owners = new Set(
        [sent.by.jid, ...(fate.fate === 'delivered' || fate.fate === 'stored' ? [sent.to] : [])].map(bareOf),
      );
      premise();
      for (const owner of owners) {
        const times = run.archived.get(owner)?.filter((message) => message.id === id).length ?? 0;
        if (times !== 1) return `message ${id} is ${fate.fate}, and ${times} times in the archive of ${owner}`;
      }
    }
    return run.sessions.map((session) => faultOfSession(session, run, lasting)).find((fault) => fault !== undefined);
  },
};
