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

import {filled, post, signInIfRequired} from '../api.js';
import {h, say, show} from '../dom.js';
import {field, formDialog, showSecret} from '../form-dialog.js';
import {hasRole, may, me} from '../identity.js';
import {list} from '../lists.js';
import {sentence} from '../text.js';

const ROLES = [
  ['read', 'read: sees the user’s own pins'], ['add', 'add: also adds, but cannot unpin'], ['own', 'own: also changes and removes the user’s own pins'],
  ['manage', 'manage: changes and removes all pins'], ['admin', 'admin: also changes the cluster and its users'],
];
const CONFIRMATION_REQUIRED = 428;
const LIFETIMES = [['24h', 'In a day'], ['720h', 'In 30 days'], ['2160h', 'In 90 days'], ['8760h', 'In a year']];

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
export function removeUser(user) {
  const path = `users/${encodeURIComponent(user)}`;
  const kept = h('div', null, h('p', {class: 'quiet'}, 'Loading what this user keeps…'));
  list(`${path}/content`).then(
      (lines) => show(kept, h('p', null, lines.length ? 'This user keeps:' : 'This user keeps nothing.'),
          h('ul', null, lines.map(({message}) => h('li', {class: 'break'}, message)))),
      (error) => show(kept, h('p', {class: 'wrong break'}, `What this user keeps could not be listed: ${error.message}`)));
  return formDialog(`Remove ${user}?`, 'Remove', [
    kept,
    h('p', null, 'All tokens of this user are revoked, and so is all that the user has created: tokens of others, access keys, invitations and webhooks. ',
        'Unless you hand their content over, it stays under their name, and their share links end.'),
    field('Hand it over to this user (optional)', 'hand-over'),
  ], async (query, box) => {
    await post(path, {method: 'DELETE', query: filled(query)});
    say(`${user} was removed`);
    box.close();
  });
}

/**
 * @param {string} user
 * @returns {Promise<void>} when the dialog has closed
 */
export function createToken(user) {
  const isOpenApi = !me.credential;
  const isDerived = !hasRole('admin');
  const endsWithMine = Boolean(me.attributes?.['token-id']);
  const question = h('div', {class: 'options', hidden: true});
  return formDialog(`New token for ${user}`, 'Create the token', [
    isOpenApi && h('p', {class: 'note'}, 'The first token switches authentication on for all peers, and you will have to sign in. ',
        'Give it the role admin, or only the local shell of a peer can administer the cluster afterwards.'),
    endsWithMine && h('p', {class: 'quiet'}, `It ends when your ${me.credential} expires or is revoked.`),
    field('Name', 'name', {required: true, placeholder: isDerived ? 'ci' : 'laptop'}),
    choice('Role', 'role', ROLES.filter(([role]) => hasRole(role)), isOpenApi ? 'admin' : isDerived ? 'add' : 'own'),
    choice('Expires', 'expire-in', [['', endsWithMine ? `With your ${me.credential}` : 'Never'], ...LIFETIMES], ''),
    may('publish') && field('The one site that it may publish (optional)', 'publish', {placeholder: 'blog'}),
    me.sees_all_pins && h('label', {class: 'check'}, h('input', {type: 'checkbox', name: 'all-pins', value: 'true'}), 'May read the pins of all users'),
    question,
  ], async (values, box) => {
    box.classList.toggle('first-token', isOpenApi);
    const {token} = await post('tokens', {query: {ask: true, ...filled(values), user}}).catch((error) => {
      if (error.status !== CONFIRMATION_REQUIRED) {
        throw error;
      }
      const [warning, ...commands] = error.message.split(/\n */);
      show(question, h('p', {class: 'wrong', role: 'alert'}, warning), commands.map((command) => h('code', {class: 'break'}, command)),
          h('label', {class: 'check'}, h('input', {type: 'checkbox', name: 'ask', value: 'false'}), 'Create it anyway'));
      question.hidden = false;
      question.querySelector('input').focus();
      return {};
    });
    if (token) {
      if (isOpenApi) {
        signInIfRequired();
      }
      showSecret(box, 'Token', 'new-token', token, 'Copy the token now. It is not shown again, because the cluster keeps only its hash.');
    }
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
    await post(`quotas/${encodeURIComponent(user)}`, {query: filled(query)});
    box.close();
  });
}
