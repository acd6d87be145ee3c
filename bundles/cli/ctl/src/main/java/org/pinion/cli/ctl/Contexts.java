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
package org.pinion.cli.ctl;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The APIs that a user has signed in to.
 *
 * @param current the name of the context that commands use by default; empty for none
 */
record Contexts(String current, List<Context> all) {
    static final Contexts NONE = new Contexts("", List.of());

    /**
     * One API with its token.
     *
     * @param host as {@link ApiAddress#canonical} gives it
     * @param user empty if the API names none
     * @param token empty after a logout, and for an API without authentication
     */
    record Context(String name, String host, String user, String token, boolean checkCertificate, ServerTrust trust) {
        Context signedOut() {
            return new Context(name, host, user, "", checkCertificate, trust);
        }

        /** Never shows the token. */
        @Override
        public String toString() {
            return "the context " + name + " (" + host + ")";
        }
    }

    Contexts {
        all = List.copyOf(all);
    }

    Optional<Context> find(String name) {
        for (Context context : all) {
            if (context.name.equals(name)) {
                return Optional.of(context);
            }
        }
        return Optional.empty();
    }

    Context require(String name) {
        return find(name)
                .orElseThrow(() -> CtlException.doing(
                        "choosing the context",
                        "there is no context \"" + name
                                + "\"; \"contexts ls\" lists them, and \"login URL\" creates one"));
    }

    /** The current context if it has this host, or else the only one that has it. */
    Optional<Context> forHost(String host) {
        List<Context> matching =
                all.stream().filter(context -> context.host.equals(host)).toList();
        return matching.size() == 1
                ? Optional.of(matching.get(0))
                : find(current).filter(matching::contains);
    }

    Contexts using(String name) {
        return new Contexts(require(name).name, all);
    }

    Contexts with(Context context) {
        return new Contexts(
                current,
                Stream.concat(without(context.name).all.stream(), Stream.of(context))
                        .sorted(Comparator.comparing(Context::name))
                        .toList());
    }

    /** No other context becomes current, because commands would then change a cluster that nobody has chosen. */
    Contexts without(String name) {
        return new Contexts(
                current.equals(name) ? "" : current,
                all.stream().filter(context -> !context.name.equals(name)).toList());
    }
}
