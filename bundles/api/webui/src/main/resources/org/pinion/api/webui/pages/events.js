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

/* The events of this peer as lines for people. */

import {nameOf} from './cluster.js';
import {h, icon} from './dom.js';
import {names} from './live.js';
import {PROBLEM_TEXTS} from './problem-texts.js';
import {causeOf, describe} from './problems.js';
import {ago, clock, kind, sentence, short, status} from './text.js';

/** Alerts of one cause that are this close together are shown as one. */
const SAME_INCIDENT_MS = 60_000;

/** The bundles whose messages are whole statements. Other bundles' events are introduced by their type. */
const OWN_EVENTS = /^(gc|scrub|repair|rebalance|trash|failures|placement|sizes|invitations?)\./;

const STEPS = {
  pin_error: 'failed', unpin_error: 'could not be unpinned', pin_queued: 'is queued', unpin_queued: 'is queued for unpinning',
  pinning: 'is being fetched', unpinning: 'is being unpinned', unexpectedly_unpinned: 'was lost', remote: 'is not kept',
};

function pinLink(cid) {
  const name = names.get(cid);
  return h('a', {href: `#/pins/${cid}`, class: name ? '' : 'mono'}, name || short(cid));
}

/** An alert is an expired metric or a new problem. A problem has no lifetime, and its value is its text. */
function isProblem(alert) {
  return PROBLEM_TEXTS.has(alert.name) || alert.expire === alert.received_at;
}

function report(alert) {
  return {peer: alert.peer, code: alert.name, text: alert.value};
}

/** Whether an event is more than routine. A stopped peer loses all its metrics, and its ping stands for them. */
export function isNews(event) {
  if (event.type === 'alert') {
    return event.alert.name === 'ping' || isProblem(event.alert);
  }
  return event.type !== 'status_changed' || kind(event.status) === 'bad' || event.status === 'pinned';
}

/** Merges the repeated failures of a pin, and the alerts of one incident, into the newest of them as `merged`. */
export function condense(events) {
  const newest = new Map();
  return events.flatMap((event) => {
    const isFailure = event.type === 'status_changed' && kind(event.status) === 'bad';
    const key = isFailure ? `${event.cid} ${event.status}` : event.type === 'alert' && isProblem(event.alert) && causeOf(report(event.alert));
    if (!key) {
      return [event];
    }
    const first = newest.get(key);
    if (first && (isFailure || Date.parse(first.at) - Date.parse(event.at) < SAME_INCIDENT_MS)) {
      first.merged.push(event);
      return [];
    }
    newest.set(key, {...event, merged: [event]});
    return [newest.get(key)];
  });
}

function detail(text) {
  return text && h('small', {title: text}, text);
}

function alertWords({alert, merged}) {
  if (isProblem(alert)) {
    const {title, advice, severe, reports} = describe((merged ?? [{alert}]).map((event) => report(event.alert)));
    return ['warning', severe ? 'bad' : 'warn', [h('b', null, title), detail(advice ?? sentence(reports[0].text))]];
  }
  const peer = h('b', null, nameOf(alert.peer));
  return alert.name === 'ping' ? ['warning', 'bad', [peer, ' is unreachable']] : ['metrics', 'idle', [peer, ` stopped reporting the metric ${alert.name}`]];
}

function statusWords({cid, peer, status: state, error, merged}) {
  const times = merged?.length > 1 ? `, ${merged.length} times` : '';
  return [{bad: 'warning', good: 'check'}[kind(state)] ?? 'next', kind(state),
    [pinLink(cid), ` ${STEPS[state] ?? `is ${status(state)}`} on ${nameOf(peer)}${times}`, error && detail(sentence(error.replace(`pinning ${cid}: `, '')))]];
}

/** An event that another bundle published: its message, or else all of its fields. */
function bundleWords({type, fields = {}}) {
  if (OWN_EVENTS.test(type) && fields.message) {
    return ['maintenance', 'idle', [sentence(fields.message).replace(/\.$/, '')]];
  }
  const text = fields.message ?? Object.entries(fields).map(([name, value]) => `${name}=${typeof value === 'object' ? JSON.stringify(value) : value}`).join(' ');
  return ['activity', 'idle', [h('b', null, type), text === '' ? '' : `: ${text}`]];
}

const WORDS = {
  pin_added: (event) => ['pins', 'good', [pinLink(event.pin.cid), ' was added or changed']],
  pin_removed: (event) => ['trash', 'idle', [pinLink(event.pin.cid), ' was unpinned']],
  status_changed: statusWords,
  peer_up: (event) => ['peers', 'good', [h('b', null, nameOf(event.peer)), ' connected']],
  peer_down: (event) => ['peers', 'bad', [h('b', null, nameOf(event.peer)), ' disconnected']],
  alert: alertWords,
};

export function eventRow(event, exactly) {
  const [drawing, mood, words] = (WORDS[event.type] ?? bundleWords)(event);
  return h('li', {class: 'event', 'data-kind': mood, 'data-type': event.type},
      icon(drawing), h('span', {class: 'what'}, words), h('time', {datetime: event.at, title: event.at}, exactly ? clock(event.at) : ago(event.at)));
}
