import { createCore, defaultConfig, Monitors, standardFeatures } from 'waystate';

const monitors = new Monitors(createCore({ domain: 'capulet.lit', ...defaultConfig }, standardFeatures), {
  onViolation: ({ theorem, sentence, steps }) => console.error(theorem, sentence, steps),
});
export const { core } = monitors; // startServer({ core, ... })
