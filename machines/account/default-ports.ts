/** The ports that an embedder's account doesn't need, since it has no privacy lists, carbons, push notifications or
 *  sockets. Not here: their contracts (../messages/host.ts), the ports that have effects (host.ts). @module */
/* eslint @typescript-eslint/no-unused-vars: ['error', { args: 'none' }] -- Subclasses override with these. */
import type { Parcel } from '../messages/entry.ts';
import type { Copy, Entry, Ports, Session } from '../messages/host.ts';
import type { SocketQueue } from '../messages/sessions/socket-queue.ts';

export abstract class DefaultPorts implements Partial<Ports<undefined>> {
  filterOf(): undefined {}
  awaitSlice(): void {}
  throttle(): void {}
  decided(): void {}
  left(_entry: Entry): void {}
  receiptWithdrawn(): void {}
  presumed(): void {}
  run(): void {}
  onHeld(_entry: Entry): undefined {}
  askSocket(): void {}

  mayWait(_entry: Entry): boolean {
    return true;
  }

  isOverflowed(): boolean {
    return false;
  }

  createCarbons(_entry: Entry, _chosen: readonly Session[]): readonly Copy[] {
    return [];
  }

  awaitInitialPresence(): boolean {
    return false;
  }

  prepareSend(): boolean {
    return true;
  }

  screen(): () => boolean {
    return () => true;
  }

  openSocket(_session: Session): SocketQueue | undefined {
    return undefined;
  }

  reportUnsent(_session: Session, parcels: readonly Parcel[]): readonly Parcel[] {
    return parcels;
  }

  readmit(): boolean {
    return false;
  }
}
