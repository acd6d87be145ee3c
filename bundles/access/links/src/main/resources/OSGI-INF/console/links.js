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

/* The Links view: the valid share links, which can be revoked here. */

import {h, show} from '../dom.js';
import {hasRole} from '../identity.js';
import {list} from '../lists.js';
import {actions, panel, table} from '../panel.js';
import {ago, moment} from '../text.js';

/**
 * @param {Record<string, any>[]} rows the lines of GET /shares
 * @param {import('../panel.js').Action} action
 * @returns {HTMLElement}
 */
function linkTable(rows, action) {
  return table(rows, {
    Content: ({id, label, source}) => [h('b', {class: 'break', title: source}, label), h('div', {class: 'quiet mono'}, id)],
    User: ({user}) => h('span', {class: 'break'}, user || 'The operator'),
    Created: ({created}) => ago(created),
    Expires: ({id, expires, note}) => note ? h('span', {class: 'wrong'}, 'Void until ', h('code', null, `ipfs-cluster-ctl share renew ${id}`)) : moment(expires),
    Actions: ({id, label}) => actions(
        action('Revoke', {method: 'DELETE', path: `shares/${id}`, subject: `the link to ${label}`, warning: 'The link stops working at all peers, and cannot be restored.'})),
  }, 'There are no links. Where the gateway requires a token, Share on the page of a pin creates one.');
}

/** @param {{root: HTMLElement, signal: AbortSignal}} view */
export function links({root, signal}) {
  show(root,
      h('div', {class: 'title'}, h('h1', null, 'Links')),
      panel(hasRole('manage') ? 'Links of all users' : 'Your links', signal, async (action) => [linkTable(await list('shares', null, signal), action)]));
}
