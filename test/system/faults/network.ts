/** Machines as network namespaces: one for each node, with a veth pair to a hub that has PostgreSQL, NATS and the
 *  clients. No address, route or rule is added outside of them. @module */
import { execFileSync, spawnSync } from 'node:child_process';
import { pathOf } from './needs.ts';

export const nodeNames = ['verona', 'mantua', 'padua'] as const;

const ip = pathOf('ip') ?? 'ip';
const nft = pathOf('nft') ?? 'nft';

export class Network {
  readonly name: string;
  /** Of the hub. */
  readonly host = '10.0.0.1';
  readonly #made: string[] = [];

  /** @param name what the names of its namespaces begin with */
  constructor(name: string) {
    this.name = name;
  }

  hostOf(index: number): string {
    return `10.0.${index + 1}.2`;
  }

  /** The words before a command that is to run on a node's machine, or on the `hub`. */
  on(machine: string): readonly string[] {
    return [ip, 'netns', 'exec', `${this.name}-${machine}`];
  }

  /** @throws Error without root, iproute2 or nftables */
  create(): void {
    this.#add('hub');
    this.#configure('hub', `address add ${this.host}/32 dev lo`);
    for (const [index, node] of nodeNames.entries()) {
      const gateway = `10.0.${index + 1}.1`;
      this.#add(node);
      this.#configure(
        'hub',
        `link add name ${node} type veth peer name hub netns ${this.name}-${node}`,
        `address add ${gateway}/24 dev ${node}`,
        `link set dev ${node} up`,
      );
      this.#configure(
        node,
        `address add ${this.hostOf(index)}/24 dev hub`,
        'link set dev hub up',
        `route add ${this.host}/32 via ${gateway}`,
      );
      for (const machine of ['hub', node])
        this.#filter(
          machine,
          `add table ip faults; add chain ip faults ${node} { type filter hook input priority 0; }`,
        );
    }
  }

  /** Drops all between a node and these ports of the hub. Packets are dropped where they arrive, so their sender learns
   *  nothing. */
  part(node: string, ports: readonly number[]): void {
    for (const port of ports) {
      this.#filter('hub', `add rule ip faults ${node} iifname ${node} tcp dport ${port} drop`);
      this.#filter(node, `add rule ip faults ${node} tcp sport ${port} drop`);
    }
  }

  heal(node: string): void {
    for (const machine of ['hub', node]) this.#filter(machine, `flush chain ip faults ${node}`);
  }

  dispose(): void {
    for (const namespace of this.#made.splice(0)) spawnSync(ip, ['netns', 'delete', namespace]);
  }

  #add(machine: string): void {
    execFileSync(ip, ['netns', 'add', `${this.name}-${machine}`], { stdio: 'pipe' });
    this.#made.push(`${this.name}-${machine}`);
    this.#configure(machine, 'link set dev lo up');
  }

  #configure(machine: string, ...commands: readonly string[]): void {
    execFileSync(ip, ['-netns', `${this.name}-${machine}`, '-batch', '-'], {
      input: commands.join('\n'),
      stdio: 'pipe',
    });
  }

  #filter(machine: string, commands: string): void {
    execFileSync(ip, [...this.on(machine).slice(1), nft, commands], { stdio: 'pipe' });
  }
}
