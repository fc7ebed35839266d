import type { RunningServer } from 'waystate';

export function introduce(server: RunningServer): void {
  server.setGroups({ Colleagues: ['@all'], Design: ['juliet@capulet.lit', 'nurse@capulet.lit'] });
}
