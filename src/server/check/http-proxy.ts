/** Says whether the server's own HTTP requests use the proxy of the environment. @module */
import type { Config } from '../../config/config.ts';
import { proxyUsesOf } from '../network/http-proxy.ts';
import { ok, warning, type Finding } from './finding.ts';

export const checkHttpProxy = (config: Config): readonly Finding[] =>
  proxyUsesOf(config).map(({ isIgnored, text }) =>
    isIgnored ? warning(`The ${text}.`, 'See docs/guides/proxy.md.') : ok(text),
  );
