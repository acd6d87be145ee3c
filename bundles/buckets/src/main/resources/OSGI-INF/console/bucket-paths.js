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

/* The documents of buckets, and their addresses in the API and in the console. */

/**
 * @typedef {object} Bucket a line of GET /buckets
 * @property {string} name
 * @property {string} user
 * @property {string} created
 * @property {number} min_copies
 * @property {number} max_copies
 * @property {number} [objects]
 * @property {number} [bytes]
 * @property {string} [public_access]
 * @property {{prefix: string, reading?: boolean, listing?: boolean}[]} [grants]
 */
/** @typedef {{key: string, cid?: string, bytes?: number, updated?: string, public_access?: string}} Item an object, or a folder, which has no CID */

/** The lines of a full page of GET /buckets/NAME/objects. */
export const PAGE_SIZE = 1000;

/**
 * @param {string} bucket
 * @returns {string} its route in the REST API
 */
export function bucketPath(bucket) {
  return `buckets/${encodeURIComponent(bucket)}`;
}

/**
 * @param {string} bucket
 * @param {string} prefix the folder
 * @param {string} [after] the key behind which the page begins
 * @returns {string} the address of that page in the console
 */
export function folderAddress(bucket, prefix, after) {
  return ['#/buckets', ...(after ? [bucket, prefix, after] : [bucket, prefix].filter(Boolean)).map(encodeURIComponent)].join('/');
}

/**
 * @param {string} endpoint of the S3 API
 * @param {string} bucket
 * @param {string} key
 * @returns {string} the URL from which anybody can read a public object
 */
export function publicUrl(endpoint, bucket, key) {
  return [endpoint, bucket, ...key.split('/').map(encodeURIComponent)].join('/');
}
