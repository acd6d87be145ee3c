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

/* What kind of file a name or a media type stands for, and its icon. */

import {h, s} from './dom.js';

/** @typedef {'directory' | 'image' | 'audio' | 'video' | 'text' | 'archive' | 'file'} FileKind */

const EXTENSIONS = {
  image: /\.(png|jpe?g|gif|webp|avif|bmp|ico|svg)$/i,
  audio: /\.(mp3|m4a|aac|flac|wav|og[ag]|opus)$/i,
  video: /\.(mp4|m4v|mov|webm|mkv|ogv)$/i,
  text: /\.(txt|md|log|csv|tsv|jsonl?|xml|ya?ml|toml|html?|css|m?js|java|py|go|sh)$/i,
  archive: /\.(zip|tar|t?gz|xz|zst|bz2|7z|car|iso)$/i,
};

/* Drawn on the grid of the icons in dom.js. */
const PATHS = {
  directory: 'M3 6h6l2 2.5h10V19H3z',
  image: 'M4 5h16v14H4zM4 16l4.5-4.5 4 4L15 13l5 4.5M15.5 9v.2',
  audio: 'M9 17V6l10-2v11M9 17a2.5 2.5 0 1 1-5 0 2.5 2.5 0 0 1 5 0zM19 15a2.5 2.5 0 1 1-5 0 2.5 2.5 0 0 1 5 0z',
  video: 'M3 5h18v14H3zM10 9v6l5-3z',
  text: 'M14 3H6v18h12V7zM14 3v4h4M9 12h6M9 16h6',
  archive: 'M3 5h18v4H3zM5 9v10h14V9M10 13h4',
  file: 'M14 3H6v18h12V7zM14 3v4h4',
  pin: 'M12 3l8 4.5v9L12 21l-8-4.5v-9zM4 7.5l8 4.5 8-4.5M12 12v9',
};

/**
 * @param {string} name
 * @returns {FileKind | undefined} undefined if the extension says nothing
 */
export function kindOfName(name) {
  return Object.keys(EXTENSIONS).find((kind) => EXTENSIONS[kind].test(name));
}

/**
 * @param {string} mediaType as the peer detected it
 * @param {string} name decides if the media type says nothing
 * @returns {FileKind}
 */
export function kindOfFile(mediaType, name) {
  if (/^application\/([\w.-]+\+)?(json|xml|javascript|yaml|x-ndjson|x-sh)\b/.test(mediaType)) {
    return 'text';
  }
  if (mediaType === 'application/ogg') {
    return kindOfName(name) ?? 'video';
  }
  return /^(image|audio|video|text)\//.exec(mediaType)?.[1] ?? kindOfName(name) ?? 'file';
}

/**
 * @param {FileKind | 'pin'} kind "pin" stands for content of which nothing is known
 * @returns {HTMLElement}
 */
export function fileIcon(kind) {
  return h('span', {class: 'file-icon', 'data-file': kind}, s('svg', {class: 'icon', viewBox: '0 0 24 24', 'aria-hidden': 'true'}, s('path', {d: PATHS[kind]})));
}
