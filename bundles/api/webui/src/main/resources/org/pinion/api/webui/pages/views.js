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

/* The views of the console, in the order of the navigation. */

import {activity} from './activity.js';
import {audit} from './audit.js';
import {hasRole, me} from './identity.js';
import {maintenance} from './maintenance.js';
import {metrics} from './metrics.js';
import {names} from './names.js';
import {overview} from './overview.js';
import {peers} from './peers.js';
import {pin} from './pin.js';
import {pins} from './pins.js';
import {system} from './system.js';
import {account, users} from './users.js';
import {webhooks} from './webhooks.js';

/**
 * @typedef {object} View
 * @property {string} name its address is `#/NAME`, and dom.js has an icon of that name
 * @property {string} title
 * @property {(context: {root: HTMLElement, signal: AbortSignal, rest: string[], query: URLSearchParams}) => unknown} draw
 * @property {() => boolean} isOffered whether the user may see it
 */

const everybody = () => true;
const wholeCluster = () => me.sees_all_pins;
const administrators = () => hasRole('admin');

/** @type {View[]} */
const VIEWS = [
  {name: 'overview', title: 'Overview', draw: overview, isOffered: wholeCluster},
  {name: 'pins', title: 'Pins', draw: (context) => (context.rest.length ? pin : pins)(context), isOffered: everybody},
  {name: 'names', title: 'Names', draw: names, isOffered: wholeCluster},
  {name: 'peers', title: 'Peers', draw: peers, isOffered: wholeCluster},
  {name: 'maintenance', title: 'Maintenance', draw: maintenance, isOffered: wholeCluster},
  {name: 'activity', title: 'Activity', draw: activity, isOffered: everybody},
  {name: 'metrics', title: 'Metrics', draw: metrics, isOffered: wholeCluster},
  {name: 'account', title: 'Account', draw: account, isOffered: () => !administrators()},
  {name: 'users', title: 'Users', draw: users, isOffered: administrators},
  {name: 'audit', title: 'Audit', draw: audit, isOffered: administrators},
  {name: 'webhooks', title: 'Webhooks', draw: webhooks, isOffered: administrators},
  {name: 'system', title: 'System', draw: system, isOffered: administrators},
];

/** @returns {View[]} those that the user may see; the first is their home */
export function offeredViews() {
  return VIEWS.filter((view) => view.isOffered());
}
