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
package org.pinion.common.site;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Selects the files and folders with a leading dot that a site publishes. {@code .well-known} is always selected.
 *
 * @param all whether all are selected, except those that usually hold secrets
 * @param included names that are selected at any depth, even if they usually hold secrets
 */
public record HiddenFiles(boolean all, List<String> included) {
    /** The selection of a name that has none stored. */
    public static final HiddenFiles DEFAULT = new HiddenFiles(false, List.of());

    private static final int MAX_INCLUDED = 32;
    private static final Pattern NAME = Pattern.compile("\\.[^/*,\\p{Cntrl}]{1,100}");
    private static final Pattern SENSITIVE = Pattern.compile("(?i)\\.(git|hg|svn|envrc|env([._-].*)?)");

    /** Copies the list. */
    public HiddenFiles {
        included = List.copyOf(included);
    }

    /**
     * Applies the options of a publish.
     *
     * @param hidden {@code true}, {@code false}, or empty for no change
     * @param names replace the included ones, unless there are none; the single word {@code none} clears them
     * @throws IllegalArgumentException if there are too many names, or one is not that of a hidden file
     */
    public HiddenFiles changed(String hidden, List<String> names) {
        List<String> given = names.equals(List.of("none")) ? List.of() : names;
        if (given.size() > MAX_INCLUDED) {
            throw new IllegalArgumentException(
                    "include has " + given.size() + " names, and the limit is " + MAX_INCLUDED + "; use --hidden");
        }
        for (String name : given) {
            if (!NAME.matcher(name).matches()) {
                throw new IllegalArgumentException(
                        "include is \"" + name
                                + "\"; it must be one name with a leading dot and without slashes or wildcards, such as .zarray, or none");
            }
        }
        return new HiddenFiles(
                hidden.isEmpty() ? all : Boolean.parseBoolean(hidden), names.isEmpty() ? included : given);
    }

    /** Whether a file or folder of this name is published. */
    public boolean selects(String name) {
        return !name.startsWith(".")
                || name.equals(".well-known")
                || included.contains(name)
                || (all && !protects(name));
    }

    /** Whether a file or folder of this name usually holds secrets, and is not included. */
    public boolean protects(String name) {
        return SENSITIVE.matcher(name).matches() && !included.contains(name);
    }
}
