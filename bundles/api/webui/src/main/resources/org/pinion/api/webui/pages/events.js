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

import {h, icon} from './dom.js';
import {names} from './live.js';
import {PROBLEM_TEXTS} from './problem-texts.js';
import {causeOf, describe} from './problems.js';
import {ago, clock, kind, plainly, sentence, short} from './text.js';

/** Alerts of one cause that are this close together are shown as one. */
const SAME_INCIDENT_MS = 60_000;

/** The icon and the colour of an event, by its type or by the first word of its type. */
const LOOKS = new Map([
  ['pin_added', ['pins', 'good']], ['pin_removed', ['trash', 'idle']], ['request', ['pins', 'idle']], ['trash', ['trash', 'idle']],
  ['peer_up', ['peers', 'good']], ['peer_down', ['peers', 'bad']], ['invitation', ['peers', 'idle']],
]);

function pinLink(cid, name) {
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

/**
 * Drops a pin's earlier write and its success if the same follows within a minute, because a publish writes its pin twice.
 *
 * @template {{type: string, at: string, cid?: string, status?: string, pin?: {cid: string}}} E
 * @param {E[]} events the newest first
 * @returns {E[]}
 */
function withoutRepeats(events) {
  const shownAt = new Map();
  return events.filter(({type, at, status, pin, cid = pin?.cid}) => {
    if (type === 'pin_removed') {
      shownAt.delete(`pin_added ${cid}`);
      shownAt.delete(`status_changed ${cid}`);
    } else if (type === 'pin_added' || status === 'pinned') {
      if (shownAt.get(`${type} ${cid}`) - Date.parse(at) < SAME_INCIDENT_MS) {
        return false;
      }
      shownAt.set(`${type} ${cid}`, Date.parse(at));
    }
    return true;
  });
}

/** Merges the repeated failures of a pin, and the alerts of one incident, into the newest of them as `merged`. */
export function condense(events) {
  const newest = new Map();
  return withoutRepeats(events).flatMap((event) => {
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

/**
 * The sentence that the peer sent, with the names of peers and a link to the event's pin.
 *
 * @param {{type: string, message?: unknown, name?: unknown, cid?: unknown, pin?: {cid: string, name: string}}} event
 * @returns {(string | HTMLElement)[]}
 */
function words({type, message, name, pin, cid = pin?.cid}) {
  const text = String(message ?? '').trim() || type;
  const at = typeof cid === 'string' && /^\w+$/.test(cid) ? text.indexOf(cid) : -1;
  // A published name keeps its case at the start of the sentence.
  const opening = (part) => (part.startsWith(`${name} `) ? plainly(part) : sentence(part).replace(/\.$/, ''));
  return at < 0 ? [opening(text)] : [opening(text.slice(0, at)), pinLink(cid, pin?.name || names.get(cid)), plainly(text.slice(at + cid.length))];
}

/** A problem has the title and the advice that the overview gives it. */
function alertRow(event) {
  if (isProblem(event.alert)) {
    const {title, advice, severe, reports} = describe((event.merged ?? [event]).map(({alert}) => report(alert)));
    return ['warning', severe ? 'bad' : 'warn', [h('b', null, title), detail(advice ?? sentence(reports[0].text))]];
  }
  return event.alert.name === 'ping' ? ['warning', 'bad', words(event)] : ['metrics', 'idle', words(event)];
}

function statusRow(event) {
  const {cid, status, error, merged} = event;
  const times = merged?.length > 1 ? `, ${merged.length} times` : '';
  return [{bad: 'warning', good: 'check'}[kind(status)] ?? 'next', kind(status),
    [...words(event), times, error && detail(sentence(error.replace(`pinning ${cid}: `, '')))]];
}

function plainRow(event) {
  const {type, fields = event} = event;
  return [...LOOKS.get(type.split('.')[0]) ?? ['activity', 'idle'], words({...fields, type})];
}

export function eventRow(event, exactly) {
  const [drawing, mood, content] = ({alert: alertRow, status_changed: statusRow}[event.type] ?? plainRow)(event);
  return h('li', {class: 'event', 'data-kind': mood, 'data-type': event.type},
      icon(drawing), h('span', {class: 'what', title: event.type}, content),
      h('time', {datetime: event.at, title: event.at}, exactly ? clock(event.at) : ago(event.at)));
}
