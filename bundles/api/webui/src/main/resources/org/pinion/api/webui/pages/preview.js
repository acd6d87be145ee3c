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

/* Previews of files. Content never becomes a part of the page: HTML is shown as text, and SVG as an image. */

import {directUrl, download, readFile, readHead} from './content.js';
import {button, h, show} from './dom.js';
import {fileIcon, kindOfFile} from './file-types.js';
import {bytes} from './text.js';

/** @typedef {import('./content.js').Entry} Entry */

const MAX_TEXT_BYTES = 256_000;
const MAX_SVG_BYTES = 4_000_000;
/** What must be loaded whole waits for a click above this size. */
const MAX_UNASKED_BYTES = 32_000_000;

/**
 * @param {Entry} entry
 * @param {string} title
 * @param {string} text
 * @param {HTMLElement} [action] in place of the download
 * @returns {HTMLElement}
 */
function placeholder(entry, title, text, action) {
  return h('div', {class: 'placeholder'}, fileIcon(kindOfFile(entry.content_type ?? '', entry.name)), h('b', null, title), h('p', null, text),
      action ?? button(entry.type === 'file' ? 'Download the file' : 'Download as CAR', {icon: 'download', onclick: () => download(entry)}));
}

/**
 * @param {Entry} entry anything but a directory
 * @param {AbortSignal} signal ends the preview
 * @returns {Promise<HTMLElement>}
 */
export async function preview(entry, signal) {
  if (entry.type !== 'file') {
    return placeholder(entry, 'No preview', entry.type === 'symlink' ? 'This is a symbolic link.' : 'This is IPLD data, not a file or a directory.');
  }
  if (entry.size === 0) {
    return placeholder(entry, 'Empty file', 'This file has no content.');
  }
  const kind = kindOfFile(entry.content_type ?? '', entry.name);
  if (/^image\/svg/.test(entry.content_type) || /\.svg$/i.test(entry.name)) {
    return entry.size > MAX_SVG_BYTES ? text(entry, signal) : svg(entry, signal);
  }
  if (kind === 'image' || kind === 'audio' || kind === 'video') {
    return media(entry, kind, signal);
  }
  return kind === 'text' ? text(entry, signal) : placeholder(entry, 'No preview', 'The console shows images, text, audio and video.');
}

/**
 * @param {Entry} entry
 * @param {AbortSignal} signal
 * @returns {Promise<HTMLElement>}
 */
async function text(entry, signal) {
  const isCut = entry.size > MAX_TEXT_BYTES;
  const head = new Uint8Array(await readHead(entry, MAX_TEXT_BYTES, signal));
  const encoding = {'255,254': 'utf-16le', '254,255': 'utf-16be'}[head.slice(0, 2).join()] ?? 'utf-8';
  return h('div', {class: 'preview-text'},
      h('pre', {tabindex: '0', role: 'region', 'aria-label': `Text of ${entry.name}`}, new TextDecoder(encoding).decode(head, {stream: isCut})),
      isCut && h('p', {class: 'quiet'}, `These are the first ${bytes(MAX_TEXT_BYTES)} of ${bytes(entry.size)}. Download the file to read all of it.`));
}

/**
 * A data URL has no origin, so the image cannot act as the console even if it is opened in a tab.
 * @param {Entry} entry
 * @param {AbortSignal} signal
 * @returns {Promise<HTMLElement>}
 */
async function svg(entry, signal) {
  const reader = new FileReader();
  reader.readAsDataURL(new Blob([await readHead(entry, MAX_SVG_BYTES, signal)], {type: 'image/svg+xml'}));
  await new Promise((resolve) => reader.addEventListener('loadend', resolve));
  const frame = h('div', {class: 'preview-media', 'data-file': 'image'});
  return show(frame, player(entry, 'image', reader.result, frame));
}

/**
 * @param {Entry} entry
 * @param {'image' | 'audio' | 'video'} kind
 * @param {string} src
 * @param {HTMLElement} frame shows the error if the browser cannot use the file
 * @returns {HTMLElement}
 */
function player(entry, kind, src, frame) {
  const onerror = () => show(frame, placeholder(entry, 'No preview', 'This browser does not support the format, or the file could not be read.'));
  return kind === 'image' ? h('img', {src, alt: entry.name, onerror}) : h(kind, {src, controls: true, preload: 'metadata', playsinline: true, 'aria-label': entry.name, onerror});
}

/**
 * @param {Entry} entry
 * @param {'image' | 'audio' | 'video'} kind
 * @param {AbortSignal} signal
 * @returns {HTMLElement}
 */
function media(entry, kind, signal) {
  const frame = h('div', {class: 'preview-media', 'data-file': kind});
  const direct = directUrl(entry);
  const load = async () => {
    let url = direct;
    if (!url) {
      const bar = h('progress', {max: entry.size, value: 0, 'aria-label': `Loading ${entry.name}`});
      show(frame, bar);
      try {
        url = URL.createObjectURL(await readFile(entry, (received) => {
          bar.value = received;
        }, signal));
      } catch (error) {
        show(frame, placeholder(entry, 'The file could not be read', error.message, button('Try again', {icon: 'retry', onclick: load})));
        return;
      }
      signal.addEventListener('abort', () => URL.revokeObjectURL(url));
    }
    show(frame, player(entry, kind, url, frame));
  };
  // A player that has left the page would keep its connection to the peer.
  signal.addEventListener('abort', () => frame.querySelectorAll('audio, video').forEach((element) => {
    element.removeAttribute('src');
    element.load();
  }));
  if (entry.size > MAX_UNASKED_BYTES && (kind === 'image' || !direct)) {
    show(frame, placeholder(entry, 'Large file', `The preview has to load all ${bytes(entry.size)} first.`, button('Load the preview', {onclick: load})));
  } else {
    load();
  }
  return frame;
}
