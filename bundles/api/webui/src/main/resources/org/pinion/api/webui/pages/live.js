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

/*
 * What happens in the cluster, from the peer's stream of events, which is read here once for all views. While nobody looks at
 * the page for a while the stream is closed, and goes on where it was afterwards.
 */

import {eachLine, send, signInIfRequired} from './api.js';

const KEPT = 500;
const LOOK_BACK = 300;
const PATIENCE = 60_000;

const listeners = new Set();
const states = new Set();

/** The last events, the newest first. */
export const events = [];

/** Names of pins that events told of, by CID. */
export const names = new Map();

let state = 'connecting';
let last = '';
/* Number of the last event that had happened when this page was opened. */
let before = -1;
let stream = null;
let hidden = 0;
let left = false;

function become(next) {
  if (next !== state) {
    state = next;
    states.forEach((call) => call(state));
  }
}

/** Calls back with each event, and whether it is from before the page was opened; until the signal comes. */
export function listen(signal, call) {
  listeners.add(call);
  signal.addEventListener('abort', () => listeners.delete(call));
}

/** Does something before the browser paints again, however often it is asked until then: thousands of events may come at once. */
export function beforePaint(task) {
  let planned = false;
  return () => {
    if (!planned) {
      planned = true;
      requestAnimationFrame(() => {
        planned = false;
        task();
      });
    }
  };
}

/** Calls back with connecting, live or away, now and when it changes. */
export function watch(call) {
  states.add(call);
  call(state);
}

function happened(type, data) {
  // The fields of another bundle's event must not be taken for a pin, a CID or a peer.
  const {at, ...fields} = data;
  const event = type.includes('.') ? {type, at, fields} : {type, ...data};
  if (event.pin) {
    names.delete(event.pin.cid);
    names.set(event.pin.cid, event.pin.name);
    names.size > 4 * KEPT && names.delete(names.keys().next().value);
  }
  const old = Number(last.split('-')[1]) <= before;
  if (type !== 'reset' && type !== 'cut') {
    events.unshift(event);
    events.length = Math.min(events.length, KEPT);
  }
  listeners.forEach((call) => call(event, old));
}

/** Finds out where the stream is, to begin a little before that. */
async function lookBack(signal) {
  const probe = new AbortController();
  signal.addEventListener('abort', () => probe.abort());
  await eachLine(await send('events', {signal: probe.signal}), (line) => {
    if (line.startsWith('id: ') && !last) {
      const [epoch, number] = line.slice(4).split('-');
      before = Number(number);
      last = `${epoch}-${Math.max(0, before - LOOK_BACK)}`;
      probe.abort();
    }
  }).catch(() => {});
}

async function follow(signal) {
  // The stream also ends when the cluster switches authentication on.
  await signInIfRequired();
  if (!last) {
    await lookBack(signal);
  }
  const response = await send('events', {signal, query: {after: last}, headers: {Accept: 'text/event-stream'}});
  become('live');
  let type = '';
  let data = '';
  await eachLine(response, (line) => {
    if (line.startsWith('id: ')) {
      last = line.slice(4);
    } else if (line.startsWith('event: ')) {
      type = line.slice(7);
    } else if (line.startsWith('data: ')) {
      data = line.slice(6);
    } else if (line === '' && data) {
      happened(type, JSON.parse(data));
      type = '';
      data = '';
    }
  });
}

async function run() {
  for (let failures = 0; ; failures++) {
    if (document.hidden && hidden && Date.now() - hidden > PATIENCE) {
      await new Promise((resolve) => document.addEventListener('visibilitychange', resolve, {once: true}));
    }
    if (left) {
      await new Promise((resolve) => addEventListener('pageshow', resolve, {once: true}));
    }
    stream = new AbortController();
    const began = Date.now();
    try {
      await follow(stream.signal);
    } catch (error) {
      if (error.status >= 400 && error.status < 500) {
        last = '';
      }
    }
    if (Date.now() - began > 10_000) {
      failures = 0;
    }
    if (!document.hidden) {
      become(failures > 0 ? 'away' : 'connecting');
    }
    await new Promise((resolve) => setTimeout(resolve, Math.min(500 * 2 ** failures, 15_000)));
  }
}

document.addEventListener('visibilitychange', () => {
  hidden = document.hidden ? Date.now() : 0;
  if (document.hidden) {
    setTimeout(() => document.hidden && Date.now() - hidden >= PATIENCE - 100 && stream?.abort(), PATIENCE);
  }
});

/* Browsers keep a page that people left, with its open requests, and have but a few connections for each peer. */
addEventListener('pagehide', () => {
  left = true;
  stream?.abort();
});
addEventListener('pageshow', () => {
  left = false;
});

/** Begins to read; called once. */
export function begin() {
  run();
}
