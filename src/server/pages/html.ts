/** HTML in which every inserted text is escaped, and the parts that all public pages share. @module */
import { escapeXML } from 'ltx';

/** Text that is HTML already. */
export class Html {
  readonly source: string;

  constructor(source: string) {
    this.source = source;
  }
}

type Content = string | Html | false | undefined | readonly Content[];

function sourceOf(content: Content): string {
  if (content === false || content === undefined) return '';
  if (typeof content === 'string') return escapeXML(content);
  return content instanceof Html ? content.source : content.map(sourceOf).join('');
}

/** A template tag. `false` and `undefined` insert nothing. */
export const html = (parts: TemplateStringsArray, ...contents: readonly Content[]): Html =>
  new Html(parts.map((part, index) => part + sourceOf(contents[index])).join(''));

/** A page and its HTTP status. */
export interface Page {
  readonly status: number;
  /** The heading, which link previews show too. */
  readonly title: string;
  readonly body: Html;
}

/** An address, isolated so that its direction of writing doesn't turn the sentence around it. */
export const address = (text: string): Html => html`<bdi class="address">${text}</bdi>`;

/** A field of a form. */
interface Field {
  readonly name: string;
  readonly label: string;
  readonly attributes: Html;
  readonly hint?: Html | string | undefined;
  readonly error?: string | undefined;
}

/** A field with an error gets the focus, so that a phone scrolls to it. */
export function field({ name, label, attributes, hint, error }: Field): Html {
  return html`<div class="field">
<label for="${name}">${label}</label>
<div id="${name}-notes">
${hint !== undefined && html`<p class="hint">${hint}</p>`}
${error !== undefined && html`<p class="error" role="alert">${error}</p>`}
</div>
<input id="${name}" name="${name}" required aria-describedby="${name}-notes"
 ${attributes}${error !== undefined && html` aria-invalid="true" autofocus`}>
</div>`;
}
