/*
 * Licensed under the Apache License, Version 2.0 (the "License");
 * you may not use this file except in compliance with the License.
 * You may obtain a copy of the License at
 *
 *     http://www.apache.org/licenses/LICENSE-2.0
 *
 * Unless required by applicable law or agreed to in writing, software
 * distributed under the License is distributed on an "AS IS" BASIS,
 * WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
 * See the License for the specific language governing permissions and
 * limitations under the License.
 */

/* Dialogs with a form, and the step that shows a new secret once. */

import {button, copy, dialog, h, show} from './dom.js';
import {sentence} from './text.js';

/**
 * @param {string} label
 * @param {string} name
 * @param {Record<string, unknown>} [attributes]
 * @returns {HTMLElement}
 */
export function field(label, name, attributes) {
  return h('label', null, label, h('input', {name, autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false', ...attributes}));
}

/**
 * A dialog with a form. It shows the peer's refusal and stays open.
 * @param {string} title
 * @param {string} action the label of its button
 * @param {(Node | false)[]} fields
 * @param {(values: Record<string, string>, box: HTMLDialogElement) => Promise<void>} send
 * @returns {Promise<void>} when it has closed
 */
export function formDialog(title, action, fields, send) {
  const problem = h('p', {class: 'wrong break', role: 'alert'});
  const submit = button(action, {kind: 'primary', type: 'submit', form: 'dialog-form'});
  const form = h('form', {class: 'options', id: 'dialog-form', onsubmit: async (event) => {
    event.preventDefault();
    submit.disabled = true;
    await send(Object.fromEntries(new FormData(form)), box).catch((error) => {
      // The console has no equivalent of the command's flags.
      problem.textContent = sentence(error.message.replace(/; --.*/, ''));
    });
    submit.disabled = false;
  }}, fields, problem);
  const box = dialog(title, form, [button('Cancel', {onclick: () => box.close()}), submit]);
  form.elements[0].focus();
  return new Promise((resolve) => box.addEventListener('close', () => resolve()));
}

/**
 * Replaces the form of a dialog by a secret to copy.
 * @param {HTMLDialogElement} box
 * @param {string} label
 * @param {string} name of the field that holds the secret
 * @param {string} secret
 * @param {string} advice
 */
export function showSecret(box, label, name, secret, advice) {
  // A click beside the dialog must not discard the only copy.
  box.addEventListener('click', (event) => event.target === box && event.stopImmediatePropagation(), {capture: true});
  show(box.querySelector('.body'), h('div', {class: 'options'},
      h('p', null, advice),
      h('div', {class: 'copy-field'},
          h('label', null, label, h('input', {class: 'mono', name, readonly: true, value: secret, onfocus: ({target}) => target.select()})),
          button('Copy', {icon: 'copy', kind: 'primary', onclick: () => copy(secret, label)}))));
  show(box.querySelector('footer'), button('Done', {onclick: () => box.close()}));
  box.querySelector('.primary').focus();
}
