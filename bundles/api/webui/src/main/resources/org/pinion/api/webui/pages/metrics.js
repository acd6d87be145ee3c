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

/* Figures over time, as this peer has kept them. */

import {get} from './api.js';
import {chart, rate} from './chart.js';
import {colour, every, learnNames, nameOf} from './cluster.js';
import {h, show} from './dom.js';
import {bytes, count} from './text.js';

const WINDOWS = {'1h': 'Hour', '24h': 'Day', '7d': 'Week'};

function number(value) {
  return Math.abs(value) >= 10_000 ? Intl.NumberFormat('en', {notation: 'compact'}).format(value) : count(Math.round(value * 100) / 100);
}

const KNOWN = {
  freespace: ['Unused storage of each peer', bytes], pinqueue: ['Queued pins', number], numpin: ['Pins on each peer', number],
};

function charts(history) {
  const own = Object.fromEntries(history.series.filter((one) => !one.peer).map((one) => [one.name, one.values]));
  const found = [];
  const add = (title, lines, form) => lines.some((line) => line.values.some((value) => value !== null)) && found.push(chart(title, lines, history, form));
  add('Pins in the cluster', own.pins ? [{name: 'pins', colour: 0, values: own.pins}] : [], number);
  add('Cluster traffic of this peer', ['received', 'sent'].filter((name) => own[name]).map((name, index) => ({
    name, colour: index ? 1 : 0, values: rate(own[name], history.step)})), (value) => `${bytes(value)}/s`);
  const names = [...new Set(history.series.filter((one) => one.peer).map((one) => one.name))];
  names.forEach((name) => {
    const [title, form] = KNOWN[name] ?? [name, number];
    add(title, history.series.filter((one) => one.name === name && one.peer).map((one) => ({name: nameOf(one.peer), colour: colour(one.peer), values: one.values}))
        .sort((a, b) => a.name.localeCompare(b.name)), form);
  });
  add('Memory of this peer', own.memory ? [{name: 'heap in use', colour: 4, values: own.memory}] : [], bytes);
  return found;
}

export function metrics({root, signal, query}) {
  const window = WINDOWS[query.get('window')] ? query.get('window') : '1h';
  const problem = h('div');
  const all = h('div', {class: 'figures'});
  show(root, h('div', {class: 'title'}, h('h1', null, 'Metrics'),
      h('div', {class: 'chips', role: 'group', 'aria-label': 'Period'}, Object.entries(WINDOWS).map(([name, label]) =>
        h('button', {type: 'button', 'aria-pressed': String(name === window), onclick: () => {
          location.hash = `#/metrics?window=${name}`;
        }}, label)))), problem, all);
  every(signal, 10, async () => {
    await learnNames(signal);
    const history = await get('ui/api/history', {window}, signal);
    if (!all.matches(':hover')) {
      const found = charts(history);
      show(all, found.length ? found : h('p', {class: 'empty'}, 'The first measurements arrive within 10 s.'));
    }
  }, problem);
}
