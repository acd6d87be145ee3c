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

/* Turns the problems that the peers report into a short list with one entry for each cause. */

import {nameOf} from './cluster.js';
import {h, icon} from './dom.js';
import {PROBLEM_TEXTS} from './problem-texts.js';
import {ago, plural, sentence} from './text.js';
import {isOffered} from './views.js';

/** @typedef {{peer: string, code: string, text: string, since?: string}} Report what one peer says */
/** @typedef {import('./problem-texts.js').ProblemText & {key: string, reports: Report[]}} Problem */
/** @typedef {{more: boolean, pins: {cid: string, name: string}[]}} FailedPins */

const URGENCY = [...PROBLEM_TEXTS.keys()];
const MAX_DETAILS = 10;

/**
 * @param {Report} report
 * @returns {number} lower is more urgent
 */
function rank({code}) {
  return PROBLEM_TEXTS.has(code) ? URGENCY.indexOf(code) : URGENCY.length;
}

/**
 * @param {Report} report
 * @returns {string} the same for all reports of one cause
 */
export function causeOf({peer, code}) {
  const topic = PROBLEM_TEXTS.get(code)?.topic;
  return topic ? `${topic} ${peer}` : code;
}

/**
 * @param {Report[]} reports of one cause
 * @returns {Problem}
 */
export function describe(reports) {
  const sorted = reports.toSorted((a, b) => rank(a) - rank(b));
  const {code} = sorted[0];
  const text = PROBLEM_TEXTS.get(code) ?? {title: `Problem ${code} on PEER`};
  const peers = [...new Set(sorted.map((report) => report.peer))];
  const who = peers.length > 2 ? plural(peers.length, 'peer') : peers.map(nameOf).join(' and ');
  return {...text, title: text.title.replace('PEER', () => who), key: causeOf(sorted[0]), reports: sorted};
}

/**
 * @param {Report[]} reports
 * @returns {Problem[]} the most urgent first
 */
function group(reports) {
  const causes = new Map();
  for (const report of reports.toSorted((a, b) => rank(a) - rank(b))) {
    causes.set(causeOf(report), [...causes.get(causeOf(report)) ?? [], report]);
  }
  return [...causes.values()].map(describe);
}

/**
 * @param {Report[]} reports
 * @param {string} peer
 * @returns {Problem[]} the problems of one peer, titled for its card; mere warnings about the whole cluster are left out
 */
export function problemsOf(reports, peer) {
  const belongs = (text) => !text || text.severe || text.title.includes('PEER');
  return group(reports.filter((report) => report.peer === peer && belongs(PROBLEM_TEXTS.get(report.code))))
      .map((problem) => ({...problem, title: problem.title.replace(` on ${nameOf(peer)}`, '')}));
}

/**
 * Combines the periodic health report with what the peers answered just now, which is ahead of it by some seconds.
 * @param {import('./cluster.js').Member[]} peers
 * @param {Report[]} known
 * @returns {Report[]}
 */
export function reportsOf(peers, known) {
  const reachable = new Set(peers.filter((peer) => !peer.error).map((peer) => peer.id));
  const reports = known.filter((report) => report.code !== 'peer-away' || !reachable.has(report.peer));
  const add = (peer, code, text) => reports.some((one) => one.peer === peer && one.code === code) || reports.push({peer, code, text});
  for (const peer of peers.filter((one) => !one.hasLeft)) {
    peer.error && add(peer.id, 'peer-away', peer.error);
    peer.ipfs?.error && add(peer.id, 'ipfs-away', peer.ipfs.error);
    for (const line of peer.problems ?? []) {
      const [code, ...text] = line.split(': ');
      add(peer.id, code, text.join(': '));
    }
  }
  return reports;
}

/**
 * Groups the reports, and counts failed pins as one problem, however many peers and checks report them.
 * @param {Report[]} reports
 * @param {FailedPins | null} failed
 * @returns {Problem[]}
 */
export function withFailedPins(reports, failed) {
  const pins = failed?.pins ?? [];
  if (pins.length === 0) {
    return group(reports);
  }
  // A failed pin also lacks copies. That is a problem of its own if a peer is offline, or more pins lack copies than have failed.
  const allOnline = reports.every(({code}) => code !== 'peer-away');
  const isEffect = ({code, text}) => code === 'pins-failed' || code === 'pins-past-deadline'
    || (code === 'too-few-copies' && allOnline && (failed.more || Number.parseInt(text, 10) <= pins.length));
  const text = PROBLEM_TEXTS.get('pins-failed');
  const wording = pins.length === 1 ? {
    title: pins[0].name ? `The pin “${pins[0].name}” has failed` : '1 pin has failed',
    advice: 'Its page shows the reason on each peer.',
    link: ['Show the pin', `#/pins/${pins[0].cid}`],
  } : {title: `${failed.more ? 'At least ' : ''}${plural(pins.length, 'pin')} have failed`};
  return [...group(reports.filter((report) => !isEffect(report))), {...text, ...wording, key: 'pins-failed', reports: reports.filter(isEffect)}];
}

/**
 * @param {Problem} problem
 * @returns {HTMLElement}
 */
export function problemRow({key, title, advice, link, severe, reports}) {
  const since = reports.map((report) => report.since).filter(Boolean).sort()[0];
  const details = reports.slice(advice ? 0 : 1, MAX_DETAILS);
  const several = reports.some((report) => report.peer !== reports[0].peer);
  return h('li', {class: 'problem', 'data-key': key, 'data-kind': severe ? 'bad' : 'warn'}, icon('warning'), h('div', null,
      h('b', null, title),
      h('p', null, advice ?? sentence(reports[0].text), link && isOffered(link[1]) && [' ', h('a', {href: link[1]}, link[0], icon('next'))]),
      (since || details.length > 0) && h('div', {class: 'problem-foot'},
          since && h('time', {datetime: since}, ago(since)),
          details.length > 0 && h('details', null, h('summary', null, 'Details'), details.map((report) =>
            h('p', null, h('code', null, report.code), several && ` on ${nameOf(report.peer)}`, h('br'), sentence(report.text)))))));
}
