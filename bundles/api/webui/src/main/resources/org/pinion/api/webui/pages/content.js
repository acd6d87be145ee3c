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

/*
 * Reads content through the REST API. Without a sign-in the browser loads media and downloads from their URLs. After a
 * sign-in every request needs a header that only a script can send, so they pass through a blob.
 */

import {ApiError, address, send, user} from './api.js';
import {button, h, say} from './dom.js';
import {bytes} from './text.js';

/**
 * @typedef {object} Entry a file or directory
 * @property {string} cid
 * @property {string} name
 * @property {'file' | 'directory' | 'symlink' | 'other'} type
 * @property {number | null} size in bytes
 * @property {string} [content_type]
 */

const KEEP_DOWNLOAD_MILLIS = 60_000;

let transfers;
let running = 0;

addEventListener('beforeunload', (event) => running > 0 && event.preventDefault());

/**
 * @param {Entry} entry
 * @returns {string | null} the URL from which the browser can load a file itself; null after a sign-in
 */
export function directUrl({cid, name}) {
  return user() ? null : address('content/cat', {path: `/ipfs/${cid}`, filename: name}).href;
}

/**
 * The beginning of a file.
 * @param {Entry} entry
 * @param {number} limit in bytes
 * @param {AbortSignal} signal
 * @returns {Promise<ArrayBuffer>}
 */
export async function readHead({cid, size}, limit, signal) {
  const response = await send('content/cat', {query: {path: `/ipfs/${cid}`}, headers: size > limit ? {Range: `bytes=0-${limit - 1}`} : {}, signal});
  return (await toBlob(response, () => {})).slice(0, limit).arrayBuffer();
}

/**
 * A whole file.
 * @param {Entry} entry
 * @param {(received: number) => void} progress gets the bytes so far
 * @param {AbortSignal} signal
 * @returns {Promise<Blob>}
 */
export async function readFile({cid}, progress, signal) {
  return toBlob(await send('content/cat', {query: {path: `/ipfs/${cid}`}, signal}), progress);
}

/**
 * A blob URL has the console's origin, so the blob gets a media type that browsers never show as a page.
 * @param {Response} response
 * @param {(received: number) => void} progress
 * @returns {Promise<Blob>}
 */
async function toBlob(response, progress) {
  let received = 0;
  const counted = response.body?.pipeThrough(new TransformStream({transform: (chunk, out) => {
    received += chunk.length;
    progress(received);
    out.enqueue(chunk);
  }}));
  try {
    return await new Response(counted, {headers: {'Content-Type': 'application/octet-stream'}}).blob();
  } catch (cause) {
    throw Object.assign(new ApiError(0, `The transfer stopped after ${bytes(received)}: a block is missing, the connection broke, or the browser ran out of space.`), {cause});
  }
}

/**
 * Saves a file as it is, a directory as a tar archive, and any other DAG as a CAR file.
 * @param {Entry} entry
 * @param {'cat' | 'tar' | 'car'} [format]
 */
export async function download({cid, name, type, size}, format = {file: 'cat', directory: 'tar'}[type] ?? 'car') {
  const filename = format === 'cat' ? name : `${name}.${format}`;
  const query = {path: `/ipfs/${cid}`, download: true, filename};
  const save = (href) => h('a', {href, download: filename}).click();
  if (!user()) {
    save(address(`content/${format}`, query));
    return;
  }
  const cancel = new AbortController();
  const total = format === 'cat' ? size : null;
  const bar = h('progress', {max: total || null, 'aria-label': `Download of ${filename}`});
  const note = h('p', {class: 'note'}, 'Waiting for the peer…');
  const row = h('li', null, h('div', null, h('b', null, filename), bar, note), button(`Cancel the download of ${filename}`, {icon: 'close', only: true, kind: 'tiny', onclick: () => cancel.abort()}));
  transfers ??= document.body.appendChild(h('ul', {class: 'uploads downloads', 'aria-label': 'Downloads'}));
  transfers.append(row);
  running++;
  try {
    const url = URL.createObjectURL(await toBlob(await send(`content/${format}`, {query, signal: cancel.signal}), (received) => {
      total && (bar.value = received);
      note.textContent = total ? `${bytes(received)} of ${bytes(total)}` : bytes(received);
    }));
    save(url);
    setTimeout(() => URL.revokeObjectURL(url), KEEP_DOWNLOAD_MILLIS);
  } catch (error) {
    cancel.signal.aborted || say(`${filename} was not saved. ${error.message}`, 'bad');
  } finally {
    running--;
    row.remove();
  }
}
