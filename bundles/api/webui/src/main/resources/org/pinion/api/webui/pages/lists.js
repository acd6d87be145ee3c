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
 * Lists of the API, and the import and export of lists of pins as files, which the peer reads and writes. A browser cannot read
 * trailers, so each list must end with the record that says whether it is complete.
 */

import {ApiError, eachLine, send} from './api.js';
import {button, confirm, dialog, h, icon, say, show} from './dom.js';
import {hasRole} from './identity.js';
import {count, plural, short} from './text.js';

const SEPARATOR = '\x1e';
const INCOMPLETE = 'The list is incomplete: the connection to the peer broke.';
const MAX_PREVIEW_BYTES = 1 << 20;
/** With the other headers, this many characters of CIDs fit into the smallest limit that a peer allows, 4 KiB. */
const MAX_QUERY_LENGTH = 1800;
const SHOWN_PINS = 5;
const SHOWN_FAILURES = 100;
const ROWS_PER_BLOB = 20_000;

/** Calls back with each item as it comes, and rejects unless the list is complete. */
export async function eachItem(path, query, signal, call, method = 'GET', body = undefined) {
  const response = await send(path, {method, query, signal, body, headers: {'X-Stream-End': 'record'}});
  let end = response.headers.has('X-Stream-End') ? null : {error: ''};
  try {
    await eachLine(response, (line) => {
      const at = line.indexOf(SEPARATOR);
      if (at >= 0) {
        end = JSON.parse(line.slice(at + 1));
      } else if (line) {
        call(JSON.parse(line));
      }
    });
  } catch (error) {
    // a broken connection is a TypeError, and half a line is a SyntaxError
    throw error instanceof TypeError || error instanceof SyntaxError ? Object.assign(new ApiError(0, INCOMPLETE), {cause: error}) : error;
  }
  if (!end || end.error) {
    throw end ? new ApiError(500, end.error) : new ApiError(0, INCOMPLETE);
  }
}

/**
 * @param {string[]} cids
 * @returns {string[][]} groups that each fit into a URL
 */
export function inGroups(cids) {
  const groups = [];
  let length = Infinity;
  for (const cid of cids) {
    length += cid.length + '&pin='.length;
    if (length > MAX_QUERY_LENGTH) {
      groups.push([]);
      length = cid.length;
    }
    groups.at(-1).push(cid);
  }
  return groups;
}

/** All items of a list. */
export async function list(path, query, signal) {
  const items = [];
  await eachItem(path, query, signal, (item) => items.push(item));
  return items;
}

/**
 * The button that saves pins as a CSV file.
 *
 * @param {Object<string, string>} query the conditions, as for the list of pins
 * @return {HTMLButtonElement}
 */
export function exportButton(query) {
  const control = button('Export CSV', {icon: 'download', onclick: async () => {
    const label = control.querySelector('span');
    control.disabled = true;
    // Blobs can live on disk, so a long list is not held as text.
    const blobs = [];
    const rows = [];
    let pins = -1;
    try {
      await eachItem('bulk/export', {...query, json: true}, undefined, (row) => {
        pins++;
        if (rows.push(row) === ROWS_PER_BLOB) {
          blobs.push(new Blob(rows.splice(0)));
          label.textContent = count(pins);
        }
      });
      const link = h('a', {href: URL.createObjectURL(new Blob([...blobs, ...rows], {type: 'text/csv'})), download: 'pins.csv'});
      link.click();
      setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
      say(`${plural(pins, 'pin')} exported`);
    } catch (error) {
      say(error.message, 'bad');
    }
    label.textContent = 'Export CSV';
    control.disabled = false;
  }});
  return control;
}

/**
 * The button that pins or unpins a list from a file or from pasted text.
 *
 * @param {function(): void} [onChange] called after the pin set was changed
 * @return {HTMLButtonElement}
 */
export function importButton(onChange) {
  return button('Import list', {icon: 'upload', 'data-needs': 'add', onclick: () => openImport(onChange)});
}

/**
 * @typedef {{summary: ?Object, pins: Object[], failures: Object[]}} Report the counts, and the first results of each kind
 */

/**
 * Sends a list to the peer.
 *
 * @param {{action: string, body: Blob, choice: URLSearchParams, dryRun: boolean, signal: AbortSignal}} request
 * @param {function(Object): void} onProgress gets the counts so far
 * @return {Promise<Report>}
 */
async function sendList({action, body, choice, dryRun, signal}, onProgress) {
  const report = {summary: null, pins: [], failures: []};
  const query = {'dry-run': dryRun, merge: action === 'pin' ? true : null, summary: true, quiet: !dryRun || body.size > MAX_PREVIEW_BYTES};
  await eachItem(`bulk/${action}?${choice}`, query, signal, (result) => {
    if (result.summary) {
      report.summary = result.summary;
      onProgress(result.summary);
    } else if (result.error && report.failures.length < SHOWN_FAILURES) {
      report.failures.push(result);
    } else if (result.pin && report.pins.length < SHOWN_PINS) {
      report.pins.push(result.pin);
    }
  }, 'POST', body);
  if (!report.summary?.done) {
    throw new ApiError(0, INCOMPLETE);
  }
  return report;
}

function describeCounts(summary, dryRun) {
  const labels = {
    added: dryRun ? 'to pin' : 'pinned', changed: dryRun ? 'to change' : 'changed', removed: dryRun ? 'to unpin' : 'unpinned',
    unchanged: 'already pinned', path_pins: 'along their paths', skipped: `skipped (${Object.keys(summary.skip_reasons).join(', ')})`,
    left_out: 'left out', failed: dryRun ? 'with errors' : 'failed',
  };
  const counts = {...summary, failed: summary.failed - summary.left_out};
  return Object.entries(labels).filter(([key]) => counts[key] > 0).map(([key, label]) => `${count(counts[key])} ${label}`).join(', ') || 'The list has no CIDs';
}

function describeReport({summary, pins, failures}, dryRun) {
  const more = summary.failed - failures.length;
  return [
    h('p', null, h('b', null, describeCounts(summary, dryRun))),
    h('ul', {class: 'chosen'}, pins.map((pin) => h('li', null, icon('pins'), h('span', null, pin.name || 'without a name'), h('small', null, short(pin.cid))))),
    summary.notes.map((note) => h('p', {class: 'note'}, `Note: ${note}`)),
    h('ul', {class: 'problems', 'aria-label': 'Lines with errors'}, failures.map((failure) =>
      h('li', {class: 'problem'}, icon('warning'), h('p', null, `Line ${failure.line}: ${failure.error.message}`)))),
    more > 0 && h('p', null, `${plural(more, 'more line has', 'more lines have')} errors.`),
  ];
}

/**
 * The checkboxes that choose among the CIDs of a list, named like the parameters of the request.
 *
 * @param {{fields: Object<string, number>, left_out: number, incomplete: boolean}} summary of a dry run without a choice
 * @return {HTMLElement[]}
 */
function choiceBoxes(summary) {
  const box = (name, value, label) => h('label', {class: 'check'}, h('input', {type: 'checkbox', name, value}), label);
  const fields = Object.entries(summary.fields);
  const boxes = [];
  if (summary.left_out > 0 || fields.length > 1) {
    boxes.push(h('p', null, 'Choose the columns or fields to use:'), box('all-fields', 'true', 'All of them'),
        ...fields.map(([name, cids]) => box('field', name, `${name} (${plural(cids, 'CID')})`)));
  }
  if (summary.incomplete) {
    boxes.push(box('partial', 'true', 'Accept this part of the export'));
  }
  return boxes;
}

/** Each change of the input is checked with a dry run, and only a checked list can be applied. */
function openImport(onChange) {
  let file = null;
  let running = new AbortController();
  let changes = 0;
  let typing;
  const chooser = h('input', {type: 'file', class: 'unseen', tabindex: '-1', 'aria-label': 'List file', onchange: () => take(chooser.files[0])});
  const fileName = h('b', null, 'Drop a list here');
  const pasted = h('textarea', {rows: 3, class: 'mono', spellcheck: 'false', placeholder: 'bafy…, one on each line', oninput: () => take(null)});
  const action = h('select', {onchange: () => take(file)}, h('option', {value: 'pin'}, 'Pin the CIDs'), h('option', {value: 'unpin'}, 'Unpin the CIDs'));
  const choices = h('form', {class: 'options', hidden: true, onchange: ({target}) => {
    const rival = {'field': 'all-fields', 'all-fields': 'field'}[target.name];
    for (const other of choices.elements) {
      other.checked &&= other.name !== rival;
    }
    restart();
    run(true);
  }});
  const inputs = h('div', {class: 'options'},
      h('div', {class: 'zone'}, icon('upload'), h('p', null, fileName), h('p', null, 'CIDs or URLs, the output of ipfs pin ls or add, CSV or JSON'),
          button('Choose a list', {onclick: () => chooser.click()}), chooser),
      h('label', null, 'or paste it', pasted), h('label', null, 'Action', action), choices);
  const results = h('div', {class: 'options list-results', 'aria-live': 'polite'});
  const submit = button('Pin', {kind: 'primary', disabled: true, onclick: () => apply()});
  const box = dialog('Import a list', h('div', {class: 'options'}, inputs, results), [button('Close', {onclick: () => box.close()}), submit]);

  const run = async (dryRun) => {
    const {signal} = running;
    const progress = h('p', null, dryRun ? 'Checking the list…' : 'Working… Closing this dialog stops it.');
    show(results, progress);
    try {
      const choice = new URLSearchParams(new FormData(choices));
      const report = await sendList({action: action.value, body: file ?? new Blob([pasted.value]), choice, dryRun, signal}, (summary) => {
        progress.textContent = `${describeCounts(summary, dryRun)}…`;
      });
      signal.throwIfAborted();
      show(results, describeReport(report, dryRun));
      if (choices.hidden) {
        show(choices, choiceBoxes(report.summary));
        choices.hidden = choices.elements.length === 0;
      }
      changes = report.summary.added + report.summary.changed + report.summary.removed + report.summary.path_pins;
      submit.disabled = !dryRun || changes === 0;
    } catch (error) {
      if (!signal.aborted) {
        show(results, h('p', {class: 'note', role: 'alert'}, error.message, dryRun ? '' : ' A part of the list may be done; it is safe to import it again.'));
        submit.disabled = dryRun;
      }
    }
  };
  const restart = () => {
    running.abort();
    running = new AbortController();
    clearTimeout(typing);
    submit.disabled = true;
  };
  const take = (chosen) => {
    restart();
    show(choices);
    choices.hidden = true;
    file = chosen ?? null;
    chooser.value = '';
    fileName.textContent = file?.name ?? 'Drop a list here';
    submit.querySelector('span').textContent = action.value === 'pin' ? 'Pin' : 'Unpin';
    show(results);
    if (file) {
      pasted.value = '';
      run(true);
    } else if (pasted.value.trim()) {
      typing = setTimeout(() => run(true), 300);
    }
  };
  const apply = async () => {
    if (action.value === 'unpin' && !await confirm('Unpin the list', `This removes ${plural(changes, 'pin')} ${hasRole('manage') ? 'from the cluster, also for the users who own them' : 'of yours'}.`, 'Unpin')) {
      return;
    }
    submit.disabled = true;
    inputs.inert = true;
    await run(false);
    inputs.inert = false;
    onChange?.();
  };
  box.addEventListener('drop', (event) => {
    if (event.dataTransfer.files.length > 0) {
      event.preventDefault();
      inputs.inert || take(event.dataTransfer.files[0]);
    }
  });
  box.addEventListener('close', () => {
    clearTimeout(typing);
    running.abort();
  });
}
