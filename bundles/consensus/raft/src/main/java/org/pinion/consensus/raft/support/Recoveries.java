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
package org.pinion.consensus.raft.support;

/**
 * Counts the recoveries from a lost majority in Raft's term, which each of them raises to the next multiple of a billion. The lost members never
 * reach such a term by their own elections, so every request and status shows on which side its sender is.
 *
 * @spec bundles/consensus/raft/README.md "A lost majority"
 */
public final class Recoveries {
    private static final long TERMS = 1_000_000_000;

    private Recoveries() {}

    /** The first term after a recovery that begins in the given one. */
    public static long nextTerm(long term) {
        return (term / TERMS + 1) * TERMS;
    }

    /** Whether a recovery lies between an earlier term and a later one. */
    public static boolean separate(long earlier, long later) {
        return earlier / TERMS < later / TERMS;
    }
}
