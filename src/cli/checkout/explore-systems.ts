/** The process that explores the joined machines and the account, and sends its progress and the result to check.ts.
 *  @module */
import { exploreStage } from './exploration.ts';

const send = (message: unknown): Promise<unknown> => new Promise((sent) => process.send?.(message, sent));

await send(await exploreStage('systems', undefined, send).catch(({ message }: Error) => ({ fault: message })));
process.exit();
