/** Notices changes in the sources of a checkout. Polling also sees new files, editors that save by renaming, and
 *  folders that are mounted from elsewhere. @module */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { filesIn, root } from '../../server/processes/built.ts';

/** The machines are few files. The other sources are many, but the page and the guarantees run them too. */
const watched = [
  { folders: ['machines'], everyMs: 100 },
  { folders: ['src', 'properties'], everyMs: 2_000 },
];

/** Leaves out the swap files, locks and backups of editors. */
export const isSource = (file: string): boolean => /\/[^./][^/]*\.(ts|js|json|css|svg)$/.test(file);

/** A text that changes with any source in some folders. */
function stampOf(folders: readonly string[]): string {
  try {
    const stats = (file: string) => statSync(join(root, file));
    return filesIn(folders)
      .filter(isSource)
      .map((file) => `${file} ${stats(file).ctimeMs}`)
      .join('\n');
  } catch {
    // A file or a folder has gone while it was listed.
    return '';
  }
}

/** Calls a function after each change, until the signal is aborted. */
export function onChange(changed: () => void, signal: AbortSignal): void {
  for (const { folders, everyMs } of watched) {
    let before = stampOf(folders);
    const timer = setInterval(() => {
      const now = stampOf(folders);
      if (now !== before) changed();
      before = now;
    }, everyMs);
    signal.addEventListener('abort', () => clearInterval(timer));
  }
}
