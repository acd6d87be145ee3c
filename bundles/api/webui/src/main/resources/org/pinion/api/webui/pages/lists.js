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

/* Lists of the API. A browser cannot read trailers, so each list must end with the record that says whether it is complete. */

import {ApiError, eachLine, send} from './api.js';

const SEPARATOR = '\x1e';
const INCOMPLETE = 'The list is incomplete: the connection to the peer broke.';

/** Calls back with each item as it comes, and rejects unless the list is complete. */
export async function eachItem(path, query, signal, call, method = 'GET') {
  const response = await send(path, {method, query, signal, headers: {'X-Stream-End': 'record'}});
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

/** All items of a list. */
export async function list(path, query, signal) {
  const items = [];
  await eachItem(path, query, signal, (item) => items.push(item));
  return items;
}
