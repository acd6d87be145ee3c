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
package org.pinion.spi.config.internal;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The cluster secrets of one peer, each as 64 hex digits or empty. The text form hides them.
 *
 * @param current {@code cluster.secret}, with which the peer dials; empty in an open network
 * @param next {@code cluster.next_secret}, which is accepted before the peers switch to it
 * @param previous {@code cluster.previous_secret}, which is still accepted after they have switched
 */
public record ClusterSecrets(String current, String next, String previous) {
    /** Turns the digits into lower case, so that equal secrets are equal texts. */
    public ClusterSecrets {
        current = current.toLowerCase(Locale.ROOT);
        next = next.toLowerCase(Locale.ROOT);
        previous = previous.toLowerCase(Locale.ROOT);
    }

    /** Those of {@link #next} and {@link #previous} that are set. */
    public List<String> others() {
        return Stream.of(next, previous).filter(secret -> !secret.isEmpty()).toList();
    }

    @Override
    public String toString() {
        return "ClusterSecrets(hidden)";
    }
}
