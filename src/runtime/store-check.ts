/** Compares a store with the core that is to run on it, before any port opens. @module */
import { NEWEST_EDITION } from '../../machines/editions.ts';
import { HOW_TO_ADD, hasFlag, lossesOf, requireGuarantees } from '../core/store/capabilities.ts';
import type { DriverOptions } from './driver/driver.ts';

/** Refuses a store that lacks what a core with an edition counts on. Otherwise it logs what the users lose.
 *  @throws TypeError, which says what to add */
export function checkCapabilities({ core, store, log }: Pick<DriverOptions, 'core' | 'store' | 'log'>): void {
  const { edition, storeFlags } = core;
  // A program's own core may need nothing of all this.
  if (storeFlags === undefined) return;
  const missing = storeFlags.filter((flag) => !hasFlag(store, flag));
  if (edition !== undefined && missing.length > 0) {
    if (missing.includes('offlineRanges')) requireGuarantees(store, edition);
    const remedy = 'Pass the store to createCore as its third argument, and the core does without.';
    throw new TypeError(`The core counts on ${missing.join(', ')}, which the store lacks. ${remedy}`);
  }
  // A program of 0.6.0 may have named a capability in the core's configuration alone.
  const losses = lossesOf(store).filter(([flag]) => !missing.includes(flag));
  for (const [flag, loss] of losses) {
    // A core without an edition may not use the capability anyway, and its program has started without warnings so far.
    const level = flag === 'offlineRanges' && edition !== undefined ? 'warn' : 'info';
    log[level]({}, `the store lacks ${flag}, so ${loss}. ${HOW_TO_ADD}`);
  }
  if (edition === undefined && !storeFlags.includes('offlineRanges') && losses.length === 0) {
    log.info({}, `the core has no edition, so clients may get messages again; set edition: '${NEWEST_EDITION}'`);
  }
}
