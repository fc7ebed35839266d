/** `npm run demo`: the three cases of the article that this server began with, on the real thing; `npm run demo -- 2` shows
 *  the second one only. Everything that is shown comes from the clients and the machines as it happens; the last lines of an act are
 *  counted, and where they don't hold the demonstration fails. @module */
import { readCommandLine } from '../../../properties/support/command-line.ts';
import { noPresence } from './act-1-no-presence.ts';
import { roomElsewhere } from './act-2-room-elsewhere.ts';
import { invisible } from './act-3-invisible.ts';
import { Transcript } from './transcript.ts';

const acts = [noPresence, roomElsewhere, invisible];
const { positionals } = readCommandLine({
  name: 'demo',
  about: 'Shows three cases with real servers and clients: 1, a client without presence; 2, a room on another server; '
    + '3, an invisible user. ACT chooses some of them.',
  options: {},
  positionals: { value: 'ACT', choices: acts.map((_, index) => String(index + 1)) },
});
const transcript = new Transcript({ colours: process.stdout.isTTY, write: (line) => void process.stdout.write(`${line}\n`) });
const wanted = positionals.map(Number);
for (const [index, act] of acts.entries()) {
  if (wanted.length > 0 && !wanted.includes(index + 1)) continue;
  if (!(await act(transcript))) process.exitCode = 1;
}
