import { createCore, defaultConfig, diskFiles, standardFeatures } from 'waystate';
import type { FilesConfig, FilesOptions } from 'waystate';

const secret = 'at least 32 unpredictable characters, the same at each start';
const limits = { maxBytes: 100_000_000, accountBytes: 1_000_000_000, time: 14 * 86_400_000 };
const config: FilesConfig = { ...limits, url: 'https://capulet.lit/files' };

export const core = createCore({ domain: 'capulet.lit', ...defaultConfig, secret, files: config }, standardFeatures);
export const files: FilesOptions = { ...limits, secret, storage: diskFiles({ directory: 'data/files' }) }; // startServer({ core, files, ... })
