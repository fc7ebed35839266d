/** Which drawings the inspector keeps. @module */
import { expect, onTestFinished, test, vi } from 'vitest';
import { models } from '../../../../src/inspector/data/drawn.ts';
import { OwnMachines } from '../../../../src/inspector/http/own-machines.ts';
import { DiagramError, Renderer } from '../../../../src/machine-formats/diagram/renderer.ts';

test('a drawing is kept, and a time-out is not', async () => {
  const svgOf = vi.spyOn(Renderer.prototype, 'svgOf');
  onTestFinished(() => svgOf.mockRestore());
  svgOf.mockRejectedValueOnce(new DiagramError('it took more than 60 s')).mockResolvedValue('<svg/>');
  const machines = new OwnMachines([]);
  const draw = () => machines.drawing('route', new URLSearchParams(), models.get('route'));
  await expect(draw()).rejects.toThrow('60 s');
  expect([await draw(), await draw(), svgOf.mock.calls.length]).toEqual(['<svg/>', '<svg/>', 2]);
});
