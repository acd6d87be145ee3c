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
package org.pinion.denylist;

import java.util.List;

/**
 * One denylist as it was read.
 *
 * @param source the file's path, or {@value ClusterRules#SOURCE}
 * @param faults the first mistakes, each with the source and the line
 * @param faultCount the number of all mistakes
 * @param isFallback whether the rules are those of an earlier version
 */
record RuleList(String source, RuleTable rules, List<String> faults, int faultCount, boolean isFallback) {
    RuleList {
        faults = List.copyOf(faults);
    }

    /** A list that could not be read, and keeps the rules of its earlier version if it had one. */
    static RuleList unreadable(String source, RuleTable earlier, String reason) {
        String effect = earlier.size() > 0 ? "; the rules that it had before still apply" : "; none of its rules apply";
        return new RuleList(source, earlier, List.of(reason + effect), 1, true);
    }
}
