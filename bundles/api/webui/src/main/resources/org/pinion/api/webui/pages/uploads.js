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

/* Uploads, one after another, with their progress in a corner of the page. */

import {address, askToSignIn, get, headers, refreshIfDue} from './api.js';
import {button, h, icon, show} from './dom.js';
import {eachItem} from './lists.js';
import {mergeParameters, mergePin} from './options.js';
import {bytes, plainly} from './text.js';

/**
 * @typedef {object} Files what gets one CID
 * @property {string} name
 * @property {{path: string, file: File}[]} files
 * @property {boolean} isFolder
 * @property {boolean} [wraps] whether the peer puts a directory around the files
 */
/** @typedef {{bar: HTMLProgressElement, note: HTMLElement, report?: (fraction: number) => void}} Progress whose `report` replaces the usual display */
/** @typedef {Progress & {row: HTMLElement, run?: (job: Upload, signal: AbortSignal) => Promise<void>, stop?: () => void}} Upload */
/** @typedef {(progress: Progress, signal: AbortSignal) => Promise<string>} Task stores something and returns a summary; it may be repeated after a failure */

const HIDE_AFTER_MILLIS = 12_000;

/** @type {Upload[]} */
const queue = [];
let corner;
let hiding;
let running = false;
/** The waits take turns, because a browser has only six connections to a peer. */
let lastWait = Promise.resolve();

addEventListener('beforeunload', (event) => running && event.preventDefault());

/**
 * Adds files to the cluster. A pin that has this content keeps its name and placement, and lasts at least as long as before.
 * @param {Files} files
 * @param {Record<string, string>} options
 */
export function upload(files, options) {
  addJob(files, async (job, signal) => {
    // Without an expiry the files are to stay, also if a pin that expires has their content.
    const terms = mergeParameters(options['expire-in'] ? options : {...options, 'expire-at': ''});
    const url = address(`add?${terms}`, {'cid-version': 1, 'stream-channels': 'false', 'wrap-with-directory': files.wraps});
    const root = (await sendFiles(url, files.files, job, signal)).at(-1);
    const remark = await nameAfterFile(files, options, root).catch((error) => `Pinned, but its name was not stored: ${error.message}`);
    const copies = h('span', null, 'Waiting for the copies…');
    show(job.note, copies, h('br'), remark && `${remark} `, h('a', {href: `#/pins/${root.cid}`}, 'See where it is pinned'));
    job.stop = undefined;
    lastWait = lastWait.then(() => awaitStored(job, root.cid, copies));
  });
}

/**
 * Runs another kind of upload in the same queue.
 * @param {{name: string, isFolder: boolean}} subject
 * @param {Task} task
 */
export function queueUpload(subject, task) {
  addJob(subject, async (job, signal) => {
    job.note.textContent = await task(job, signal);
    job.row.dataset.state = 'good';
    job.stop = undefined;
    hideLater();
  });
}

/**
 * @param {{name: string, isFolder: boolean}} subject
 * @param {Upload['run']} run
 */
function addJob({name, isFolder}, run) {
  corner ??= document.body.appendChild(h('section', {class: 'uploads', 'aria-label': 'Uploads'},
      h('header', null, h('h2', null, 'Uploads'), button('Close', {icon: 'close', only: true, kind: 'quiet', onclick: () => {
        corner.hidden = true;
      }})), h('ul')));
  const job = {run, bar: h('progress', {max: 1, value: 0, 'aria-label': `Upload of ${name}`}), note: h('p', {class: 'note', 'aria-live': 'polite'})};
  job.row = h('li', null, icon(isFolder ? 'folder' : 'file'), h('div', null, h('b', null, name), job.bar, job.note),
      button(`Stop or remove ${name}`, {icon: 'close', only: true, kind: 'tiny', onclick: () => {
        queue.includes(job) && queue.splice(queue.indexOf(job), 1);
        job.stop ? job.stop() : job.row.remove();
      }}));
  corner.querySelector('ul').prepend(job.row);
  enqueue(job);
}

/** @param {Upload} job */
function enqueue(job) {
  corner.hidden = false;
  job.bar.hidden = false;
  job.row.dataset.state = 'waiting';
  job.note.textContent = 'Waiting';
  queue.push(job);
  running || work();
}

/** Empties the queue. */
async function work() {
  running = true;
  for (let job = queue.shift(); job; job = queue.shift()) {
    job.row.dataset.state = 'busy';
    const stopping = new AbortController();
    job.stop = () => stopping.abort();
    try {
      await refreshIfDue();
      await job.run(job, stopping.signal);
      // The row stays, but must not keep the files.
      job.run = undefined;
    } catch (error) {
      job.stop = undefined;
      if (error.status === 401) {
        await askToSignIn();
        queue.unshift(job);
        continue;
      }
      job.row.dataset.state = 'bad';
      show(job.note, plainly(error.message), ' ', button('Try again', {kind: 'tiny', onclick: () => enqueue(job)}));
    }
    job.bar.hidden = true;
  }
  running = false;
}

/**
 * Marks an upload as done once the peer says that it is stored. Never rejects.
 * @param {Upload} job
 * @param {string} cid
 * @param {HTMLElement} copies shows the progress
 */
async function awaitStored(job, cid, copies) {
  if (!job.row.isConnected) {
    return;
  }
  const stopping = new AbortController();
  job.stop = () => {
    stopping.abort();
    job.row.remove();
  };
  let last = {stored: false, failed: false, message: ''};
  const failure = await eachItem(`pins/${cid}/stored`, {wait: true}, stopping.signal, (/** @type {typeof last} */ report) => {
    last = report;
    copies.textContent = `${report.stored ? 'Stored' : 'Storing'}: ${report.message}.`;
  }).then(() => 'the response ended early', (error) => error.message);
  job.row.dataset.state = last.stored ? 'good' : 'bad';
  if (!last.stored) {
    copies.textContent = `Keep your own copy: ${last.failed ? last.message : failure}`;
    corner.hidden &&= stopping.signal.aborted;
  }
  hideLater();
}

/** Starts the wait before the uploads are hidden again. */
function hideLater() {
  clearTimeout(hiding);
  hiding = setTimeout(hideIfDone, HIDE_AFTER_MILLIS);
}

/** Hides the uploads if all are stored and the user is not looking at them. */
function hideIfDone() {
  corner.hidden ||= !corner.matches(':hover, :focus-within') && [...corner.querySelectorAll('li')].every((row) => row.dataset.state === 'good');
}

/**
 * Gives the pin the file's name unless it has one. The upload cannot carry that name, because it would hide the name that
 * another owner has given to the same content.
 * @param {Files} files
 * @param {Record<string, string>} options
 * @param {{cid: string, already_pinned?: boolean}} root
 * @returns {Promise<string>} what the user should know; empty if nothing
 */
async function nameAfterFile(files, options, {cid, already_pinned: wasPinned}) {
  const name = wasPinned ? (await get(`allocations/${cid}`)).name : options.name;
  if (!name) {
    await mergePin(cid, {name: files.name});
  }
  return wasPinned ? `Already pinned${name ? ` as “${name}”` : ''}. That pin keeps its name, and neither expires earlier nor has fewer copies.` : '';
}

/**
 * Uses XMLHttpRequest, because fetch() does not report the progress of an upload.
 * @param {URL} url
 * @param {Files['files']} files
 * @param {Progress} progress
 * @param {AbortSignal} signal
 * @returns {Promise<any>} the JSON of the response
 */
export function sendFiles(url, files, {bar, note, report}, signal) {
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const body = new FormData();
    files.forEach(({path, file}) => body.append('file', file, encodeURIComponent(path)));
    const request = new XMLHttpRequest();
    request.open('POST', url);
    request.responseType = 'json';
    Object.entries(headers()).forEach(([name, value]) => request.setRequestHeader(name, value));
    request.upload.addEventListener('progress', (event) => {
      if (report) {
        report(event.loaded / event.total);
        return;
      }
      bar.value = event.loaded / event.total;
      note.textContent = event.loaded < event.total ? `${bytes(event.loaded)} of ${bytes(event.total)}` : 'Storing on the peers…';
    });
    request.addEventListener('load', () => {
      const {status, response} = request;
      if (status === 200 && response) {
        resolve(response);
      } else {
        reject(Object.assign(new Error(response?.message ?? `The peer responded with status ${status}.`), {status}));
      }
    });
    request.addEventListener('error', () => reject(new Error('The connection to the peer broke, or a file has changed since it was chosen.')));
    request.addEventListener('abort', () => reject(new Error('Stopped')));
    signal.addEventListener('abort', () => request.abort());
    request.send(body);
  });
}
