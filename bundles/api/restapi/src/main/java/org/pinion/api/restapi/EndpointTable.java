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
package org.pinion.api.restapi;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCommand;

/**
 * The endpoints that are served at one moment, and why others are not.
 *
 * @param endpoints contributed endpoints first, because the end of the list decides between IPFS Cluster's 404 and 405
 * @param refusals one sentence for each contribution that was refused
 */
record EndpointTable(List<Endpoint> endpoints, List<String> refusals) {
    private static final int MAX_CONTRIBUTED = 1024;

    /**
     * The endpoints of one provider.
     *
     * @param owner its bundle, for messages
     * @param failure why it has no endpoints; empty if it did not fail
     */
    record Contribution(String owner, List<Endpoint> endpoints, String failure) {}

    /** A route of another API on the same address, which an endpoint would hide. */
    record ForeignRoute(String api, String name, String method, String path) {}

    /** It keeps the parsed path, because every pair of endpoints is compared whenever a bundle starts. */
    private record Owned(String owner, Endpoint endpoint, PathPattern path) {

        Owned(String owner, Endpoint endpoint) {
            this(owner, endpoint, PathPattern.of(endpoint.path()));
        }

        boolean overlaps(String method, PathPattern other) {
            return endpoint.method().equals(method) && path.overlaps(other);
        }

        @Override
        public String toString() {
            return "endpoint " + endpoint + " of " + owner;
        }
    }

    /** Accepts contributions in their order, as far as they do not clash with what is there. */
    static EndpointTable of(List<Endpoint> builtIn, List<Contribution> contributions, List<ForeignRoute> foreign) {
        List<Owned> taken = new ArrayList<>();
        builtIn.forEach(endpoint -> taken.add(new Owned("the REST API", endpoint)));
        List<Endpoint> served = new ArrayList<>();
        List<String> refusals = new ArrayList<>();
        for (Contribution contribution : contributions) {
            if (!contribution.failure.isEmpty()) {
                refusals.add("the endpoints of " + contribution.owner + " are not served: " + contribution.failure);
            }
            for (Endpoint endpoint : contribution.endpoints) {
                Owned candidate = new Owned(contribution.owner, endpoint);
                Optional<String> obstacle = served.size() < MAX_CONTRIBUTED
                        ? clash(candidate, contribution, taken, foreign)
                        : Optional.of("bundles have contributed " + MAX_CONTRIBUTED + " endpoints, the limit");
                if (obstacle.isPresent()) {
                    refusals.add(candidate + " is not served: " + obstacle.get());
                } else {
                    taken.add(candidate);
                    served.add(endpoint);
                }
            }
        }
        served.addAll(builtIn);
        return new EndpointTable(List.copyOf(served), List.copyOf(refusals));
    }

    private static Optional<String> clash(
            Owned candidate, Contribution origin, List<Owned> taken, List<ForeignRoute> foreign) {
        Endpoint endpoint = candidate.endpoint;
        for (Owned other : taken) {
            boolean isSibling = origin.endpoints.contains(other.endpoint);
            String what = candidate.overlaps(other.endpoint.method(), other.path)
                    ? "route"
                    : endpoint.name().equalsIgnoreCase(other.endpoint.name())
                            ? "name"
                            : sameCommand(endpoint, other.endpoint, isSibling) ? "command" : "";
            if (!what.isEmpty()) {
                return Optional.of("its " + what + " clashes with that of " + other + "; give it another " + what);
            }
        }
        return foreign.stream()
                .filter(route -> candidate.overlaps(route.method, PathPattern.of(route.path)))
                .findFirst()
                .map(route -> "its route clashes with " + route.name + " (" + route.method + " " + route.path
                        + ") of the API " + route.api + " on the same address; give it another route");
    }

    /** Only the provider of a command may reserve some of its arguments as subcommands, as {@code share ls} does. */
    private static boolean sameCommand(Endpoint one, Endpoint other, boolean isSibling) {
        if (one.command().isEmpty() || other.command().isEmpty()) {
            return false;
        }
        EndpointCommand mine = one.command().get();
        EndpointCommand theirs = other.command().get();
        if (isSibling) {
            return !Collections.disjoint(mine.spellings(), theirs.spellings());
        }
        return takesWordsOf(mine, theirs) || takesWordsOf(theirs, mine);
    }

    /** A command may also be a group, unless its argument could be taken for a subcommand. */
    private static boolean takesWordsOf(EndpointCommand one, EndpointCommand other) {
        for (String mine : one.spellings()) {
            for (String theirs : other.spellings()) {
                if (mine.equals(theirs) || (!one.arguments().isEmpty() && theirs.startsWith(mine + " "))) {
                    return true;
                }
            }
        }
        return false;
    }
}
