/** Holds an act back until a core has done what its cue names. @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Cue } from '../generator/acts.ts';
import type { World } from '../world.ts';

/** What the text of a `send` matches, or the type of another effect; and for how long that is waited for. */
const cues: Readonly<Record<Cue, readonly [effect: RegExp, patienceMs: number]>> = {
  'any step': [/^/, 100],
  store: [/^store$/, 500],
  connect: [/^connect$/, 100],
  authenticated: [/^<success/, 1_000],
  bound: [/<(jid|bound|resumed)\b/, 1_000],
  'ack request': [/^<r /, 1_200],
  ping: [new RegExp(NS.ping), 30_000],
  probe: [/^<presence[^>]* type=.probe/, 30_000],
  message: [/^<message/, 1_000],
  notification: [/^<iq[^>]* to=.push\./, 1_000],
};

/** Lets time pass until a core has had the effect, or is not expected to any more. Nobody has answered it by then. */
export async function awaitCue({ sites, loop }: World, cue: Cue): Promise<void> {
  const [pattern, patienceMs] = cues[cue];
  let hasCome = false;
  for (const site of sites)
    site.onEffect = (effect) => (hasCome ||= pattern.test(effect.type === 'send' ? effect.xml : effect.type));
  await loop.pass(patienceMs, () => hasCome);
  for (const site of sites) site.onEffect = undefined;
}
