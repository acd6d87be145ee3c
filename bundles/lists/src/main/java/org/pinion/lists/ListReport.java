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
package org.pinion.lists;

import java.util.List;
import java.util.Map;

/**
 * What is known of a list after its last item.
 *
 * @param notes a few notes for the user about what was ignored
 * @param fields the number of CIDs in each of the first fields that have any, under the names of {@link ListSelection#fields}
 */
public record ListReport(List<String> notes, Map<String, Long> fields) {}
