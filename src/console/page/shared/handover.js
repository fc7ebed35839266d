/** Shows a link or a token that the administrator hands to somebody: with a button that copies it, and for a link its
 *  QR code. @module */
import { h } from '/inspector/shared/dom.js';
import { encode } from '/uqr.js';
import { field } from './form.js';

/** @param {string} label
 *  @param {string} text */
export function copyField(label, text) {
  const input = h('input.jid', { readonly: true, value: text, focus: () => input.select() });
  const status = h('small', { role: 'status' });
  async function copy() {
    try {
      await navigator.clipboard.writeText(text);
      status.textContent = 'Copied.';
    } catch {
      input.focus();
      status.textContent = 'The browser does not let the page copy. The text is selected: copy it yourself.';
    }
  }
  const element = field(label, input);
  element.classList.add('is-copied');
  const copyButton = h('button', { type: 'button', 'aria-label': `Copy: ${label}`, click: copy }, 'Copy');
  element.append(copyButton, status);
  return element;
}

/** A button that passes a link to another app, where the browser can, as on phones.
 *  @param {string} link */
export function shareButton(link) {
  // The promise also rejects when the person cancels, and the link can still be copied.
  const click = () => navigator.share({ text: link }).catch(() => {});
  return 'share' in navigator && h('p.buttons', {}, h('button.primary', { type: 'button', click }, 'Share the link'));
}

/** It is black on white in both colour schemes, since many scanners don't read an inverted code.
 *  @param {string} link */
export function qrCode(link) {
  const { data: rows, size } = encode(link, { border: 4 });
  const canvas = h('canvas.qr', { width: size, height: size, role: 'img', 'aria-label': 'QR code of the link' });
  const image = new ImageData(size, size);
  image.data.set(rows.flat().flatMap((isDark) => (isDark ? [0, 0, 0, 255] : [255, 255, 255, 255])));
  canvas.getContext('2d')?.putImageData(image, 0, 0);
  return canvas;
}
