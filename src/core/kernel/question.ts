/** An IQ request of the server as a task. Not here: how it is sent and matched (routing/questions.ts). @module */
import type { Element } from 'ltx';
import { StanzaError, conditionOf } from '../stanzas/error.ts';
import type { Task } from '../store/task.ts';
import { NS } from '../xml/namespaces.ts';
import type { Question } from './feature.ts';
import type { Kernel } from './kernel.ts';

/** Asks, and waits for the answer.
 *  @returns the payload of the result, null for an empty one, or the error */
export function answerTo(kernel: Kernel, question: Question): Task<Element | null | StanzaError> {
  return kernel.until((done) =>
    kernel.request(question, (result, error, isAnswered?: boolean) => {
      if (error !== undefined) done(new StanzaError(conditionOf(error), error.getChild('text', NS.stanzas)?.getText()));
      else done(isAnswered === true ? (result ?? null) : new StanzaError('remote-server-timeout', 'No answer came.'));
    }),
  );
}
