/** The process that explores the joined machines and the account, and sends the result to check.ts. @module */
import { exploreStage } from './exploration.ts';

const result = await exploreStage('systems').catch(({ message }: Error) => ({ fault: message }));
process.send?.(result, () => process.exit());
