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

/* The Names view: what the cluster publishes and follows, and the versions of a name. */

import {h, show} from '../dom.js';
import {list} from '../lists.js';
import {actions, badge, note, panel, pinLink, table} from '../panel.js';
import {findGateway, nameUrl} from '../share.js';
import {ago, short} from '../text.js';

const STATES = {live: 'good', current: 'good', pending: 'busy', expired: 'bad', failing: 'bad', failed: 'bad'};

/**
 * @param {HTMLElement} control
 * @returns {HTMLElement} the control, which is hidden from users who may not change every name
 */
function forManagers(control) {
  control.dataset.needs = 'manage';
  return control;
}

/**
 * @param {AbortSignal} signal
 * @returns {HTMLElement}
 */
function published(signal) {
  return panel('Published', signal, async (action) => {
    const [all, gateway] = await Promise.all([list('names', null, signal), findGateway(signal)]);
    return [table(all, {
      Name: ({name}) => h('a', {href: `#/names/${encodeURIComponent(name)}`}, h('b', null, name)),
      State: ({state, cid, pending}) => [badge(state, STATES), cid && pending && note('a new version is being replicated')],
      Address: ({path}) => path && h('span', {class: 'mono', title: path}, short(path, 14)),
      Version: ({version}) => version,
      Content: ({cid}) => cid && pinLink({cid}),
      Updated: ({updated}) => updated && ago(updated),
      Actions: ({name, path, cid}) => cid && actions(
          gateway.url && h('a', {href: nameUrl(gateway.url, path), target: '_blank', rel: 'noopener noreferrer', 'aria-label': `Open ${name}`}, 'Open'),
          forManagers(action('Remove', {
            method: 'DELETE', path: `names/${encodeURIComponent(name)}`, subject: name,
            warning: 'The name stops resolving, and its versions are unpinned. Its key stays.',
          }))),
    }, ['Nothing is published. Run ', h('code', null, 'ipfs-cluster-ctl publish ./dist --name blog'), '.'])];
  });
}

/**
 * @param {AbortSignal} signal
 * @returns {HTMLElement}
 */
function followed(signal) {
  return panel('Followed', signal, async (action) => [table(await list('follows', null, signal), {
    Name: ({name}) => h('b', {title: name}, short(name, 24, 12)),
    State: ({state, message}) => [badge(state, STATES), note(message)],
    Content: ({cid}) => cid && pinLink({cid}),
    Versions: ({kept, keep}) => `${kept} of ${keep}`,
    Updated: ({updated}) => updated && ago(updated),
    Actions: ({name}) => forManagers(action('Unfollow', {method: 'DELETE', path: 'follows', query: {name}, subject: name, warning: 'Its versions are unpinned.'})),
  }, ['No name is followed. Run ', h('code', null, 'ipfs-cluster-ctl follows add /ipns/NAME'), '.'])]);
}

/**
 * @param {string} name
 * @param {AbortSignal} signal
 * @returns {HTMLElement}
 */
function versions(name, signal) {
  const path = `names/${encodeURIComponent(name)}`;
  return panel('Versions', signal, async (action) => [table(await list(`${path}/versions`, null, signal).catch(noneIfUnknown), {
    Version: ({version}) => version,
    Time: ({time}) => ago(time),
    State: ({state, message}) => [badge(state, STATES), note(message)],
    Content: ({cid}) => pinLink({cid}),
    By: ({author}) => author,
    Actions: ({cid, state, version}) => state === 'kept' && forManagers(action('Restore', {
      method: 'POST', path: `${path}/rollback`, query: {cid}, subject: version, warning: `${name} will point to this version.`,
    })),
  }, 'This name has no versions.')]);
}

/**
 * @param {{status?: number}} error
 * @returns {object[]}
 */
function noneIfUnknown(error) {
  if (error.status === 404) {
    return [];
  }
  throw error;
}

/** @param {{root: HTMLElement, signal: AbortSignal, rest: string[]}} view */
export function names({root, signal, rest: [name]}) {
  show(root,
      h('div', {class: 'title'}, h('h1', null, name || 'Names')),
      name ? versions(name, signal) : [published(signal), followed(signal)]);
}
