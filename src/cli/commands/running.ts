/** How a command that needs a running server finds it. @module */
import type { Config } from '../../config/config.ts';
import { ownerOf } from '../../stores/sqlite/owner.ts';
import { failed, misused, type Outcome } from '../terminal/outcome.ts';

/** Does some work with the control socket of the server that has the data directory, and makes an outcome of a failure.
 *  @param instead what to use for a server without a data directory */
export async function withControl(
  { memory, data }: Config,
  work: (control: string) => Promise<Outcome>,
  instead = 'the console',
): Promise<Outcome> {
  if (memory)
    return misused(
      `With the key memory, the server has no data directory, and this command can't reach it. Use ${instead} instead.`,
    );
  const absent = failed(
    `No server that this user can reach serves the data directory ${data}. `
      + 'Use --data or --config to name the data directory of the server.',
  );
  const control = ownerOf(data)?.control;
  if (control === undefined) return absent;
  try {
    return await work(control);
  } catch (error) {
    const { syscall, message } = error as NodeJS.ErrnoException;
    return syscall === 'connect' ? absent : failed(message);
  }
}
