/** The names that a machine has written down for itself, `/etc/hosts`, as it is at the moment. Read here, since who asks the system for a
 *  name (`getaddrinfo`) gives away a thread of a small pool until the name servers have answered. Spec: hosts(5). @module */
import { readFile, stat } from 'node:fs/promises';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { savedText } from '../saved-text.ts';

/** Where the system has it. */
const place = process.platform === 'win32' ? join(process.env['SystemRoot'] ?? 'C:\\Windows', 'System32', 'drivers', 'etc', 'hosts') : '/etc/hosts';

/** Tells what is written down for a name.
 *  @example
 *  await new HostsFile().addressesOf('localhost'); // ['127.0.0.1', '::1'] */
export class HostsFile {
  readonly #file: string;
  #read = { version: '', text: '' };

  constructor(file = place) {
    this.#file = file;
  }

  /** The addresses of a name in lower case, in their order; none where it isn't written down, or there is no file. */
  async addressesOf(name: string): Promise<readonly string[]> {
    const text = await this.#text().catch(() => '');
    const found: string[] = [];
    for (let at = text.indexOf(` ${name} `); at >= 0; at = text.indexOf(` ${name} `, at + 1)) {
      const begin = text.lastIndexOf('\n', at) + 1;
      found.push(text.slice(begin, text.indexOf(' ', begin)));
    }
    // Lists of names that are to lead nowhere have these addresses for it; here they would lead to this machine.
    return found.filter((address) => isIP(address) !== 0 && !/^[0:.]+$/.test(address));
  }

  /** One line for each address, a space behind each word. Such a file may have a hundred thousand lines. */
  async #text(): Promise<string> {
    const { mtimeMs, size, ino } = await stat(this.#file);
    const version = `${mtimeMs} ${size} ${ino}`;
    if (this.#read.version !== version) {
      const lines = savedText(await readFile(this.#file)).toLowerCase().replaceAll(/#.*/g, '').replaceAll('\n', ' \n');
      this.#read = { version, text: `${lines} `.replaceAll(/[ \t\r]+/g, ' ').replaceAll(/^ /gm, '') };
    }
    return this.#read.text;
  }
}
