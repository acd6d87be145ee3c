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

/* What the text in the search field or in the Add dialog stands for. */

const CID = /^(Qm[1-9A-HJ-NP-Za-km-z]{44}|ba[e-h][a-z2-7]{5,}|z[1-9A-HJ-NP-Za-km-z]{20,}|[fF]01[0-9a-fA-F]{6,}|k[0-9a-z]{20,})$/;

/**
 * The CID and the path in a text such as CID/a/b, /ipfs/…, ipfs://… or a gateway's URL. It checks only the form, so the
 * beginning of a CID can match too.
 * @param {string} text
 * @returns {{cid: string, path: string[]} | null}
 */
export function contentPathIn(text) {
  const isUrl = /^[a-z]+:\/\//.test(text.trim());
  const bare = text.trim().replace(/^ipfs:\/\/(ipfs\/)?|^(https?:\/\/.*?)?\/ipfs\//, '').replace(/^https?:\/\/(\w+)\.ipfs\.[^/]+/, '$1');
  const [cid, ...path] = (isUrl ? bare.split(/[?#]/)[0] : bare).split('/').filter(Boolean);
  return cid && CID.test(cid) ? {cid, path: isUrl ? path.map(decoded) : path} : null;
}

/**
 * @param {string} segment of a URL
 * @returns {string} unchanged if its percent signs are no escapes
 */
function decoded(segment) {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}

/**
 * @param {string} cid
 * @param {string[]} [path]
 * @returns {string} CID/a/b, encoded for a URL
 */
export function encodedPath(cid, path = []) {
  return [cid, ...path].map(encodeURIComponent).join('/');
}

/**
 * Words such as kind=backup select by metadata; any other text is a part of a name or the beginning of a CID.
 * @param {string} text
 * @returns {Record<string, string>} parameters of the pin list
 */
export function conditions(text) {
  const words = text.trim().split(/\s+/).filter(Boolean);
  if (!words.every((word) => /^[^=]+=./.test(word))) {
    return {search: text.trim()};
  }
  return Object.fromEntries(words.map((word) => {
    const equals = word.indexOf('=');
    return [`meta-${word.slice(0, equals)}`, word.slice(equals + 1)];
  }));
}
