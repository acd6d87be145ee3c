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

/* The card with the disks on which this peer keeps blocks. */

import {ApiError, get} from '../api.js';
import {h} from '../dom.js';
import {badge, note, panel, table} from '../panel.js';
import {bytes} from '../text.js';

/** @typedef {{folder: string, state: string, capacity_bytes: number, used_bytes: number, free_bytes: number, failure: string}} Disk */

const STATES = {active: 'good', draining: 'busy', failed: 'bad'};
const NOT_IMPLEMENTED = 501;

/**
 * @param {Disk[]} rows
 * @returns {HTMLElement[]}
 */
function diskTable(rows) {
  return [
    table(rows, {
      Folder: ({folder}) => h('code', null, folder),
      State: ({state, failure}) => [badge(state, STATES), note(failure)],
      Blocks: (disk) => bytes(disk.used_bytes),
      'Free on disk': (disk) => bytes(disk.free_bytes),
      Capacity: (disk) => bytes(disk.capacity_bytes),
    }, 'No disks.'),
    h('p', {class: 'quiet'}, h('code', null, 'ipfs-cluster-ctl disks'), ' adds, drains and removes disks. Each peer’s console shows its own.'),
  ];
}

/**
 * @param {import('../views.js').Context} context
 * @returns {HTMLElement}
 */
export function disks({signal}) {
  return panel('Disks of this peer', signal, () => get('disks', null, signal).then(diskTable, (error) => {
    if (error instanceof ApiError && error.status === NOT_IMPLEMENTED) {
      return [note(error.message)];
    }
    throw error;
  }));
}
