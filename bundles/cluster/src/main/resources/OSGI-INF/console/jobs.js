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

/* The Jobs tab: the background work of all peers, with one row for each job. */

import {get} from '../api.js';
import {h} from '../dom.js';
import {badge, incomplete, note, panel, table} from '../panel.js';
import {ago, plainly, plural} from '../text.js';

/** @typedef {{name: string, state: string, progress: string, last_run?: string, last_error: string, last_error_at?: string}} JobState */
/** @typedef {{peername: string, outcome: string, jobs: JobState[]}} PeerJobs */
/** @typedef {(JobState & {peername: string})[]} Job its state on each peer, the most urgent first */

/** The colours of the states, in the order of their urgency. */
const STATES = {failing: 'bad', retrying: 'warn', paused: 'warn', running: 'busy', waiting: 'idle', scheduled: 'good', idle: 'idle', standby: 'idle'};
const URGENCY = Object.keys(STATES);
const MAX_PEERS = 3;

/**
 * @param {PeerJobs[]} peers
 * @returns {Job[]} the most urgent first
 */
function byJob(peers) {
  const states = peers.flatMap(({peername, jobs}) => jobs.map((job) => ({...job, peername})))
      .sort((a, b) => URGENCY.indexOf(a.state) - URGENCY.indexOf(b.state) || a.name.localeCompare(b.name));
  return [...new Set(states.map(({name}) => name))].map((name) => states.filter((one) => one.name === name));
}

/**
 * @param {Job} job
 * @returns {boolean} whether it has nothing to do and nothing to report
 */
function isQuiet(job) {
  return job.every((one) => !one.last_error && (one.state === 'idle' || one.state === 'standby'));
}

/**
 * @param {Job} job
 * @returns {string[]} what its peers report, once if they all report the same
 */
function progressOf(job) {
  const reporting = job.filter(({progress}) => progress);
  return new Set(reporting.map(({progress}) => progress)).size === 1 ? [reporting[0].progress]
    : reporting.slice(0, MAX_PEERS).map(({peername, progress}) => `${peername}: ${progress}`);
}

/**
 * @param {Job[]} jobs
 * @param {import('../panel.js').Action} action
 * @returns {HTMLElement}
 */
function jobTable(jobs, action) {
  return table(jobs, {
    Job: ([{name}]) => h('b', null, name),
    State: ([{name, state}]) => [badge(state, STATES), ' ', state === 'paused' && action('Resume', {method: 'POST', path: `jobs/${encodeURIComponent(name)}/resume`})],
    On: (job) => {
      const peers = job.filter(({state}) => state === job[0].state).map(({peername}) => peername);
      return peers.length > MAX_PEERS ? plural(peers.length, 'peer') : peers.join(', ');
    },
    'Last run': (job) => {
      const last = job.flatMap((one) => one.last_run ?? []).sort().at(-1);
      return last ? ago(last) : 'never';
    },
    Notes: (job) => [
      ...progressOf(job).map((text) => h('p', {class: 'quiet'}, plainly(text))),
      ...job.filter((one) => one.last_error).slice(0, MAX_PEERS)
          .map((one) => h('p', {class: 'error'}, `Failed on ${one.peername} ${ago(one.last_error_at ?? '')}: ${plainly(one.last_error)}`)),
    ],
  }, 'No job has work to do.');
}

/**
 * @param {import('../views.js').Context} context
 * @returns {HTMLElement}
 */
export function jobsTab({signal}) {
  return panel('Jobs', signal, async (action) => {
    /** @type {{peers: PeerJobs[]}} */
    const {peers} = await get('jobs', null, signal);
    const having = (/** @type {string[]} */ ...outcomes) => peers.filter(({outcome}) => outcomes.includes(outcome)).map(({peername}) => peername);
    const [silent, older] = [having('unreachable', 'failed'), having('unsupported')];
    const jobs = byJob(peers);
    return [
      silent.length > 0 && incomplete(silent),
      older.length > 0 && note(`These peers do not report jobs: ${older.join(', ')}`),
      jobTable(jobs.filter((job) => !isQuiet(job)), action),
      jobs.some(isQuiet) && h('details', null, h('summary', null, 'Idle jobs'), jobTable(jobs.filter(isQuiet), action)),
    ];
  });
}
