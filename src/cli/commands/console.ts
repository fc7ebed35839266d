/** `waystate console`: asks the running server for the links to its console and its inspector. @module */
import type { Config } from '../../config/config.ts';
import { linksAt } from '../../server/control/control.ts';
import { linkLines } from '../../server/logging/banner.ts';
import { done, failed, type Outcome } from '../terminal/outcome.ts';
import { withControl } from './running.ts';

export function showLinks(config: Config): Promise<Outcome> {
  const show = async (control: string): Promise<Outcome> => {
    const lines = linkLines(await linksAt(control)).map((line) => line.trim());
    return lines.length > 0 ? done(lines.join('\n')) : failed('The server has no console. Set the key console.port.');
  };
  return withControl(config, show, 'the link that it prints to a terminal');
}
