/** Plays rounds on one server: faults while people chat, repair, and the judge. It stops at the first round that is
 *  wrong, and keeps the logs. @module */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Random } from '../../../properties/random/world/random.ts';
import type { Client } from './client.ts';
import { Company } from './company.ts';
import { inflict, restarts, schedule } from './faults.ts';
import type { Kind } from './faults.ts';
import type { Site } from './site.ts';

export interface Plan {
  readonly rounds: number;
  /** It decides faults, nodes and durations; how processes interleave is up to the machine. */
  readonly seed: number;
  readonly kinds: readonly Kind[];
  readonly withoutPresence?: boolean;
}

/** Prints the totals after each round. */
export async function play(
  site: Site,
  { rounds, seed, kinds, withoutPresence }: Plan,
): Promise<{ readonly isRight: boolean; readonly conclusion: string }> {
  const random = new Random(seed);
  const company = new Company(site, seed, withoutPresence);
  const coming = site.nodes.length > 1 ? schedule(kinds, random) : restarts(kinds, site.peer !== undefined, random);
  let title = 'the start';
  try {
    await site.start();
    await company.gather();
    for (let round = 1; round <= rounds; round += 1) {
      title = `round ${round}`;
      await company.chatDuring(async () => {
        await inflict(site, coming.next().value, random, (fault) =>
          company.transcript.push(`${Date.now()} ${(title += `, ${fault}`)}`),
        );
        await site.untilShared();
      });
      await company.account();
      if (site.complaints.length > 0) throw new Error(site.complaints.join('\n'));
      console.log(`${title.padEnd(56)}${totalsOf(company)}`);
    }
    return {
      isRight: true,
      conclusion: `${rounds} rounds with seed ${seed}: nothing lost, out of order or archived twice, and no ghost.`,
    };
  } catch (error) {
    writeFileSync(join(site.directory, 'clients.log'), company.transcript.join('\n'));
    const findings = new Set([...(error as Error).message.split('\n'), ...site.complaints]);
    return {
      isRight: false,
      conclusion: [`Wrong in ${title} (seed ${seed}):`, ...findings, `The logs are in ${site.directory}`].join('\n  '),
    };
  } finally {
    company.leave();
  }
}

function totalsOf({ judge: { totals }, people }: Company): string {
  const sum = (what: keyof Client['totals']): number =>
    people.reduce((count, { client }) => count + client.totals[what], 0);
  return (
    `${Math.round(process.uptime())} s: ${totals.acknowledged} acknowledged, `
    + `${totals.heard} heard, ${totals.returned} of ${totals.remote} remote returned, ${totals.inRoom} in the room, `
    + `${totals.heardAgain} heard again, ${totals.remoteAgain} remote repeated, ${sum('sentAgain')} sent again, `
    + `${sum('resumed')} resumptions, ${sum('sessions') - people.length} new sessions`
  );
}
