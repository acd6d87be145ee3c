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

/* Events and problems in words. */

import {nameOf} from './cluster.js';
import {h, icon} from './dom.js';
import {names} from './live.js';
import {ago, clock, kind, plainly, short, status} from './text.js';

function pinLink(cid) {
  const name = names.get(cid);
  return h('a', {href: `#/pins/${cid}`, class: name ? '' : 'mono'}, name || short(cid));
}

/** Whether an event says more than that something goes its way; a peer that is gone loses all of its metrics. */
export function isNews(event) {
  if (event.type === 'alert') {
    return event.alert.name === 'ping' || /\s/.test(event.alert.value);
  }
  return event.type !== 'status_changed' || kind(event.status) === 'bad' || event.status === 'pinned';
}

const STEPS = {pin_error: 'failed', unpin_error: 'could not be unpinned', pin_queued: 'waits', unpin_queued: 'waits to be unpinned', unexpectedly_unpinned: 'was lost'};

const WORDS = {
  pin_added: (event) => ['pins', 'good', [pinLink(event.pin.cid), ' is in the pin set']],
  pin_removed: (event) => ['trash', 'idle', [pinLink(event.pin.cid), ' was unpinned']],
  status_changed: (event) => [kind(event.status) === 'bad' ? 'warning' : 'check', kind(event.status),
    [pinLink(event.cid), ` ${STEPS[event.status] ?? `is ${status(event.status)}`} on ${nameOf(event.peer)}`, event.error && h('small', {title: event.error}, plainly(event.error))]],
  peer_up: (event) => ['peers', 'good', [h('b', null, nameOf(event.peer)), ' is connected']],
  peer_down: (event) => ['peers', 'bad', [h('b', null, nameOf(event.peer)), ' is not connected any more']],
  alert: (event) => ['warning', 'bad', [h('b', null, nameOf(event.alert.peer)), `: ${plainly(alertText(event.alert))}`]],
};

/** An alert is either an expired metric, or a problem whose value is its text. */
export function alertText(alert) {
  return /\s/.test(alert.value) ? alert.value : alert.name === 'ping' ? 'unreachable' : `its metric ${alert.name} has expired`;
}

/**
 * The text of an event that another bundle published: its message, or else all of its fields.
 *
 * @param {Object<string, *>} fields
 * @returns {string}
 */
function fieldsText(fields) {
  const text = fields.message ?? Object.entries(fields).map(([name, value]) => `${name}=${typeof value === 'object' ? JSON.stringify(value) : value}`).join(' ');
  return text === '' ? '' : `: ${text}`;
}

export function eventRow(event, exactly) {
  const [drawing, mood, words] = WORDS[event.type]?.(event) ?? ['activity', 'idle', [h('b', null, event.type), fieldsText(event.fields ?? {})]];
  return h('li', {class: 'event', 'data-kind': mood, 'data-type': event.type},
      icon(drawing), h('span', {class: 'what'}, words), h('time', {datetime: event.at, title: event.at}, exactly ? clock(event.at) : ago(event.at)));
}

/** What a peer says of itself: "code: words". */
export function problemRow(who, text, since) {
  return h('li', {class: 'problem'}, icon('warning'), h('div', null, h('b', null, who), h('p', null, typeof text === 'string' ? plainly(text) : text), since && h('time', {datetime: since}, `since ${ago(since)}`)));
}
