/** The members of the global `waystate` that the format `bundle` defines. Each argument and result is JSON text, which
 *  every engine passes to its host alike. docs/reference/export.md describes them. @module */
import * as machines from '../../../machines/index.ts';
import type { AccountEvent, AccountState } from '../../../machines/index.ts';
import { version as release } from '../../support/version.ts';

function parse(json: unknown): unknown {
  if (typeof json !== 'string')
    throw new TypeError(`Each argument must be JSON text, and one has the type ${typeof json}.`);
  return JSON.parse(json);
}

const overJson =
  (run: (...values: never[]) => unknown) =>
  (...texts: readonly string[]): string =>
    JSON.stringify(run(...(texts.map(parse) as never[])));

export const version = overJson(() => release);
export const initialAccount = overJson(machines.initialAccount);
export const stepAccount = overJson(machines.stepAccount);
export const initialResource = overJson(machines.initialResource);
export const stepResource = overJson(machines.stepResource);
export const recipientsOf = overJson(machines.recipientsOf);
export const hearsPresence = overJson(machines.hearsPresence);

/** Keeps an account's state in the engine, so that a step doesn't pay for the JSON of all messages that wait. */
export function openAccount(saved: string): { step(event: string): string; save(): string } {
  let state = parse(saved) as AccountState;
  return {
    step: overJson((event: AccountEvent) => {
      const { state: next, ...step } = machines.stepAccount(state, event);
      state = next;
      const sessions = next.sessions.map((each) => ({
        session: each.session,
        resource: each.resource,
        hearsPresence: machines.hearsPresence(each.state),
      }));
      return { ...step, sessions };
    }),
    save: () => JSON.stringify(state),
  };
}
