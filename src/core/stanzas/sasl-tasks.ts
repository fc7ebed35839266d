/** The elements of the tasks that add SCRAM keys after a SASL2 login. To the stream they are further challenges and
 *  responses. Spec: XEP-0480, XEP-0388 §2.6.3. Not here: who gets a task, and the keys
 *  (runtime/sasl/upgrade.ts). @module */
import { Element } from 'ltx';
import type { UpgradeStep } from '../input.ts';
import { NS } from '../xml/namespaces.ts';
import { serialize } from '../xml/writer.ts';
import { childElements, childIn } from './stanza.ts';

/** The part of the stream features that names the tasks (XEP-0480 §2.1). */
export function upgradesXml(tasks: readonly string[]): string {
  return tasks.map((task) => `<upgrade xmlns="${NS.saslUpgrade}">${task}</upgrade>`).join('');
}

/** Those of the offered tasks that an `<authenticate/>` asks for (XEP-0480 §2.2). */
export function requestedUpgrades(authenticate: Element, offered: readonly string[]): readonly string[] {
  const requested = childElements(authenticate)
    .filter(({ name, attrs }) => name === 'upgrade' && attrs.xmlns === NS.saslUpgrade)
    .map((upgrade) => upgrade.getText().trim());
  return offered.filter((task) => requested.includes(task));
}

/** The server's element for a step (XEP-0480 §3).
 *  @param data in base64: the salt if the step has `iterations`, else the mechanism's additional data, if any */
export function upgradeStepXml({ task, iterations }: UpgradeStep, data: string): string {
  const element = new Element(iterations === undefined ? 'continue' : 'task-data', { xmlns: NS.sasl2 });
  if (iterations !== undefined) {
    element.c('salt', { xmlns: NS.scramUpgrade, iterations: String(iterations) }).t(data);
  } else {
    if (data !== '') element.c('additional-data').t(data);
    element.c('tasks').c('task').t(task);
  }
  return serialize(element);
}

/** The client's answer to a step: the name of the task, or the salted password. No data if it has sent another element,
 *  which fails the exchange. */
export function upgradeAnswer({ iterations }: UpgradeStep, element: Element): { readonly data?: string } {
  const data =
    iterations === undefined
      ? element.name === 'next' && element.attrs.task
      : element.name === 'task-data' && childIn(element, 'hash', NS.scramUpgrade)?.getText().trim();
  return typeof data === 'string' && data !== '' ? { data } : {};
}
