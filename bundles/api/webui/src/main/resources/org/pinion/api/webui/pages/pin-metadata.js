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

/* Separates the metadata that people gave a pin from the keys in which the cluster stores its owners and placement rules. */

/** @typedef {{metadata?: Record<string, string> | null}} WithMetadata */

const RESERVED = 'pinion.';
const PLACEMENT = `${RESERVED}placement.`;
/** The one reserved key that people write themselves. */
const DEADLINE = `${RESERVED}deadline`;

/** @type {(key: string) => boolean} */
const isInternal = (key) => key.startsWith(RESERVED) && key !== DEADLINE;

/**
 * @param {WithMetadata | undefined} pin
 * @returns {[string, string][]} the keys and values to show and to edit
 */
export function visibleMetadata(pin) {
  return Object.entries(pin?.metadata ?? {}).filter(([key]) => !isInternal(key));
}

/**
 * @param {WithMetadata} pin of the shared pin set
 * @returns {boolean} if not, the operator is its only owner
 */
export function hasInternalMetadata(pin) {
  return Object.keys(pin.metadata ?? {}).some(isInternal);
}

/**
 * @param {WithMetadata} pin
 * @returns {string} its placement rules, such as "require region=eu"; empty if it has none
 */
export function placementOf(pin) {
  return Object.entries(pin.metadata ?? {}).filter(([key]) => key.startsWith(PLACEMENT))
      .map(([key, value]) => `${key.slice(PLACEMENT.length)} ${value}`).join('; ');
}
