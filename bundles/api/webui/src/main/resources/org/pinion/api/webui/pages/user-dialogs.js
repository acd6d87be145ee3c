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

/* The dialogs that add a user, create a token and set a quota. */

import {post} from './api.js';
import {button, copy, dialog, h, say, show} from './dom.js';
import {me} from './identity.js';
import {sentence} from './text.js';

const ROLES = [
  ['read', 'read: sees the user’s own pins'], ['add', 'add: also adds, but cannot unpin'], ['own', 'own: also changes and removes the user’s own pins'],
  ['manage', 'manage: changes and removes all pins'], ['admin', 'admin: also changes the cluster and its users'],
];
const LIFETIMES = [['', 'Never'], ['24h', 'In a day'], ['720h', 'In 30 days'], ['2160h', 'In 90 days'], ['8760h', 'In a year']];

/**
 * @param {string} label
 * @param {string} name
 * @param {Record<string, unknown>} [attributes]
 * @returns {HTMLElement}
 */
function field(label, name, attributes) {
  return h('label', null, label, h('input', {name, autocomplete: 'off', autocapitalize: 'off', spellcheck: 'false', ...attributes}));
}

/**
 * @param {string} label
 * @param {string} name
 * @param {string[][]} choices values and labels
 * @param {string} chosen
 * @returns {HTMLElement}
 */
function choice(label, name, choices, chosen) {
  return h('label', null, label, h('select', {name}, choices.map(([value, text]) => h('option', {value, selected: value === chosen}, text))));
}

/**
 * A dialog with a form. It shows the peer's refusal and stays open.
 * @param {string} title
 * @param {string} action the label of its button
 * @param {(Node | false)[]} fields
 * @param {(values: Record<string, string>, box: HTMLDialogElement) => Promise<void>} send
 * @returns {Promise<void>} when it has closed
 */
function formDialog(title, action, fields, send) {
  const problem = h('p', {class: 'wrong break', role: 'alert'});
  const submit = button(action, {kind: 'primary', type: 'submit', form: 'user-form'});
  const form = h('form', {class: 'options', id: 'user-form', onsubmit: async (event) => {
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

/** @returns {Promise<void>} when the dialog has closed */
export function addUser() {
  return formDialog('Add a user', 'Add the user', [field('Name', 'name', {required: true, placeholder: 'alice'})], async ({name}, box) => {
    say(sentence((await post(`users/${encodeURIComponent(name.trim())}`)).message));
    box.close();
  });
}

/**
 * @param {string} user
 * @returns {Promise<void>} when the dialog has closed
 */
export function createToken(user) {
  const isOpenApi = !me.credential;
  return formDialog(`New token for ${user}`, 'Create the token', [
    isOpenApi && h('p', {class: 'note'}, 'The first token switches authentication on for all peers, and you will have to sign in. ',
        'Give it the role admin, or only the local shell of a peer can administer the cluster afterwards.'),
    field('Name', 'name', {required: true, placeholder: 'laptop'}),
    choice('Role', 'role', ROLES, isOpenApi ? 'admin' : 'own'),
    choice('Expires', 'expire-in', LIFETIMES, ''),
    h('label', {class: 'check'}, h('input', {type: 'checkbox', name: 'all-pins', value: 'true'}), 'May read the pins of all users'),
  ], async (values, box) => {
    box.classList.toggle('first-token', isOpenApi);
    const {token} = await post('tokens', {query: {...values, user}});
    // A click beside the dialog must not discard the only copy.
    box.addEventListener('click', (event) => event.target === box && event.stopImmediatePropagation(), {capture: true});
    show(box.querySelector('.body'), h('div', {class: 'options'},
        h('p', null, 'Copy the token now. It is not shown again, because the cluster keeps only its hash.'),
        h('div', {class: 'copy-field'},
            h('label', null, 'Token', h('input', {class: 'mono', name: 'new-token', readonly: true, value: token, onfocus: ({target}) => target.select()})),
            button('Copy', {icon: 'copy', kind: 'primary', onclick: () => copy(token, 'Token')}))));
    show(box.querySelector('footer'), button('Done', {onclick: () => box.close()}));
    box.querySelector('.primary').focus();
  });
}

/**
 * @param {string} user a name, or * for the default
 * @returns {Promise<void>} when the dialog has closed
 */
export function setQuota(user) {
  return formDialog(user === '*' ? 'Default quota' : `Quota of ${user}`, 'Save', [
    field('Size', 'bytes', {placeholder: '10GB'}), field('Pins', 'pins', {placeholder: '1000'}), field('Unfinished pins', 'unfinished', {placeholder: '100'}),
    h('p', {class: 'quiet'}, 'Each takes a number, “unlimited” or “default”. What you leave empty keeps its value.'),
  ], async (query, box) => {
    await post(`quotas/${encodeURIComponent(user)}`, {query});
    box.close();
  });
}
