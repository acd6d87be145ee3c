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

/* The form with a pin's options, and the request that stores them. */

import {send} from './api.js';
import {h} from './dom.js';
import {visibleMetadata} from './pin-metadata.js';
import {isTime} from './text.js';

/**
 * A pin as GET /allocations lists it. A row of GET /pins has peer_map and created in place of the options.
 * @typedef {object} Pin
 * @property {string} cid
 * @property {string} name
 * @property {string} [type]
 * @property {Record<string, string> | null} [metadata]
 * @property {number} [replication_factor_min]
 * @property {number} [replication_factor_max]
 * @property {string} [expire_at]
 * @property {string} [timestamp]
 * @property {string} [created]
 * @property {number | null} [size] bytes of one copy
 * @property {Record<string, {status: string, peername: string, error: string}>} [peer_map]
 */

const COPIES = [['-1,-1', 'On every peer'], ['1,1', '1'], ['2,2', '2'], ['2,3', '2 to 3'], ['3,3', '3']];
const EXPIRY = [['1h', 'In an hour'], ['24h', 'In a day'], ['168h', 'In a week'], ['720h', 'In 30 days'], ['8760h', 'In a year']];
const NEVER = 'never';

let forms = 0;

/**
 * @param {Pin} pin
 * @returns {string} its replication factors in words
 */
export function copiesOf({replication_factor_min: min, replication_factor_max: max}) {
  return min < 0 || max < 0 ? 'On every peer' : min === max ? String(min) : `${min} to ${max}`;
}

/**
 * @param {Pin | undefined} pin
 * @returns {string}
 */
function metadataText(pin) {
  return visibleMetadata(pin).map(([key, value]) => `${key}=${value}`).join('\n');
}

/**
 * @param {string} label
 * @param {string} name
 * @param {string} unset the first choice, which leaves the option out of the request
 * @param {string[][]} choices values and labels
 * @returns {HTMLElement}
 */
function select(label, name, unset, choices) {
  return h('label', null, label, h('select', {name}, [['', unset], ...choices.filter(([, text]) => text !== unset)].map(([value, text]) => h('option', {value}, text))));
}

/**
 * @param {Pin[]} pins none for a new pin; one to show its values; several to change them together
 * @param {...Node} before what stands above the options
 * @returns {HTMLFormElement}
 */
export function pinForm(pins, ...before) {
  const pin = pins.length === 1 ? pins[0] : undefined;
  const isBulk = pins.length > 1;
  const expiry = isBulk ? 'Leave as it is' : isTime(pin?.expire_at) ? `On ${new Date(pin.expire_at).toLocaleDateString('en-GB', {dateStyle: 'medium'})}` : 'Never';
  const metadata = h('textarea', {
    name: 'metadata', rows: 3, placeholder: 'key=value, one on each line', spellcheck: 'false', value: metadataText(pin),
    oninput: () => {
      const shown = metadataText(pin).split('\n');
      const wrong = metadata.value.split('\n').find((line) => !shown.includes(line) && line.trim() && (line.trim().indexOf('=') < 1 || /^[^=]*,[^=]*=\s*$/.test(line)));
      metadata.setCustomValidity(wrong ? `“${wrong}” must have the form key=value.` : '');
    },
  });
  return h('form', {class: 'options', id: `options-${++forms}`}, before,
      !isBulk && h('label', null, 'Name', h('input', {name: 'name', value: pin?.name ?? '', maxlength: 255, autocomplete: 'off', placeholder: 'A name to find it by'})),
      h('div', {class: 'pair'},
          select('Copies', 'copies', isBulk ? 'Leave as it is' : pin ? copiesOf(pin) : 'Cluster default', COPIES),
          select('Expires', 'expires', expiry, pins.length > 0 ? [[NEVER, 'Never'], ...EXPIRY] : EXPIRY)),
      h('label', null, isBulk ? 'Metadata to set; “key=” removes a key' : 'Metadata', metadata));
}

/**
 * What the user has entered or changed, and nothing else. An empty value removes an option from the pin.
 * @param {HTMLFormElement} form
 * @param {Pin} [pin] the pin whose values the form showed
 * @returns {Record<string, string>} parameters of the REST API
 */
export function changedOptions(form, pin) {
  const {name, copies, expires, metadata} = form.elements;
  const options = {};
  if (name && name.value !== (pin?.name ?? '')) {
    options.name = name.value.trim();
  }
  if (copies.value) {
    [options['replication-min'], options['replication-max']] = copies.value.split(',');
  }
  if (expires.value) {
    Object.assign(options, expires.value === NEVER ? {'expire-at': ''} : {'expire-in': expires.value});
  }
  // Entries are compared as text, so that one with a line break or an "=" in its key survives if it was not edited.
  let edited = `\n${metadata.value}\n`;
  const kept = {};
  for (const [key, value] of visibleMetadata(pin)) {
    const entry = `\n${`${key}=${value}`.replace(/\r\n?/g, '\n')}\n`;
    if (edited.includes(entry)) {
      edited = edited.replace(entry, '\n');
      kept[`meta-${key}`] = value;
    } else {
      // The list of options to remove cannot name a key with a comma, so all are removed and the others set again.
      options[key.includes(',') ? 'meta' : `meta-${key}`] = '';
    }
  }
  'meta' in options && Object.assign(options, kept);
  for (const line of edited.split('\n').filter((text) => text.includes('='))) {
    const equals = line.indexOf('=');
    options[`meta-${line.slice(0, equals).trim()}`] = line.slice(equals + 1).trim();
  }
  return options;
}

/**
 * @param {Record<string, string>} options an empty value removes the option
 * @returns {URLSearchParams} with which pinned content keeps its creation time and every option that is not given
 */
export function mergeParameters(options) {
  return new URLSearchParams([['merge', 'true'], ...Object.entries(options).map(([name, value]) => value === '' ? ['clear', name] : [name, value])]);
}

/**
 * Pins content, or changes the given options of its pin.
 * @param {string} target a CID, or ipfs/CID/path, encoded for a URL
 * @param {Record<string, string>} options an empty value removes the option
 * @returns {Promise<{pin: Pin, wasPinned: boolean}>}
 */
export async function mergePin(target, options) {
  const response = await send(`pins/${target}?${mergeParameters(options)}`, {method: 'POST'});
  return {pin: await response.json(), wasPinned: response.headers.has('X-Pinion-Already-Pinned')};
}
