/** Whether the application has asked to be told who has missed something. @module */
import type { CoreConfig } from '../../config/config.ts';

export const isReported = ({ config }: { readonly config: CoreConfig }): boolean => config.events?.missed === true;
