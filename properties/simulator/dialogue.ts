/** Addresses and stanzas in short, for the reports of models. @module */
import type { Element } from 'ltx';

export const shortName = (jid: string): string => jid.replaceAll('@verona.test', '');

/** An element without its namespaces and the tedious children. */
export function sketchOf(element: Element): string {
  const xml = element
    .toString()
    .replace(/<(stanza-id|occupant-id|body)\b.*?(\/>|<\/\1>)| (xmlns|stamp|xml:lang)="[^"]*"/g, '');
  return shortName(xml).replaceAll('"', "'");
}
