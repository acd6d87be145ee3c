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

/* One row of the pin list. */

import {nameOf} from './cluster.js';
import {button, copy, h, show} from './dom.js';
import {fileIcon, kindOfName} from './file-types.js';
import {me} from './identity.js';
import {ownerLinks, versionBadge} from './owners.js';
import {visibleMetadata} from './pin-metadata.js';
import {ago, bytes, count, isTime, kind, moment, plainly, short, status} from './text.js';

/** @typedef {import('./options.js').Pin} Pin */

const MAX_DOTS = 12;
const MAX_TAGS = 2;
const MAX_OWNERS = 2;

/**
 * @param {Pin['peer_map']} peers
 * @returns {{mood: string, pinned: number, busy: number, failed: number, unreachable: number, sharded: boolean}} numbers of peers
 */
export function replication(peers) {
  const statuses = Object.values(peers ?? {}).map((peer) => peer.status);
  const having = (test) => statuses.filter(test).length;
  const pinned = having((one) => one === 'pinned');
  const busy = having((one) => kind(one) === 'busy');
  const unreachable = having((one) => one === 'cluster_error');
  const failed = having((one) => kind(one) === 'bad') - unreachable;
  const sharded = statuses.includes('sharded');
  const mood = failed ? 'bad' : unreachable ? 'warn' : busy ? 'busy' : pinned || sharded ? 'good' : 'idle';
  return {mood, pinned, busy, failed, unreachable, sharded};
}

/**
 * @param {string} peerStatus
 * @returns {string} its colour; a peer that does not respond may well have its copy
 */
export function moodOf(peerStatus) {
  return peerStatus === 'cluster_error' ? 'warn' : kind(peerStatus);
}

/**
 * @param {string} error of a peer
 * @returns {string} without the words that only repeat which pin it is about
 */
export function reason(error) {
  return plainly(error.replace(/^pinning \w+: /, ''));
}

/**
 * @param {Pin} pin
 * @param {HTMLElement} checkbox
 * @param {import('./owners.js').Ownership | undefined} ownership
 * @returns {HTMLElement}
 */
export function pinRow(pin, checkbox, ownership) {
  const {cid, name} = pin;
  const created = pin.created ?? pin.timestamp;
  const tags = visibleMetadata(pin).map(([key, value]) => `${key}=${value}`);
  const row = h('tr', {'data-cid': cid},
      h('td', {class: 'pick'}, h('label', null, checkbox)),
      h('td', {class: 'main'}, h('div', null, fileIcon(kindOfName(name) ?? 'pin'), h('div', null,
          h('div', {class: 'named'}, h('a', {href: `#/pins/${cid}`, class: name ? 'name' : 'name none', title: name || null}, name || 'Unnamed'), versionBadge(ownership)),
          h('div', {class: 'byline'},
              h('span', {class: 'cid'}, h('code', {title: cid}, short(cid, 10, 6)),
                  button(`Copy CID of ${name || cid}`, {icon: 'copy', only: true, kind: 'tiny', onclick: () => copy(cid, 'CID')})),
              tags.slice(0, MAX_TAGS).map((tag) => h('span', {class: 'tag', title: tag}, tag)),
              tags.length > MAX_TAGS && h('span', {class: 'tag'}, `+${tags.length - MAX_TAGS}`))))),
      me.sees_all_pins && h('td', {class: 'owner'}, ownerLinks(ownership, MAX_OWNERS)),
      h('td', {class: 'state'}, h('span', {class: 'waiting', 'aria-label': 'Loading'}, '···')),
      h('td', {class: 'size'}),
      h('td', {class: 'when', title: moment(created)}, isTime(created) ? ago(created) : '–'));
  updateRow(row, {size: pin.size});
  return row;
}

/**
 * Shows the size, and the status if the pin has one.
 * @param {HTMLElement} row
 * @param {Pick<Pin, 'size' | 'peer_map'>} pin
 */
export function updateRow(row, pin) {
  const hasSize = typeof pin.size === 'number';
  show(row.querySelector('.size'), hasSize ? h('span', {title: `${count(pin.size)} bytes`}, bytes(pin.size)) : h('span', {class: 'quiet', title: 'The size is not known yet'}, '–'));
  if (!pin.peer_map) {
    return;
  }
  const {mood, pinned, failed, unreachable, sharded} = replication(pin.peer_map);
  const holders = Object.entries(pin.peer_map).filter(([, peer]) => kind(peer.status) !== 'idle');
  const trouble = failed ? ', failed' : unreachable ? `, ${unreachable} unreachable` : '';
  const error = holders.map(([, peer]) => peer).find((peer) => moodOf(peer.status) === 'bad' && peer.error)?.error;
  row.toggleAttribute('data-settled', mood === 'good' && hasSize);
  show(row.querySelector('.state'),
      h('span', {class: 'dots', 'data-kind': mood},
          holders.length > 0 && h('span', {class: 'row', 'aria-hidden': 'true'}, holders.slice(0, MAX_DOTS).map(([id, peer]) =>
            h('i', {'data-kind': moodOf(peer.status), title: `${peer.peername || nameOf(id)}: ${status(peer.status)}`}))),
          h('span', null, sharded ? `in shards${trouble}` : holders.length === 0 ? 'no copy' : `${pinned} of ${holders.length}${trouble}`)),
      Boolean(error) && h('p', {class: 'why', title: error}, reason(error)));
}
