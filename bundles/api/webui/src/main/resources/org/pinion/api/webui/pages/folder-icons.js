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

/* Gives the rows of the pin list that are folders their icon. A pin does not say what it is, so the peer is asked. */

import {get} from './api.js';
import {fileIcon} from './file-types.js';

const TIMEOUT_MILLIS = 2000;
const MAX_REMEMBERED = 5000;
/** CIDs of version 0, and those of version 1 with the codec dag-pb in base32. */
const MAY_BE_FOLDER = /^(Qm|bafy[a-p])/;

/** @type {Map<string, boolean>} by CID */
const areFolders = new Map();

/**
 * Asks about one row at a time, and only about complete pins, whose first block needs no search. It stops at the first failure.
 * @param {HTMLElement[]} rows
 * @param {AbortSignal} signal
 */
export async function showFolderIcons(rows, signal) {
  for (const row of rows) {
    const cid = row.dataset.cid ?? '';
    const unknown = row.querySelector('.file-icon[data-file=pin]');
    if (!unknown || !row.isConnected || !MAY_BE_FOLDER.test(cid) || !row.querySelector('.dots i[data-kind=good]')) {
      continue;
    }
    if (!areFolders.has(cid)) {
      const stat = !signal.aborted && await get('content/stat', {path: `/ipfs/${cid}`}, AbortSignal.timeout(TIMEOUT_MILLIS)).catch(() => null);
      if (!stat) {
        return;
      }
      areFolders.size < MAX_REMEMBERED || areFolders.clear();
      areFolders.set(cid, stat.type === 'directory');
    }
    unknown.replaceWith(fileIcon(areFolders.get(cid) ? 'directory' : 'file'));
  }
}
