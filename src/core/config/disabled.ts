/** An optional feature of the core is on when its key is present. JavaScript programs also write `archive: false`, and
 *  mean off. @module */
import type { CoreConfig } from './config.ts';

const optional = ['archive', 'pubsub', 'files', 'rooms', 'federation', 'calls'] as const;

/** The configuration without the features whose value is `false` or `null`. */
export function withoutDisabled(config: CoreConfig): CoreConfig {
  const disabled = optional.filter((key) => ([false, null] as unknown[]).includes(config[key]));
  if (disabled.length === 0) return config;
  const enabled = { ...config };
  for (const key of disabled) delete enabled[key];
  return enabled;
}
