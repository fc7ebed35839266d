/** What a person can see of a page. Playwright also calls visible what is scrolled away or covered. @module */
import type { Locator } from 'playwright-core';

/** The texts of those elements whose middle is in the window, with nothing over it but a transparent label. */
export const inSight = (locator: Locator): Promise<string[]> =>
  locator.evaluateAll((elements) =>
    elements.flatMap((element) => {
      const { x, y, width, height } = element.getBoundingClientRect();
      const [top, below] = element.ownerDocument.elementsFromPoint(x + width / 2, y + height / 2);
      const isHit = element.contains((top?.localName === 'label' ? below : top) ?? null);
      return isHit ? [String(element.textContent).trim()] : [];
    }),
  );
