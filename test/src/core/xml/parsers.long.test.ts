/** Whatever the server accepts, Expat, libxml2 and ltx read what it writes of it, with the same content (DESIGN D30).
 *  `WAYSTATE_XML_BATCHES` sets how many batches of 1,000 streams are drawn. @module */
import { spawnSync } from 'node:child_process';
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { describe, expect, test } from 'vitest';
import { isPortable } from '../../../../machines/stanzas/portable.ts';
import { draw } from '../../../../properties/support/fast-check.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { hasLostParts, makePortable, withPortableXml } from '../../../../src/core/xml/portable.ts';
import { serialize } from '../../../../src/core/xml/writer.ts';
import { accepted, inMessage, payload } from './payloads.ts';
import { header } from './streams.ts';

const python = (input: readonly string[]) =>
  spawnSync('python3', [`${import.meta.dirname}/parsers.py`], {
    input: JSON.stringify(input),
    encoding: 'utf8',
    maxBuffer: 2 ** 30,
  });
const isSkipped = python([]).status !== 0 && process.env['WAYSTATE_REQUIRE_ALL'] === undefined;
const inStream = (xml: string): string => `<stream xmlns="${NS.client}">${xml}</stream>`;

function readByOthers(elements: readonly string[]): readonly Record<string, unknown>[] {
  const { stdout, stderr } = python(elements.map(inStream));
  expect(stdout, stderr).not.toBe('');
  return JSON.parse(stdout) as Record<string, unknown>[];
}

/** An element in the form of parsers.py. Each prefix is declared on the element that uses it. */
function eventsOf({ name, attrs, children }: Element, around: string): unknown[] {
  const namespace = attrs['xmlns'] ?? around;
  const expanded = Object.entries(attrs).flatMap(([key, value]) => {
    const [prefix, local] = key.split(':');
    if (prefix === 'xmlns') return [];
    return [
      local === undefined ? ['', key, value] : [prefix === 'xml' ? NS.xml : attrs[`xmlns:${prefix}`], local, value],
    ];
  });
  const events: unknown[][] = [['start', namespace, name, expanded]];
  for (const child of children) {
    const last = events.at(-1);
    if (typeof child !== 'string') events.push(...(eventsOf(child, namespace) as unknown[][]));
    else if (last?.[0] === 'text') last[1] += child;
    else events.push(['text', child]);
  }
  return [...events, ['end']];
}

describe.skipIf(isSkipped)('other parsers (needs python3 and libxml2)', () => {
  const batches = Number(process.env['WAYSTATE_XML_BATCHES'] ?? 2);
  const seed = Number(process.env['WAYSTATE_SEED'] ?? 1);

  test('read what is written of any accepted stanza, with the same content', { timeout: batches * 30_000 }, () => {
    const seen = { whole: 0, changed: 0, unreadableBefore: 0 };
    for (let batch = 0; batch < batches; batch += 1) {
      const streams = draw(payload.map(inMessage), { seed: seed * 1_000_003 + batch, numRuns: 1_000 });
      const stanzas = streams.flatMap((xml) => accepted(xml).slice(0, 1));
      const before = stanzas.map(serialize);
      stanzas.forEach(makePortable);
      const written = stanzas.map(serialize);
      const results = readByOthers(written);
      for (const [index, stanza] of stanzas.entries()) {
        const [xml = '', old = ''] = [written[index], before[index]];
        const expected = JSON.stringify([['start', NS.client, 'stream', []], ...eventsOf(stanza, NS.client), ['end']]);
        // An earlier release has stored the stanza as it was before.
        const [stored] = accepted(header + withPortableXml({ xml: old }).xml);
        const [ltx, own] = [parse(inStream(xml)), stored && parse(inStream(serialize(stored)))];
        const all = { ...results[index], ltx: eventsOf(ltx, ''), store: own && eventsOf(own, '') };
        for (const [parser, events] of Object.entries(all))
          expect(JSON.stringify(events), `${parser}, batch ${batch}: ${old.slice(0, 2_000)}`).toBe(expected);
        expect(xml === old).toBe(!hasLostParts(stanza));
        seen[xml === old ? 'whole' : 'changed'] += 1;
      }
      const unchanged = readByOthers(before.filter((xml, index) => xml !== written[index]));
      seen.unreadableBefore += unchanged.filter((all) =>
        Object.values(all).some((each) => !Array.isArray(each)),
      ).length;
    }
    expect(Math.min(...Object.values(seen))).toBeGreaterThan(20 * batches);
  });

  test('a character is kept in a name exactly if Expat reads it there', () => {
    const script = `import json
from xml.parsers import expat
def reads(name):
    try: return bool(expat.ParserCreate().Parse(f'<{name}/>'.encode(), True))
    except expat.ExpatError: return False
codes = [*range(0x80, 0xd800), *range(0xe000, 0x10100)]
print(json.dumps([[chr(code), reads(chr(code)), reads('a' + chr(code))] for code in codes]))`;
    const { stdout } = spawnSync('python3', ['-c', script], { encoding: 'utf8', maxBuffer: 2 ** 24 });
    const all = JSON.parse(stdout) as [string, boolean, boolean][];
    const isKept = (tag: string): boolean => isPortable({ name: tag, attrs: {}, children: [] });
    expect(all.filter(([char, first, later]) => isKept(char) !== first || isKept(`a${char}`) !== later)).toEqual([]);
    expect(all.length).toBeGreaterThan(60_000);
  });
});
