/** Announcements to the users online, and the message of the day, which each user gets once, at the next login. Spec:
 *  XEP-0133 §4.23 to §4.26. Not here: what is kept of a message of the day (message-of-the-day.ts). @module */
import { Element } from 'ltx';
import type { Command, CommandCall, Feature, Host } from '../../../kernel/feature.ts';
import { kernelOf, resourceOf } from '../kernel-of.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import { perCore } from '../../../kernel/per-core.ts';
import type { Account } from '../../../state/resources.ts';
import type { FormField } from '../../../stanzas/forms.ts';
import type { Task } from '../../../store/task.ts';
import { adminCommand, formOf } from './fields.ts';
import { MessageOfTheDay } from './message-of-the-day.ts';

const announcement: FormField = { var: 'announcement', type: 'text-multi', label: 'Announcement', isRequired: true };
const motd: FormField = { var: 'motd', type: 'text-multi', label: 'Message of the day', isRequired: true };

const textIn = ({ values }: CommandCall, { var: name }: FormField): string => (values.get(name) ?? []).join('\n');

/** Sends a headline to every session of an account, available or not. */
function tell({
  host,
  account,
  text,
}: {
  readonly host: Host;
  readonly account: Account;
  readonly text: string;
}): void {
  for (const { jid, isDraining } of [...account.resources.values()]) {
    if (!isDraining) host.submit(new Element('message', { to: jid, type: 'headline' }).c('body').t(text).root());
  }
}

/** Sends a headline to all users of this core. */
export function tellAll(kernel: Kernel, text: string): void {
  for (const account of [...kernel.accounts.values()]) tell({ host: kernel, account, text });
}

/** Sends a headline to all users of all cores. */
export function* announce(kernel: Kernel, text: string): Task<null> {
  tellAll(kernel, text);
  if (kernel.home !== undefined) yield* kernel.home.askOthers({ type: 'admin.announce', text });
  return null;
}

/** The message of the day of a core. */
export const motdOf = perCore(() => new MessageOfTheDay((host, account, text) => tell({ host, account, text })));

function sendMotdToAll(kernel: Kernel): void {
  motdOf(kernel).sendToAll(kernel);
  kernel.home?.sendToOthers({ type: 'motd.tell' });
}

/** The commands for announcements, and the hook that sends the message of the day at login. */
export function announcements(): Pick<Feature, 'passed'> & { readonly commands: readonly Command[] } {
  return {
    passed(host, { resource, stanza }) {
      if (resource === undefined || stanza.attrs.type !== undefined) return;
      motdOf(host).sendTo(kernelOf(host), resourceOf(resource));
    },
    commands: [
      adminCommand('announce', 'Send an announcement to all users online', {
        form: formOf(announcement),
        run: (host, call) => ({
          note: 'Sent the announcement.',
          afterwards: () => kernelOf(host).run(announce(kernelOf(host), textIn(call, announcement))),
        }),
      }),
      adminCommand('set-motd', 'Set the message of the day', {
        form: () => ({
          instructions: 'Users who are online get it at once, all others when they log in.',
          fields: [motd],
        }),
        *run(host, call) {
          const kernel = kernelOf(host);
          yield* motdOf(host).set(kernel, call.from.bare, textIn(call, motd));
          return { note: 'Set the message of the day.', afterwards: () => sendMotdToAll(kernel) };
        },
      }),
      adminCommand('edit-motd', 'Edit the message of the day', {
        *form(host) {
          const text = yield* motdOf(host).read(host);
          return {
            instructions: "Users who have had the message don't get it again.",
            fields: [{ ...motd, values: text?.split('\n') ?? [] }],
          };
        },
        *run(host, call) {
          yield* motdOf(host).edit(kernelOf(host), call.from.bare, textIn(call, motd));
          return { note: 'Changed the message of the day.' };
        },
      }),
      adminCommand('delete-motd', 'Delete the message of the day', {
        *run(host, call) {
          const isThere = (yield* motdOf(host).read(host)) !== undefined;
          if (isThere) yield* motdOf(host).set(kernelOf(host), call.from.bare, '');
          return { note: isThere ? 'Deleted the message of the day.' : 'There is no message of the day.' };
        },
      }),
    ],
  };
}
