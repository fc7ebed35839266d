/** Only the incarnation that a text is encrypted for can decrypt it, and only unchanged. @module */
import { expect, test } from 'vitest';
import { FrameCipher } from '../../../../src/cluster/network/frame-cipher.ts';

const [a, b] = [new FrameCipher('secret', 'a-1'), new FrameCipher('secret', 'b-1')];

test("cipher: a text arrives with its sender, can't be read on the way, and never looks the same twice", () => {
  const [first, second] = [a.encrypt('b-1', 'wherefore 🌹'), a.encrypt('b-1', 'wherefore 🌹')];
  expect([b.decrypt(second), b.decrypt(first)]).toEqual(Array(2).fill({ from: 'a-1', text: 'wherefore 🌹' }));
  expect([first.includes('wherefore'), first.includes(second.subarray(-24, -16))]).toEqual([false, false]);
});

test('cipher: neither another incarnation, nor another secret, nor the sender opens it', () => {
  const sealed = a.encrypt('b-1', 'hello');
  const turned = Buffer.from(sealed.toString('latin1').replace('a-1', 'b-1'), 'latin1');
  expect(
    [
      new FrameCipher('secret', 'b-2').decrypt(sealed),
      new FrameCipher('other', 'b-1').decrypt(sealed),
      a.decrypt(sealed),
      a.decrypt(turned),
    ].filter(Boolean),
  ).toEqual([]);
});

test('cipher: no bit can be changed, and nothing cut off', () => {
  const sealed = Uint8Array.from(a.encrypt('b-1', 'hello'));
  const damaged = [...sealed].flatMap((byte, at) => [
    sealed.subarray(0, at),
    ...Array.from({ length: 8 }, (_, bit) => sealed.with(at, byte ^ (1 << bit))),
  ]);
  expect(damaged.filter((bytes) => b.decrypt(bytes))).toEqual([]);
});
