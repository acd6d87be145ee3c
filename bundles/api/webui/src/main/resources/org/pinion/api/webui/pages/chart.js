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

/* Figures over time, drawn as lines. */

import {h, s} from './dom.js';

const PHONE = matchMedia('(max-width: 760px)');
const HEIGHT = 190;
const EDGE = {left: 58, right: 8, top: 10, bottom: 24};

/** The smallest round number that is not below the value. */
function round(value) {
  const power = 10 ** Math.floor(Math.log10(value));
  return [1, 2, 5, 10].map((one) => one * power).find((one) => one >= value * 0.999);
}

/** Three to five round values that span a range, at least `minStep` apart. */
function axis(low, high, minStep) {
  const step = round(Math.max((high - low) / 3, minStep));
  const first = Math.floor(low / step);
  const ticks = Array.from({length: Math.max(1, Math.ceil(high / step) - first) + 1}, (_, index) => (first + index) * step);
  return {from: ticks[0], to: ticks.at(-1), ticks};
}

/** Chooses the closest axis whose labels all differ. Only a large figure that hardly changes may leave out 0. */
function scale(lines, form) {
  const values = lines.flatMap((line) => line.values).filter((value) => value !== null);
  const low = values.reduce((a, b) => Math.min(a, b), values[0] ?? 0);
  const high = values.reduce((a, b) => Math.max(a, b), values[0] ?? 0);
  const minStep = values.every(Number.isInteger) ? 1 : 0.01;
  const [bottom, top] = [Math.min(0, low), Math.max(0, high)];
  const isSteady = low > 0 && high > low && high - low < high * 0.2;
  return [isSteady && axis(low - (high - low) / 2, high, minStep), axis(bottom, top, minStep)]
      .find((one) => one && new Set(one.ticks.map(form)).size === one.ticks.length) ?? axis(bottom, top, 1);
}

function path(values, x, y) {
  let text = '';
  let drawing = false;
  values.forEach((value, index) => {
    if (value === null) {
      drawing = false;
    } else {
      text += `${drawing ? 'L' : 'M'}${x(index).toFixed(1)} ${y(value).toFixed(1)}`;
      drawing = true;
    }
  });
  return text;
}

function clock(seconds, isLong) {
  return new Date(seconds * 1000).toLocaleString('en-GB', isLong ? {weekday: 'short', hour: '2-digit', minute: '2-digit'} : {hour: '2-digit', minute: '2-digit'});
}

/**
 * A chart with its title, the values of now, and those of the moment that is pointed at.
 *
 * @param lines name, colour (a number), values (null = not known)
 * @param time step and end in seconds
 * @param form makes text of a value
 */
export function chart(title, lines, time, form) {
  // A chart is as wide as its card, so on a phone fewer units make larger letters.
  const width = PHONE.matches ? 350 : 560;
  const range = scale(lines, form);
  const length = Math.max(...lines.map((line) => line.values.length));
  const first = Math.max(0, Math.min(...lines.map((line) => line.values.findIndex((value) => value !== null)).filter((index) => index >= 0), length - 30));
  const x = (index) => EDGE.left + ((index - first) / Math.max(1, length - 1 - first)) * (width - EDGE.left - EDGE.right);
  const y = (value) => HEIGHT - EDGE.bottom - ((value - range.from) / (range.to - range.from)) * (HEIGHT - EDGE.top - EDGE.bottom);
  const at = (index) => time.end - (length - 1 - index) * time.step;
  const isLong = (length - first) * time.step > 86_400;
  const grid = [];
  for (const value of range.ticks) {
    grid.push(s('path', {class: 'grid', d: `M${EDGE.left} ${y(value)}H${width - EDGE.right}`}),
        s('text', {class: 'tick', x: EDGE.left - 8, y: y(value) + 4, 'text-anchor': 'end'}, form(value)));
  }
  const parts = isLong && width < 400 ? 2 : 3;
  for (let part = 0; part <= parts; part++) {
    const index = Math.round(first + ((length - 1 - first) * part) / parts);
    grid.push(s('text', {class: 'tick', x: x(index), y: HEIGHT - 5, 'text-anchor': part === 0 ? 'start' : part === parts ? 'end' : 'middle'}, clock(at(index), isLong)));
  }
  const cursor = s('path', {class: 'cursor'});
  const alone = lines.length === 1 && lines[0].values.some((value) => value !== null);
  const area = alone && path(lines[0].values, x, y);
  const drawn = lines.map((line) => s('path', {class: 'line', 'data-colour': line.colour, d: path(line.values, x, y)}));
  const values = lines.map(() => h('b'));
  const when = h('span', {class: 'when'});
  const tell = (index) => {
    lines.forEach((line, number) => {
      const value = line.values[index];
      values[number].textContent = value === null || value === undefined ? '–' : form(value);
    });
    when.textContent = index === length - 1 ? 'now' : clock(at(index), isLong);
  };
  tell(length - 1);
  const drawing = s('svg', {class: 'chart', viewBox: `0 0 ${width} ${HEIGHT}`, role: 'img', 'aria-label': `${title}: ${lines.map((line, number) => `${line.name} ${values[number].textContent}`).join(', ')}`},
      grid, area && !area.slice(1).includes('M') && s('path', {class: 'area', 'data-colour': lines[0].colour, d: `${area}V${y(range.from)}H${x(lines[0].values.findIndex((value) => value !== null))}Z`}), drawn, cursor);
  drawing.addEventListener('pointermove', (event) => {
    const box = drawing.getBoundingClientRect();
    const along = ((event.clientX - box.left) / box.width) * width;
    const part = (along - EDGE.left) / (width - EDGE.left - EDGE.right);
    const index = Math.round(first + Math.min(1, Math.max(0, part)) * (length - 1 - first));
    cursor.setAttribute('d', `M${x(index)} ${EDGE.top}V${HEIGHT - EDGE.bottom}`);
    tell(index);
  });
  drawing.addEventListener('pointerleave', () => {
    cursor.removeAttribute('d');
    tell(length - 1);
  });
  return h('figure', {class: 'card figure'},
      h('figcaption', null, h('h2', null, title), when),
      drawing,
      h('ul', {class: 'legend'}, lines.map((line, number) => h('li', {'data-colour': line.colour}, h('span', null, line.name), values[number]))));
}

/** A small line without words. */
export function spark(values, number) {
  const known = values.filter((value) => value !== null);
  if (known.length < 2) {
    return null;
  }
  const low = Math.min(...known);
  const span = Math.max(...known) - low || 1;
  const start = values.findIndex((value) => value !== null);
  const x = (index) => ((index - start) / Math.max(1, values.length - 1 - start)) * 120;
  const y = (value) => 30 - ((value - low) / span) * 26;
  return s('svg', {class: 'spark', viewBox: '0 0 120 32', preserveAspectRatio: 'none', 'aria-hidden': 'true'}, s('path', {class: 'line', 'data-colour': number ?? 0, d: path(values, x, y)}));
}

/** Growth for each second, from totals that only grow. */
export function rate(totals, step) {
  return totals.map((value, index) => {
    const before = totals[index - 1];
    return index === 0 || value === null || before === null || value < before ? null : (value - before) / step;
  });
}
