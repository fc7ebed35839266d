/** A copy of this checkout whose machines can be edited, with `waystate inspect` running in it. @module */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { EditedCheckout } from '../../machines/edited-checkout.ts';

export interface CheckoutCopy extends AsyncDisposable, Pick<EditedCheckout, 'save'> {
  readonly address: string;
  /** All that the command has printed. */
  said(): string;
}

/** @param env is added to the command's environment */
export async function inspectCopy(env: Readonly<Record<string, string>> = {}): Promise<CheckoutCopy> {
  const checkout = new EditedCheckout();
  const child = spawn(process.execPath, ['src/cli/main.ts', 'inspect'], {
    cwd: checkout.folder,
    env: { ...process.env, ...env },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const exited = once(child, 'exit');
  let said = '';
  child.stdout.on('data', (text: Buffer) => void (said += String(text)));
  await Promise.race([once(child.stdout, 'data'), exited]);
  return {
    address: said.split('\n')[0] ?? '',
    said: () => said,
    save: (file, ...edits) => checkout.save(file, ...edits),
    async [Symbol.asyncDispose]() {
      child.kill('SIGTERM');
      await exited;
      checkout[Symbol.dispose]();
    },
  };
}
