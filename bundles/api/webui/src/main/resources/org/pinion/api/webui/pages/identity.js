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

/* Who uses the console. The peer enforces the role; the console only hides what would be refused. */

import {get} from './api.js';

const ROLES = ['read', 'add', 'own', 'manage', 'admin'];

/**
 * The response of GET /whoami. No view is drawn before it has arrived.
 * @type {{kind: string, user: string, role: string, credential: string, sees_all_pins: boolean, may?: string[], attributes?: Record<string, string>}}
 */
export const me = {kind: '', user: '', role: 'admin', credential: '', sees_all_pins: true};

/**
 * Asks the peer, after a sign-in if it requires one. Elements with `data-needs="ROLE"` are then hidden below that role.
 * @returns {Promise<boolean>} whether the user or their rights have changed
 */
export async function identify() {
  const key = () => JSON.stringify([me.kind, me.user, me.role, me.sees_all_pins]);
  const before = key();
  Object.assign(me, {may: []}, await get('whoami'));
  document.documentElement.dataset.lacks = ROLES.filter((role) => !hasRole(role)).join(' ');
  return key() !== before;
}

/**
 * @param {string} role
 * @returns {boolean} whether the user has that role or a higher one
 */
export function hasRole(role) {
  return ROLES.indexOf(me.role) >= ROLES.indexOf(role);
}

/**
 * @param {string} action
 * @returns {boolean} whether GET /whoami lists it among what the user may do for themselves
 */
export function may(action) {
  return me.may?.includes(action) ?? false;
}

/**
 * @param {string} audience an item of a view's key "for"
 * @returns {boolean}
 */
export function isInAudience(audience) {
  switch (audience) {
    case 'all-pins': return me.sees_all_pins;
    case 'non-admin': return !hasRole('admin');
    default: return ROLES.includes(audience) ? hasRole(audience) : may(audience.replace(/^may:/, ''));
  }
}
