import { Metrics, Monitors, createCore, defaultConfig, standardFeatures } from 'waystate';

const monitors = new Monitors(createCore({ domain: 'capulet.lit', ...defaultConfig }, standardFeatures));
export const { core } = monitors; // startServer({ core, metrics, ... })
export const metrics = new Metrics(core, monitors);
