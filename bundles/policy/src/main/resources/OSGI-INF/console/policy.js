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

/* The cluster policy. A section is one form, because some of its keys are valid only together. */

import {get, post} from '../api.js';
import {every} from '../cluster.js';
import {button, confirm, h, icon, say, show} from '../dom.js';
import {control} from '../settings.js';

/** @typedef {import('../settings.js').Settings} Settings */
/** @typedef {{key: string, value: string, source: string}} PolicySetting the value is JSON text, or *** for a secret */

const POLICY = 'cluster policy';
const OIDC = 'access.oidc';
const HIDDEN = '***';

/**
 * @param {PolicySetting} setting
 * @returns {string}
 */
function sectionName({key}) {
  return key.split('.', key.startsWith('cluster.') ? 1 : 2).join('.');
}

/**
 * @param {PolicySetting} setting
 * @returns {string} the value as it is typed
 */
function textOf({value}) {
  return value === 'null' ? '' : value.startsWith('"') ? JSON.parse(value) : value;
}

/**
 * @param {PolicySetting} setting
 * @param {string} text
 * @returns {unknown} the JSON value of what was typed; the peer explains a wrong one
 */
function valueOf({value}, text) {
  if (value.startsWith('"') || (value === HIDDEN && !text.startsWith('{'))) {
    return text;
  }
  try {
    return JSON.parse(text || 'null');
  } catch {
    return value.startsWith('[') && !text.startsWith('[') ? text.split(',').map((item) => item.trim()) : text;
  }
}

/**
 * @param {PolicySetting} setting
 * @param {Settings} all
 * @param {((key: string) => void) | null} unset null if the key cannot be unset by itself
 * @returns {HTMLElement}
 */
function row(setting, all, unset) {
  const {key, source} = setting;
  const about = all.schema[key];
  const field = control(key, textOf(setting), about, all.obstacle === '');
  return h('div', {class: 'setting', 'data-key': key},
      h('div', null, h('label', {for: field.id}, h('code', null, key.slice(sectionName(setting).length + 1))), h('p', {id: `help-${key}`}, about.description)),
      h('div', null,
          h('div', {class: 'entry'}, field, unset && source === POLICY && button('Unset', {kind: 'small', 'aria-label': `Unset ${key}`, onclick: () => unset(key)})),
          h('small', null, `${about.allowed} · source: ${source.replace(/^\/.*\//, '')}`)));
}

/**
 * Sends a change and reports how far it is in force.
 * @param {string} key
 * @param {object | null} values null unsets the key
 * @returns {Promise<boolean>} false if the operator cancelled it
 */
async function send(key, values) {
  if (key === OIDC && !await confirm('Change how everybody signs in?', 'All peers will require authentication. Keep an administrator’s token in case nobody can sign in.', 'Change')) {
    return false;
  }
  const {applied, members, warnings} = await post(`config/policy/${key}`, values ? {json: {value: JSON.stringify(values)}} : {method: 'DELETE'});
  say([`In force on ${applied} of ${members} members`, ...warnings].join('; '), applied < members ? 'bad' : undefined);
  return true;
}

/**
 * @param {string} section
 * @param {PolicySetting[]} settings
 * @param {Settings} all
 * @param {boolean} open
 * @returns {HTMLElement}
 */
function sectionForm(section, settings, all, open) {
  const mayChange = all.obstacle === '';
  const inForce = settings.filter(({source}) => source === POLICY);
  const isSet = inForce.length > 0;
  const refusal = h('p', {class: 'error', role: 'alert'});
  const change = (key, values) => send(key, values).then(async (sent) => {
    if (sent) {
      const next = sectionForm(section, await get('config/policy', {key: section}), all, true);
      form.replaceWith(next);
      next.querySelector('summary').focus();
    }
  }).catch((error) => {
    refusal.textContent = error.message;
  });
  const typed = ({key}) => form.elements[`value-${key}`].value;
  const edited = () => settings.filter((one) => typed(one) !== textOf(one));
  const apply = button('Apply to all peers', {kind: 'small primary', type: 'submit', disabled: true});
  const form = h('form', {class: 'section', 'data-section': section, oninput: () => {
    apply.disabled = edited().length === 0;
    refusal.textContent = '';
  }, onsubmit: (event) => {
    event.preventDefault();
    change(section, Object.fromEntries(edited().map((one) => [one.key.slice(section.length + 1), valueOf(one, typed(one))])));
  }}, h('details', {open},
      h('summary', null, h('span', null, h('code', null, section), isSet && h('span', {class: 'badge', 'data-kind': 'good'}, 'set'), h('small', null, all.sections[section]),
          inForce.map((one) => [h('span', {class: 'tag'}, `${one.key.slice(section.length + 1)} = ${textOf(one)}`), ' ']))),
      settings.map((one) => row(one, all, mayChange && section !== OIDC ? (key) => change(key, null) : null)),
      mayChange && h('div', {class: 'setting'}, h('div'), h('div', null,
          h('div', {class: 'entry'}, apply, isSet && button('Unset all', {kind: 'small', onclick: () => change(section, null)})), refusal))));
  return form;
}

/**
 * @param {import('../views.js').Context} context
 * @returns {HTMLElement[]}
 */
export function policyTab({signal}) {
  const problem = h('div');
  const obstacle = h('p', {class: 'note', hidden: true});
  const sections = h('div', {class: 'settings'});
  // Loads once, so that edits survive; `every` repeats it only until the peer has answered.
  every(signal, 5, async (first) => {
    if (first) {
      const [all, settings] = await Promise.all([get('ui/api/settings', null, signal), get('config/policy', null, signal)]);
      obstacle.hidden = all.obstacle === '';
      show(obstacle, icon('warning'), all.obstacle);
      const setFirst = [...settings.filter(({source}) => source === POLICY), ...settings];
      show(sections, [...new Set(setFirst.map(sectionName))].map((section) => sectionForm(section, settings.filter((one) => sectionName(one) === section), all, false)));
    }
  }, problem);
  return [problem, obstacle, h('section', {class: 'card', 'aria-label': 'Cluster policy'},
      h('p', {class: 'quiet scope'}, 'Changes apply to all present and future peers, and override their service.json.'), sections)];
}
