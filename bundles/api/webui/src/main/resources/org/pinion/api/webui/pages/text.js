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

/* Numbers, times and names as people read them. */

const UNITS = ['B', 'kB', 'MB', 'GB', 'TB', 'PB'];

export function bytes(value) {
  let size = Number(value);
  let unit = 0;
  while (Math.abs(size) >= 1000 && unit < UNITS.length - 1) {
    size /= 1000;
    unit++;
  }
  return `${unit === 0 || size >= 100 ? Math.round(size) : Number(size.toFixed(1))} ${UNITS[unit]}`;
}

export function count(value) {
  return Number(value).toLocaleString('en');
}

export function plural(number, one, many) {
  return `${count(number)} ${number === 1 ? one : many ?? `${one}s`}`;
}

const STEPS = [[60, 's'], [60, 'min'], [24, 'h'], [365, 'd'], [Infinity, 'y']];

/** How long ago a moment was, in one word. */
export function ago(time) {
  const at = new Date(time).getTime();
  if (!(at > 0)) {
    return 'unknown';
  }
  let value = Math.max(0, Date.now() - at) / 1000;
  if (value < 5) {
    return 'just now';
  }
  for (const [size, unit] of STEPS) {
    if (value < size) {
      return `${Math.floor(value)} ${unit} ago`;
    }
    value /= size;
  }
  return 'unknown';
}

/** Whether a time of the API stands for one: years before 1970 are Go's way to say none. */
export function isTime(text) {
  return new Date(text).getTime() > 0;
}

export function moment(time) {
  return isTime(time) ? new Date(time).toLocaleString('en-GB', {dateStyle: 'medium', timeStyle: 'medium'}) : 'unknown';
}

export function clock(time) {
  return new Date(time).toLocaleTimeString('en-GB');
}

/** Both ends of a long id. */
export function short(id, head = 8, tail = 6) {
  return id.length <= head + tail + 1 ? id : `${id.slice(0, head)}…${id.slice(-tail)}`;
}

/**
 * @param {{cid: string, name: string}[]} pins
 * @returns {string} the name of one pin, or the number of several
 */
export function describePins(pins) {
  return pins.length === 1 ? `“${pins[0].name || short(pins[0].cid)}”` : plural(pins.length, 'pin');
}

const IDS = /\b(Qm[1-9A-HJ-NP-Za-km-z]{44}|baf[a-z2-7]{40,}|12D3Koo[1-9A-HJ-NP-Za-km-z]{45})\b/g;

/** The names of peers by ID, as far as they are known. */
export const peerNames = new Map();

/* What the layers of a failed call put before its cause. */
const CALL = /(did not answer: )?\b[A-Z]\w+\.[A-Z]\w+ on \w{46,}: /;
const REDIAL = /\w{46,} did not answer, it is dialed again in \d+ ms at the earliest; the last time: /;

const TIMES = /\b\d{4}-\d\d-\d\dT[\d:.]+Z/g;

/** A message for people: peers by name, other IDs shortened, local times, and no internals of a failed call. */
export function plainly(text) {
  return text.replace(CALL, '').replace(REDIAL, '').replace(IDS, (id) => peerNames.get(id) ?? short(id)).replace(TIMES, moment);
}

/** The same as a sentence. A first word that is a name, a key or an ID keeps its case. */
export function sentence(text) {
  const plain = plainly(text);
  const [word] = plain.split(/[ :;,]/);
  const isName = [...peerNames.values()].some((name) => name === word || (name.includes(' ') && plain.startsWith(name)));
  const isWord = /^[a-z]+$/.test(word) && !isName;
  return `${isWord ? plain[0].toUpperCase() + plain.slice(1) : plain}${/[.!?]$/.test(plain) ? '' : '.'}`;
}

const KINDS = {
  pinned: 'good',
  pin_error: 'bad',
  unpin_error: 'bad',
  cluster_error: 'bad',
  error: 'bad',
  unexpectedly_unpinned: 'bad',
  pinning: 'busy',
  unpinning: 'busy',
  pin_queued: 'busy',
  unpin_queued: 'busy',
  queued: 'busy',
};

/** good, bad, busy or idle: what a status means to people. */
export function kind(status) {
  return KINDS[status] ?? 'idle';
}

const WORDS = {
  pinned: 'pinned',
  pin_error: 'pin failed',
  unpin_error: 'unpin failed',
  cluster_error: 'unreachable',
  unexpectedly_unpinned: 'lost',
  pin_queued: 'queued',
  unpin_queued: 'unpin queued',
  remote: 'elsewhere',
  sharded: 'in shards',
};

export function status(text) {
  return WORDS[text] ?? text.replaceAll('_', ' ');
}

/**
 * @param {number | undefined} value a size that a peer may not have reported
 * @returns {string}
 */
export function knownBytes(value) {
  return value === undefined ? 'unknown' : bytes(value);
}
