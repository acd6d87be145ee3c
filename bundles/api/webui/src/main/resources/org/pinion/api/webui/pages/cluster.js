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

/* What all views know of the cluster's peers, and how views ask again. */

import {ApiError, get, strange} from './api.js';
import {list} from './lists.js';
import {h} from './dom.js';
import {moment, short} from './text.js';

const KEPT = 'pinion.names';
const MOST_KEPT = 500;

/* Names outlive the page: of a peer that is gone the cluster knows nothing but its id. */
const names = new Map(kept());
const order = [];
let isFresh = false;

function kept() {
  try {
    return JSON.parse(localStorage.getItem(KEPT)).filter(([id, name]) => id && name);
  } catch {
    return []; // nothing, or what a console of another version wrote
  }
}

/** The name of a peer, or both ends of its id. */
export function nameOf(id) {
  return names.get(id) || short(id);
}

/** Number of a peer's colour, the same in all views as long as the page is open. */
export function colour(id) {
  if (!order.includes(id)) {
    order.push(id);
  }
  return order.indexOf(id) % 8;
}

function remember(id, name) {
  colour(id);
  if (name) {
    names.delete(id);
    names.set(id, name);
  }
}

/** Peers that were there and are not heard of any more; the cluster does not count them as members. */
function gone(alerts, all) {
  const there = new Set(all.map((peer) => peer.id));
  const last = new Map(alerts.filter((alert) => alert.name === 'ping' && !there.has(alert.peer)).reverse().map((alert) => [alert.peer, alert.triggered_at]));
  return [...last].map(([id, since]) => ({id, peername: names.get(id) ?? '', error: `nothing was heard of it since ${moment(since)}`, isGone: true}));
}

/** All members, this peer first, the others by name, and those that were lately. */
export async function members(signal) {
  const [self, all, alerts] = await Promise.all([get('id', null, signal), list('peers', null, signal), get('health/alerts', null, signal).catch(() => [])]);
  all.push(...gone(alerts ?? [], all));
  all.sort((a, b) => (b.id === self.id) - (a.id === self.id) || (a.peername || a.id).localeCompare(b.peername || b.id));
  all.forEach((peer) => remember(peer.id, peer.peername));
  localStorage.setItem(KEPT, JSON.stringify([...names].slice(-MOST_KEPT)));
  isFresh = true;
  return all.map((peer) => ({...peer, isSelf: peer.id === self.id}));
}

/** Learns the peers' names when no view has asked for them yet. */
export async function learnNames(signal) {
  if (!isFresh) {
    await members(signal);
  }
}

/**
 * Does something now and again, as long as the view is open and people look at it.
 *
 * @param task gets whether it is the first time; what it throws is shown in {@code problem} until it works again
 */
export function every(signal, seconds, task, problem) {
  let timer;
  let first = true;
  const run = async () => {
    clearTimeout(timer);
    if (signal.aborted) {
      return;
    }
    if (!document.hidden) {
      try {
        await task(first);
        first = false;
        problem?.replaceChildren();
      } catch (error) {
        if (signal.aborted || error.name === 'AbortError') {
          return;
        }
        const isAnswer = error instanceof ApiError;
        isAnswer || strange();
        problem?.replaceChildren(h('p', {class: 'failure', role: 'alert'}, isAnswer ? error.message : `The peer's answer is not one that this page understands: ${error.message}`));
      }
    }
    clearTimeout(timer);
    if (!signal.aborted) {
      timer = setTimeout(run, seconds * 1000);
    }
  };
  document.addEventListener('visibilitychange', () => !document.hidden && run(), {signal});
  signal.addEventListener('abort', () => clearTimeout(timer));
  run();
  return run;
}
