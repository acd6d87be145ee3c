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

/* Reads the file views.json, in which the console and other bundles declare their views. */

/**
 * @typedef {object} Entry
 * @property {string} path `VIEW`, or `VIEW/TAB`
 * @property {string} title
 * @property {number} order
 * @property {string[]} for the audiences, of which the user has to be in one
 * @property {string} icon
 * @property {string} module empty for a view that consists of tabs
 * @property {string} export
 * @property {string} bundle the symbolic name; empty for the console itself
 */
/** @typedef {{name: string, descriptor: string, error?: string}} Contribution an item of GET /ui/api/views */

const DEFAULTS = {order: 500, for: ['admin'], icon: 'file', module: '', export: 'default'};
const AUDIENCE = /^(read|add|own|manage|admin|non-admin|all-pins|may:.+)$/;

/** @type {(pattern: RegExp) => (value: unknown) => boolean} */
const matches = (pattern) => (value) => typeof value === 'string' && pattern.test(value);

/** @type {Record<string, [(value: unknown) => boolean, string]>} the check of each key, and what it expects */
const KEYS = {
  path: [matches(/^[a-z][a-z0-9-]*(\/[a-z][a-z0-9-]*)?$/), 'VIEW or VIEW/TAB in lower case'],
  title: [matches(/^.{1,40}$/), 'at most 40 characters'],
  order: [Number.isFinite, 'a number'],
  for: [(value) => Array.isArray(value) && value.every(matches(AUDIENCE)), 'a list of roles, non-admin, all-pins or may:ACTION'],
  icon: [matches(/./), 'the name of an icon, or an SVG path'],
  module: [matches(/^([a-z0-9][a-z0-9.-]*\.js)?$/), 'the lower-case name of a .js file in the same folder'],
  export: [matches(/./), 'the name of an export'],
};

/**
 * A faulty descriptor is reported in the browser's log, and costs only the views of its own bundle.
 * @param {Contribution} contribution
 * @returns {Entry[]}
 */
export function readDescriptor({name, descriptor, error}) {
  try {
    const declared = error ? null : JSON.parse(descriptor.trim());
    if (!Array.isArray(declared)) {
      throw new Error(error ?? 'expected a list of views');
    }
    return declared.map((one) => {
      const entry = {...DEFAULTS, ...one, bundle: name};
      for (const [key, [isValid, expected]] of Object.entries(KEYS)) {
        if (!isValid(entry[key])) {
          throw new Error(`"${key}" is ${JSON.stringify(entry[key]) ?? 'missing'}; expected ${expected}`);
        }
      }
      return entry;
    });
  } catch (fault) {
    console.error(`OSGI-INF/console/views.json of the bundle ${name} is ignored. ${fault}`);
    return [];
  }
}
