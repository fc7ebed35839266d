/** Asks the operator before a change that deletes or takes away something. @module */
import { consequenceIn } from '../../core/stanzas/consent.ts';
import { BackendError } from '../../server/calls/backend-error.ts';
import { printable } from '../../support/printable.ts';
import { failed, misused, type Outcome } from './outcome.ts';
import type { PasswordSources } from './password.ts';
import { ask } from './prompt.ts';

type Sources = Pick<PasswordSources, 'stdin' | 'terminal'>;

const noTerminal = "Can't ask for confirmation without a terminal: add --yes.";

/** @returns why the command ends; undefined when it is confirmed */
export async function confirm({ stdin, terminal }: Sources, question: string): Promise<Outcome | undefined> {
  if (stdin.isTTY !== true) return misused(noTerminal);
  const [answer = ''] = (await ask([`${printable(question)} [y/N] `], terminal, false)) ?? [];
  return /^y(es)?$/i.test(answer) ? undefined : failed('Nothing was changed.');
}

/** Makes a change. If the server wants consent for it, asks for that and makes it again.
 *  @param hasConsent whether `--yes` is given */
export async function withConsent(
  sources: Sources,
  hasConsent: boolean,
  change: (isConfirmed: boolean) => Promise<Outcome>,
): Promise<Outcome> {
  try {
    return await change(hasConsent);
  } catch (error) {
    const consequence = error instanceof BackendError ? consequenceIn(error) : undefined;
    if (consequence === undefined) throw error;
    if (sources.stdin.isTTY !== true) return misused(`${printable(consequence)} ${noTerminal}`);
    return (await confirm(sources, `${consequence} Go on?`)) ?? change(true);
  }
}
