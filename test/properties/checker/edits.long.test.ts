/** The explorer refutes an edited machine only if it is broken. Not here: the proofs and the account, which take
 *  minutes (test/machines/edits.full.test.ts), and the inspector's bar. @module */
import { utimesSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { editedMachine } from '../../../properties/commands/edited.ts';
import { EditedCheckout } from '../../machines/edited-checkout.ts';
import { equalLoginState, renameStates } from '../../machines/harmless-edits.ts';

const explore = 'node properties/commands/explore.ts --machines';

test('no statement depends on the name of a state, and two equal states are a hint', { timeout: 600_000 }, async () => {
  using copy = new EditedCheckout();
  copy.save('machines/sessions/login.ts', ...equalLoginState);
  renameStates(copy);
  const { code, said } = await copy.run(explore);
  expect(code, said).toBe(0);
  expect(said.match(/Hint: .*/g)).toEqual([
    'Hint: In login, the states listeningRenamed and relistening have the same tags and behave alike.',
  ]);
});

test('a dropped tag is refuted with its state', async () => {
  using copy = new EditedCheckout();
  copy.save('machines/presence.ts', ["['available', 'getsPresence', 'getsRequests']", "['available', 'getsPresence']"]);
  expect(await copy.run(`${explore} --programme presence`)).toEqual({
    code: 1,
    said: expect.stringMatching(/FAILED [^✗]*✗ .*The state\s+available must have the tag getsRequests here\./),
  });
});

test('the edited machine is the one that was saved after all other sources in machines/', () => {
  using copy = new EditedCheckout();
  const saveAt = (file: string, year: string): void =>
    utimesSync(join(copy.folder, file), new Date(year), new Date(year));
  saveAt('machines/sessions/login.ts', '2100');
  copy.write('machines/.#route.ts', '');
  saveAt('machines/.#route.ts', '2101');
  expect(editedMachine(copy.folder)).toEqual({ name: 'login', file: 'machines/sessions/login.ts' });
  saveAt('machines/route.ts', '2100');
  expect(editedMachine(copy.folder)).toBeUndefined();
  saveAt('machines/wires.ts', '2101');
  expect(editedMachine(copy.folder)).toBeUndefined();
});
