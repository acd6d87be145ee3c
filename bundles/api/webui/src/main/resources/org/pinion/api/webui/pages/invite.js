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

/* The dialog that creates an invitation and shows how to use it. */

import {post} from './api.js';
import {button, copy, dialog, h, say, show} from './dom.js';
import {moment, sentence} from './text.js';

const LOOPBACK = /^\/(ip4\/127\.|ip6\/::1\/)/;

/**
 * @param {string} title
 * @param {string} line
 * @param {string} label names the command for the copy button
 * @returns {HTMLElement}
 */
function step(title, line, label) {
  return h('li', null, h('b', null, title), h('div', {class: 'command'}, h('code', null, line),
      button(`Copy the ${label} command`, {icon: 'copy', only: true, kind: 'quiet', onclick: () => copy(line, 'Command')})));
}

/** Creates an invitation, and shows the two commands that turn a new machine into a member. */
export async function openInvitation() {
  const body = h('div', {class: 'invitation'}, h('p', {class: 'quiet'}, 'Creating an invitation…'));
  const revoke = button('Revoke', {hidden: true});
  const box = dialog('Invite a peer', body, [revoke, button('Done', {kind: 'primary', onclick: () => box.close()})]);
  try {
    const {id, invitation, expires, addresses} = await post('invitations');
    show(body,
        h('p', null, 'Run these two commands on the new machine.'),
        addresses.every((address) => LOOPBACK.test(address))
          && h('p', {class: 'note'}, 'This peer has only loopback addresses, so the invitation works only on its own machine.'),
        h('ol', null,
            step('1. Join the cluster', `ipfs-cluster-service init --join ${invitation}`, 'init'),
            step('2. Start the peer', 'ipfs-cluster-service daemon', 'daemon')),
        h('p', {class: 'quiet'}, 'The invitation works once and expires on ', h('time', {datetime: expires}, moment(expires)),
            '. Anyone who has it can join, so send it privately.'));
    revoke.hidden = false;
    revoke.addEventListener('click', () => post(`invitations/${encodeURIComponent(id)}`, {method: 'DELETE'}).then(() => {
      box.close();
      say('The invitation is revoked');
    }, (error) => say(error.message, 'bad')));
  } catch (error) {
    show(body, h('p', {class: 'failure', role: 'alert'},
        error.status === 404 ? 'This peer cannot create invitations, because the invitations bundle is not running.' : sentence(error.message)));
  }
}
