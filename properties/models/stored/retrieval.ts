/** Clients log in one after the other, and count, read and remove stored messages. Then the user's phone comes.
 *  @module */
import type { Element } from 'ltx';
import { nodesIn, retrieval } from '../../simulator/client/retrieval.ts';
import type { Session } from '../../simulator/client/session.ts';
import type { Iq } from '../../simulator/client/stanzas.ts';
import type { Random } from '../../random/world/random.ts';
import { JULIET } from '../cast.ts';
import type { Model } from '../model.ts';
import { Stage } from '../stage.ts';

/** A stored message, and the full JIDs that have removed it without presence. */
interface Stored {
  readonly id: string;
  readonly had: string[];
}

const labelsOf = (messages: readonly Stored[]): string[] => messages.map(({ id }) => `${id} delayed`);

class Scene extends Stage {
  stored: Stored[] = [];
  /** The messages that have been behind the last that the present login's name has had. */
  behindOwn: readonly Stored[] = [];
  /** Those that the requests of the present login have shown. */
  shown: readonly Stored[] = [];

  visibleTo({ jid, priority }: Session): Stored[] {
    const isOwed = (each: Stored): boolean => each.had.length === 0 || priority === 0 || this.behindOwn.includes(each);
    return this.stored.filter((each) => !each.had.includes(jid) && isOwed(each));
  }

  behindLastOf(jid: string): Stored[] {
    const last = this.stored.findLastIndex(({ had }) => had.includes(jid));
    return last === -1 ? [] : this.stored.slice(last + 1);
  }

  noteRemoved({ jid, priority }: Session, messages: readonly Stored[]): void {
    for (const { had } of messages) had.push(jid);
    this.behindOwn = [...this.behindOwn, ...this.behindLastOf(jid)];
    if (priority === 0) this.stored = this.stored.filter(({ had }) => !had.includes(jid));
  }

  /** Sends a request that must succeed, and bring exactly these messages. */
  async ask(session: Session, iq: Iq, messages: readonly Stored[] = []): Promise<Element | undefined> {
    let answer: Element | undefined;
    await this.act(`${session.name}: ${iq[1]}`, () => session.request(iq, (given) => (answer = given)));
    this.run.expect('the answer', answer?.attrs.type, 'result');
    this.run.expect(`${session.name} reads`, this.messages(session), labelsOf(messages));
    return answer;
  }

  async count(session: Session): Promise<void> {
    const form = (await this.ask(session, retrieval.count))?.getChild('query')?.getChild('x');
    const count = form?.getChildren('field').at(-1)?.getChildText('value');
    this.run.expect('the count', count, String(this.visibleTo(session).length));
  }

  async pick(session: Session, random: Random): Promise<void> {
    const visible = this.visibleTo(session);
    const nodes = nodesIn(await this.ask(session, retrieval.headers));
    this.run.expect('the number of headers', nodes.length, visible.length);
    const chosen = visible.filter(() => random.chance(0.5));
    const named = chosen.map((each) => nodes[visible.indexOf(each)] ?? '');
    if (chosen.length > 0) await this.ask(session, retrieval.view(named), chosen);
    if (chosen.length === 0 || random.chance(0.3)) return;
    await this.ask(session, retrieval.remove(named));
    this.noteRemoved(session, chosen);
  }

  async fetch(session: Session, random: Random): Promise<void> {
    const visible = this.visibleTo(session);
    await this.ask(session, retrieval.fetch, visible);
    if (random.chance(0.2)) await this.show(session);
    if (random.chance(0.4)) return;
    await this.ask(session, retrieval.purge);
    this.noteRemoved(session, visible);
  }

  async show(session: Session): Promise<void> {
    this.broadcast(session, 0);
    // With a short page, the next message waits until the client has acknowledged its answers.
    await this.run.rest();
    const hidden = this.visibleTo(session).filter((each) => !this.shown.includes(each));
    this.run.expect(`${session.name} reads at its presence`, this.messages(session), labelsOf(hidden));
    this.noteRemoved(session, hidden);
  }
}

export const fetchedMessages: Model = {
  number: 'T3',
  name: 'a client fetches and removes exactly what it asks for',
  statement:
    'A client that has asked for stored messages gets unasked only the kept ones that it was not shown, at its '
    + 'presence. Reading removes none. What it removes comes to its name no more. Unless it has become available, '
    + 'the next available client still gets that.',
  spec: ['XEP-0013 §2.2', 'XEP-0013 §2.5', 'DESIGN D10', 'DESIGN D19'],
  histories: 20,
  async play(run) {
    // The steps are shorter than the wait, after which stored messages would be pushed.
    const scene = await new Scene(run, 1_000).start(
      { sizes: run.sizes('pageLength') },
      { pageSize: run.vary('page', Infinity, 1, 2) },
    );
    for (const random of run.steps(6)) {
      for (let left = random.below(4); left > 0; left -= 1)
        scene.stored.push({ id: scene.write(JULIET, 'chat', '<body>order</body>'), had: [] });
      await run.rest();
      const name = random.pick(['bot', 'script', `new${run.stepCount}`]);
      const management = random.pick(['none', 'acks'] as const);
      const session = await scene.logIn(`${JULIET}/${name}`, { presence: null, management });
      scene.behindOwn = scene.behindLastOf(session.jid);
      scene.shown = scene.visibleTo(session);
      await (random.chance(0.5) ? scene.fetch(session, random) : scene.pick(session, random));
      if (random.chance(0.2)) await scene.show(session);
      await run.rest(5_000);
      if (random.chance(0.3)) await scene.pick(session, random);
      await scene.count(session);
      await scene.leave(session);
    }
    const phone = await scene.logIn(`${JULIET}/phone`, { presence: 0 });
    await run.rest();
    run.expect('the phone reads', scene.messages(phone), labelsOf(scene.stored));
  },
};
